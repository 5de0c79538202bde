// Lab 14: the rules about the reader, which copies `clicks` to `seen`.
#pragma once

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab::unclean_election {

// Checks that the reader skips no click at the new leader, and copies no click again.
Finding check_resumption(const Model& model, bool has_new_leader);

// Checks that `seen` has each click once, only after a Fetch has delivered it, and has nothing
// else.
Finding check_copies(const Model& model, const Message& expected);

}  // namespace kraftlab::unclean_election
