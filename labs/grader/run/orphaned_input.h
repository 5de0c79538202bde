// Recognizes a run whose result is final because a program has crashed, although other programs of
// the run are still alive. Pure.
#pragma once

#include "labs/grader/model/model.h"

namespace kraftlab {

// Returns whether a program has crashed without any fault of the lab, and has left records
// uncommitted that no running program reads or can take over.
bool has_orphaned_input(const Model& model);

}  // namespace kraftlab
