// A lab's questions.toml. notes/manual/writing_a_lab.md describes its keys.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "labs/grader/course/catalog.h"

namespace kraftlab {

struct QuestionChoice {
  // The id that a learner's answer stores. It is the choice's English text if the file gives no id.
  std::string id;
  // All names by which a stored answer may refer to this choice: its id, its English text and the
  // value of its key `was`.
  std::set<std::string> names;
  std::string text;
  std::string why;
  bool is_correct = false;
};

struct LabQuestion {
  std::string id;
  int step = 0;
  // A prediction is asked before its step, and explained after the step.
  bool is_prediction = false;
  bool is_retired = false;  // A retired question is shown only to learners who have answered it.
  std::string text;
  std::string rows;  // The argument for `./lab replay --rows`. It may be empty.
  std::vector<QuestionChoice> choices;
};

// Returns the questions of questions.toml in order, followed by those of questions_retired.toml. A
// missing file has no questions. Each text is one line. An error names the file, the line and the
// key.
Result<std::vector<LabQuestion>> load_questions(const LabFiles& lab, const std::string& language,
                                                int step_count);

}  // namespace kraftlab
