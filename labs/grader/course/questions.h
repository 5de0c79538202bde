// A lab's questions.toml. notes/manual/writing_a_lab.md describes its keys.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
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

enum class QuestionKind : uint8_t {
  Explain,  // It is asked once its step is done.
  Predict,  // It is asked before its step's run or not at all, and explained after that run.
  Look,     // It is about the run that met its step's checks, and its answer completes the step.
};

std::string_view name(QuestionKind kind);  // "explain", "predict", "look"

struct LabQuestion {
  std::string id;
  int step = 0;
  QuestionKind kind = QuestionKind::Explain;
  bool is_retired = false;  // A retired question is shown only to learners who have answered it.
  std::string text;
  std::string rows;  // The argument for `./lab replay --rows`. It may be empty.
  std::vector<QuestionChoice> choices;

  [[nodiscard]] bool is_prediction() const { return kind == QuestionKind::Predict; }
};

// Returns the questions of questions.toml in order. Those of questions_retired.toml follow: the
// answers of releases up to 0.10 did not store their question. A missing file has no questions.
// Each text is one line. An error names the file, the line and the key.
Result<std::vector<LabQuestion>> load_questions(const LabFiles& lab, const std::string& language,
                                                int step_count);

// Returns the question as the learner saw it, in one line of JSON. An answer stores this line, so
// that it can still be shown after the lab has dropped the question.
std::string stored_form_of(const LabQuestion& question);
// The reverse of stored_form_of(). The result is empty if the line has another form.
std::optional<LabQuestion> stored_question(std::string_view line);

}  // namespace kraftlab
