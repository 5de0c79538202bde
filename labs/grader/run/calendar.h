// Calendar: days that pass while a run goes on, so that a lab can show what a broker does in a week.
//
//   act 1       night: the grader writes "day 4" to the topic `calendar`;      act 2
//   (DAY=1) ──▶ a planned fault moves the broker's clock by three days;    ──▶ (DAY=4) ──▶ ...
//               the broker deletes and compacts what is due by then;
//               the grader writes the morning's records, if the lab has any
//
// The programs keep the real clock. The run's topics have LogAppendTime, so the records' timestamps
// come from the broker.
#pragma once

#include <filesystem>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/model/run_data.h"
#include "labs/local/os/process.h"

namespace kraftlab {

inline constexpr std::string_view calendar_topic = "calendar";
inline constexpr int64_t calendar_day_ms = int64_t{24} * 60 * 60 * 1000;

// For a run with one act on each of these days.
void add_calendar(RunData& data, std::span<const int> days);
bool has_calendar(const RunData& data);

// Records that are in no file of LAB_DATA. Each line is KEY:VALUE, or KEY for a tombstone.
void add_morning_records(RunData& data, int day, const std::string& topic,
                         std::vector<std::string> lines);

struct CalendarBroker {
  Process& process;
  std::string bootstrap;
  std::filesystem::path log;
  std::filesystem::path evidence;
};

// The night before an act (from 1). It begins when the day's compaction is over, and ends
// when the broker has done what is due.
Result<> pass_night(const RunData& data, size_t act, CalendarBroker broker);

}  // namespace kraftlab
