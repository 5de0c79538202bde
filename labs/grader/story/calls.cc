#include "labs/grader/story/calls.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include "labs/grader/model/access_view.h"
#include "labs/grader/story/other_calls.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab {
namespace {

template <class T>
std::span<const T> facts_of_frame(const std::vector<T>& facts, uint64_t frame) {
  const auto first = std::partition_point(facts.begin(), facts.end(),
                                          [&](const T& fact) { return fact.frame < frame; });
  return {first,
          std::find_if(first, facts.end(), [&](const T& fact) { return fact.frame != frame; })};
}

// In a fact, UNKNOWN_SERVER_ERROR and no_answer are the same number.
int16_t answered_error(const Exchange& exchange, const Fact& fact) {
  return exchange.response ? fact.error : int16_t{0};
}

// A retry has the same records with the same timestamps.
size_t hash_of_batch(const Call& call, std::span<const Record> records) {
  std::string contents = call.who + call.object;
  for (const Record& record : records) {
    contents.append(std::to_string(record.timestamp_ms))
        .append(record.key.value_or(""))
        .append(1, '\0')
        .append(record.value.value_or(""));
  }
  return std::hash<std::string>{}(contents);
}

// A client may name any offset.
void set_call_offsets(Call& call, int64_t first, int64_t last) {
  call.first = first;
  call.next = last < INT64_MAX ? last + 1 : last;
}

}  // namespace

CallReader::CallReader(const Model& model, const MessageJson& messages, BatchAttempts& attempts)
    : model_(model),
      messages_(messages),
      attempts_(attempts),
      acknowledged_(acknowledgements_of(model)),
      acquired_(acquisitions_of(model)) {}

std::vector<Call> CallReader::of(const Exchange& exchange, const Call& like) {
  using kafka::ApiKey;
  if (like.api == ApiKey::Produce) {
    produce(exchange, like);
  } else if (like.api == ApiKey::Fetch) {
    fetch(exchange, like);
  } else if (like.api == ApiKey::OffsetCommit || like.api == ApiKey::TxnOffsetCommit) {
    commit(exchange, like);
  } else {
    share(exchange, like);
    change(exchange, like);
    return with_other_calls(std::exchange(calls_, {}), exchange, like, messages_);
  }
  return calls_.empty() ? with_other_calls({}, exchange, like, messages_)
                        : std::exchange(calls_, {});
}

// The model of one piece of a live recording lacks the names that earlier pieces had.
std::string CallReader::topic_name(const std::string& name_or_id) const {
  const std::string* name = messages_.name_of(name_or_id);
  return name != nullptr ? *name : name_or_id;
}

Call& CallReader::add(const Call& like, const std::string& topic, int32_t partition) {
  Call& call = calls_.emplace_back(like);
  call.object = shown_place(topic_name(topic), partition);
  call.is_routine = call.object.starts_with("__");
  return call;
}

// The model has only the first records of a request that was cut.
void CallReader::produce(const Exchange& exchange, const Call& like) {
  auto rest = facts_of_frame(model_.records, exchange.frame);
  while (!rest.empty() && !exchange.cut) {
    const auto end = std::ranges::find_if(rest, [&](const Record& record) {
      return record.partition != rest[0].partition || record.topic != rest[0].topic;
    });
    batch(exchange, like, {rest.begin(), end});
    rest = {end, rest.end()};
  }
}

void CallReader::batch(const Exchange& exchange, const Call& like,
                       std::span<const Record> records) {
  const Record& first = records.front();
  Call& call = add(like, first.topic, first.partition);
  call.records = std::ssize(records);
  if (first.producer_id >= 0) {
    call.sequence = first.sequence;
    call.scope += fmt::format(" {} {}", first.producer_id, first.producer_epoch);
  }
  if (first.acks != -1) {
    call.facts.push_back(fmt::format("acks={}", first.acks));
  }
  if (!first.transactional_id.empty()) {
    call.facts.push_back("in " + first.transactional_id);
  }
  if (first.acks == 0) {
    call.is_unanswered = false;
    call.remark = "no answer asked for";
  }
  // Without an answer the model infers the offset, which takes the log's whole history.
  if (first.offset >= 0 && (first.error == 0 || !model_.run.lab.empty())) {
    call.answer = "stored at";
    set_call_offsets(call, first.offset, records.back().offset);
  }
  link_retry(exchange, call, records);
  if (const int16_t error = answered_error(exchange, first); error != 0) {
    call.remark = call.first >= 0 ? "but " + call.shown_answer() : "";
    call.set_error(error);
  }
  call.is_notable = call.tone != Call::Tone::Ok;
}

// Equal batches need not be retries: a client can send one value twice in a millisecond.
void CallReader::link_retry(const Exchange& exchange, Call& call, std::span<const Record> records) {
  const Record& first = records.front();
  BatchAttempt& last = attempts_[hash_of_batch(call, records)];
  const bool has_same_offset = call.first >= 0 && call.first == last.offset;
  const bool is_known = (call.first >= 0 && first.fate == Fate::Duplicate) ||
                        (has_same_offset && first.producer_id >= 0);
  const bool is_retry = last.frame != 0 && last.frame != call.frames.front() &&
                        (is_known || !last.is_settled || last.connection != first.connection);
  call.retry_of = is_retry ? last.frame : 0;
  if (is_known) {
    call.answer = "already stored at";
    call.tone = Call::Tone::Known;
  } else if (is_retry && last.offset >= 0 && call.first >= 0 && !has_same_offset) {
    call.answer = "stored again at";
    call.tone = Call::Tone::Twice;
  }
  const bool stays =
      call.first >= 0 && first.fate != Fate::Truncated && first.fate != Fate::Aborted;
  const int64_t before = is_retry ? last.offset : -1;
  if (exchange.response || !model_.run.lab.empty() || !is_retry) {  // else it may be told again
    last = {.frame = call.frames.front(),
            .connection = first.connection,
            .offset = stays ? call.first : before,
            .is_settled = answered_error(exchange, first) == 0 && exchange.fault.empty()};
  }
}

