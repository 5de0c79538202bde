// A lab's questions.toml. notes/manual/writing_a_lab.md describes its keys.
#pragma once

#include <string>
#include <vector>

#include "labs/grader/course/catalog.h"

namespace kraftlab {

struct QuestionChoice {
  std::string id;  // its English text, so that a stored answer survives a new order of the choices
  std::string text;
  std::string why;
  bool is_correct = false;
};

struct LabQuestion {
  std::string id;
  int step = 0;
  bool is_prediction = false;  // asked before its step, and explained after it
  std::string text;
  std::string rows;  // for `./lab replay --rows`; may be empty
  std::vector<QuestionChoice> choices;
};

// In the file's order; none without the file. Each text is one line. An error names the file,
// the line and the key.
Result<std::vector<LabQuestion>> load_questions(const LabFiles& lab, const std::string& language,
                                                int step_count);

}  // namespace kraftlab
