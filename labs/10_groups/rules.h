// Lab 10: the run's data and the rules it is judged by.
#pragma once

#include "labs/grader/verdict/rule.h"

namespace kraftlab {

LabCode groups_lab();

// For the runs of the lab's earlier versions (earlier_versions.cc).
RunData earlier_groups_data(uint64_t seed, int version);
bool checks_session_timeout(const RunData& run);

}  // namespace kraftlab
