#include "labs/grader/verdict/step_states.h"

#include <algorithm>
#include <array>
#include <utility>

namespace kraftlab {
namespace {

// A rule assumes that the earlier ones pass, and the grader ends a run at the first certain
// failure. So a later rule shows nothing, unless it is independent. After a crash, a failure counts
// only if it names a request that shows it.
CheckResult result_of_rule(const std::vector<LabStep>& steps, const Finding& finding,
                           const Verdict& verdict) {
  const Finding* decisive = verdict.decisive();
  const size_t step = step_of_check(steps, finding.rule);
  const bool is_independent = step <= step_of_check(steps, decisive->rule) &&
                              std::ranges::count(steps.at(step).independent, finding.rule) > 0;
  if (finding.outcome == Outcome::Pass && (&finding < decisive || is_independent)) {
    return {.state = CheckState::Met};
  }
  const bool has_own_error = verdict.crashed() || verdict.ended_early();
  const bool is_certain = &finding == decisive || (is_independent && finding.final);
  const bool has_witness = finding.final && !finding.saw.frames().empty();
  if (finding.outcome != Outcome::Fail || !is_certain || (has_own_error && !has_witness)) {
    return {};
  }
  // A rule that is only `independent` for its step does not undo the step when it fails under a
  // fault, because the step may be done before the program handles that fault.
  const bool needs_later_fault = is_independent && !finding.fault.empty() &&
                                 std::ranges::count(steps.at(step).checks, finding.rule) == 0;
  return {.state = CheckState::NotMet, .facts = finding.saw, .undoes_step = !needs_later_fault};
}

CheckResult result_of_step_check(const Finding& finding, const Verdict& verdict) {
  if (finding.outcome == Outcome::Fail && (finding.final || !verdict.crashed())) {
    return {.state = CheckState::NotMet, .facts = finding.saw, .undoes_step = finding.final};
  }
  return {.state = finding.outcome == Outcome::Pass ? CheckState::Met : CheckState::NotReached};
}

size_t steps_done_in_release_0_6(const std::vector<LabStep>& steps, const Progress& progress,
                                 const std::string& lab) {
  const std::string rule = progress.failed_rule(lab);
  if (rule.empty()) {
    return progress.passed(lab) ? steps.size() : 0;
  }
  const auto expected = std::ranges::find(steps, rule, &LabStep::verdict);
  return expected != steps.end() ? expected - steps.begin() + 1 : step_of_check(steps, rule);
}

}  // namespace

std::string_view name(CheckState state) {
  return std::array{"not-reached", "met", "not-met"}.at(std::to_underlying(state));
}

std::string_view name(StepState state) {
  return std::array{"todo", "done", "broken"}.at(std::to_underlying(state));
}

std::map<std::string, CheckResult> check_results(const std::vector<LabStep>& steps,
                                                 const Verdict& verdict) {
  std::map<std::string, CheckResult> results;
  const bool has_passed = verdict.outcome == Outcome::Pass;
  const CheckResult met{.state = CheckState::Met};
  if (verdict.outcome == Outcome::Inconclusive || steps.empty()) {
    return results;
  }
  for (const Finding& finding : verdict.findings) {
    results[finding.rule] = has_passed ? met : result_of_rule(steps, finding, verdict);
  }
  for (const Finding& finding : verdict.step_checks) {
    results[finding.rule] = has_passed ? met : result_of_step_check(finding, verdict);
  }
  return results;
}

size_t step_of_check(const std::vector<LabStep>& steps, const std::string& id) {
  size_t at = 0;
  while (at + 1 < steps.size() && std::ranges::count(steps[at].checks, id) == 0 &&
         std::ranges::count(steps[at].independent, id) == 0) {
    ++at;
  }
  return at;
}

std::vector<StepState> states_after(const std::vector<LabStep>& steps, const Verdict& verdict,
                                    std::vector<StepState> states) {
  auto results = check_results(steps, verdict);
  const auto is_met = [&](const std::string& id) { return results[id].state == CheckState::Met; };
  const auto undoes = [&](const std::string& id) { return results[id].undoes_step; };
  const Finding* failed = verdict.decisive();
  states.resize(steps.size());
  bool follows_new_tick = false;
  for (size_t at = 0; at < steps.size(); ++at) {
    const std::vector<std::string>& checks = steps[at].checks;
    const bool needs_pass = at + 1 == steps.size() || checks.empty();
    const bool is_undone =
        std::ranges::any_of(checks, undoes) || std::ranges::any_of(steps[at].independent, undoes) ||
        (failed != nullptr && undoes(failed->rule) && step_of_check(steps, failed->rule) == at);
    if (verdict.outcome == Outcome::Pass ||
        (!needs_pass && !is_undone && std::ranges::all_of(checks, is_met))) {
      follows_new_tick = follows_new_tick || states[at] != StepState::Done;
      states[at] = StepState::Done;
    } else if (states[at] == StepState::Done && is_undone) {
      states[at] = StepState::Broken;
    } else if (states[at] == StepState::Done && follows_new_tick) {
      states[at] = StepState::Todo;
    }
  }
  return states;
}

std::vector<StepState> stored_states(const std::vector<LabStep>& steps, const Progress& progress,
                                     const std::string& lab) {
  std::vector<StepState> states;
  for (const std::string& word : progress.step_states(lab)) {
    const StepState open = word == name(StepState::Broken) ? StepState::Broken : StepState::Todo;
    states.push_back(word == name(StepState::Done) ? StepState::Done : open);
  }
  if (states.empty()) {
    states.assign(steps_done_in_release_0_6(steps, progress, lab), StepState::Done);
  } else if (states.back() == StepState::Done && progress.passed(lab)) {
    // A later release may split a lab's last step. Whoever has passed the lab has done all parts.
    states.resize(steps.size(), StepState::Done);
  }
  states.resize(steps.size());
  return states;
}

bool is_lesson(const std::vector<LabStep>& steps, const Verdict& verdict) {
  const Finding* failed = verdict.outcome == Outcome::Fail ? verdict.decisive() : nullptr;
  return failed != nullptr && !verdict.ended_early() &&
         std::ranges::any_of(steps, [&](const LabStep& step) {
           return step.verdict == failed->rule && !step.lesson.empty() &&
                  (step.quotes_lesson ? failed->advice.english().contains(step.lesson)
                                      : failed->advice.has_lesson(step.lesson));
         });
}

}  // namespace kraftlab
