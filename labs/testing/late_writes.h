// Finds a service that commits a record while a thread is still working on it. Pure.
#pragma once

#include <string>

#include "labs/grader/model/model.h"

namespace kraftlab {

// Returns a sentence about the first write that a process sent after it had committed all of its
// input, and that shares its key or value with an input. Empty if there is none.
//
// The recording does not say which input caused a write. So while any input is uncommitted, a write
// may be the result of that one, and nothing is reported. Likewise, a write may be the result of a
// lookup table's record that arrived after the last commit.
std::string write_after_its_commit(const Model& model);

}  // namespace kraftlab
