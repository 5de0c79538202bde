// The handover tests whether a service's state follows its partitions. It has three waves, and each
// begins when the recording shows who owns the partitions:
//
//   1. Instance 1 works alone.
//   2. Instance 2 starts, and takes over some partitions. Both get input.
//   3. Instance 2 is killed, and removed from its group. Instance 1 gets its partitions back.
//
// A former owner's last request can arrive late, so the grader also causes that. Without transactions,
// a copy of an output of instance 1 arrives after the newer output of instance 2. With transactions, the
// commit of instance 2 arrives after instance 1 has its partitions back.
//
// `wave` and `next` count the waves of the whole task from 0.
#pragma once

#include <optional>
#include <vector>

#include "labs/grader/declarative/task.h"
#include "labs/grader/model/action.h"
#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab::declarative {

// Whether this is the wave that both instances get. continue_handover() sends it.
bool is_shared_wave(const Task& task, size_t wave);

// Adds the actions that move partitions before the wave `next`. Returns whether that wave can begin.
bool prepare_handover(const Task& task, const Model& model, size_t next, std::vector<Action>& due);

// Adds the actions that are due during the current wave.
void continue_handover(const Task& task, const Model& model, size_t wave, std::vector<Action>& due);

// Fails two instances that fence each other, because they use an id that must be unique.
std::optional<Finding> colliding_instances(const Task& task, const Model& model);

// Says why the wave `next` has not begun, if it waits for partitions to move.
std::optional<Finding> unsettled_group(const Task& task, const Model& model, size_t next,
                                       const Message& expected);

}  // namespace kraftlab::declarative
