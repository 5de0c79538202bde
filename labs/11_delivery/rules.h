// Lab 11: the run's data and the rules it is judged by.
#pragma once

#include "labs/grader/verdict/rule.h"

namespace kraftlab {

LabCode delivery_lab();

// For the runs of the lab's earlier versions (earlier_versions.cc).
RunData earlier_delivery_data(uint64_t seed, int version);

}  // namespace kraftlab
