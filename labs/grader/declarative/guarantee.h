// Compares a run with its task, up to the current wave of input.
#pragma once

#include "labs/grader/declarative/task.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab::declarative {

// Returns the first finding about an output or commit that is wrong, or that is still missing.
std::optional<Finding> first_violation(const Task& task, const Model& model);

}  // namespace kraftlab::declarative
