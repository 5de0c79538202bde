// What a verdict shows about each check and step. Steps only guide: the rules decide the outcome.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "labs/grader/course/progress.h"
#include "labs/grader/verdict/steps.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

enum class CheckState : uint8_t { NotReached, Met, NotMet };
// A step is Broken if it was done, and a later run has contradicted it.
enum class StepState : uint8_t { Todo, Done, Broken };

std::string_view name(CheckState state);  // "not-reached", "met", "not-met"
std::string_view name(StepState state);   // "todo", "done", "broken"

struct CheckResult {
  CheckState state = CheckState::NotReached;
  Message facts = {};        // For NotMet, what the run showed instead.
  bool undoes_step = false;  // For NotMet, whether the failure turns a done step into a broken one.
};

// Returns the result of every rule and StepCheck, by id.
std::map<std::string, CheckResult> check_results(const std::vector<LabStep>& steps,
                                                 const Verdict& verdict);

// Returns the index of the step that names this check. A rule that no step names belongs to the
// last step.
size_t step_of_check(const std::vector<LabStep>& steps, const std::string& id);

// Returns `states` as updated by the verdict. A step whose checks the run did not reach stays as it
// was, unless the run completes an earlier step: that step's fix may have changed the later work.
std::vector<StepState> states_after(const std::vector<LabStep>& steps, const Verdict& verdict,
                                    std::vector<StepState> states);

// Returns the stored state of each step. Release 0.6 stored only the rule that failed last, so the
// states are derived from that rule.
std::vector<StepState> stored_states(const std::vector<LabStep>& steps, const Progress& progress,
                                     const std::string& lab);

// Returns whether the verdict's advice reveals a fix that the learner is meant to find.
bool is_lesson(const std::vector<LabStep>& steps, const Verdict& verdict);

}  // namespace kraftlab
