// The fault large-file tests the order of a job that sends rejected records again. A stage's file is
// small, so a client sends each partition in one batch, and nothing can overtake a rejected record.
// So a job that has several records of a key in one request, and that goes on after the rejection,
// is started once more:
//
//   1. Its file repeats one line more often than fits into a batch. The last line has the same key.
//   2. The broker rejects the first batch and its retries, but stores the batch with the last line.
//   3. The job fails if it sends earlier lines after that, and exits with 0.
//
// Other jobs never get this file. A job that waits for each record would need minutes for it.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "labs/grader/declarative/task.h"
#include "labs/grader/model/action.h"
#include "labs/grader/model/model.h"
#include "labs/grader/verdict/rule.h"

namespace kraftlab::declarative {

// Returns the number of the program that gets the large file, which is also its STAGE. Returns 0 if
// the task has no such fault.
int large_file_program(const Task& task);

// Returns the large file. Throws std::invalid_argument if the stage has no two lines that can make
// it.
BinaryFiles large_file_of(const Task& task);

// Whether the job must get the large file, and has not yet finished with it.
bool awaits_large_file(const Task& task, const Model& model);
void begin_large_file(const Task& task, std::vector<Action>& due);

std::optional<Finding> large_file_violation(const Task& task, const Model& model);

// Returns what `check` finds in the run without the large file's records, which no stage lists.
std::optional<Finding> check_without_large_file(
    const Task& task, const Model& model,
    const std::function<std::optional<Finding>(const Model&)>& check);

}  // namespace kraftlab::declarative
