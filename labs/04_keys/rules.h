// Lab 04: the run's data and the rules it is judged by.
#pragma once

#include "labs/grader/verdict/rule.h"

namespace kraftlab {

LabCode keys_lab();

// For the runs of the lab's earlier versions (earlier_versions.cc).
RunData earlier_keys_data(uint64_t seed, int version);

}  // namespace kraftlab
