// The parts of a sentence. A sentence takes no plain number: each one says whether it is exact.
#pragma once

#include <fmt/format.h>

#include "labs/grader/diagnoses/names.h"  // IWYU pragma: export
#include "labs/grader/model/clients/fetched_records.h"

// Prints "5", "at least 5" or "unknown".
template <>
struct fmt::formatter<kraftlab::Bounds> : formatter<string_view> {
  format_context::iterator format(const kraftlab::Bounds& number, format_context& out) const;
};

namespace kraftlab::diagnoses {

// Marks a number that a sentence prints as exact, without "at least". Use it only if a gap in the
// recording cannot change the number, as for an offset, a partition or a setting.
inline Bounds exactly(int64_t number) {
  return {number, number};
}
// Use counted() for a count of what the recording shows. The count is only a lower bound unless
// `is_complete`.
inline Bounds counted(int64_t count, bool is_complete) {
  return {count, count, is_complete};
}

template <class... Args>
  requires(!std::is_arithmetic_v<std::remove_cvref_t<Args>> && ...)
std::string sentence(fmt::format_string<Args...> words, Args&&... args) {
  return fmt::format(words, std::forward<Args>(args)...);
}

std::string amount(const Bounds& count, const std::string& noun);  // "at least 3 records"
std::string numbered(const std::string& noun, const std::vector<int32_t>& ids);  // "nodes 1 and 2"
// Lists the first few names in backticks, and counts the rest.
std::string list_of(const std::vector<std::string>& names);
std::string series(const std::vector<std::string>& items, size_t listed_max = 4);  // "a, b and c"
std::string duration(int64_t span_us);
std::string clock_time(int64_t time_us);

}  // namespace kraftlab::diagnoses
