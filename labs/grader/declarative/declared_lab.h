// The rules of a declarative lab: one for each stage, and the one about its scope. They judge by the
// task that the evidence has.
#pragma once

#include "labs/grader/verdict/rule.h"

namespace kraftlab::declarative {

// Null if the catalog has no such lab. It throws if the lab's files have a mistake, and so does make_data.
const LabCode* find_declared_lab(std::string_view id);

}  // namespace kraftlab::declarative
