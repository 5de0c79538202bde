// Phases: decides whether a run goes on. It is pure: the model and the time are arguments.
//
//   load    the lab's cue sends input, which in the end reveals all state, and the faults fire
//   heal    a service that has gone silent after a node's death is restarted, once
//   probe   a service that has passed gets a rejected write to each output (verdict/error_probe.h)
//   judge   a failure is final, a program that should exit has exited, or nothing happens any more
#pragma once

#include <cstdint>
#include <optional>

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

struct Phases {
  enum class Next : uint8_t { GoOn, Heal, Probe, StopDecided, StopIdle };
  struct Times {
    int64_t wall_us = 0;
    int64_t run_ms = 0;
    int64_t idle_ms = 0;  // run_monitor.h
    int64_t left_ms = 0;  // until the time limit
  };

  // `now` is the outcome so far: Fail only if nothing can undo it.
  Next decide(const Model& model, Outcome now, const Times& times);

  bool programs_exit = false;  // by themselves, when their work is done
  // Nodes, tables and files are read in turn, so a look may see an effect without its cause.
  bool has_several_sources = false;
  bool awaits_probe = false;
  std::optional<int64_t> probe_after_idle_ms = {};  // none: only when all rules pass
  int64_t idle_limit_ms = 0;                        // 0: none
  Outcome outcome = Outcome::Inconclusive;
  int64_t outcome_since_ms = 0;
};

}  // namespace kraftlab
