// A lab's steps as a checklist, with their questions. The texts are the numbered list under "Steps" in
// its README, and author/steps.toml says which rule fails after each step.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "labs/grader/course/catalog.h"
#include "labs/grader/course/questions.h"
#include "labs/grader/verdict/verdict.h"
#include "labs/local/os/places.h"

namespace kraftlab {

struct AskedQuestion : LabQuestion {
  std::optional<size_t> chosen = {};
  bool is_decided = false;  // false for a prediction whose step is not done
  std::string run = {};     // the learner's run of that step, if there is one

  bool is_revealed() const { return chosen && is_decided; }
  bool is_wrong() const { return is_revealed() && !choices[*chosen].is_correct; }
};

struct Checklist {
  std::vector<StepOutcome> outcomes;
  std::vector<std::string> steps;        // without emphasis, but with `code`; none without outcomes
  int done = 0;                          // by the learner's latest verdict
  int next_graded = 0;                   // the next step that changes the verdict
  std::vector<AskedQuestion> questions;  // those that the learner has reached
  size_t question_count = 0;             // of the whole lab
  std::string error;                     // in steps.toml or questions.toml; it never stops a grade

  // How many steps are done if this rule is the first to fail.
  int steps_before(const std::string& rule) const;
  // Whether the learner is meant to find the fix that the verdict advises.
  bool is_lesson(const Verdict& verdict) const;
};

Checklist checklist_of(const Places& places, const LabFiles& lab);
void print_checklist(const Checklist& list);

}  // namespace kraftlab
