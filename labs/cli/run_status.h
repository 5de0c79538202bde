// RunStatus: tells the learner how far a graded run is while it goes on: the rules that are met so
// far, a step that is done, and the likely cause if the program makes no progress.
// It never ends a run.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "labs/cli/grade_events.h"
#include "labs/cli/step_ticker.h"
#include "labs/grader/verdict/rule.h"

namespace kraftlab {

class RunStatus {
 public:
  // There is no ticker if the graded files are not the learner's own.
  RunStatus(const Translation& words, GradeEvents& events, std::optional<StepTicker> ticker)
      : words_(words), events_(events), ticker_(std::move(ticker)) {}

  // Updates the status. The run calls this after each look at the evidence (RunPlan::observe).
  void operator()(const Model& model, const Standing& standing, int64_t idle_ms);

 private:
  void print_if_new(const Message& line, std::string& printed) const;

  const Translation& words_;
  GradeEvents& events_;
  std::optional<StepTicker> ticker_;
  int completed_step_ = 0;
  std::string printed_part_;
  std::string printed_checks_;
  std::string printed_cause_;
};

}  // namespace kraftlab
