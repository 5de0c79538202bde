// The error probe runs a service's error paths, in a lab whose task has no restarts. When all rules
// pass, it takes one round for each output:
//
//   1. The service gets one more input for each output, in one batch. The broker rejects one of the
//      results, and also the next tries to send it. It holds the first error of the first round until
//      a client's timers have fired (durations.h).
//   2. After the first error, another input follows in the same partition. So a service that goes on
//      without the rejected record commits an offset behind it.
//
// Of two outputs, the first round rejects the one that is written first, so the last response is a
// success. The second round rejects the other, whose input now comes first, so the last record succeeds.
//
// The service may send that record again, or exit. It must not commit the input without its result,
// and it must not stay alive without doing either.
// After an exit, it is started again for the next round, so with two outputs no input may need state.
//
// The lab's rules judge the run up to the probe, so they need not know of it.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/model/action.h"
#include "labs/grader/model/model.h"
#include "labs/grader/verdict/outcome.h"

namespace kraftlab {

struct ErrorProbe {
  const char* rule = nullptr;               // that demands a commit after its effect
  const char* input = nullptr;              // topics
  std::array<const char*, 2> outputs = {};  // the second may be null
  Times times = Times::OnceConfirmed;
  const char* file = nullptr;  // in LAB_DATA, if a program copies the input from there
  // Earlier versions of the lab also passed a run that ended before the service had reacted.
  int demands_reaction_from_version = 0;
  std::string_view later_rule =
      {};  // of a later step: the probe also begins if only this one fails
};

// Call it twice for each round: for the input that opens it, and for the one that follows. Their
// results belong in the first output. `line` is in the form of the input's other lines.
void add_probe_input(RunData& data, std::string line, std::string result);
// Once for each round, if there is a second output.
void add_second_probe_input(RunData& data, std::string line, std::string result);

struct ProbeActions {
  std::vector<Action> due;         // in the current round
  std::vector<Action> next_round;  // when all rules pass; empty: there is none
  // If `later_rule` fails: the next round begins once the service has been idle for so long.
  std::optional<int64_t> after_idle_ms = {};
};
ProbeActions probe_actions(const ErrorProbe& probe, const Model& model);

// None: the probe has not begun.
std::optional<Model> before_error_probe(const Model& model);

// A failure, or not_reached() while the service has not reacted, or if the run has ended before the
// last round. None: it has done nothing wrong.
std::optional<Finding> check_error_probe(const ErrorProbe& probe, const Model& model);

}  // namespace kraftlab
