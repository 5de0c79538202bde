// A lab's questions in the terminal and as JSON. checklist.h says which of them are due.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "labs/cli/checklist.h"
#include "labs/grader/language/language.h"

namespace kraftlab {

// ./lab quiz: asks the open questions or, if there are none, those that were answered wrongly,
// except predictions.
int run_quiz(const Places& places, const std::string& wanted, bool json);

// Compares the predictions for the steps that were not done `before` with what happened.
void print_predictions(const Checklist& list, const Checklist& before, const Translation& words);

// Returns the sentence that invites the learner to ./lab quiz. It is empty if no question is open.
Message quiz_invitation(const Checklist& list, const std::string& lab);

// Only a revealed question has its explanations and its correct choice.
nlohmann::json questions_json(const Checklist& list);

}  // namespace kraftlab
