// JSON to and from text, where the bytes may come from anybody: a record, a request, a file that a
// learner handed in.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

namespace kraftlab {

// The limit on nesting. nlohmann::json copies and prints recursively, so a much deeper value
// overflows the stack.
inline constexpr int json_depth_max = 1000;

// Returns a value with is_discarded() if the text is not JSON, or has more than json_depth_max
// levels.
nlohmann::json parse_json(std::string_view text);

// Prints JSON on one line. Bytes that are not UTF-8 become U+FFFD.
template <class Value = nlohmann::ordered_json>
std::string json_line(const Value& value) {
  return value.dump(-1, ' ', false, Value::error_handler_t::replace);
}

}  // namespace kraftlab
