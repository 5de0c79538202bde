// Lab 14: the rules about the reader, which copies `clicks` to `seen`.
#pragma once

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab::unclean_election {

// At the new leader, the reader skips no click and copies none again.
Finding check_resumption(const Model& model, bool has_new_leader);

// The closed outcome of `seen`.
Finding check_copies(const Model& model, const Message& expected);

}  // namespace kraftlab::unclean_election
