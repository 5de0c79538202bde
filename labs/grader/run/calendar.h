// Calendar: days that pass while a run goes on, so that a lab can show what a broker does in a week.
//
//   act 1       night: the grader writes "day 4" to the topic `calendar`;      act 2
//   (DAY=1) ──▶ a planned fault moves the broker's clock by three days;    ──▶ (DAY=4) ──▶ ...
//               the broker deletes and compacts what is due by then
//
// The programs keep the real clock. The run's topics have LogAppendTime, so the records' timestamps
// come from the broker.
#pragma once

#include <filesystem>
#include <span>

#include "labs/grader/model/run_data.h"
#include "labs/grader/os/process.h"

namespace kraftlab {

// For a run with one act on each of these days.
void add_calendar(RunData& data, std::span<const int> days);
bool has_calendar(const RunData& data);

struct CalendarBroker {
  Process& process;
  std::string bootstrap;
  std::filesystem::path log;
};

// The night before an act (from 1). It ends when the broker has done what is due.
Result<> pass_night(const RunData& data, size_t act, CalendarBroker broker);

}  // namespace kraftlab
