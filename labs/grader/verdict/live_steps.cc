#include "labs/grader/verdict/live_steps.h"

#include <algorithm>
#include <stdexcept>
#include <string>

#include "labs/grader/model/durations.h"
#include "labs/grader/verdict/step_checks.h"
#include "labs/grader/verdict/step_states.h"

namespace kraftlab {
namespace {

// Applies one rule or step check to the run so far. A Standing ends at the first rule that fails,
// so it lacks the later rules.
Outcome outcome_so_far(const LabCode& lab, const std::string& id, const Model& model) {
  const std::vector<StepCheck> checks = step_checks_of(lab);
  const auto check = std::ranges::find(checks, id, &StepCheck::id);
  const auto rule = std::ranges::find(lab.rules, id, &Rule::id);
  try {
    return check != checks.end()     ? check->check(model).outcome
           : rule != lab.rules.end() ? rule->check(model).outcome
                                     : Outcome::Inconclusive;
  } catch (const std::logic_error&) {
    // The evidence so far lacks something that the check reads.
    return Outcome::Inconclusive;
  }
}

}  // namespace

bool is_step_final(const std::vector<LabStep>& steps, size_t at, const Model& model,
                   const Standing& standing, int64_t idle_ms) {
  const LabCode* lab = find_lab(model.run.lab);
  if (lab == nullptr || at + 1 >= steps.size() || steps[at].checks.empty() ||
      model.incarnations.empty() || standing.findings.empty() ||
      find_deed<action::BeginProbe>(model) != nullptr) {
    return false;
  }
  const LabStep& step = steps[at];
  if (lab->error_probe != nullptr && std::ranges::count(step.checks, lab->error_probe->rule) > 0) {
    return false;  // The error probe tests this step, and it runs only at the end of the run.
  }
  const auto judged = lab->rules.first(standing.findings.size());
  const bool is_failing = standing.findings.back().outcome == Outcome::Fail;
  const bool waits_for_later_step =
      is_failing && step_of_check(steps, std::string(judged.back().id)) > at;
  // A program is at rest once it has been idle for so long that its client's timers have fired.
  if (!step.is_stage && (!waits_for_later_step || idle_ms < timer_pause_ms)) {
    return false;
  }
  const auto is_met = [&](const std::string& id) {
    const bool follows_failure =
        std::ranges::count(lab->rules.subspan(judged.size()), id, &Rule::id) > 0;
    return (!follows_failure || std::ranges::count(step.independent, id) > 0) &&
           outcome_so_far(*lab, id, model) == Outcome::Pass;
  };
  const auto fails = [&](const std::string& id) {
    return outcome_so_far(*lab, id, model) == Outcome::Fail;
  };
  return std::ranges::all_of(step.checks, is_met) && std::ranges::none_of(step.independent, fails);
}

Message reached_part(const Model& model) {
  const std::vector<Environment>& acts = model.run.acts;
  size_t furthest = 0;
  for (const Incarnation& one : model.incarnations) {
    furthest = std::max(furthest, static_cast<size_t>(one.program));
  }
  return furthest > 0 && furthest <= acts.size() && acts[furthest - 1].contains("STEP")
             ? msg("the run has reached STEP={} ({} of {})", acts[furthest - 1].at("STEP"),
                   furthest, acts.size())
             : Message();
}

}  // namespace kraftlab
