#include "labs/grader/diagnoses/traffic.h"

#include <algorithm>
#include <cstdlib>
#include <ranges>
#include <variant>

#include "labs/grader/diagnoses/statuses.h"
#include "labs/grader/model/clients/fetched_records.h"
#include "protocol/api/03_metadata.h"
#include "protocol/record_batch.h"

namespace kraftlab::diagnoses {
namespace {

void read_states(Traffic& traffic) {
  const auto state_of = [&](const kafka::TopicPartition& one) -> PartitionState& {
    return traffic.partition_states[{one.topic, one.partition}];
  };
  for (const Event& event : traffic.model.events) {
    if (const auto* log = std::get_if<kafka::evidence::LogState>(&event.state)) {
      state_of(log->partition).logs[event.node] = {event.time_us, *log};
    } else if (const auto* role = std::get_if<kafka::evidence::LeaderState>(&event.state);
               role != nullptr && (role->leader == event.node || event.node == 0)) {
      state_of(role->partition).leader = event.node;
      state_of(role->partition).isr = role->isr;
    } else if (const auto* layout = std::get_if<kafka::evidence::PartitionLayout>(&event.state)) {
      state_of(layout->partition).replicas = layout->replicas;
    } else if (const auto* quorum = std::get_if<kafka::evidence::QuorumState>(&event.state)) {
      traffic.quorums[event.node][event.time_us] = *quorum;
    }
  }
}

void read_existence(Traffic& traffic) {
  for (const auto& [name, all] : traffic.incarnations) {
    if (all.back().exists()) {
      traffic.topics.insert(name);
    }
    if (all.size() > 1 || !all.back().exists()) {
      traffic.deleted_us[name] = all.back().exists() ? all.back().since_us : all.back().deleted_us;
    }
  }
}

// Fills Traffic::errors. Most responses are to writes and fetches, whose errors the model already
// has, so such a response is decoded again only if it has an error or was throttled.
void read_errors(Traffic& traffic, const std::vector<Write>& writes) {
  std::vector<int> shown(traffic.model.exchanges.size(), -1);
  const auto note = [&](const auto& one) {
    shown[one.frame - 1] = shown[one.frame - 1] > 0 || one.error != 0 || one.throttle_ms > 0;
  };
  std::ranges::for_each(writes, note);
  std::ranges::for_each(traffic.model.fetches, note);
  for (const Exchange& one : traffic.model.exchanges) {
    int16_t& error = traffic.errors.emplace_back();
    if (one.response && shown[one.frame - 1] != 0) {
      for (const Status& status : statuses_in(one.header, *one.response) | std::views::reverse) {
        error = error == 0 && status.throttle_ms > 0 ? only_throttled : error;
        error = status.error != kafka::ErrorCode::None ? std::to_underlying(status.error) : error;
      }
    }
  }
}

}  // namespace

Traffic::Traffic(Recording source, History history)
    : recording(std::move(source)), model{std::move(history)} {
  std::vector<Write> batches = read_model_by_batch(model);
  incarnations = topic_incarnations(model);
  groups = members_of(model);
  read_errors(*this, batches);
  connections = connections_of(model, recording.entries);
  recording.entries = {};
  for (const Exchange& exchange : model.exchanges | std::views::reverse) {
    if (const auto metadata = response_in<kafka::MetadataResponse>(exchange)) {
      brokers = std::ssize(metadata->brokers);
      break;
    }
  }
  share_groups = share_members_of(model);
  share_readings = share_readings_of(model);
  for (const Join& join : joins_of(model)) {
    if (join.error == 0) {
      joins[join.group].push_back(join);
    }
  }
  read_states(*this);
  read_existence(*this);
  deleted_groups_us = group_deletions(model);
  for (Write& write : batches) {
    if (write.batch.empty() || (exchange(write).cut && !exchange(write).response)) {
      cut_topics_.insert(write.topic);
    }
    const bool is_other = write.batch.empty() || is_before_deletion(write.topic, write.arrived_us);
    (is_other ? other_writes : writes[write.topic]).push_back(std::move(write));
  }
  for (const Commit& commit : model.commits) {
    if (commit.error == 0 && !is_aborted(commit) &&
        !is_before_deletion(commit.topic, commit.arrived_us)) {
      commits[{commit.group, {commit.topic, commit.partition}}].push_back(&commit);
    }
  }
  readings = readings_of(model, connections, deleted_us);
}

const Connection& Traffic::connection(const Fact& fact) const {
  return all_at(connections, fact.connection);
}

bool Traffic::was_interrupted(const Fact& fact) const {
  const auto has_fault = [&](const Fact& one) {
    return one.incarnation == fact.incarnation &&
           (one.is_dropped || exchange(one).fault.is_crash());
  };
  return fact.incarnation >= 0 && (model.incarnations[static_cast<size_t>(fact.incarnation)].is ==
                                       kafka::evidence::ProgramState::Is::Killed ||
                                   std::ranges::any_of(model.requests, has_fault));
}

int64_t Traffic::connected_until_us(const Fact& fact) const {
  return std::min(connection(fact).closed_us, recording.to_us);
}

int64_t Traffic::exit_us(const Fact& fact) const {
  const Connection& own = connection(fact);
  if (own.client.empty()) {
    return fact.arrived_us;
  }
  int64_t last_us = own.closed_us;
  for (const auto& [id, other] : connections) {
    if (other.opened_us <= own.closed_us && other.client == own.client) {
      last_us = std::max(last_us, other.closed_us);
    }
  }
  return last_us;
}

int32_t Traffic::partition_count(const std::string& topic) const {
  const auto& all = all_at(incarnations, topic);
  return !all.empty() && all.back().exists() ? std::max(all.back().partitions, 0) : 0;
}

int64_t Traffic::number_setting(const std::string& topic, const std::string& name) const {
  return std::strtoll(setting(topic, name).c_str(), nullptr, 10);
}

TopicKey Traffic::topic_at(const std::string& topic, int64_t time_us) const {
  const auto& all = all_at(incarnations, topic);
  const auto found = std::ranges::upper_bound(all, time_us, {}, &TopicIncarnation::deleted_us);
  return {topic, all.empty() ? INT64_MAX : (found != all.end() ? *found : all.back()).deleted_us};
}

bool Traffic::is_before_deletion(const std::string& topic, int64_t time_us) const {
  return time_us < all_at(deleted_us, topic);
}

std::string Traffic::setting(const std::string& topic, const std::string& name) const {
  return settings.contains(topic) ? all_at(settings.at(topic), name) : model.config_of(topic)[name];
}

bool Traffic::has_offset_gaps(const std::string& topic) const {
  const bool may_lack_transactions =
      !is_whole() && (cluster.nodes.empty() || topics.contains("__transaction_state"));
  return is_compacted(topic) || may_lack_transactions ||
         std::ranges::count(model.records, topic, &Record::topic) > 0;
}

int64_t Traffic::delivered_until(const Fetch& fetch) const {
  if (fetch.bytes <= int64_t{kafka::evidence::hole_head_bytes}) {
    return fetch.next;
  }
  Fetched got;
  got.add(fetch, response_to(fetch), 0);
  return got.positions[fetch.partition].offset;
}

int64_t Traffic::last_asked_us(const Fetch& last) const {
  const Exchange* asking = &exchange(last);
  for (const Exchange* later : connection(last).exchanges | std::views::reverse) {
    if (const auto request = request_in<kafka::FetchRequest>(*later)) {
      asking = request->session_id != 0 ? later : asking;
      break;
    }
  }
  return asking->response ? asking->response_time_us : connected_until_us(last);
}

kafka::FetchResponse::PartitionData Traffic::response_to(const Fetch& fetch) const {
  auto& [frame, response] = last_response_;
  if (std::exchange(frame, fetch.frame) != fetch.frame) {
    response = response_in<kafka::FetchResponse>(exchange(fetch)).value_or(kafka::FetchResponse{});
  }
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partitions) {
      if (partition.partition_index == fetch.partition &&
          model.topic_named(topic.topic, topic.topic_id) == fetch.topic) {
        return partition;
      }
    }
  }
  return {};
}

