#include "labs/testing/recorded_json.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <ranges>
#include <utility>
#include <variant>

#include "broker/core/coordinator/partition_of_key.h"
#include "labs/grader/model/model.h"
#include "labs/grader/story/describe.h"
#include "labs/grader/story/message_json.h"
#include "labs/grader/story/traffic_model.h"
#include "labs/local/os/words.h"
#include "labs/local/services/service_command.h"
#include "labs/testing/stored_records.h"
#include "protocol/api/00_produce.h"
#include "protocol/base64.h"

namespace kraftlab {
namespace {

// The names of the values of Fate, in the same order.
constexpr std::array fate_names = {"not_stored", "duplicate", "open",    "aborted",
                                   "truncated",  "stored",    "deleted", "compacted"};
static_assert(fate_names.size() == std::to_underlying(Fate::Compacted) + 1);

Result<> check_whole(const kafka::evidence::History& history) {
  if (history.full) {
    return refusal("the recording has reached its size limit, and lacks what followed",
                   "ask the broker with a client instead");
  }
  return {};
}

Json base64_or_null(const auto& bytes) {
  return bytes ? Json(kafka::to_base64(std::vector<uint8_t>(bytes->begin(), bytes->end())))
               : Json();
}

std::string base64_literal(const std::optional<std::span<const uint8_t>>& bytes) {
  return bytes ? '"' + kafka::to_base64(*bytes) + '"' : "null";
}

struct KnownPartition {
  int32_t epoch = -1;
  int32_t leader = -1;
  int32_t last_leader = -1;  // The latest leader, which is kept while the partition has none.
  int64_t start_offset = 0;
};

// Returns the state of each partition of the topic, in the highest epoch that any node knows.
std::map<int32_t, KnownPartition> partitions_in(const kafka::evidence::History& history,
                                                const std::string& topic) {
  // Each node's view, by partition and node.
  std::map<int32_t, std::map<int, KnownPartition>> seen;
  for (const Event& event : history.events) {
    if (const auto* role = std::get_if<kafka::evidence::LeaderState>(&event.state);
        role != nullptr && role->partition.topic == topic) {
      KnownPartition& known = seen[role->partition.partition][event.node];
      known.epoch = role->leader_epoch;
      known.leader = role->leader;
      known.last_leader = role->leader >= 0 ? role->leader : known.last_leader;
    } else if (const auto* log = std::get_if<kafka::evidence::LogState>(&event.state);
               log != nullptr && log->partition.topic == topic) {
      seen[log->partition.partition][event.node].start_offset = log->log_start_offset;
    }
  }
  std::map<int32_t, KnownPartition> partitions;
  for (auto& [partition, by_node] : seen) {
    KnownPartition newest = std::ranges::max(std::views::values(by_node), {}, [](const auto& one) {
      return std::pair(one.epoch, one.leader);
    });
    newest.start_offset = by_node[newest.last_leader].start_offset;
    partitions[partition] = newest;
  }
  return partitions;
}

Result<KnownPartition> partition_in(const kafka::evidence::History& history,
                                    const std::string& topic, const std::string& partition) {
  const auto partitions = partitions_in(history, topic);
  const auto known = partitions.find(number_in(partition, 0, INT32_MAX).value_or(-1));
  if (known == partitions.end()) {
    return refusal(fmt::format("there is no partition {} of a topic '{}'", partition, topic));
  }
  return known->second;
}

// Whether the recording may lack records of this topic, because the request was truncated. Only the
// response names all topics of such a request.
bool may_lack_records_of(const Model& model, const Exchange& exchange, const std::string& topic) {
  if (!exchange.cut || exchange.header.api_key != std::to_underlying(kafka::ApiKey::Produce)) {
    return false;
  }
  const auto answer = kafka::evidence::decode_body<kafka::ProduceResponse>(
      exchange.response.value_or(""), exchange.header.api_version);
  return !answer || std::ranges::any_of(answer->responses, [&](const auto& one) {
    return model.topic_named(one.name, one.topic_id) == topic;
  });
}

Json headers_json(const auto& headers) {
  Json pairs = Json::array();
  for (const auto& [name, value] : headers) {
    pairs.push_back(Json::array({name, base64_or_null(std::optional(value))}));
  }
  return pairs;
}

}  // namespace

Result<kafka::evidence::History> whole_history(std::string_view file) {
  const auto entries = TRY(kafka::evidence::read_all(file));
  auto history = TRY(kafka::evidence::history_of(entries));
  TRY(check_whole(history));
  return history;
}

Result<std::string> requests_json(std::string_view evidence_file, const std::string& api) {
  const auto* named = std::ranges::find(kafka::api_table, api, &kafka::ApiInfo::name);
  if (!api.empty() && named == kafka::api_table.end()) {
    return refusal(fmt::format("Kafka has no API '{}'", api),
                   "give its name in the protocol, like Produce or OffsetCommit");
  }
  auto history = TRY(whole_history(evidence_file));
  const Model model = model_of_traffic(std::move(history));
  std::string lines;
  for (const Exchange& exchange : model.exchanges) {
    if (const Fact fact = model.fact_of(exchange);
        fact.by_program() &&
        (api.empty() || exchange.header.api_key == std::to_underlying(named->key))) {
      Json line = Json::parse(describe_json(exchange));
      line["node"] = fact.node;
      line["cut"] = exchange.cut;
      line["answered"] = fact.answered_us != 0;
      lines += json_line(line) + "\n";
    }
  }
  return lines;
}

Result<std::string> records_json(std::string_view evidence_file, const std::string& topic) {
  auto history = TRY(whole_history(evidence_file));
  const Model model = model_of({std::move(history)});
  for (const Exchange& exchange : model.exchanges) {
    if (may_lack_records_of(model, exchange, topic)) {
      return refusal(
          fmt::format("the recording has only the beginning of a Produce request of {} KB",
                      exchange.request.size() / 1024),
          "send requests of at most 64 KB, or ask only for the stored records");
    }
  }
  const std::vector<Record> records = model.sent(topic);
  if (records.empty() && model.topic(topic) == nullptr) {
    return refusal(fmt::format("there is no topic '{}', and no client has sent to it", topic));
  }
  std::string lines;
  for (const Record& record : records) {
    lines += json_line(Json{{"topic", record.topic},
                            {"partition", record.partition},
                            {"offset", record.offset},
                            {"key", base64_or_null(record.key)},
                            {"value", base64_or_null(record.value)},
                            {"headers", headers_json(record.headers)},
                            {"timestamp_ms", record.timestamp_ms},
                            {"producer_id", record.producer_id},
                            {"sequence", record.sequence},
                            {"frame", static_cast<uint64_t>(record.frame)},
                            {"fate", fate_names.at(std::to_underlying(record.fate))}}) +
             "\n";
  }
  return lines;
}

Result<std::string> stored_json(std::string_view evidence_file, const std::string& topic,
                                const std::filesystem::path& nodes) {
  auto history = TRY(whole_history(evidence_file));
  const Model model = model_of({std::move(history)});
  const auto partitions = partitions_in(model, topic);
  if (partitions.empty() && model.sent(topic).empty()) {
    return refusal(fmt::format("there is no topic '{}', and no client has sent to it", topic));
  }
  std::map<std::pair<int32_t, int64_t>, uint64_t> frames;
  for (const Record& record : model.records) {
    if (record.topic == topic && record.by_program() && record.is_committed()) {
      frames[{record.partition, record.offset}] = record.frame;
    }
  }
  std::string lines;
  for (const auto& [partition, known] : partitions) {
    const auto add = [&](const kafka::BatchView& batch, const kafka::RecordView& record) {
      const int64_t sequence = batch.base_sequence() + (record.offset - batch.base_offset());
      // A Json object for each record would take seconds for a large topic.
      const auto headers = record.headers.to_vector();
      lines += fmt::format(
          R"({{"topic":"{}","partition":{},"offset":{},"key":{},"value":{},"headers":{},)"
          R"("timestamp_ms":{},"producer_id":{},"sequence":{},"frame":{},"fate":"stored"}})"
          "\n",
          topic, partition, record.offset, base64_literal(record.key), base64_literal(record.value),
          headers.empty() ? "[]" : json_line(headers_json(headers)), record.timestamp,
          batch.producer_id(), batch.base_sequence() < 0 ? -1 : sequence,
          frames[{partition, record.offset}]);
    };
    TRY(visit_stored_records(
        nodes / fmt::format("{}/data/{}-{}", known.last_leader, topic, partition),
        known.start_offset, [&](int64_t offset) { return frames.contains({partition, offset}); },
        add));
  }
  return lines;
}

Result<std::optional<OffsetsLog>> offsets_log_of(const kafka::evidence::History& history,
                                                 const std::string& group, const std::string& topic,
                                                 const std::string& partition) {
  TRY(check_whole(history));
  // Fail for an unknown partition: a test would wait in vain for a misspelled topic's commit.
  TRY(partition_in(history, topic, partition));
  auto partitions = partitions_in(history, "__consumer_offsets");
  if (partitions.empty()) {
    return std::optional<OffsetsLog>();
  }
  const int32_t index = kafka::partition_of_key(group, partitions.rbegin()->first + 1);
  const KnownPartition& known = partitions[index];
  return std::optional(OffsetsLog{
      fmt::format("{}/data/__consumer_offsets-{}", known.last_leader, index), known.epoch});
}

Result<std::string> coordinator_json(std::string_view evidence_file, const std::string& group) {
  const auto history = TRY(whole_history(evidence_file));
  auto partitions = partitions_in(history, "__consumer_offsets");
  if (partitions.empty()) {
    return refusal(
        fmt::format("no client has looked for a coordinator yet, so '{}' has none", group));
  }
  const int32_t count = partitions.rbegin()->first + 1;
  return fmt::format("{}\n", partitions[kafka::partition_of_key(group, count)].leader);
}

Result<std::string> leader_json(std::string_view evidence_file, const std::string& topic,
                                const std::string& partition) {
  const auto history = TRY(whole_history(evidence_file));
  const KnownPartition known = TRY(partition_in(history, topic, partition));
  return fmt::format("{}\n", known.leader);
}

}  // namespace kraftlab
