// Phases: decides whether a run goes on. It is pure: the model and the time are arguments.
//
//   load    the lab's cue sends input, which in the end reveals all state, and the faults fire
//   heal    a service that has gone silent after a node's death is restarted, once
//   probe   a service that has passed gets a rejected write to each output (verdict/error_probe.h)
//   judge   a failure is final, a program that should exit has exited, a crash has left work that
//           nobody can do (orphaned_input.h), or nothing happens any more
#pragma once

#include <cstdint>

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/rule.h"

namespace kraftlab {

class Phases {
 public:
  enum class Next : uint8_t { GoOn, Heal, Probe, StopDecided, StopIdle };
  struct Times {
    int64_t wall_us = 0;
    int64_t run_ms = 0;
    int64_t idle_ms = 0;  // How long the programs have made no progress (run_monitor.h).
  };

  // `programs_exit` is true if the programs exit by themselves when their work is done. An idle
  // limit of 0 means no limit.
  Phases(bool programs_exit, int64_t idle_limit_ms, int64_t time_limit_ms)
      : programs_exit_(programs_exit),
        idle_limit_ms_(idle_limit_ms),
        time_limit_ms_(time_limit_ms) {}

  // Returns what the run does next. `has_several_sources` means that the evidence comes from
  // several nodes, tables or files. They are read one after the other, so the model may show an
  // effect without its cause, and a failure must last for a while before it counts.
  Next decide(const Model& model, const Standing& standing, const Times& times,
              bool has_several_sources);

  // The following accessors return the state after the last call of decide().
  [[nodiscard]] Outcome outcome() const { return outcome_; }
  [[nodiscard]] bool awaits_probe() const { return awaits_probe_; }
  // Returns whether the error probe's next round begins after only a short wait for surplus
  // records.
  [[nodiscard]] bool is_probe_due() const { return is_probe_due_; }
  // Returns whether the programs are quiet, and may be waiting for a broker's timeout
  // (broker_waits.h). The idle limit starts again after that timeout.
  [[nodiscard]] bool waits_for_broker() const { return waits_for_broker_; }

 private:
  void note_broker_wait(const Model& model, const Times& times);

  bool programs_exit_;
  int64_t idle_limit_ms_;
  int64_t time_limit_ms_;
  Outcome outcome_ = Outcome::Inconclusive;
  int64_t outcome_since_ms_ = 0;
  bool awaits_probe_ = false;
  bool is_probe_due_ = false;
  bool waits_for_broker_ = false;
  int64_t waited_until_ms_ = 0;
};

}  // namespace kraftlab
