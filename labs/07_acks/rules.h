// Lab 07: the run's data and the rules it is judged by.
#pragma once

#include "labs/grader/verdict/rule.h"

namespace kraftlab {

LabCode acks_lab();

// For the runs of the lab's earlier versions (earlier_versions.cc).
RunData earlier_acks_data(uint64_t seed, int version);

}  // namespace kraftlab
