#include "broker/core/log/removed_segments.h"

#include <fmt/format.h>

#include <chrono>
#include <string_view>
#include <vector>

#include "broker/base/text.h"
#include "protocol/timestamp_unit.h"

namespace kafka {

namespace {

std::string utc_text(int64_t time_ms) {
  using namespace std::chrono;
  const milliseconds since_1970(time_ms);
  const auto day = floor<days>(since_1970);
  const year_month_day date{sys_days(day)};
  const hh_mm_ss time(floor<seconds>(since_1970 - day));
  return fmt::format("{}-{:02}-{:02} {:02}:{:02}:{:02} UTC", int{date.year()},
                     unsigned{date.month()}, unsigned{date.day()}, time.hours().count(),
                     time.minutes().count(), time.seconds().count());
}

}  // namespace

void RemovedSegments::add(RemovalReason reason) {
  by_time += reason == RemovalReason::Time ? 1 : 0;
  by_size += reason == RemovalReason::Size ? 1 : 0;
  by_start += reason == RemovalReason::Start ? 1 : 0;
}

std::string why_removed(const RemovedSegments& removed, const LogConfig& config, int64_t wall_ms) {
  std::vector<std::string> reasons;
  if (removed.by_time > 0) {
    reasons.push_back(
        fmt::format("{} older than retention.ms={}", removed.by_time, config.retention_ms));
  }
  if (removed.by_size > 0) {
    reasons.push_back(
        fmt::format("{} beyond retention.bytes={}", removed.by_size, config.retention_bytes));
  }
  if (removed.by_start > 0) {
    reasons.push_back(fmt::format("{} below the log start offset", removed.by_start));
  }
  std::string text = join_with(", ", reasons);
  if (removed.newest_timestamp < 0) {
    return text + ". Their records have no timestamp";
  }
  return text + ". Their newest record has " + describe_timestamp(removed.newest_timestamp, wall_ms);
}

std::string describe_timestamp(int64_t timestamp, int64_t wall_ms) {
  constexpr int64_t year_10000_ms = 253'402'300'800'000;
  std::string text = fmt::format("the timestamp {}", timestamp);
  if (timestamp < year_10000_ms) {
    text += fmt::format(" ({})", utc_text(timestamp));
  }
  const std::string_view unit = mistaken_unit(timestamp, wall_ms);
  if (!unit.empty()) {
    text += fmt::format(
        ", which looks like {}: Kafka's timestamps are milliseconds since 1970, so "
        "correct the producer",
        unit);
  }
  return text;
}

}  // namespace kafka
