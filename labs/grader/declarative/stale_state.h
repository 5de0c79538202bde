// Explains a wrong output after a restart, a handover or a slow table. The evidence cannot show a
// program's memory, but it shows which records the program had received when it wrote that output.
#pragma once

#include "labs/grader/declarative/task.h"
#include "labs/grader/verdict/outcome.h"

namespace kraftlab::declarative {

// Fills in the finding, and returns true, if the model shows why the output is wrong.
bool diagnose_stale_state(const Task& task, const Model& model, const ExpectedTopic& wanted,
                          const Record& wrong, Finding& finding);

}  // namespace kraftlab::declarative
