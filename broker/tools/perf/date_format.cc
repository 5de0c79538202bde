#include "broker/tools/perf/date_format.h"

#include <fmt/format.h>

#include <array>
#include <ctime>
#include <optional>

namespace kafka {

namespace {

struct LocalTime {
  std::tm date{};
  int ms = 0;
};

LocalTime local_time(int64_t ms) {
  LocalTime time;
  const auto seconds = static_cast<std::time_t>(ms / 1000);
  ::localtime_r(&seconds, &time.date);
  time.ms = static_cast<int>(ms % 1000);
  return time;
}

std::optional<int> value_of(char letter, const LocalTime& time) {
  switch (letter) {
    case 'y':
      return time.date.tm_year + 1900;
    case 'M':
      return time.date.tm_mon + 1;
    case 'd':
      return time.date.tm_mday;
    case 'H':
      return time.date.tm_hour;
    case 'm':
      return time.date.tm_min;
    case 's':
      return time.date.tm_sec;
    case 'S':
      return time.ms;
    case 'D':
      return time.date.tm_yday + 1;
    case 'F':
      return (time.date.tm_mday + 6) / 7;
    case 'u':
      return (time.date.tm_wday + 6) % 7 + 1;
    case 'k':
      return (time.date.tm_hour + 23) % 24 + 1;
    case 'K':
      return time.date.tm_hour % 12;
    case 'h':
      return (time.date.tm_hour + 11) % 12 + 1;
    default:
      return std::nullopt;
  }
}

std::string c_format(const char* conversion, const LocalTime& time) {
  std::array<char, 64> text{};
  return {text.data(), std::strftime(text.data(), text.size(), conversion, &time.date)};
}

// Names are English.
std::optional<std::string> field_text(char letter, size_t width, const LocalTime& time) {
  const std::string zone = c_format("%z", time);
  if ((letter == 'M' && width >= 3) || letter == 'E') {
    return c_format(letter == 'M' ? (width > 3 ? "%B" : "%b") : (width > 3 ? "%A" : "%a"), time);
  }
  if (letter == 'a' || letter == 'Z' || (letter == 'z' && width < 4)) {
    return c_format(letter == 'a' ? "%p" : letter == 'Z' ? "%z" : "%Z", time);
  }
  if (letter == 'X' && width <= 3) {
    const std::string minutes = width == 1 ? "" : (width == 3 ? ":" : "") + zone.substr(3);
    return zone == "+0000" ? "Z" : zone.substr(0, 3) + minutes;
  }
  if (const auto value = value_of(letter, time)) {
    return fmt::format("{:0{}}", letter == 'y' && width == 2 ? *value % 100 : *value, width);
  }
  return std::nullopt;
}

bool is_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

}  // namespace

ToolResult<std::string> format_date(std::string_view pattern, int64_t ms) {
  const LocalTime time = local_time(ms);
  std::string out;
  bool is_quoted = false;
  for (size_t at = 0; at < pattern.size();) {
    const char c = pattern[at];
    if (c == '\'') {
      const bool is_doubled = pattern.substr(at).starts_with("''");
      out += is_doubled ? "'" : "";
      is_quoted = is_doubled ? is_quoted : !is_quoted;
      at += is_doubled ? 2 : 1;
      continue;
    }
    if (is_quoted || !is_letter(c)) {
      out += c;
      ++at;
      continue;
    }
    const size_t width = std::min(pattern.find_first_not_of(c, at), pattern.size()) - at;
    const auto value = field_text(c, width, time);
    if (!value) {
      return tool_failure(illegal_argument,
                          fmt::format("Illegal or unsupported pattern character '{}'", c));
    }
    out += *value;
    at += width;
  }
  return out;
}

}  // namespace kafka
