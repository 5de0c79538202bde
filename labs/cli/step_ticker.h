// StepTicker: stores each of the learner's open steps as done as soon as that is final, so that the
// tick stays if the run is stopped. The verdict of a whole run can still undo it.
#pragma once

#include <cstdint>
#include <optional>

#include "labs/cli/checklist.h"
#include "labs/grader/verdict/rule.h"

namespace kraftlab {

class StepTicker {
 public:
  StepTicker(const Places& places, const LabFiles& lab);

  // Stores the steps that the run has completed since the last call. Returns the last of them, if
  // there is one.
  std::optional<int> look(const Model& model, const Standing& standing, int64_t idle_ms);

 private:
  const Places& places_;
  const LabFiles& lab_;
  Checklist list_;
};

}  // namespace kraftlab
