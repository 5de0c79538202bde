// When a declarative lab's inputs and faults come. A stage with faults has up to three waves of input.
// Each begins when the one before is complete, so it probes the state that a fault has left.
#pragma once

#include <optional>
#include <string>

#include "labs/grader/declarative/task.h"
#include "labs/grader/model/action.h"
#include "labs/grader/model/model.h"

namespace kraftlab::declarative {

// Encodes a record as a line for a TopicPlan with `in_base64`.
std::string line_of(const TaskRecord& record, bool is_keyed);

size_t current_wave(const Model& model);

// Returns the number of the last frame before the current stage, or 0 in the first stage.
uint64_t frame_before_stage(const Model& model);

// Returns the exit status of a program's first start. It is empty until that start has ended.
std::optional<int> exit_status_of(const Model& model, int program);

// Adds the task's nodes, topics, inputs and faults to `data`.
void plan_run(const Task& task, RunData& data);

// Whether the leader of the outputs is cut off, and some of its partitions have no new leader yet.
bool awaits_failover(const Task& task, const Model& model);

// Whether a response that a fault delays is still due. Until it comes, a program can commit too
// early.
bool awaits_response(const Model& model);

// Returns the grader's actions for the run so far. `is_complete` says that the outputs of the
// current wave are correct. A trial kills no program, so it has no handover.
std::vector<Action> due_actions(const Task& task, const Model& model, bool is_complete,
                                bool is_trial);

}  // namespace kraftlab::declarative
