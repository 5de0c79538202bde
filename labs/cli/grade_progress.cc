#include "labs/cli/grade_progress.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <sstream>

#include "broker/base/text.h"
#include "labs/cli/command_kit.h"
#include "labs/cli/quiz.h"
#include "labs/grader/verdict/step_checks.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/learner_file.h"
#include "labs/local/os/text_columns.h"
#include "labs/local/services/service_command.h"

namespace kraftlab {
namespace {

// Returns the number of the last step that changed to `state`, or 0 if none did.
int last_step_to_become(StepState state, const std::vector<StepState>& before,
                        const std::vector<StepState>& after) {
  size_t step = std::min(before.size(), after.size());
  while (step > 0 && (after[step - 1] != state || before[step - 1] == state)) {
    --step;
  }
  return static_cast<int>(step);
}

// Returns the step that the run completed, or 0. A run that breaks one step completes none.
int completed_step(const std::vector<StepState>& before, const std::vector<StepState>& after) {
  return last_step_to_become(StepState::Broken, before, after) > 0
             ? 0
             : last_step_to_become(StepState::Done, before, after);
}

bool write_steps(Progress& progress, const Checklist& before, const Verdict& verdict) {
  // The stored states include the steps that were ticked during the run.
  const std::vector<StepState> after =
      states_after(before.steps, verdict, stored_states(before.steps, progress, verdict.lab));
  if (!note_states(progress, verdict.lab, after)) {
    return false;
  }
  const int step = completed_step(before.states, after);
  return step == 0 || verdict.outcome != Outcome::Fail || verdict.ended_early() ||
         (progress.note_completed_step(verdict.lab, verdict.run_id, step) &&
          progress.note_step_run(verdict.lab, verdict.decisive()->rule, verdict.run_id));
}

bool write_progress(Progress progress, const Checklist& before, const Verdict& verdict,
                    const std::filesystem::path& solution) {
  const std::string& lab = verdict.lab;
  if (!progress.note_lesson_run(lab, is_lesson(before.steps, verdict) ? verdict.run_id : "") ||
      !write_steps(progress, before, verdict)) {
    return false;
  }
  if (verdict.outcome == Outcome::Pass) {
    return progress.note_passed(lab, verdict.run_id) && progress.note_failed_rule(lab, "");
  }
  const Finding* failed = verdict.decisive();
  if (verdict.outcome != Outcome::Fail || failed == nullptr || verdict.ended_early()) {
    return true;
  }
  if (!progress.note_failing_seed(lab, checksum_of_solution(solution), verdict.seed)) {
    return false;
  }
  if ((verdict.crashed() || verdict.is_own_error) &&
      std::cmp_less(step_of_check(before.steps, failed->rule), before.done)) {
    return true;  // the program's own error does not bring back an earlier step's hints
  }
  const int stage = static_cast<int>(failed - verdict.findings.data()) + 1;
  return progress.note_failed_rule(lab, failed->rule) &&
         (failed->stages.empty() || progress.note_stage(lab, stage));
}

// Names the line of answers.txt that begins with `name`, and quotes the comment above it.
Message question_in_answers(const std::filesystem::path& file, const std::string& name) {
  // A read error is unlikely, because the grade has just read this file.
  std::istringstream lines(learner_text(file).value_or(""));
  std::string question;
  int number = 1;
  for (std::string line; std::getline(lines, line); ++number) {
    const std::string_view text = kafka::trim(line);
    if (text.starts_with(name)) {
      return msg("{}, line {}: {}", "answers.txt", number,
                 question.empty() ? text : kafka::trim(question));
    }
    question =
        text.starts_with('#') ? fmt::format("{} {}", question, kafka::trim(text.substr(1))) : "";
  }
  return msg("add the line {}= to answers.txt, with your answer", name);
}

void print_checklist_with_legend(const Places& places, const LabFiles& lab, const Checklist& list) {
  if (list.steps.empty()) {
    return;
  }
  const Translation words = translation_of(places);
  print_checklist(places, lab, list);
  const auto open = std::ranges::find_if(list.questions, [&](const AskedQuestion& question) {
    return list.is_done(question.step) && !question.chosen;
  });
  if (list.awaits_look(list.done)) {
    const Message invitation = msg(
        "To finish step {}, answer its question about your run: ./lab quiz {}", list.done, lab.id);
    fmt::print("{}\n", styled("1", folded(words(invitation), columns_of_output(), 0)));
  } else if (open != list.questions.end()) {
    fmt::print("{}\n",
               styled("2", words(msg("(Step {} has an unanswered question.)", open->step))));
  }
  fmt::print("\n");
}

// Prints the verdict with TODO instead of FAIL: the failing rule is the next step's task, and no
// mistake of the learner.
void show_verdict_as_task(const Verdict& verdict, const Translation& words,
                          const std::vector<VerdictLine>& more) {
  const std::string_view fail = name(Outcome::Fail);
  std::string text = render(verdict, {.words = words, .columns = columns_of_output()}, more);
  fmt::print("{}", text.replace(text.find(fail), fail.size(), styled("1", "TODO")));
  std::fflush(stdout);
}

}  // namespace

bool note_states(Progress& progress, const std::string& lab, const std::vector<StepState>& states) {
  std::vector<std::string> names(states.size());
  std::ranges::transform(states, names.begin(), [](StepState state) { return name(state); });
  return names.empty() || progress.note_step_states(lab, names);
}

void note_progress(const Places& places, const LabFiles& lab, const Checklist& before,
                   const Verdict& verdict, const std::filesystem::path& solution) {
  if (const std::string error = error_in_checklist(lab, before); !error.empty()) {
    print_error(error);
  }
  if (!write_progress(progress_of(places), before, verdict, solution) ||
      !keep_checks(places, lab, before, verdict)) {
    print_error(fmt::format("your progress could not be written to {}", places.state.string()));
  }
}

Verdict with_lesson_hidden(const Places& places, Verdict verdict) {
  const Finding* failed = verdict.decisive();
  if (failed != nullptr && verdict.run_id == progress_of(places).lesson_run(verdict.lab)) {
    verdict.findings[failed - verdict.findings.data()].advice =
        msg("try to find the fix yourself first; ./lab hint {} shows it", verdict.lab);
  }
  return verdict;
}

void show_verdict_with_steps(const Places& places, const LabFiles& lab, const Checklist& before,
                             Verdict verdict, std::vector<VerdictLine> more) {
  const Checklist list = checklist_of(places, lab);
  const Translation words = translation_of(places, &lab);
  const int completed = completed_step(before.states, list.states);
  const bool has_next_task = verdict.outcome == Outcome::Fail && completed > 0 &&
                             !verdict.crashed() && !verdict.is_own_error;
  if (has_next_task && list.awaits_look(completed)) {
    fmt::print("{}\n\n", styled("1", words(msg("Step {}: look at your run", completed))));
  } else if (has_next_task) {
    fmt::print("{}\n\n", styled("1;32", words(msg("Step {} is done", completed))));
  } else if (const int step = last_step_to_become(StepState::Broken, before.states, list.states)) {
    fmt::print("{}\n\n", styled("1;31", words(msg("Step {} no longer works", step))));
  }
  print_predictions(list, before, words);
  print_checklist_with_legend(places, lab, list);
  if (const std::string first = earlier_step_first(places, lab, list); !first.empty()) {
    fmt::print("{}\n\n", styled("1", first));
  }
  for (const std::string& name : only_wrong_answers(verdict)) {
    more.push_back({msg("question"),
                    question_in_answers(places.work() / lab.work_name() / "answers.txt", name)});
  }
  verdict = with_lesson_hidden(places, verdict);
  more.push_back({msg("think"), quiz_invitation(list, lab.id)});
  if (has_next_task) {
    show_verdict_as_task(verdict, words, more);
  } else {
    show_verdict(places, verdict, false, more);
  }
}

}  // namespace kraftlab
