// Lab 06, the days: the data of each, and on which day something happened.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "broker/evidence/state.h"
#include "labs/grader/language/message.h"
#include "labs/grader/model/model.h"
#include "labs/grader/model/run_data.h"
#include "labs/grader/verdict/outcome.h"

namespace kraftlab::days {

inline constexpr std::array writing = {1, 4, 7};
inline constexpr int reading = 9;

RunData make_data(uint64_t seed);

// What the day's file for `visits` or `addresses` says.
std::vector<ExpectedRecord> records_for(const RunData& data, const std::string& topic, int day);

// The day on which the broker read that frame.
int day_of(const Model& model, uint64_t frame);

// The grader's write to `addresses` on day 9: the broker has cleaned up, and the program has not
// started. 0: the run has not come so far.
Frame last_morning(const Model& model);

// Partition 0 before that write, or at the end of an earlier day.
kafka::evidence::LogState log_on(const Model& model, std::string_view topic, int day);

// For the runs of the lab's earlier versions (earlier_versions.cc).
RunData earlier_data(uint64_t seed, int version);

}  // namespace kraftlab::days
