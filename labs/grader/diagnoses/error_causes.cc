// Finds the cause of an error in the other requests, such as the setting or client behind it.
#include <algorithm>
#include <cstdlib>
#include <ranges>
#include <tuple>
#include <variant>

#include "labs/grader/diagnoses/failures.h"
#include "protocol/api/22_init_producer_id.h"

namespace kraftlab::diagnoses {
namespace {

using kafka::ApiKey;
using kafka::ErrorCode;

// Returns the ISR of the write's partition just before `frame`, or an empty list if it is not
// known.
std::vector<int32_t> isr_of(const Traffic& traffic, const Write& write, uint64_t frame) {
  for (const Event& event : traffic.model.events | std::views::reverse) {
    const auto* role = std::get_if<kafka::evidence::LeaderState>(&event.state);
    if (role != nullptr && event.after_frame < frame && role->partition.topic == write.topic &&
        role->partition.partition == write.partition) {
      return role->isr;
    }
  }
  return {};
}

// Returns the topic's setting as it was at the write, if the recording has it, or else as it is
// now. Returns 0 if the setting is not known.
int64_t limit_at(const Traffic& traffic, const Write& write, const std::string& name) {
  const std::string then = traffic.model.config_of(write.topic, write.frame)[name];
  return std::atoll((then.empty() ? traffic.setting(write.topic, name) : then).c_str());
}

void explain_size(const Traffic& traffic, const Write& write, Diagnosis& one) {
  const std::string name = "max.message.bytes";
  const int64_t limit = limit_at(traffic, write, name);
  const int64_t size = std::ssize(write.batch);
  one.saying("The batch had {} bytes, which is more than the topic's `{}`{}.", exactly(size), name,
             limit > 0 && limit < size ? sentence(" of {}", exactly(limit)) : "");
  // A later write with the same timestamp shows that the producer has split the batch.
  const auto is_part = [&](const Write& later) {
    return write.count > 1 && later.frame > write.frame && later.error == 0 &&
           later.timestamp_ms == write.timestamp_ms && later.partition == write.partition;
  };
  one.is_past = one.is_past || traffic.number_setting(write.topic, name) >= size ||
                std::ranges::any_of(traffic.writes.at(write.topic), is_part);
}

void explain_replicas(const Traffic& traffic, const Write& write, Diagnosis& one) {
  const int64_t needed = limit_at(traffic, write, "min.insync.replicas");
  const std::vector<int32_t> isr = isr_of(traffic, write, write.frame);
  const int64_t in_sync = std::ssize(isr);
  std::vector<int32_t> behind =
      all_at(traffic.partition_states, {write.topic, write.partition}).replicas;
  std::erase_if(behind,
                [&](int32_t node) { return isr.empty() || std::ranges::count(isr, node) > 0; });
  std::ranges::sort(behind);
  one.saying(
      "Partition {} had {}, and `acks=all` needs `min.insync.replicas{}`.{} Writes succeed again "
      "when enough replicas run and have caught up.",
      exactly(write.partition),
      in_sync > 0 ? amount(exactly(in_sync), "in-sync replica") : "too few in-sync replicas",
      needed > std::max<int64_t>(in_sync, 1) ? sentence("={}", exactly(needed)) : "",
      behind.empty() ? "" : " The ISR lacked " + numbered("node", behind) + ".");
  const auto is_replicated = [&](const Write& later) {
    return later.frame > write.frame && later.error == 0 && later.acks == -1 &&
           later.partition == write.partition;
  };
  one.is_past = one.is_past || std::ranges::any_of(traffic.writes.at(write.topic), is_replicated) ||
                (needed > 0 && std::ssize(isr_of(traffic, write, UINT64_MAX)) >= needed);
}

void explain_write(const Traffic& traffic, const Failure& failure, Diagnosis& one) {
  const std::vector<Write>& writes = all_at(traffic.writes, failure.status.topic);
  const Write* last = nullptr;
  std::set<std::tuple<int32_t, int64_t, int64_t>> retried;
  int64_t records = 0;
  for (const Fact& request : failure.requests) {
    for (const Write& write : std::ranges::equal_range(
             writes, request.frame.number, {}, [](const Write& any) { return any.frame.number; })) {
      if (write.error == request.error || write.acks == 0) {
        last = &write;
        const bool is_retry =
            kafka::is_retriable(failure.status.error) &&
            !retried.emplace(write.partition, write.timestamp_ms, write.count).second;
        records += is_retry ? 0 : write.count;
      }
    }
  }
  if (last == nullptr || failure.info.severity != Severity::Fatal) {
    return;
  }
  one.titled("The broker rejected {} of client {} for {} with {}.",
             amount(counted(records, traffic.has_all_since(failure.requests[0]) &&
                                         traffic.has_all_batches(last->topic)),
                    "record"),
             in_backticks(last->client_id), in_backticks(last->topic),
             kafka::name(failure.status.error));
  const auto sample = sample_of(*last, 1);
  const bool lacks_key = last->message.empty() ? !sample.empty() && !sample[0].first
                                               : last->message.contains("without key");
  if (failure.status.error == ErrorCode::MessageTooLarge) {
    explain_size(traffic, *last, one);
  } else if (failure.status.error == ErrorCode::NotEnoughReplicas) {
    explain_replicas(traffic, *last, one);
  } else if (failure.status.error == ErrorCode::InvalidRecord && lacks_key) {
    one.code = "key-required";
    one.note = "compaction.md";
    one.text =
        "A record had no key. A topic with `cleanup.policy=compact` keeps the latest record of "
        "each key, so give every record a key.";
    one.is_past = one.is_past || traffic.setting(last->topic, "cleanup.policy") == "delete";
  }
  if (last->acks == 0) {
    one.text +=
        " With `acks=0`, the producer gets no error: the broker only closes the connection.";
  }
}

void explain_replication_factor(const Traffic& traffic, const Failure& failure, Diagnosis& one) {
  std::string factor = "the broker's `default.replication.factor`";
  for (const AdminChange& change : traffic.model.changes) {
    if (change.frame == failure.last().frame && change.topic == one.topic &&
        change.replication_factor != -1) {
      factor = sentence("replication factor {}", exactly(change.replication_factor));
    }
  }
  one.titled("The topic {} could not be created with {}.", in_backticks(one.topic), factor);
  one.saying(
      "Each replica needs a broker, and the cluster had {}. Lower the factor, or add brokers.",
      traffic.brokers > 0 ? amount(exactly(traffic.brokers), "broker") : "fewer");
  one.is_past = one.is_past || traffic.topics.contains(one.topic);
}

// Either another producer has taken over the transactional id, or the transaction has timed out.
void explain_fencing(const Traffic& traffic, const Failure& failure, Diagnosis& one) {
  const std::string& id = failure.status.transactional_id;
  const Fact& failed = failure.requests.front();
  const ProducerInit* init = nullptr;
  bool has_rival = false;
  for (const ProducerInit& next : traffic.model.producer_inits) {
    if (next.error == 0 && next.transactional_id == id && next.frame < failed.frame) {
      has_rival = init != nullptr && init->connection != next.connection &&
                  traffic.connection(*init).closed_us > failed.arrived_us;
      init = &next;
    }
  }
  int64_t boundary_us = init != nullptr ? init->arrived_us : 0;
  for (const Transaction& earlier : traffic.model.transactions) {
    if (earlier.transactional_id == id && earlier.ended.frame < failed.frame) {
      boundary_us = std::max(boundary_us, earlier.ended.arrived_us);
    }
  }
  if (has_rival) {
    one.code = "producer-fenced";
    one.proof = {*init, failure.last()};
    one.saying(
        "Another producer, client {}, started with the same transactional ID {}. That fences the "
        "older producer, and aborts its open transaction.",
        in_backticks(init->client_id), in_backticks(id));
    one.remedy = Remedy::OwnTransactionalId;
  } else if (init != nullptr && traffic.has_all_since(*init) &&
             (failed.arrived_us - boundary_us) / 1000 > init->timeout_ms) {
    one.code = "transaction-timeout";
    one.proof = {*init, failure.last()};
    one.saying(
        "The transaction of {} was open for longer than its timeout of {} ms, so the broker "
        "aborted it. No other producer had started with that ID. Commit sooner, or allow more "
        "time.",
        in_backticks(id), exactly(init->timeout_ms));
    one.remedy = Remedy::TransactionTimeout;
  }
}

// A commit by the producer that fenced the failed one is no recovery, so only a commit after a new
// start counts.
bool has_committed_after_restart(const Traffic& traffic, const Failure& failure) {
  const std::string& id = failure.status.transactional_id;
  const auto& inits = traffic.model.producer_inits;
  const auto restart = std::ranges::find_if(inits, [&](const ProducerInit& init) {
    return init.error == 0 && init.transactional_id == id && init.frame > failure.last().frame;
  });
  return restart != inits.end() &&
         std::ranges::any_of(traffic.model.transactions, [&](const Transaction& one) {
           return one.end == Transaction::End::Committed && one.transactional_id == id &&
                  one.ended.frame > restart->frame;
         });
}

void explain_missing_partition(const Traffic& traffic, const Failure& failure, Diagnosis& one) {
  const int32_t count = traffic.partition_count(one.topic);
  if (count > 0 && failure.status.partition >= count) {
    one.is_problem = true;
    one.saying("It named partition {}, but the topic has only {}, numbered from 0.",
               exactly(failure.status.partition), amount(exactly(count), "partition"));
  }
}

// Returns a text that names an in-sync follower for which the leader, `node`, waits. The text is
// empty if no follower is behind.
std::string stalled_follower(const Traffic& traffic, const std::string& topic, int node) {
  for (const auto& [place, state] : traffic.partition_states) {
    const auto& log = all_at(state.logs, node).second;
    for (const int32_t follower : state.isr) {
      if (place.first == topic && state.leader == node && log.high_watermark < log.log_end_offset &&
          all_at(state.logs, follower).second.log_end_offset < log.log_end_offset) {
        return sentence(
            " Node {} waits for all in-sync replicas of {}, and its follower, node {}, is behind. "
            "That ends when the follower catches up or leaves the ISR.",
            exactly(node), in_backticks(topic), exactly(follower));
      }
    }
  }
  return "";
}

std::string coordinator_state(const Traffic& traffic, const Failure& failure) {
  const bool is_of_group = !failure.status.group.empty();
  const std::string topic = is_of_group ? "__consumer_offsets" : "__transaction_state";
  const std::string name =
      is_of_group ? "offsets.topic.replication.factor" : "transaction.state.log.replication.factor";
  const int64_t factor = std::atoll(all_at(traffic.broker_settings, name).c_str());
  if (factor <= traffic.brokers || traffic.topics.contains(topic)) {
    return stalled_follower(traffic, topic, failure.last().node);
  }
  return sentence(
      " Its topic `{}` cannot be created, because the broker has `{}={}`, and the cluster has {}. "
      "Start more brokers, or lower that setting{}.",
      topic, name, exactly(factor), amount(exactly(traffic.brokers), "broker"),
      is_of_group ? "" : " and `transaction.state.log.min.isr`");
}

}  // namespace

void explain_failure(const Traffic& traffic, const Failure& failure, Diagnosis& one) {
  const ErrorCode error = failure.status.error;
  const Exchange& exchange = traffic.exchange(failure.last());
  if (one.code == "producer-fenced" || error == ErrorCode::InvalidTxnState) {
    explain_fencing(traffic, failure, one);
    one.topic.clear();
    one.is_past = failure.status.transactional_id.empty()
                      ? one.is_past
                      : has_committed_after_restart(traffic, failure);
  } else if (one.code == "throttled") {
    one.is_problem = false;
    one.proof.back().error = 0;
    one.titled("The broker throttled client {} for {} ms after a {} request.",
               in_backticks(failure.last().client_id), exactly(failure.status.throttle_ms),
               kafka::name(failure.api));
  } else if (error == ErrorCode::UnsupportedVersion && !exchange.response) {
    const kafka::VersionRange versions = kafka::api_info(failure.api).described;
    one.titled("Client {} sent version {} of {}, but Kafka 4.4 supports only {} to {}.",
               in_backticks(failure.last().client_id), exactly(exchange.header.api_version),
               kafka::name(failure.api), exactly(versions.min), exactly(versions.max));
    one.text = "Update the library, and raise or remove any Kafka version that its settings name.";
  } else if (error == ErrorCode::UnknownTopicOrPartition) {
    explain_missing_partition(traffic, failure, one);
  } else if (error == ErrorCode::LeaderNotAvailable && failure.status.partition >= 0) {
    const auto& nodes =
        all_at(traffic.partition_states, {one.topic, failure.status.partition}).replicas;
    one.text += sentence(" This affects partition {}{}.", exactly(failure.status.partition),
                         nodes.empty() ? "" : ", which is stored on " + numbered("node", nodes));
  } else if (failure.api == ApiKey::Produce && error == ErrorCode::RequestTimedOut) {
    one.text += stalled_follower(traffic, one.topic, failure.last().node);
  } else if (failure.api == ApiKey::Produce) {
    explain_write(traffic, failure, one);
  } else if (one.code == "replication-factor") {
    explain_replication_factor(traffic, failure, one);
  } else if (one.code == "join-rejected" ||
             (one.code == "commit-rejected" && error == ErrorCode::GroupIdNotFound)) {
    explain_group_refusal(traffic, failure, one);
  } else if (one.code == "member-fenced") {
    one.remedy = Remedy::OwnInstanceId;
  } else if (one.code == "commit-rejected" && error == ErrorCode::UnknownMemberId &&
             failure.status.member.empty()) {
    one.text =
        "The commit came from outside the group while the group had members. To reset a group's "
        "offsets, stop its members first. A consumer that assigns its own partitions must not "
        "share a group with consumers that subscribe.";
    one.remedy = Remedy::OwnGroup;
  } else if (error == ErrorCode::CoordinatorNotAvailable ||
             (error == ErrorCode::RequestTimedOut && !one.group.empty())) {
    one.text += coordinator_state(traffic, failure);
  } else if (const auto init = request_in<kafka::InitProducerIdRequest>(exchange);
             init && error == ErrorCode::InvalidTransactionTimeout) {
    one.text += sentence(" It asked for {} ms.", exactly(init->transaction_timeout_ms));
    one.remedy = Remedy::TransactionTimeout;
  }
}

}  // namespace kraftlab::diagnoses
