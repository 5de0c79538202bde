#include "broker/client/common/time_text.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <array>
#include <chrono>
#include <string>

#include "broker/client/common/text.h"
#include "protocol/saturating.h"

namespace kafka {

namespace {

constexpr int64_t second_ms = 1000;
constexpr int64_t minute_ms = 60 * second_ms;
constexpr int64_t hour_ms = 60 * minute_ms;
constexpr int64_t day_ms = 24 * hour_ms;

// The groups of a whole match, counted from 1. A group that did not take part is empty.
using TimeParts = std::array<re2::StringPiece, 12>;

bool match_time(const RE2& pattern, std::string_view text, TimeParts& parts) {
  return pattern.Match({text.data(), text.size()}, 0, text.size(), RE2::ANCHOR_BOTH, parts.data(),
                       pattern.NumberOfCapturingGroups() + 1);
}

int64_t number(re2::StringPiece part) {
  return parse_number({part.data(), part.size()}, INT64_MIN, INT64_MAX).value_or(0);
}

}  // namespace

ToolResult<int64_t> parse_date_time(std::string_view text) {
  if (text.find('T') == std::string_view::npos) {
    return tool_failure(
        "java.text.ParseException",
        "Error parsing timestamp. It does not contain a 'T' according to ISO8601 format");
  }
  static const RE2 pattern(R"((\d{4})-(\d\d?)-(\d\d?)T(\d\d?):(\d\d?):(\d\d?)\.(\d{1,3}))"
                           R"((Z|([+-])(\d{2}):?(\d{2})?)?)");
  TimeParts part;
  using namespace std::chrono;
  if (match_time(pattern, text, part)) {
    const auto date = year(static_cast<int>(number(part[1]))) /
                      static_cast<unsigned>(number(part[2])) /
                      static_cast<unsigned>(number(part[3]));
    if (date.ok() && number(part[4]) < 24 && number(part[5]) < 60 && number(part[6]) < 60) {
      const int64_t days = sys_days(date).time_since_epoch().count();
      const int64_t zone = (number(part[10]) * hour_ms + number(part[11]) * minute_ms) *
                           (part[9] == "-" ? -1 : 1);
      return days * day_ms + number(part[4]) * hour_ms + number(part[5]) * minute_ms +
             number(part[6]) * second_ms + number(part[7]) - zone;
    }
  }
  return tool_failure("java.text.ParseException", fmt::format("Unparseable date: \"{}\"", text));
}

ToolResult<int64_t> parse_duration(std::string_view text) {
  static const RE2 pattern(R"((?i)([+-])?P(?:([+-]?\d{1,18})D)?(T(?:([+-]?\d{1,18})H)?)"
                           R"((?:([+-]?\d{1,18})M)?(?:([+-]?\d{1,18})(?:[.,](\d{0,9}))?S)?)?)");
  TimeParts part;
  if (!match_time(pattern, text, part) || part[3].size() == 1 ||
      (part[2].empty() && part[3].empty())) {
    return tool_failure("java.time.format.DateTimeParseException",
                        "Text cannot be parsed to a Duration");
  }
  std::string fraction(part[7].begin(), part[7].end());
  fraction.resize(3, '0');
  int64_t span = part[6].starts_with("-") ? -number(fraction) : number(fraction);
  for (const auto& [count, unit_ms] : {std::pair{part[2], day_ms},
                                       {part[4], hour_ms},
                                       {part[5], minute_ms},
                                       {part[6], second_ms}}) {
    span = add_sat(span, mul_sat(number(count), unit_ms));
  }
  return part[1] == "-" ? sub_sat(0, span) : span;
}

}  // namespace kafka
