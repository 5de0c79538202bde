#include "labs/grader/run/recorded_json.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <utility>
#include <variant>

#include "labs/grader/model/model.h"
#include "labs/grader/story/describe.h"
#include "labs/grader/story/message_json.h"
#include "labs/grader/story/traffic_model.h"
#include "labs/local/os/words.h"
#include "labs/local/services/service_command.h"
#include "protocol/base64.h"

namespace kraftlab {
namespace {

// In the order of Fate.
constexpr std::array fate_names = {"not_stored", "duplicate", "open",    "aborted",
                                   "truncated",  "stored",    "deleted", "compacted"};
static_assert(fate_names.size() == std::to_underlying(Fate::Compacted) + 1);

Result<kafka::evidence::History> whole_history(std::string_view file) {
  const auto entries = TRY(kafka::evidence::read_all(file));
  auto history = TRY(kafka::evidence::history_of(entries));
  if (history.full) {
    return refusal("the recording has reached its size limit, and lacks what followed",
                   "ask the broker with a client instead");
  }
  return history;
}

Json base64_or_null(const std::optional<std::string>& bytes) {
  return bytes ? Json(kafka::to_base64(std::vector<uint8_t>(bytes->begin(), bytes->end())))
               : Json();
}

}  // namespace

Result<std::string> requests_json(std::string_view evidence_file) {
  auto history = TRY(whole_history(evidence_file));
  const Model model = model_of_traffic(std::move(history));
  std::string lines;
  for (const Exchange& exchange : model.exchanges) {
    if (const Fact fact = model.fact_of(exchange); fact.by_program()) {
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
  for (const Exchange& exchange : history.exchanges) {
    if (exchange.cut && exchange.header.api_key == std::to_underlying(kafka::ApiKey::Produce)) {
      return refusal(
          fmt::format("the recording has only the beginning of a Produce request of {} KB",
                      exchange.request.size() / 1024),
          "send requests of at most 64 KB, or read the topic with a consumer");
    }
  }
  const Model model = model_of({std::move(history)});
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
                            {"timestamp_ms", record.timestamp_ms},
                            {"producer_id", record.producer_id},
                            {"sequence", record.sequence},
                            {"frame", static_cast<uint64_t>(record.frame)},
                            {"fate", fate_names.at(std::to_underlying(record.fate))}}) +
             "\n";
  }
  return lines;
}

Result<std::string> leader_json(std::string_view evidence_file, const std::string& topic,
                                const std::string& partition) {
  using kafka::evidence::LeaderState;
  const auto history = TRY(whole_history(evidence_file));
  const kafka::TopicPartition wanted{topic, number_in(partition, 0, INT32_MAX).value_or(-1)};
  std::map<int, std::pair<int32_t, int32_t>> latest;  // by node: epoch, leader
  for (const Event& event : history.events) {
    const auto* state = std::get_if<LeaderState>(&event.state);
    if (state != nullptr && state->partition == wanted) {
      latest[event.node] = {state->leader_epoch, state->leader};
    }
  }
  if (latest.empty()) {
    return refusal(fmt::format("there is no partition {} of a topic '{}'", partition, topic));
  }
  const auto newest =
      std::ranges::max_element(latest, {}, [](const auto& one) { return one.second; });
  return fmt::format("{}\n", newest->second.second);
}

}  // namespace kraftlab
