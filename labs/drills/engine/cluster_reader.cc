#include "labs/drills/engine/cluster_reader.h"

#include <algorithm>

#include "broker/base/text.h"
#include "broker/client/consumer/fetched_records.h"
#include "broker/client/metadata.h"
#include "broker/client/timestamps.h"
#include "labs/drills/engine/attempt.h"
#include "labs/drills/shop/shop.h"
#include "labs/grader/model/run_data.h"
#include "protocol/api/02_list_offsets.h"
#include "protocol/api/23_offset_for_leader_epoch.h"
#include "protocol/api/32_describe_configs.h"
#include "protocol/api/35_describe_log_dirs.h"
#include "protocol/api/48_describe_client_quotas.h"

namespace kraftlab::drills {
namespace {

constexpr int16_t last_fetch_version_with_names = 12;
constexpr int32_t read_bytes_max = 4 << 20;
constexpr int8_t topic_resource = 2;
constexpr int8_t broker_resource = 4;

ToolResult<> require_no_error(int16_t code) {
  return code == 0 ? ToolResult<>() : std::unexpected(kafka::server_error(code));
}

ToolResult<Settings> describe_settings(kafka::AdminClient& client, int32_t node, int8_t type,
                                       const std::string& resource) {
  kafka::DescribeConfigsRequest request;
  request.resources.push_back({type, resource, std::nullopt});
  const auto response = TRY(client.ask<kafka::DescribeConfigsResponse>(node, request));
  TRY(require_no_error(response.results.at(0).error_code));
  Settings settings;
  for (const auto& setting : response.results.at(0).configs) {
    settings[setting.name] = kafka::trim(setting.value.value_or(""));
  }
  return settings;
}

Retention retention_in(const Settings& settings) {
  const auto limit = [&](const char* name) {
    const int64_t value = std::stoll(settings.at(name));
    return value < 0 ? unlimited : value;
  };
  Retention retention{.segment_ms = limit("segment.ms"), .segment_bytes = limit("segment.bytes")};
  const std::string& policy = settings.at("cleanup.policy");
  if (policy.contains("delete")) {
    retention.ms = limit("retention.ms");
    retention.bytes = limit("retention.bytes");
  }
  if (policy.contains("compact")) {
    const bool can_be_dirty_enough = std::stod(settings.at("min.cleanable.dirty.ratio")) < 1;
    retention.compacts_from_ms = limit("min.compaction.lag.ms");
    retention.compacted_by_ms =
        can_be_dirty_enough ? retention.compacts_from_ms : limit("max.compaction.lag.ms");
  }
  return retention;
}

// Of two nodes' views of a partition, keeps the later one, or else the one with the smaller ISR.
void merge_partitions(TopicMetadata& known, const TopicMetadata& other) {
  for (const PartitionMetadata& partition : other.partitions) {
    const auto same = std::ranges::find(known.partitions, partition.partition_index,
                                        &PartitionMetadata::partition_index);
    if (same == known.partitions.end()) {
      known.partitions.push_back(partition);
    } else if (std::pair(partition.leader_epoch, same->isr_nodes.size()) >
               std::pair(same->leader_epoch, partition.isr_nodes.size())) {
      *same = partition;
    }
  }
}

// Kafka's precedence of quotas: the lowest rank applies. Nothing for another client's quota.
std::optional<int> quota_rank(const kafka::DescribeClientQuotasResponse::EntryData& entry,
                              const std::string& client_id) {
  int user = 2;  // 0: by name, 1: the default, 2: not part of the entity
  int client = 2;
  for (const auto& [type, name] : entry.entity) {
    if (type == "ip" || (name && *name != (type == "user" ? "ANONYMOUS" : client_id))) {
      return std::nullopt;
    }
    (type == "user" ? user : client) = name ? 0 : 1;
  }
  return user * 3 + client;
}

}  // namespace

ToolResult<ClusterReader> ClusterReader::connect(const std::string& bootstrap) {
  auto client = TRY(kafka::AdminClient::make(bootstrap, {{"client.id", grader_client_id},
                                                         {"request.timeout.ms", "5000"},
                                                         {"default.api.timeout.ms", "5000"}}));
  client.suppress_warnings();
  ClusterReader reader(std::move(client));
  const auto nodes = TRY(reader.client_.nodes());
  for (const kafka::ClusterNode& node : nodes) {
    if (const auto view = reader.client_.ask_once<kafka::MetadataResponse>(
            node.id, kafka::metadata_request<std::vector<std::string>>(std::nullopt))) {
      reader.add_view(node.id, *view);
    }
  }
  if (reader.brokers_.empty()) {
    return kafka::tool_failure(kafka::kafka_exception, "No broker responds.");
  }
  return reader;
}

void ClusterReader::add_view(int32_t broker, const kafka::MetadataResponse& view) {
  brokers_.push_back(broker);
  fewest_listed_brokers_ = std::min(fewest_listed_brokers_, view.brokers.size());
  for (const TopicMetadata& topic : view.topics) {
    if (!topic.is_internal) {
      TopicMetadata& known = topics_.try_emplace(topic.name.value_or(""), topic).first->second;
      if (known.topic_id == topic.topic_id) {
        merge_partitions(known, topic);
      }
    }
  }
}

int64_t ClusterReader::working_nodes() const {
  return static_cast<int64_t>(std::min(brokers_.size(), fewest_listed_brokers_));
}

TopicFacts ClusterReader::read_topic(const std::string& name, std::string_view disposable) {
  const TopicMetadata& described = topics_.at(name);
  TopicFacts topic{.id = described.topic_id.to_string()};
  for (const PartitionMetadata& partition : described.partitions) {
    PartitionFacts& facts = topic.partitions[partition.partition_index];
    facts = read_partition(name, partition, disposable).value_or(PartitionFacts());
    facts.replicas = std::ssize(partition.replica_nodes);
    facts.in_sync = std::ssize(partition.isr_nodes);
  }
  for (const Settings& settings : topic_settings(name).value_or(std::vector<Settings>())) {
    topic.retentions.push_back(retention_in(settings));
  }
  return topic;
}

ToolResult<PartitionFacts> ClusterReader::read_partition(const std::string& topic,
                                                         const PartitionMetadata& partition,
                                                         std::string_view disposable) {
  if (!std::ranges::contains(brokers_, partition.leader_id)) {
    return kafka::tool_failure(kafka::kafka_exception, "The partition has no leader.");
  }
  const int32_t index = partition.partition_index;
  PartitionFacts facts{.is_read = true};
  if (brokers_.size() > drill_nodes / 2) {
    facts.log_end_offset = TRY(log_end_offset(topic, partition));
  }
  kafka::RecordReader reader;
  for (int64_t offset = TRY(log_start_offset(topic, partition));;) {
    kafka::FetchRequest request;
    request.topics.push_back({.topic = topic,
                              .partitions = {{.partition = index,
                                              .current_leader_epoch = partition.leader_epoch,
                                              .fetch_offset = offset,
                                              .partition_max_bytes = read_bytes_max}}});
    const auto response = TRY(client_.ask_once<kafka::FetchResponse>(
        partition.leader_id, request, last_fetch_version_with_names));
    if (response.responses.empty()) {  // a quota holds the data back
      return kafka::tool_failure(kafka::kafka_exception, "The response has no partition.");
    }
    const auto& data = response.responses.front().partitions.at(0);
    TRY(require_no_error(data.error_code));
    kafka::FetchedRecords fetched{.partition = {topic, index}, .next = {offset, kafka::no_epoch}};
    kafka::read_records(data, /*checks_crcs=*/false, reader, fetched);
    for (const kafka::ConsumedRecord& record : fetched.records) {
      const std::string_view value = record.value.value_or("");
      if (disposable.empty() || !value.contains(disposable)) {
        facts.records.push_back(
            identified({index, record.offset, record.timestamp}, record.key.value_or(""), value));
      }
    }
    if (fetched.next.offset >= data.high_watermark) {
      facts.high_watermark = data.high_watermark;
      facts.last_stable_offset = data.last_stable_offset;
      return facts;
    }
    if (fetched.next.offset == offset) {
      return kafka::tool_failure(kafka::kafka_exception, "The response has no record.");
    }
    offset = fetched.next.offset;
  }
}

ToolResult<int64_t> ClusterReader::log_start_offset(const std::string& topic,
                                                    const PartitionMetadata& partition) {
  kafka::ListOffsetsRequest request{.replica_id = -1, .timeout_ms = client_.request_timeout_ms()};
  request.topics.push_back(
      {topic, {{partition.partition_index, partition.leader_epoch, kafka::earliest_offset}}});
  const auto response =
      TRY(client_.ask_once<kafka::ListOffsetsResponse>(partition.leader_id, request));
  const auto& found = response.topics.at(0).partitions.at(0);
  TRY(require_no_error(found.error_code));
  return found.offset;
}

// The present leader epoch ends where the leader's log ends. ListOffsets would return only the high
// watermark.
ToolResult<int64_t> ClusterReader::log_end_offset(const std::string& topic,
                                                  const PartitionMetadata& partition) {
  kafka::OffsetForLeaderEpochRequest request{.replica_id = -1};
  request.topics.push_back(
      {topic, {{partition.partition_index, partition.leader_epoch, partition.leader_epoch}}});
  const auto response =
      TRY(client_.ask_once<kafka::OffsetForLeaderEpochResponse>(partition.leader_id, request));
  const auto& found = response.topics.at(0).partitions.at(0);
  TRY(require_no_error(found.error_code));
  return found.end_offset < 0 ? unlimited : found.end_offset;
}

ToolResult<std::vector<Settings>> ClusterReader::topic_settings(const std::string& topic) {
  std::vector<Settings> all;
  for (const int32_t broker : brokers_) {
    auto settings = TRY(describe_settings(client_, broker, topic_resource, topic));
    all.push_back(std::move(settings));
  }
  return all;
}

ToolResult<Settings> ClusterReader::broker_settings(int32_t broker) {
  return describe_settings(client_, broker, broker_resource, std::to_string(broker));
}

ToolResult<std::map<std::string, int64_t>> ClusterReader::log_bytes(int32_t broker) {
  const auto response = TRY(client_.ask<kafka::DescribeLogDirsResponse>(
      broker, kafka::DescribeLogDirsRequest{.topics = std::nullopt}));
  TRY(require_no_error(response.error_code));
  std::map<std::string, int64_t> bytes;
  for (const auto& directory : response.results) {
    for (const auto& topic : directory.topics) {
      for (const auto& partition : topic.partitions) {
        bytes[topic.name] += partition.partition_size;
      }
    }
  }
  return bytes;
}

ToolResult<int64_t> ClusterReader::producer_quota(const std::string& client_id) {
  const auto response = TRY(client_.ask<kafka::DescribeClientQuotasResponse>(
      kafka::any_node, kafka::DescribeClientQuotasRequest{}));
  TRY(require_no_error(response.error_code));
  std::map<int, int64_t> by_rank = {{INT32_MAX, INT64_MAX}};
  for (size_t i = 0; response.entries && i < response.entries->size(); ++i) {
    const auto& entry = response.entries->at(i);
    const auto rank = quota_rank(entry, client_id);
    for (const auto& [key, value] : entry.values) {
      if (rank && key == "producer_byte_rate") {
        by_rank[*rank] = static_cast<int64_t>(std::min(value, 1e18));
      }
    }
  }
  return by_rank.begin()->second;
}

}  // namespace kraftlab::drills
