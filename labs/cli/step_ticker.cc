#include "labs/cli/step_ticker.h"

#include <fmt/format.h>

#include "labs/cli/command_kit.h"
#include "labs/cli/grade_progress.h"
#include "labs/grader/verdict/live_steps.h"
#include "labs/local/os/installation.h"

namespace kraftlab {

StepTicker::StepTicker(const Places& places, const LabFiles& lab)
    : places_(places), lab_(lab), list_(checklist_of(places, lab)) {}

std::optional<int> StepTicker::look(const Model& model, const Standing& standing, int64_t idle_ms) {
  std::optional<int> completed;
  while (is_step_final(list_.steps, list_.done, model, standing, idle_ms)) {
    list_.states[list_.done] = StepState::Done;
    completed = ++list_.done;
    while (list_.is_done(list_.done + 1)) {
      ++list_.done;
    }
  }
  if (!completed) {
    return std::nullopt;
  }
  if (Progress progress = progress_of(places_); !note_states(progress, lab_.id, list_.states)) {
    print_error(fmt::format("your progress could not be written to {}", places_.state.string()));
  }
  return completed;
}

}  // namespace kraftlab
