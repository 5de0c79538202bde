// Whether a step is done while its run still goes on. Pure.
//
// A rule that passes so far may fail at the next record. So a step is final only if its stage is over,
// or if the program has come to rest and the run merely waits for the work of a later step.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "labs/grader/verdict/rule.h"
#include "labs/grader/verdict/steps.h"

namespace kraftlab {

// Returns whether step `at`, counted from 0, is certainly done. `idle_ms` comes from
// run/run_monitor.h. The last step is never final before the run ends.
bool is_step_final(const std::vector<LabStep>& steps, size_t at, const Model& model,
                   const Standing& standing, int64_t idle_ms);

// Says how far a run is whose programs get the variable STEP. It is empty for any other run.
Message reached_part(const Model& model);

}  // namespace kraftlab
