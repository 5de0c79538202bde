// Progress: what the learner has passed and which hints were read, in one plain text file
// (.lab/progress.tsv) that a person can read and later versions can extend.
//
//   # kraftlab progress 1
//   passed<TAB>01<TAB>2026-11-21T20:15:00Z<TAB>run id
//   passed<TAB>id of another step of a path<TAB>2026-11-21T20:15:00Z<TAB>
//   choice<TAB>language<TAB>python
//   choice<TAB>path<TAB>service
//   starter<TAB>01<TAB>python
//   reset<TAB>01<TAB>milliseconds since 1970
//   hint<TAB>01<TAB>2
//   stage<TAB>18<TAB>4
//   failed<TAB>13<TAB>13.2
//   failed-files<TAB>13<TAB>checksum of the solution<TAB>seed
//   step-run<TAB>13<TAB>13.2<TAB>id of a run that completed a step, and failed this rule
//   steps<TAB>13<TAB>done broken todo todo
//   completed<TAB>13<TAB>id of a run<TAB>the last step that it completed
//   lesson-run<TAB>13<TAB>id of the latest run, if its advice was held back
//   answer<TAB>13<TAB>question's id<TAB>choice's id, or its English text<TAB>the question as JSON
//
// Lines of an unknown kind are kept.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace kraftlab {

struct LabQuestion;  // questions.h

// When and with which run a lab was first passed; empty if it was not.
struct Passed {
  std::string at;
  std::string run;
};

// The path that the learner chose last. The id is empty if they have chosen none.
struct PathChoice {
  std::string id;
  size_t passes_before = 0;  // How many of Progress::passes() are older than the choice.
};

// Of the names and contents of its files, without hidden files and caches.
std::string checksum_of_solution(const std::filesystem::path& folder);

class Progress {
 public:
  explicit Progress(std::filesystem::path file);

  bool passed(const std::string& lab) const { return !first_pass(lab).at.empty(); }
  Passed first_pass(const std::string& lab) const;
  std::vector<std::string> passes() const;  // The id in each pass, from the oldest to the latest.
  bool passed_with(const std::string& lab, const std::string& run_id) const;
  std::set<int> hints_read(const std::string& lab) const;  // with stages: of the current one
  std::string failed_rule(const std::string& lab) const;   // in the latest run; empty: none
  std::optional<uint64_t> failing_seed(const std::string& lab, const std::string& checksum) const;
  int stage(const std::string& lab) const;       // that failed last; at first 1
  std::map<std::string, std::string> step_runs(const std::string& lab) const;  // by failed rule
  std::map<std::string, std::string> answers(const std::string& lab) const;    // by question
  // What the answers stored of their questions, by the question's id (questions.h).
  std::map<std::string, std::string> answered_questions(const std::string& lab) const;
  std::string lesson_run(const std::string& lab) const;
  std::vector<std::string> step_states(const std::string& lab) const;
  std::map<std::string, std::string> completed_steps(const std::string& lab) const;  // by run
  std::vector<std::string> languages() const;  // The chosen starters, with the latest first.
  PathChoice path_choice() const;
  std::string starter(const std::string& lab) const;  // The one that the lab was begun with.
  int64_t reset_ms(const std::string& lab) const;     // The time of the last reset, or 0.

  // These write the file at once; false when it cannot be written.
  bool note_passed(const std::string& lab, const std::string& run_id);
  bool note_language(const std::string& id);
  bool note_path(const std::string& id);
  bool note_starter(const std::string& lab, const std::string& id);
  bool note_reset(const std::string& lab);
  bool note_hint(const std::string& lab, int number);
  bool note_stage(const std::string& lab, int number);
  bool note_failing_seed(const std::string& lab, const std::string& checksum, uint64_t seed);
  bool note_failed_rule(const std::string& lab, const std::string& rule);
  bool note_step_run(const std::string& lab, const std::string& rule, const std::string& run_id);
  bool note_answer(const std::string& lab, const LabQuestion& question, size_t choice);
  bool note_lesson_run(const std::string& lab, const std::string& run_id);
  bool note_step_states(const std::string& lab, const std::vector<std::string>& states);
  bool note_completed_step(const std::string& lab, const std::string& run_id, int step);

 private:
  std::string latest(const char* kind, const std::string& lab) const;
  std::map<std::string, std::string> latest_by_key(const char* kind, const std::string& lab,
                                                   size_t column = 3) const;
  bool append(const std::string& line);

  std::filesystem::path file_;
  std::vector<std::vector<std::string>> rows_;
};

}  // namespace kraftlab
