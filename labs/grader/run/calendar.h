// Calendar: days that pass while a run goes on, so that a lab can show what a broker does in a week.
//
//   act 1       night: the grader writes "day 4" to the topic `calendar`;      act 2
//   (DAY=1) ──▶ a planned fault moves the broker's clock by three days;    ──▶ (DAY=4) ──▶ ...
//               the broker deletes and compacts what is due by then;
//               the grader writes the morning's records, if the lab has any
//
// The programs keep the real clock. The run's topics have LogAppendTime, so the records' timestamps
// come from the broker. This header plans the days, and labs/06_retention/nights.cc lets them pass.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/model/run_data.h"

namespace kraftlab {

inline constexpr std::string_view calendar_topic = "calendar";
inline constexpr int64_t calendar_day_ms = int64_t{24} * 60 * 60 * 1000;

// For a run with one act on each of these days.
inline void add_calendar(RunData& data, std::span<const int> days) {
  data.topics.push_back({.name = std::string(calendar_topic)});
  for (size_t i = 1; i < days.size(); ++i) {
    data.faults.push_back(fmt::format("move-clock Produce of {} at record {} by {} ms",
                                      calendar_topic, i,
                                      (days[i] - days[i - 1]) * calendar_day_ms));
  }
  data.broker["log.message.timestamp.type"] = "LogAppendTime";
  data.broker["log.initial.task.delay.ms"] = "100";
  data.broker["log.retention.check.interval.ms"] = "100";
  data.broker["log.cleaner.backoff.ms"] = "100";
  data.broker["log.cleaner.min.cleanable.ratio"] = "0.01";
}

inline bool has_calendar(const RunData& data) {
  return std::ranges::find(data.topics, calendar_topic, &TopicPlan::name) != data.topics.end();
}

inline std::string morning_list_prefix(const std::string& day) {
  return fmt::format(".day-{}-", day);
}

// Records that are in no file of LAB_DATA. Each line is KEY:VALUE, or KEY for a tombstone.
inline void add_morning_records(RunData& data, int day, const std::string& topic,
                                std::vector<std::string> lines) {
  data.lists[morning_list_prefix(std::to_string(day)) + topic] = std::move(lines);
}

}  // namespace kraftlab
