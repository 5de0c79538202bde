// A lab's steps as a checklist, with their checks and questions. The texts are the numbered list
// under "Steps" in its README, and the states are those that the learner's grades have left.
#pragma once

#include <cstddef>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "labs/cli/markdown.h"
#include "labs/grader/course/catalog.h"
#include "labs/grader/course/questions.h"
#include "labs/grader/verdict/step_states.h"
#include "labs/local/os/places.h"

namespace kraftlab {

struct AskedQuestion : LabQuestion {
  std::optional<size_t> chosen = {};
  bool is_decided = false;  // False for a prediction whose step is not done yet.
  std::string run = {};     // The id of the learner's run of the question's step, if there is one.

  [[nodiscard]] bool is_revealed() const { return chosen && is_decided; }
  [[nodiscard]] bool is_wrong() const {
    return chosen && is_decided && !choices[*chosen].is_correct;
  }
};

// `steps`, `texts` and `states` have one entry for each step.
struct Checklist {
  std::vector<LabStep> steps;
  std::vector<NumberedItem> texts;
  std::vector<StepState> states;
  int done = 0;                          // The number of steps before the first that is not done.
  int next_graded = 0;                   // The number of the next step that ends with a grade.
  std::vector<AskedQuestion> questions;  // The questions that the learner has reached.
  size_t question_count = 0;             // The number of questions in the whole lab.
  std::string error;  // An error in steps.toml or questions.toml. It never stops a grade.

  [[nodiscard]] bool is_done(int step) const {
    return step <= std::ssize(states) && states[step - 1] == StepState::Done;
  }
  // Whether the step's checks are met, but it still waits for the answer to a question about its
  // run. Only the last such step waits, so that a skipped question never holds up the learner.
  [[nodiscard]] bool awaits_look(int step) const;
};

Checklist checklist_of(const Places& places, const LabFiles& lab);
// Returns `list.error`, or else a message about a check that the lab does not have. This needs the
// lab's code, which may not be built yet.
std::string error_in_checklist(const LabFiles& lab, const Checklist& list);

// checklist_view.cc defines the functions below.

// Stores the checks of the learner's latest grade, in every language. Returns false if the file
// cannot be written.
bool keep_checks(const Places& places, const LabFiles& lab, const Checklist& list,
                 const Verdict& verdict);
// Whether the check had this state in the latest grade.
bool has_state(const Places& places, const LabFiles& lab, const std::string& check,
               CheckState state);
// Resets the lab's steps for a learner who starts over. A passed lab stays passed.
bool forget_steps(const Places& places, const LabFiles& lab);

void print_checklist(const Places& places, const LabFiles& lab, const Checklist& list);
// Returns "Finish step 2 first. ..." if the latest grade has an unmet check in the current step
// while its verdict is about a later step. Otherwise it returns an empty string.
std::string earlier_step_first(const Places& places, const LabFiles& lab, const Checklist& list);
// The fields of the lab's page that are about its steps.
nlohmann::json checklist_json(const Places& places, const LabFiles& lab, const Checklist& list);

}  // namespace kraftlab
