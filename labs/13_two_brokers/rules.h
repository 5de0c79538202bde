// Lab 13: the run's data and the rules it is judged by.
#pragma once

#include "labs/grader/verdict/rule.h"

namespace kraftlab {

LabCode two_brokers_lab();

// For the runs of the lab's earlier versions (earlier_versions.cc).
RunData earlier_two_brokers_data(uint64_t seed, int version);
bool checks_overtaking(const RunData& run);
bool fails_wrong_prediction(const RunData& run);

}  // namespace kraftlab
