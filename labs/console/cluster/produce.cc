// Writes one record, for the form on a topic's page.
#include <fmt/format.h>

#include <atomic>
#include <chrono>

#include "labs/console/cluster/preview.h"
#include "labs/console/cluster/records.h"
#include "labs/grader/model/murmur2.h"
#include "protocol/api/00_produce.h"
#include "protocol/base64.h"

namespace kraftlab::console {
namespace {

constexpr int16_t produce_by_name = 12;  // later versions know a topic by its id
constexpr int32_t produce_timeout_ms = 8000;

std::optional<kafka::BytesView> view_of_bytes(const std::optional<std::string>& bytes) {
  return bytes ? std::optional(kafka::bytes_of(*bytes)) : std::nullopt;
}

// Headers are an object, or a list of {"key", "value"}, which keeps their order and can repeat a key.
std::vector<std::pair<std::string, std::optional<std::string>>> headers_in(const json& wanted) {
  std::vector<std::pair<std::string, std::optional<std::string>>> headers;
  const json listed = wanted.value("headers", json());
  if (!listed.is_array()) {
    const json named_values = object_field(wanted, "headers");
    for (const auto& [name, content] : named_values.items()) {
      headers.emplace_back(name, bytes_in(content, "header " + name));
    }
    return headers;
  }
  for (const json& header : listed) {
    if (!header.contains("key") || !header["key"].is_string()) {
      throw Refusal(400, R"(a header in a list is {"key": "NAME", "value": "TEXT"})");
    }
    const auto name = header["key"].get<std::string>();
    headers.emplace_back(name, bytes_in(header.value("value", json()), "header " + name));
  }
  return headers;
}

kafka::Bytes batch_in(const json& wanted) {
  const auto key = bytes_in(wanted.value("key", json()), "key");
  const auto value = bytes_in(wanted.value("value", json()), "value");
  const auto texts = headers_in(wanted);
  std::vector<kafka::RecordHeader> views;
  for (const auto& [name, content] : texts) {
    views.push_back({name, view_of_bytes(content)});
  }
  const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
      std::chrono::system_clock::now().time_since_epoch());
  const int64_t timestamp_ms = wanted.contains("timestamp_ms")
                                   ? number_field(wanted, "timestamp_ms", 0, INT64_MAX)
                                   : now.count();
  kafka::BatchBuilder batch;
  batch.add(timestamp_ms, view_of_bytes(key), view_of_bytes(value), views);
  return batch.build();
}

int32_t partition_in(const json& wanted, size_t partitions) {
  if (!wanted.value("partition", json()).is_null()) {
    return static_cast<int32_t>(number_field(wanted, "partition", INT32_MIN, INT32_MAX));
  }
  if (partitions == 0) {
    throw Refusal(503, "the topic has no partitions yet");
  }
  const auto count = static_cast<int32_t>(partitions);
  if (const auto key = bytes_in(wanted.value("key", json()), "key")) {
    return partition_of(*key, count);
  }
  static std::atomic<int32_t> turn = 0;  // without a key each partition has its turn
  return ++turn % count;
}

}  // namespace

json produce(KafkaCalls& client, Schemas schemas, const std::string& topic, json wanted) {
  for (const char* part : {"key", "value"}) {
    if (wanted[part].contains("subject")) {
      wanted[part] = {{"base64", kafka::to_base64(kafka::bytes_of(schemas.encode(wanted[part])))}};
    }
  }
  kafka::ProduceRequest request{.acks = -1, .timeout_ms = produce_timeout_ms};
  kafka::Bytes batch = batch_in(wanted);
  const auto metadata = client.metadata(std::vector<std::string>(1, topic));
  check(metadata.topics.at(0).error_code, "topic " + topic);
  const int32_t partition = partition_in(wanted, metadata.topics[0].partitions.size());
  const HostPort leader = leader_of(metadata, topic, partition);
  auto& of_topic = request.topic_data.emplace_back();
  of_topic.name = topic;
  auto& data = of_topic.partition_data.emplace_back();
  data.index = partition;
  data.records = kafka::Records::of(std::move(batch));
  const auto reply = client.ask<kafka::ProduceResponse>(leader, request, produce_by_name);
  const auto& written = reply.message.responses.at(0).partition_responses.at(0);
  check(written.error_code, fmt::format("{}-{}", topic, partition), written.error_message);
  return {{"partition", partition}, {"offset", written.base_offset}};
}

}  // namespace kraftlab::console
