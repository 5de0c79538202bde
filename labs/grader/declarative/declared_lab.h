// The rules of a declarative lab: one for each stage, and one that the program changes nothing
// else. They judge a run by the task that is stored in its evidence.
#pragma once

#include "labs/grader/verdict/rule.h"

namespace kraftlab::declarative {

// Returns the declarative lab with this id, or null. It throws if the lab's files have a mistake,
// and so does the lab's make_data.
const LabCode* find_declared_lab(std::string_view id);

}  // namespace kraftlab::declarative
