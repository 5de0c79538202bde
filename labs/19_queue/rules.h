// Lab 19: the run's data and the rules it is judged by.
#pragma once

#include "labs/grader/verdict/rule.h"

namespace kraftlab {

LabCode queue_lab();

// For the runs of the lab's earlier versions (earlier_versions.cc).
RunData earlier_queue_data(uint64_t seed, int version);
bool checks_reaction_to_rejection(const RunData& run);

}  // namespace kraftlab
