// The result of a run without faults (./lab try).
#pragma once

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

// Returns a Verdict in which only the fields of note_ending() are set. A lab's rules may need its
// faults, so a service counts as finished if it has handled all of its input. The model must be of
// a run that has ended.
Verdict ending_of_trial(const Model& model);

}  // namespace kraftlab
