#include "labs/schema_registry/avro/logical_types.h"

#include <algorithm>
#include <chrono>

#include "broker/base/text.h"
#include "labs/schema_registry/json/decimal.h"

namespace kraftlab::schemas::avro {
namespace {

constexpr auto time_types = std::to_array<TimeType>({
    {"date", Kind::Int, "0000-00-00"},
    {"time-millis", Kind::Int, "00:00:00.000"},
    {"time-micros", Kind::Long, "00:00:00.000000"},
    {"timestamp-millis", Kind::Long, "0000-00-00T00:00:00.000Z"},
    {"timestamp-micros", Kind::Long, "0000-00-00T00:00:00.000000Z"},
    {"timestamp-nanos", Kind::Long, "0000-00-00T00:00:00.000000000Z"},
    {"local-timestamp-millis", Kind::Long, "0000-00-00T00:00:00.000"},
    {"local-timestamp-micros", Kind::Long, "0000-00-00T00:00:00.000000"},
    {"local-timestamp-nanos", Kind::Long, "0000-00-00T00:00:00.000000000"},
});

struct TimeUnits {
  explicit TimeUnits(std::string_view layout) : point(layout.find('.')) {
    if (point != std::string_view::npos) {
      for (; digits < layout.rfind('0') - point; ++digits) {
        per_second *= 10;
      }
      per_day = 86'400 * per_second;
    }
  }

  size_t point;
  size_t digits = 0;  // The number of digits in the fraction of a second. It is 0 for a date.
  int64_t per_second = 1;
  int64_t per_day = 1;
};

}  // namespace

std::optional<std::string> TimeType::format(int64_t number) const {
  constexpr int64_t first_day = -719'528;  // This is 0000-01-01, in days since 1970.
  constexpr int64_t last_day = 2'932'896;  // This is 9999-12-31, in days since 1970.
  const TimeUnits units(layout);
  const int64_t day = number / units.per_day - (number % units.per_day < 0 ? 1 : 0);
  if (layout.contains('-') ? day < first_day || day > last_day : day != 0) {
    return std::nullopt;
  }
  std::string text;
  if (layout.contains('-')) {
    const std::chrono::year_month_day date{std::chrono::sys_days(std::chrono::days(day))};
    text = fmt::format("{:04}-{:02}-{:02}", int{date.year()}, unsigned{date.month()},
                       unsigned{date.day()});
  }
  if (units.digits > 0) {
    const int64_t time = (number % units.per_day + units.per_day) % units.per_day;
    const int64_t second = time / units.per_second;
    text += fmt::format("{}{:02}:{:02}:{:02}.{:0{}}{}", text.empty() ? "" : "T", second / 3600,
                        second / 60 % 60, second % 60, time % units.per_second, units.digits,
                        layout.ends_with('Z') ? "Z" : "");
  }
  return text;
}

std::optional<int64_t> TimeType::parse(std::string text) const {
  const TimeUnits units(layout);
  const size_t end = text.size() - (text.ends_with('Z') ? 1 : 0);
  if (end >= units.point && end <= units.point + units.digits) {
    text.insert(end, layout.substr(end, units.point + units.digits + 1 - end));
  }
  if (text.size() != layout.size()) {
    return std::nullopt;
  }
  const auto part = [&](size_t at, size_t size) {
    return kafka::parse_number<int>(std::string_view(text).substr(at, size)).value_or(0);
  };
  __int128_t number = 0;
  if (layout.contains('-')) {
    const std::chrono::sys_days day = std::chrono::year(part(0, 4)) / part(5, 2) / part(8, 2);
    number = __int128_t{day.time_since_epoch().count()} * units.per_day;
  }
  if (const size_t at = units.point; units.digits > 0) {
    const int64_t second = 3600 * part(at - 8, 2) + 60 * part(at - 5, 2) + part(at - 2, 2);
    number += second * units.per_second + part(at + 1, units.digits);
  }
  // Validate by formatting again: a wrong character, an impossible date or an overflow changes the
  // text.
  const auto narrowed = static_cast<int64_t>(number);
  return format(narrowed) == text ? std::optional(narrowed) : std::nullopt;
}

std::optional<DecimalType> decimal_type(const Type& type) {
  if ((type.kind != Kind::Bytes && type.kind != Kind::Fixed) || type.size > decimal_digits_max ||
      text_member(type.properties, "logicalType") != "decimal") {
    return std::nullopt;
  }
  const SchemaJson precision = type.properties.value("precision", SchemaJson(decimal_digits_max));
  const SchemaJson scale = type.properties.value("scale", SchemaJson(0));
  if (!is_integer_of<uint32_t>(precision) || !is_integer_of<uint32_t>(scale)) {
    return std::nullopt;
  }
  const DecimalType found{std::min(precision.get<int64_t>(), decimal_digits_max),
                          scale.get<int64_t>()};
  return found.precision > 0 && found.scale <= found.precision ? std::optional(found)
                                                               : std::nullopt;
}

const TimeType* time_type(const Type& type) {
  if (!type.properties.is_object()) {
    return nullptr;
  }
  const std::string name = text_member(type.properties, "logicalType").value_or("");
  const auto* found = std::ranges::find(time_types, name, &TimeType::name);
  return found != time_types.end() && found->kind == type.kind ? found : nullptr;
}

}  // namespace kraftlab::schemas::avro
