// A lab's steps and their checks, from author/steps.toml or from the lab's stages.
// notes/contributing/lab_rules.md describes the keys.
#pragma once

#include <string>
#include <vector>

#include "labs/grader/course/catalog.h"

namespace kraftlab {

struct LabStep {
  // The ids of the rules and StepChecks that the step must pass.
  std::vector<std::string> checks = {};
  // The ids of the rules that count even after an earlier rule has failed.
  std::vector<std::string> independent = {};
  std::vector<int> hints = {};  // The numbers of the step's hints, besides those of its rules.
  std::string todo = {};  // A regular expression for the source line that the learner must change.
  std::string verdict = {};  // the rule that fails after the step, or "PASS"
  std::string lesson = {};  // The id of the advice that reveals the next step (Message::as_lesson).
  // Whether `lesson` is a quote from the advice instead of an id, as in release 0.6.
  bool quotes_lesson = false;
  // False for a step without a row in steps.toml, which uses the next step's checks.
  bool is_graded = true;
  // Whether the step is a stage, whose checks are met only once the next step's input is due.
  bool is_stage = false;
  bool reviews_run = true;  // Whether the step's whole text is shown again once the step is done.
  bool needs_edit = false;  // Whether steps.toml lists a change of the starter for this step.
};

// Loads the lab's steps in order. An error names the file and the line.
Result<std::vector<LabStep>> load_steps(const LabFiles& lab);

}  // namespace kraftlab
