// The checks that the steps of every lab may name, and how a lab writes its own.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/rule.h"

namespace kraftlab {

inline constexpr const char* started_check = "started";

// Returns the lab's own step checks, and the checks "started" and "predicted" that every lab has.
std::vector<StepCheck> step_checks_of(const LabCode& lab);

// Returns the sentence of the lab's rule or StepCheck with this id, or nullopt if there is none.
std::optional<std::string_view> sentence_of_check(std::string_view lab, std::string_view id);

// Returns the names of the wrong predictions in answers.txt if every other rule passes, and
// otherwise none.
std::vector<std::string> only_wrong_answers(const Verdict& verdict);

// Returns the finding of a step check that is met if there is a witness, and otherwise not reached.
inline Finding met_by(const Witness& witness) {
  return pass_with({}, {}, witness);
}

// Returns the finding of a step check that the run disproves, however the program ended.
inline Finding contradicted_by(Message facts) {
  return fail_with({.saw = std::move(facts)}, true);
}

// Returns the finding of a step check for which something is missing. The cause may be a mistake in
// another step, so this finding does not undo a step that was done.
inline Finding lacking(Message facts) {
  return fail_with({.saw = std::move(facts)});
}

}  // namespace kraftlab
