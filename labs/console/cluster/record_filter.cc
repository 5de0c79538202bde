#include "labs/console/cluster/record_filter.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cstdint>

#include "labs/console/cluster/preview.h"
#include "labs/grader/model/json_text.h"
#include "protocol/wire.h"

namespace kraftlab::console {
namespace {

constexpr std::string_view json_blanks = " \t\r\n";

// Removes a JSON string from the front of `rest`, and returns it with only the necessary escapes.
std::string take_json_string(std::string_view& rest) {
  size_t end = 1;
  while (end < rest.size() && rest[end] != '"') {
    end += rest[end] == '\\' ? 2 : 1;
  }
  const std::string_view token = rest.substr(0, end + 1);
  rest.remove_prefix(token.size());
  const json parsed = token.contains('\\') ? parse_json(token) : json();
  return parsed.is_string() ? json_line(parsed) : std::string(token);
}

// Returns JSON as the page's JSON view has it: { "name": "Иван", "items": [ 1, 2 ] }.
std::string as_json_view(std::string_view rest) {
  std::string shown;
  while (!rest.empty()) {
    const char c = rest.front();
    if (c == '"') {
      shown += take_json_string(rest);
      continue;
    }
    rest.remove_prefix(1);
    if (c == '}' || c == ']') {
      if (shown.ends_with("{ ") || shown.ends_with("[ ")) {
        shown.pop_back();
      } else {
        shown += ' ';
      }
    }
    if (!json_blanks.contains(c)) {
      shown += c;
    }
    if (std::string_view("{[,:").contains(c)) {
      shown += ' ';
    }
  }
  return shown;
}

bool begins_like_json(std::string_view text) {
  const size_t first = text.find_first_not_of(json_blanks);
  return first != std::string_view::npos && std::string_view("{[\"").contains(text[first]);
}

std::string as_hex_view(std::string_view bytes) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string shown;
  for (const char c : bytes) {
    const auto byte = static_cast<uint8_t>(c);
    shown += {digits[byte / 16U], digits[byte % 16U], ' '};
  }
  return shown;
}

// Returns a signed big-endian integer of 1, 2, 4 or 8 bytes. Other bytes give an empty text.
std::string as_integer_view(std::string_view bytes) {
  if (bytes.size() > sizeof(int64_t) || !std::has_single_bit(bytes.size())) {
    return "";
  }
  uint64_t value = static_cast<uint8_t>(bytes.front()) >= 0x80 ? UINT64_MAX : 0;
  for (const char c : bytes) {
    value = (value << 8U) | static_cast<uint8_t>(c);
  }
  return std::to_string(static_cast<int64_t>(value));
}

// Bytes can be UTF-8 by chance: the integer 7 is four control characters.
bool is_shown_as_binary(std::string_view bytes) {
  const auto is_control = [](char c) {
    return (static_cast<uint8_t>(c) < ' ' && !json_blanks.contains(c)) || c == '\x7f';
  };
  return std::ranges::any_of(bytes, is_control) || !kafka::is_utf8(bytes);
}

bool has_value_at(const json& document, const json::json_pointer& pointer) {
  try {
    return document.contains(pointer);
  } catch (const json::out_of_range&) {  // an index that is too large for any array
    return false;
  }
}

Refusal no_path(std::string_view path) {
  return Refusal(400, fmt::format("'{}' is not a path to one value", path),
                 "write a path like $.customer.name, $.items[0].id or $['a.b'], and compare it "
                 "only with =");
}

// Removes the next name or index from the front of a path: .name, [0] or ['any name'].
std::optional<std::string_view> take_path_step(std::string_view& rest) {
  const bool is_quoted = rest.starts_with("['") || rest.starts_with("[\"");
  const std::string closing = is_quoted               ? std::string{rest[1], ']'}
                              : rest.starts_with('[') ? "]"
                                                      : "";
  rest.remove_prefix(rest.starts_with('.') ? 1 : closing.size());
  const size_t end =
      closing.empty() ? std::min(rest.find_first_of(".["), rest.size()) : rest.find(closing);
  if (end == std::string_view::npos) {
    return std::nullopt;
  }
  const std::string_view step = rest.substr(0, end);
  rest.remove_prefix(end + closing.size());
  const bool is_name = !step.empty() && step.find_first_of("*?<>!()") == std::string_view::npos;
  return is_quoted || is_name ? std::optional(step) : std::nullopt;
}

}  // namespace

std::string pointer_of(std::string_view path) {
  std::string_view rest = path.substr(path.starts_with('$') ? 1 : 0);
  rest.remove_prefix(rest.starts_with(".[") ? 1 : 0);
  json::json_pointer pointer;
  do {
    const auto step = take_path_step(rest);
    if (!step) {
      throw no_path(path);
    }
    pointer.push_back(std::string(*step));
  } while (!rest.empty());
  return pointer.to_string();
}

RecordFilter RecordFilter::of(const Request& request) {
  RecordFilter filter;
  filter.contains_ = request.parameter("contains");
  filter.view_ = request.parameter("view");
  if (!request.parameter("path").empty()) {
    filter.path_ = pointer_of(request.parameter("path"));
  }
  if (request.query.contains("equals")) {
    filter.equals_ = request.parameter("equals");
  }
  return filter;
}

bool RecordFilter::has_text(std::optional<kafka::BytesView> bytes) const {
  const std::string_view text = kafka::text_of(bytes.value_or(kafka::BytesView()));
  if (text.contains(contains_)) {
    return true;
  }
  if (text.size() > filtered_json_bytes_max) {
    return false;
  }
  const std::string integer = view_ == "integer" ? as_integer_view(text) : "";
  if (!integer.empty()) {
    return integer.contains(contains_);
  }
  if (view_ == "hex" || (!view_.empty() && is_shown_as_binary(text))) {
    return as_hex_view(text).contains(contains_);
  }
  return begins_like_json(text) && as_json_view(text).contains(contains_);
}

// `equals_` is the text of a string, or any value as JSON.
bool RecordFilter::has_path(std::optional<kafka::BytesView> value) const {
  if (!value || value->size() > filtered_json_bytes_max) {
    return false;
  }
  const json document = parse_json(kafka::text_of(*value));
  const json::json_pointer pointer(path_);
  if (document.is_discarded() || !has_value_at(document, pointer)) {
    return false;
  }
  const json& found = document[pointer];
  return !equals_ || (found.is_string() && found.get_ref<const std::string&>() == *equals_) ||
         found == parse_json(*equals_);
}

bool RecordFilter::passes(const kafka::RecordView& record) const {
  const auto is_in_header = [&](const kafka::RecordHeader& header) {
    return header.key.contains(contains_) || has_text(header.value);
  };
  return (contains_.empty() || has_text(record.key) || has_text(record.value) ||
          std::ranges::any_of(headers_within_limit(record), is_in_header)) &&
         (path_.empty() || has_path(record.value));
}

}  // namespace kraftlab::console
