// How the learner's program ended, as both a verdict and ./lab try report it. PASS or FAIL never
// depends on it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

// A program in C++ exits with this status if a message that it has not deleted would block it
// forever (labs/runtime/cpp/crash_report.cc).
inline constexpr int blocked_exit_status = 86;

// Programs that run together, or on a cluster, are meant to run until the grader stops them.
bool runs_until_stopped(const RunData& run);

// Returns whether a failure to connect is for the lab's rules to explain, instead of the program's
// own error. That is so if connecting is the lesson, or the program sends no requests, or it asks a
// schema registry first.
bool is_about_connecting(const RunData& run);

// Returns whether the deed records why the run could not start: the machine lacks something, or the
// learner's settings were refused.
bool prevents_start(const Deed& deed);

// Returns whether the last start of a program exited with an error or crashed, without the grader
// causing that.
bool has_exited_with_error(const Model& model);

// Returns the same for any start of a program, also while the run goes on.
bool has_crashed(const Model& model, const Incarnation& start);

// Returns whether franz-go failed the program's records because their client was closed, and the
// program writes to the topic without a flush. The missing flush is then the mistake to name.
bool has_closed_before_flush(const Model& model, const std::string& topic);

// Returns whether a program's consumer has fetched, and has neither left its group nor disconnected
// since.
bool is_consumer_open(const Model& model);

// Why a run that goes on makes no progress. Empty if the model shows no cause. `findings` are those
// of standing_of().
Message likely_cause(const Model& model, const std::vector<Finding>& findings);

// Whether the run shows that the program has done its task.
enum class TaskState : uint8_t { Done, Undone, Unknown };

// Sets the verdict's fields `ending`, `program`, `error` and `own_error`. The model must be of a
// run that has ended.
void note_ending(const Model& model, TaskState task, Verdict& verdict);

// Returns the ending's name for JSON, such as "did-not-compile".
std::string_view name(Ending ending);
// The reverse of name(). Any other word gives Ending::Unknown.
Ending ending_named(std::string_view word);
// Returns the ending as a sentence, such as "the program does not compile".
Message ending_text(const Verdict& verdict);

}  // namespace kraftlab
