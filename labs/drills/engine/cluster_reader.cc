#include "labs/drills/engine/cluster_reader.h"

#include <algorithm>

#include "broker/client/admin/offsets.h"
#include "broker/client/metadata.h"
#include "protocol/api/32_describe_configs.h"
#include "protocol/api/35_describe_log_dirs.h"
#include "protocol/api/48_describe_client_quotas.h"

namespace kraftlab::drills {
namespace {

using kafka::ToolResult;

constexpr int16_t last_fetch_version_with_names = 12;
constexpr int32_t read_bytes_max = 4 << 20;
constexpr int8_t topic_resource = 2;
constexpr int8_t broker_resource = 4;

ToolResult<> require_no_error(int16_t code) {
  return code == 0 ? ToolResult<>() : std::unexpected(kafka::server_error(code));
}

ToolResult<std::optional<std::string>> describe_setting(kafka::AdminClient& client, int32_t node,
                                                        int8_t type, const std::string& resource,
                                                        const std::string& name) {
  kafka::DescribeConfigsRequest request;
  request.resources.push_back({type, resource, std::nullopt});
  const auto response = TRY(client.ask<kafka::DescribeConfigsResponse>(node, request));
  TRY(require_no_error(response.results.at(0).error_code));
  for (const auto& setting : response.results.at(0).configs) {
    if (setting.name == name) {
      return setting.value;
    }
  }
  return std::nullopt;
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
  auto client = TRY(kafka::AdminClient::make(bootstrap, {{"client.id", "drill-check"},
                                                         {"request.timeout.ms", "5000"},
                                                         {"default.api.timeout.ms", "5000"}}));
  client.suppress_warnings();
  ClusterReader reader(std::move(client));
  reader.metadata_ = TRY(reader.client_.ask<kafka::MetadataResponse>(
      kafka::any_node, kafka::metadata_request<std::vector<std::string>>(std::nullopt)));
  return reader;
}

const TopicMetadata* ClusterReader::topic(const std::string& name) const {
  const auto found = std::ranges::find_if(
      metadata_.topics, [&](const TopicMetadata& topic) { return topic.name == name; });
  return found == metadata_.topics.end() ? nullptr : &*found;
}

ToolResult<int64_t> ClusterReader::read(
    const kafka::TopicPartition& partition,
    const std::function<void(const kafka::ConsumedRecord&)>& visit) {
  auto leaders = TRY(kafka::find_leaders(client_, {partition}));
  auto starts = TRY(kafka::list_offsets(client_, {partition}, kafka::earliest_offset));
  TRY(require_no_error(std::to_underlying(starts[partition].error)));
  kafka::RecordReader reader;
  for (int64_t offset = starts[partition].offset;;) {
    kafka::FetchRequest request;
    request.topics.push_back({.topic = partition.topic,
                              .partitions = {{.partition = partition.partition,
                                              .fetch_offset = offset,
                                              .partition_max_bytes = read_bytes_max}}});
    const auto response = TRY(client_.ask_once<kafka::FetchResponse>(
        leaders[partition], request, last_fetch_version_with_names));
    if (response.responses.empty()) {  // a quota holds the data back
      return kafka::tool_failure(kafka::kafka_exception, "The response has no partition.");
    }
    const auto& data = response.responses.front().partitions.at(0);
    TRY(require_no_error(data.error_code));
    kafka::FetchedRecords fetched{.partition = partition, .next = {offset, kafka::no_epoch}};
    kafka::read_records(data, /*checks_crcs=*/false, reader, fetched);
    std::ranges::for_each(fetched.records, visit);
    if (fetched.next.offset >= data.high_watermark) {
      return data.high_watermark;
    }
    if (fetched.next.offset == offset) {
      return kafka::tool_failure(kafka::kafka_exception, "The response has no record.");
    }
    offset = fetched.next.offset;
  }
}

ToolResult<std::optional<std::string>> ClusterReader::topic_setting(const std::string& topic,
                                                                    const std::string& name) {
  return describe_setting(client_, kafka::any_node, topic_resource, topic, name);
}

ToolResult<std::optional<std::string>> ClusterReader::broker_setting(int32_t broker,
                                                                     const std::string& name) {
  return describe_setting(client_, broker, broker_resource, std::to_string(broker), name);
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
