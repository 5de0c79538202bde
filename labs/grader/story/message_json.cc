#include "labs/grader/story/message_json.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>
#include <vector>

#include "protocol/api/00_produce.h"
#include "protocol/api/01_fetch.h"
#include "protocol/api/03_metadata.h"
#include "protocol/api/18_api_versions.h"
#include "protocol/api/19_create_topics.h"
#include "protocol/api/32_describe_configs.h"
#include "protocol/inspect.h"
#include "protocol/record_batch.h"

namespace kraftlab {
namespace {

using kafka::ApiKey;

constexpr int records_max = 100;        // of a batch: a load test is no reading matter
constexpr size_t preview_bytes = 1024;  // of a key or value
constexpr size_t id_characters = 22;    // of a topic id
enum class With { Records, Headers };   // of the batches

std::string preview(const std::optional<kafka::BytesView>& bytes) {
  if (!bytes) {
    return "null";
  }
  const std::string_view text = kafka::text_of(*bytes);
  return text.size() <= preview_bytes
             ? json_string(text)
             : json_string(fmt::format("{}…", text.substr(0, preview_bytes)));
}

std::string batches_json(std::span<const uint8_t> records, With with) {
  std::string json = "[";
  (void)kafka::for_each_batch(records, [&](const kafka::BatchView& batch) {
    const auto codec = batch.codec();
    fmt::format_to(
        std::back_inserter(json),
        R"({}{{"base_offset":{},"count":{},"producer_id":{},"producer_epoch":{},"sequence":{},)"
        R"("time_ms":{},"bytes":{},"crc":{},"codec":"{}","epoch":{},"transactional":{},)"
        R"("control":{})",
        json.size() > 1 ? "," : "", batch.base_offset(), batch.count(), batch.producer_id(),
        batch.producer_epoch(), batch.base_sequence(), batch.base_timestamp(), batch.size(),
        batch.crc(), codec ? kafka::name(*codec) : "unknown", batch.partition_leader_epoch(),
        batch.is_transactional(), batch.is_control());
    if (with == With::Records) {
      json += ",\"records\":" + records_json(batch);
    }
    json += "}";
  });
  return json + "]";
}

// Behind each value of the field, what `more` says of it. Quotes inside of strings are escaped, so
// that the field cannot be found there.
template <class More>
std::string with_more(const std::string& json, std::string_view field, More more) {
  std::string out;
  size_t done = 0;
  for (size_t at = json.find(field); at != json.npos; at = json.find(field, at + 1)) {
    const size_t end = json.find_first_of(",}", at + field.size());
    out.append(json, done, end - done);
    out += more(std::string_view(json).substr(at + field.size(), end - at - field.size()));
    done = end;
  }
  return out.append(json, done);
}

std::string with_batches(const std::string& json, const std::vector<kafka::Records>& sets,
                         With with) {
  size_t next = 0;
  return with_more(json, "\"records\":", [&](std::string_view) {
    const kafka::Records& records = sets.at(next++);
    return records.bytes.empty() ? "" : ",\"batches\":" + batches_json(records.bytes, with);
  });
}

std::string produce_json(const kafka::ProduceRequest& request, int16_t version) {
  std::vector<kafka::Records> sets;
  for (const auto& topic : request.topic_data) {
    std::ranges::transform(topic.partition_data, std::back_inserter(sets),
                           [](const auto& partition) { return partition.records; });
  }
  return with_batches(to_json(request, version), sets, With::Records);
}

std::string fetched_json(const kafka::FetchResponse& response, int16_t version) {
  std::vector<kafka::Records> sets;
  for (const auto& topic : response.responses) {
    std::ranges::transform(topic.partitions, std::back_inserter(sets),
                           [](const auto& partition) { return partition.records; });
  }
  return with_batches(to_json(response, version), sets, With::Headers);
}

// Fetch calls the name of a topic "topic" as long as it has one.
std::string one_word_for_name(std::string json) {
  constexpr std::string_view theirs = "{\"topic\":";
  for (size_t at = json.find(theirs); at != json.npos; at = json.find(theirs, at)) {
    json.replace(at, theirs.size(), "{\"name\":");
  }
  return json;
}

template <class Response, class Shorten>
std::string shorter(int16_t version, std::span<const uint8_t> body, Shorten shorten) {
  auto response = kafka::decode<Response>(body, version);
  if (!response) {
    return {};
  }
  shorten(*response);
  return to_json(*response, version);
}

// For the messages of which a long run consists: inspect() is large, and compiled without optimization.
template <class Message>
std::string printed(int16_t version, std::span<const uint8_t> body) {
  const auto message = kafka::decode<Message>(body, version);
  return message ? to_json(*message, version) : std::string();
}

// Long lists that say the same in every run are left out. Empty: there is none in such a response.
std::string without_lists(const kafka::RequestHeader& header, std::span<const uint8_t> body) {
  switch (static_cast<ApiKey>(header.api_key)) {
    case ApiKey::ApiVersions:
      return shorter<kafka::ApiVersionsResponse>(header.api_version, body,
                                                 [](auto& answer) { answer.api_keys.clear(); });
    case ApiKey::CreateTopics:
      return shorter<kafka::CreateTopicsResponse>(header.api_version, body, [](auto& answer) {
        for (auto& topic : answer.topics) {
          topic.configs.reset();
        }
      });
    case ApiKey::DescribeConfigs:
      return shorter<kafka::DescribeConfigsResponse>(header.api_version, body, [](auto& answer) {
        for (auto& result : answer.results) {
          result.configs.clear();
        }
      });
    default:
      return {};
  }
}

template <class Response>
void note_names(std::map<std::string, std::string, std::less<>>& names, int16_t version,
                std::span<const uint8_t> body) {
  const auto response = kafka::decode<Response>(body, version);
  for (size_t i = 0; response && i < response->topics.size(); ++i) {
    const auto& topic = response->topics[i];
    if constexpr (requires { topic.name.has_value(); }) {
      if (topic.name) {
        names[topic.topic_id.to_string()] = json_string(*topic.name);
      }
    } else {
      names[topic.topic_id.to_string()] = json_string(topic.name);
    }
  }
}

}  // namespace

std::string json_string(std::string_view text) {
  const auto is_plain = [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; };
  if (std::ranges::all_of(text, is_plain)) {  // most are, and the library takes long to begin
    return std::string(1, '"').append(text).append(1, '"');
  }
  return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::string records_json(const kafka::BatchView& batch) {
  kafka::RecordReader reader;
  if (!reader.open(batch)) {
    return "[]";  // the broker could not read it either; or only its beginning is kept
  }
  std::string json = "[";
  kafka::RecordView record;
  for (int i = 0; i < records_max && reader.next(record).value_or(false); ++i) {
    json.append(i > 0 ? ",[" : "[").append(std::to_string(record.offset - batch.base_offset()));
    json.append(",").append(std::to_string(record.timestamp - batch.base_timestamp()));
    json.append(",").append(preview(record.key));
    json.append(",").append(preview(record.value)).append("]");
  }
  return json.append("]");
}

std::string MessageJson::name_of(const kafka::Uuid& topic_id) const {
  const auto found = topics_.find(topic_id.to_string());
  return found != topics_.end() ? found->second : "";
}

void MessageJson::learn(const kafka::RequestHeader& header, std::span<const uint8_t> response) {
  if (header.api_key == static_cast<int16_t>(ApiKey::Metadata) && header.api_version >= 10) {
    note_names<kafka::MetadataResponse>(topics_, header.api_version, response);
  } else if (header.api_key == static_cast<int16_t>(ApiKey::CreateTopics) &&
             header.api_version >= 7) {
    note_names<kafka::CreateTopicsResponse>(topics_, header.api_version, response);
  }
}

// A topic that a message names only by its id gets its name as well.
std::string MessageJson::named(std::string json) const {
  constexpr std::string_view field = "\"topic_id\":";
  if (!json.contains(field) || json.contains("\"name\":")) {
    return json;
  }
  return with_more(json, field, [&](std::string_view id) {
    const auto found = topics_.find(id.substr(1, std::min(id.size() - 1, id_characters)));
    return found != topics_.end() ? ",\"name\":" + found->second : "";
  });
}

std::string MessageJson::request(const kafka::RequestHeader& header,
                                 std::span<const uint8_t> body) const {
  if (header.api_key == static_cast<int16_t>(ApiKey::Produce)) {
    if (const auto request = kafka::decode<kafka::ProduceRequest>(body, header.api_version)) {
      return named(produce_json(*request, header.api_version));
    }
  }
  if (header.api_key == static_cast<int16_t>(ApiKey::Fetch)) {
    if (std::string json = printed<kafka::FetchRequest>(header.api_version, body); !json.empty()) {
      return named(one_word_for_name(std::move(json)));
    }
  }
  return named(kafka::inspect(header.api_key, header.api_version, kafka::Direction::Request,
                              kafka::Notation::Json, body));
}

std::string MessageJson::response(const kafka::RequestHeader& header,
                                  std::span<const uint8_t> body) const {
  if (header.api_key == static_cast<int16_t>(ApiKey::Fetch)) {
    if (const auto response = kafka::decode<kafka::FetchResponse>(body, header.api_version)) {
      return named(one_word_for_name(fetched_json(*response, header.api_version)));
    }
  }
  if (header.api_key == static_cast<int16_t>(ApiKey::Produce)) {
    if (std::string json = printed<kafka::ProduceResponse>(header.api_version, body);
        !json.empty()) {
      return named(std::move(json));
    }
  }
  if (const std::string json = without_lists(header, body); !json.empty()) {
    return json;
  }
  return named(kafka::inspect(header.api_key, header.api_version, kafka::Direction::Response,
                              kafka::Notation::Json, body));
}

}  // namespace kraftlab
