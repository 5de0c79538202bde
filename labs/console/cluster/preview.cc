#include "labs/console/cluster/preview.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/base/utf8.h"
#include "labs/grader/model/json_text.h"
#include "protocol/base64.h"

namespace kraftlab::console {

std::vector<kafka::RecordHeader> headers_within_limit(const kafka::RecordView& record) {
  return record.headers.size() <= headers_max ? record.headers.to_vector()
                                              : std::vector<kafka::RecordHeader>{};
}

json preview_of(std::optional<kafka::BytesView> bytes, size_t most) {
  if (!bytes) {
    return nullptr;
  }
  const kafka::BytesView front = bytes->first(std::min(most, bytes->size()));
  json preview = {{"size", bytes->size()}};
  if (const auto text = kafka::utf8_prefix(kafka::text_of(*bytes), most)) {
    preview["text"] = *text;
  } else {
    preview["base64"] = kafka::to_base64(front);
  }
  if (front.size() < bytes->size()) {
    preview["cut"] = true;
  }
  return preview;
}

json preview_of(const kafka::RecordView& record, int32_t partition) {
  json headers = json::array();
  size_t bytes = 0;
  for (const kafka::RecordHeader& header : headers_within_limit(record)) {
    json shown = {{"key", header.key.substr(0, shown_header_bytes_max)},
                  {"value", preview_of(header.value)}};
    bytes += json_line(shown).size();
    if (bytes > shown_header_bytes_max) {
      break;
    }
    headers.push_back(std::move(shown));
  }
  const size_t omitted = static_cast<size_t>(record.headers.size()) - headers.size();
  json preview = {{"partition", partition},
                  {"offset", record.offset},
                  {"timestamp_ms", record.timestamp},
                  {"key", preview_of(record.key)},
                  {"value", preview_of(record.value)},
                  {"headers", std::move(headers)}};
  if (omitted > 0) {
    preview["headers_omitted"] = omitted;
  }
  return preview;
}

std::optional<std::string> bytes_in(const json& value, std::string_view what) {
  if (value.is_null()) {
    return std::nullopt;
  }
  if (value.is_string()) {
    return value.get<std::string>();
  }
  if (value.is_object() && value.contains("base64") && value["base64"].is_string()) {
    if (auto bytes = kafka::from_base64(value["base64"].get_ref<const std::string&>())) {
      return bytes;
    }
  }
  throw Refusal(400, fmt::format("{} has to be null, a text or {{\"base64\": \"...\"}}", what));
}

}  // namespace kraftlab::console
