// The takeover tests how a service restores its state. A service has state if it has read a topic
// besides its inputs and tables. Other restarts test little of that, because the grader ends the old transaction
// for the program, and the next crash replaces a wrong state before it shows.
//
//   1. The program is killed. If it uses transactions, its commit is then still on its way to the broker.
//   2. The successor's first fetch of its state is slow, so a poll with a timeout returns nothing.
//   3. If the successor has not fenced its predecessor when it has had its turn, the commit arrives.
//   4. More input follows, without a restart.
//
// Its faults are not in the run's data, because they depend on the program.
#pragma once

#include <optional>
#include <vector>

#include "labs/grader/declarative/task.h"
#include "labs/grader/model/action.h"
#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab::declarative {

// This fault keeps a program's next commit on its way to the broker, until delivery_of() it.
inline constexpr const char* stall_commit = "stall EndTxn at request 1";
Action delivery_of(const StalledCommit& commit);

// Returns the transaction that the stalled commit would end, or null.
const Transaction* transaction_of(const Model& model, const StalledCommit& commit);

bool has_takeover(const Task& task);

// Both functions add their actions to `due`. continue_takeover() returns whether the killed
// program's commit has yet to arrive.
void begin_takeover(const Task& task, const Model& model, std::vector<Action>& due);
bool continue_takeover(const Task& task, const Model& model, std::vector<Action>& due);

// In a run with a takeover, fails a program that restores its state before it fences its
// predecessor (restores.h).
std::optional<Finding> unfenced_restore(const Model& model);

// Explains a wrong output of the successor, if the model shows the cause.
bool diagnose_takeover(const Model& model, const Record& wrong, Finding& finding);

}  // namespace kraftlab::declarative