std::map<std::string_view, Writes> by_producer(const std::vector<Write>& writes) {
  std::map<std::string_view, Writes> producers;
  for (const Write& write : writes) {
    producers[client_name(write)].push_back(&write);
  }
  return producers;
}

Writes latest_run(const Traffic& traffic, const Writes& writes) {
  Writes run;
  int64_t since_us = writes.back()->arrived_us;
  for (const Write* write : writes | std::views::reverse) {
    const Connection& connection = traffic.connection(*write);
    if (write->took_effect() && connection.closed_us >= since_us) {
      since_us = std::min(since_us, connection.opened_us);
      run.push_back(write);
    }
  }
  std::ranges::reverse(run);
  return run;
}

bool has_new_partitions(const Traffic& traffic, const std::string& topic, const Fact& since) {
  return std::ranges::any_of(traffic.model.changes, [&](const AdminChange& change) {
    return change.api == kafka::ApiKey::CreatePartitions && change.error == 0 &&
           change.topic == topic && change.frame > since.frame;
  });
}

bool is_from_node(const Exchange& exchange) {
  using kafka::ApiKey;
  const auto api = static_cast<ApiKey>(exchange.header.api_key);
  return kafka::api_info(api).on_broker.empty() || api == ApiKey::WriteTxnMarkers ||
         kafka::name(api).contains("ShareGroupState") ||
         (api == ApiKey::AddPartitionsToTxn && exchange.header.api_version >= 4);
}

int64_t records_in(const Writes& writes) {
  int64_t records = 0;
  for (const Write* write : writes) {
    records += write->count;
  }
  return records;
}

std::vector<std::pair<std::optional<std::string>, std::string>> sample_of(const Write& write,
                                                                          size_t count) {
  constexpr size_t value_bytes_max = 256;
  std::vector<std::pair<std::optional<std::string>, std::string>> sample;
  // The sample ends where the recorded part of a large batch ends.
  std::ignore = kafka::for_each_record(write.batch, [&](const kafka::RecordView& record) {
    sample.emplace_back(
        record.key ? std::optional<std::string>(kafka::text_of(*record.key)) : std::nullopt,
        record.value ? kafka::text_of(*record.value).substr(0, value_bytes_max) : "");
    return sample.size() < count;
  });
  return sample;
}

}  // namespace kraftlab::diagnoses
