// Lab 08: the run's data and the rules it is judged by.
#pragma once

#include "labs/grader/verdict/rule.h"

namespace kraftlab {

LabCode idempotence_lab();

// For the runs of the lab's earlier versions (earlier_versions.cc).
RunData earlier_idempotence_data(uint64_t seed, int version);

}  // namespace kraftlab
