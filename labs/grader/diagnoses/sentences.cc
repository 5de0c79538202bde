#include "labs/grader/diagnoses/sentences.h"

#include <fmt/chrono.h>

#include <algorithm>

#include "labs/local/os/local_time.h"

fmt::format_context::iterator fmt::formatter<kraftlab::Bounds>::format(
    const kraftlab::Bounds& number, format_context& out) const {
  return !number.is_exact() && number.low == 0
             ? fmt::format_to(out.out(), "unknown")
             : fmt::format_to(out.out(), "{}{}", number.is_exact() ? "" : "at least ", number.low);
}

namespace kraftlab::diagnoses {

std::string amount(const Bounds& count, const std::string& noun) {
  const std::string plural = noun + (noun.ends_with("ch") ? "es" : "s");
  if (!count.is_exact() && count.low == 0) {
    return "an unknown number of " + plural;
  }
  return (count.is_exact() ? "" : "at least ") +
         (count.low != 1   ? fmt::format("{} {}", fmt::group_digits(count.low), plural)
          : noun == "time" ? "once"
                           : "1 " + noun);
}

std::string numbered(const std::string& noun, const std::vector<int32_t>& ids) {
  std::vector<std::string> items(ids.size());
  std::ranges::transform(ids, items.begin(), [](int32_t id) { return std::to_string(id); });
  return noun + (items.size() > 1 ? "s " : " ") + series(items);
}

std::string series(const std::vector<std::string>& items, size_t listed_max) {
  std::string text = items.empty() ? "nothing" : "";
  for (size_t i = 0; i < std::min(items.size(), listed_max); ++i) {
    text += (i == 0 ? "" : i + 1 == items.size() ? " and " : ", ") + items[i];
  }
  return items.size() > listed_max ? fmt::format("{} and {} more", text, items.size() - listed_max)
                                   : text;
}

std::string list_of(const std::vector<std::string>& names) {
  std::vector<std::string> quoted(names.size());
  std::ranges::transform(names, quoted.begin(), in_backticks);
  return series(quoted);
}

std::string duration(int64_t span_us) {
  return span_us < 1000        ? "less than 1 ms"
         : span_us < 1'000'000 ? fmt::format("{} ms", span_us / 1000)
                               : fmt::format("{:.1f} s", static_cast<double>(span_us) / 1'000'000);
}

std::string clock_time(int64_t time_us) {
  return fmt::format("{:%T}", local_time(time_us / 1'000'000));
}

}  // namespace kraftlab::diagnoses
