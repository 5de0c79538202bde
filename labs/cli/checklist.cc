#include "labs/cli/checklist.h"

#include <fmt/format.h>

#include <algorithm>

#include "labs/cli/command_kit.h"
#include "labs/cli/markdown.h"
#include "labs/grader/course/client_text.h"
#include "labs/grader/course/solution_client.h"
#include "labs/grader/verdict/step_checks.h"
#include "labs/local/os/installation.h"

namespace kraftlab {
namespace {

// A step that the README does not list is described by its first check.
std::vector<NumberedItem> step_texts(const Places& places, const LabFiles& lab,
                                     const std::vector<LabStep>& steps) {
  const Translation words = translation_of(places, &lab);
  const std::string readme =
      text_for(client_in(places.work() / lab.work_name()),
               read_markdown(in_language(lab.folder / "README.md", places.language)));
  std::vector<NumberedItem> texts =
      numbered_items_under({"Steps", words(msg("Steps"))}, adapted_text(readme));
  while (texts.size() < steps.size()) {
    const std::vector<std::string>& checks = steps[texts.size()].checks;
    const std::string id = checks.empty() ? lab.id + ".1" : checks.front();
    texts.push_back({.text = words(sentence_of_check(lab.id, id).value_or(id))});
  }
  return texts;
}

// The learner's run whose verdict is the one that follows the question's step.
std::string run_for_question(const Checklist& list, const LabQuestion& question,
                             const Progress& progress, const std::string& lab) {
  std::string verdict;
  for (int step = 1; step <= std::min<int64_t>(question.step, std::ssize(list.steps)); ++step) {
    if (question.kind != QuestionKind::Explain || !list.steps[step - 1].verdict.empty()) {
      verdict = list.steps[step - 1].verdict;
    }
  }
  return verdict == "PASS" ? progress.first_pass(lab).run : progress.step_runs(lab)[verdict];
}

std::optional<size_t> choice_named(const LabQuestion& question, const std::string& name) {
  for (size_t i = 0; i < question.choices.size(); ++i) {
    if (question.choices[i].names.contains(name)) {
      return i;
    }
  }
  return std::nullopt;
}

// Returns whether the learner has reached the question.
bool is_question_due(const Checklist& list, const LabQuestion& question, bool is_done) {
  if (is_done || question.kind == QuestionKind::Look) {
    return is_done;
  }
  return question.step <= list.next_graded - (question.is_prediction() ? 0 : 1);
}

Result<> add_questions(const Places& places, const LabFiles& lab, const Progress& progress,
                       Checklist& list) {
  const int step_count = std::max(static_cast<int>(list.steps.size()), 1);
  auto questions = TRY(load_questions(lab, places.language, step_count));
  // A question that the lab has dropped is shown as its answer stored it.
  for (const auto& [id, line] : progress.answered_questions(lab.id)) {
    if (auto stored = stored_question(line);
        stored && !std::ranges::contains(questions, id, &LabQuestion::id)) {
      stored->step = std::clamp(stored->step, 1, step_count);
      questions.push_back(std::move(*stored));
    }
  }
  auto answers = progress.answers(lab.id);
  for (const LabQuestion& question : questions) {
    const auto chosen = choice_named(question, answers[question.id]);
    const bool is_done = list.is_done(question.step) || progress.passed(lab.id);
    const bool is_broken = question.step <= std::ssize(list.states) &&
                           list.states[question.step - 1] == StepState::Broken;
    // A prediction that the learner has skipped is dropped once a run has shown its answer.
    const bool is_missed = question.is_prediction() && (is_done || is_broken);
    if (!chosen && (question.is_retired || is_missed)) {
      continue;
    }
    ++list.question_count;
    if (!is_question_due(list, question, is_done)) {
      continue;
    }
    AskedQuestion asked{question};
    asked.is_decided = is_done || !question.is_prediction();
    asked.chosen = chosen;
    const std::string run = run_for_question(list, question, progress, lab.id);
    if (std::error_code deleted; asked.is_decided && exists(places.runs() / run, deleted)) {
      asked.run = run;
    }
    list.questions.push_back(std::move(asked));
  }
  return {};
}

}  // namespace

bool Checklist::awaits_look(int step) const {
  return step == done && done < std::ssize(steps) &&
         std::ranges::any_of(
             questions,
             [&](const AskedQuestion& question) {
               return question.step == step && question.kind == QuestionKind::Look &&
                      !question.chosen;
             });
}

Checklist checklist_of(const Places& places, const LabFiles& lab) {
  const auto steps = load_steps(lab);
  if (!steps) {
    return {.error = steps.error().message};
  }
  Checklist list{.steps = *steps};
  const Progress progress = progress_of(places);
  if (!steps->empty()) {
    list.texts = step_texts(places, lab, *steps);
    // Steps that only the README lists have no checks, so only a pass completes them.
    list.steps.resize(list.texts.size());
    list.states = stored_states(list.steps, progress, lab.id);
  }
  while (list.is_done(list.done + 1)) {
    ++list.done;
  }
  const auto next =
      std::ranges::find_if(list.steps.begin() + list.done, list.steps.end(), &LabStep::is_graded);
  list.next_graded = static_cast<int>(next - list.steps.begin()) + 1;
  if (const auto added = add_questions(places, lab, progress, list); !added) {
    list.error = added.error().message;
  }
  return list;
}

std::string error_in_checklist(const LabFiles& lab, const Checklist& list) {
  for (const LabStep& step : list.steps) {
    for (const std::string& id : step.checks) {
      if (!sentence_of_check(lab.id, id)) {
        return fmt::format("steps.toml: lab {0} has no check '{1}'; name a rule, such as {0}.1",
                           lab.id, id);
      }
    }
  }
  return list.error;
}

}  // namespace kraftlab