// A range of offsets may have gaps and transaction markers, so no number of records is given.
void CallReader::fetch(const Exchange& exchange, const Call& like) {
  const auto fetches = facts_of_frame(model_.fetches, exchange.frame);
  std::map<std::string, std::vector<int32_t>> empty;
  for (const Fetch& fetch : fetches) {
    const int16_t error = answered_error(exchange, fetch);
    if (error == 0 && fetch.next <= fetch.first) {
      empty[topic_name(fetch.topic)].push_back(fetch.partition);
      continue;
    }
    Call& call = add(like, fetch.topic, fetch.partition);
    call.verb = fetch.replica >= 0 ? "Replicate" : "Fetch";
    call.answer = fetch.replica >= 0 ? "sent offset" : "got offset";  // the network may be cut
    call.first = fetch.first;
    call.next = fetch.next;
    call.is_open_ended = std::cmp_greater(fetch.bytes, kafka::evidence::hole_head_bytes);
    call.set_error(error);
    if (error != 0) {
      call.facts.push_back(fmt::format("from {}", fetch.offset));
    }
  }
  if (calls_.empty() && !empty.empty()) {
    Call& call = calls_.emplace_back(like);
    for (const auto& [topic, partitions] : empty) {
      call.object += fmt::format("{}{}[{}]", call.object.empty() ? "" : ", ", topic,
                                 fmt::join(partitions, ","));
    }
    if (fetches.size() == 1 && !call.rules.empty()) {
      call.facts.push_back(fmt::format("from {}", fetches[0].offset));
    }
    call.answer = "no records";
    call.is_routine = true;
  }
  if (!calls_.empty() && fetches[0].throttle_ms > 0) {
    calls_[0].remark = fmt::format("throttled for {} ms", fetches[0].throttle_ms);
    calls_[0].is_routine = false;
  }
}

void CallReader::commit(const Exchange& exchange, const Call& like) {
  for (const Commit& commit : facts_of_frame(model_.commits, exchange.frame)) {
    const bool is_pending = !commit.transactional_id.empty();
    Call& call = add(like, commit.topic, commit.partition);
    call.verb = "Commit";
    call.scope += " " + commit.group;
    call.asks_offsets = true;
    set_call_offsets(call, commit.offset, commit.offset);
    call.facts = {is_pending ? "in " + commit.transactional_id : "group " + commit.group};
    call.answer = is_pending ? "pending" : "committed";
    call.set_error(answered_error(exchange, commit));
  }
}

// Only first deliveries and accepted records fold.
void CallReader::share(const Exchange& exchange, const Call& like) {
  for (const AcknowledgedRange& said : facts_of_frame(acknowledged_, exchange.frame)) {
    Call& call = add(like, said.topic, said.partition);
    call.verb = verb_of(said.type);
    call.time_us = exchange.time_us;
    call.scope += " " + said.member;
    call.asks_offsets = true;
    set_call_offsets(call, said.first, said.last);
    call.answer = "acknowledged";
    call.is_notable = said.type != AcknowledgeType::Accept;
    call.set_error(answered_error(exchange, said));
  }
  for (const AcquiredRange& got : facts_of_frame(acquired_, exchange.frame)) {
    Call& call = add(like, got.topic, got.partition);
    call.scope += " " + got.member;
    call.is_notable = got.delivery_count > 1;
    call.answer = call.is_notable ? fmt::format("delivery {} of offset", got.delivery_count)
                                  : "acquired offset";
    set_call_offsets(call, got.first, got.last);
  }
}

// A broker's settings are left out: they may hold passwords.
void CallReader::change(const Exchange& exchange, const Call& like) {
  using kafka::ApiKey;
  constexpr size_t shown_acls_max = 4;
  for (const AdminChange& change : facts_of_frame(model_.changes, exchange.frame)) {
    Call& call = calls_.emplace_back(like);
    call.object = change.is_broker_config ? "a broker" : topic_name(change.topic);
    call.answer = "done";
    if (change.api == ApiKey::CreateTopics) {
      call.verb = "Create";
      call.answer = "created";
    } else if (change.api == ApiKey::DeleteTopics) {
      call.verb = "Delete";
      call.answer = "deleted";
    } else if (change.api == ApiKey::AlterConfigs) {
      call.verb = "Configure";
    }
    for (const StoredAcl& asked : acls_asked_for(model_, exchange)) {
      if (call.facts.size() == shown_acls_max) {
        call.facts.emplace_back("and more");
        break;
      }
      call.facts.push_back(told(kafka::to_string(asked.acl)));
    }
    if (change.partitions > 0) {
      call.facts.push_back(counted(static_cast<size_t>(change.partitions), "partition"));
    }
    if (change.replication_factor > 1) {
      call.facts.push_back(counted(static_cast<size_t>(change.replication_factor), "replica"));
    }
    for (const auto& [name, value] : change.config) {
      if (!change.topic.empty()) {
        call.facts.push_back(fmt::format("{}={}", name, value));
      }
    }
    call.set_error(answered_error(exchange, change));
  }
}

}  // namespace kraftlab
