// Lines that Kafka's tools and clients print, and that name a cause although the program goes on
// or exits with status 0.
#pragma once

#include <algorithm>
#include <array>
#include <charconv>
#include <cstddef>
#include <string_view>

namespace kraftlab {

// Returns whether the text has a Kafka tool's complaint about its options. In a pipeline or a
// loop's condition, the tool's exit status is lost.
inline bool has_option_error(std::string_view text) {
  constexpr auto complaints = std::to_array<std::string_view>({
      "is not a recognized option",
      "Missing required argument",
      "Missing required option",
      "requires an argument",
      "can't be used with",
      "Command must include",
      "Cannot parse argument",
  });
  return std::ranges::any_of(complaints, [&](std::string_view one) { return text.contains(one); });
}

// Returns librdkafka's warning about a producer that was destroyed before it had sent its records,
// without the log's prefix. It is empty if the text has none.
inline std::string_view unflushed_warning_in(std::string_view text) {
  text.remove_prefix(std::min(text.find("Producer terminating with "), text.size()));
  return text.substr(0, text.find('\n'));
}

// Returns the number of records in that warning, or 0 if the text has none.
inline size_t unflushed_records_in(std::string_view text) {
  std::string_view warning = unflushed_warning_in(text);
  warning.remove_prefix(std::min(warning.find_first_of("0123456789"), warning.size()));
  size_t count = 0;
  std::from_chars(warning.begin(), warning.end(), count);
  return count;
}

// Returns whether the text has franz-go's error for a record that was still queued when its client
// was closed.
inline bool is_closed_client_error(std::string_view text) {
  return text.contains("client closed");
}

}  // namespace kraftlab
