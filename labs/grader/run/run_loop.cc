#include "labs/grader/run/run_loop.h"

#include <algorithm>
#include <utility>

namespace kraftlab {
namespace {

// How long a run waits while no program is running: before the lab's first action, before each
// later action, and after all programs have failed.
constexpr int64_t first_cue_ms_max = 3'000;
constexpr int64_t cue_ms_max = 10'000;
constexpr int64_t last_cue_ms_max = 1'000;

// The idle limit of `./lab try`. It is longer than the slowest work of any lab.
constexpr int64_t trial_idle_ms = 7'000;

}  // namespace

RunLoop::RunLoop(LoopPlan plan)
    : plan_(std::move(plan)),
      monitor_(plan_.time_limit_s, plan_.idle_limit_s * int64_t{1000}),
      phases_(plan_.in_turn, plan_.is_trial ? trial_idle_ms : plan_.idle_limit_s * int64_t{1000},
              plan_.time_limit_s * int64_t{1000}) {}

LoopCommands RunLoop::begin() {
  supervisor_.start_first_acts();
  return std::exchange(commands_, {});
}

LoopCommands RunLoop::on_fault(const Fired& fired) {
  supervisor_.obey(fired);
  return std::exchange(commands_, {});
}

LoopCommands RunLoop::on_look(const Look& look, const LoopTime& now) {
  const Model& model = look.model;
  const Standing& standing = look.standing;
  looked_ms_ = look.began_ms;
  has_looked_since_ = true;
  const bool is_failing =
      !standing.findings.empty() && standing.findings.back().outcome == Outcome::Fail;
  may_be_abandoned_ = (is_failing || plan_.is_trial) && !look.has_nodes;
  for (Message& line : monitor_.look(model, standing.awaited, now.run_ms - now.stalled_ms,
                                     now.is_computing, phases_.waits_for_broker())) {
    commands_.push_back({.kind = LoopCommand::Kind::Announce, .line = std::move(line)});
  }
  follow(standing.probe.due);
  const Phases::Next next =
      phases_.decide(model, standing, {now.wall_us, look.began_ms, monitor_.idle_ms()},
                     look.has_nodes || look.fixtures_record);
  if (next == Phases::Next::Heal) {
    supervisor_.carry_out(action::RestartSilent{model.run.services.front()});
  } else if (next == Phases::Next::Probe) {
    begin_probe_round(standing.probe.next_round);
  } else if (next != Phases::Next::GoOn) {
    stop_reason_ = next == Phases::Next::StopIdle ? StopReason::Idle : StopReason::Decided;
  } else if (plan_.cue != nullptr && (plan_.in_turn || standing.outcome != Outcome::Fail)) {
    follow(plan_.cue(model));
  }
  // Each look reads the whole evidence, so the interval between looks grows with their duration.
  const int64_t cost_ms = phases_.is_probe_due() ? 0 : now.run_ms - look.began_ms;
  next_look_ms_ = now.run_ms + std::max(look_interval_ms, 3 * cost_ms);
  return std::exchange(commands_, {});
}

LoopCommands RunLoop::on_tick(const LoopTime& now) {
  supervisor_.restart_rejected();
  const bool any_runs = std::ranges::any_of(supervisor_.children(), &Supervisor::Child::is_alive);
  if (any_runs || has_acted_) {
    active_ms_ = now.run_ms;
    has_looked_since_ = false;
  }
  // The lab's next action may depend on the reaction to this one, so read the evidence again soon,
  // even on a busy machine.
  if (std::exchange(has_acted_, false)) {
    next_look_ms_ = std::min(next_look_ms_, now.run_ms + look_interval_ms);
  }
  if (!any_runs && !(plan_.in_turn ? supervisor_.start_next_act() : awaits_next_start())) {
    stop_reason_ = StopReason::Decided;
  } else if (left_ms(now) <= 0) {
    stop_reason_ = StopReason::TimeLimit;
  }
  return std::exchange(commands_, {});
}

int64_t RunLoop::left_ms(const LoopTime& now) const {
  return (plan_.time_limit_s * int64_t{1000}) + monitor_.excused_ms() + now.stalled_ms - now.run_ms;
}

bool RunLoop::was_advancing() const {
  return stop_reason_ == StopReason::TimeLimit && phases_.outcome() != Outcome::Fail &&
         monitor_.advances();
}

void RunLoop::follow(const std::vector<Action>& actions) {
  for (const Action& due : actions) {
    if (done_actions_.insert(to_text(due)).second) {
      has_acted_ = true;
      supervisor_.carry_out(due);
    }
  }
}

void RunLoop::begin_probe_round(const std::vector<Action>& actions) {
  commands_.push_back(
      {.kind = LoopCommand::Kind::Announce,
       .line = msg(
           "last check: the broker will reject a write. Your program may exit with that error")});
  has_acted_ = true;
  for (const Action& due : actions) {
    supervisor_.carry_out(due);
  }
}

// Called while no program runs. Returns whether the lab's cue or the error probe may still start
// one.
bool RunLoop::awaits_next_start() const {
  if (phases_.is_probe_due()) {
    return true;
  }
  const bool is_abandoned =
      may_be_abandoned_ && std::ranges::count(supervisor_.children(), std::optional(0),
                                              &Supervisor::Child::exit_status) == 0;
  const int64_t patience_ms = is_abandoned            ? last_cue_ms_max
                              : done_actions_.empty() ? first_cue_ms_max
                                                      : cue_ms_max;
  // The error probe may also begin a round after a program's exit. Only evidence that was read
  // after the exit shows whether a round is due.
  const bool may_be_probed = phases_.awaits_probe() || !has_looked_since_;
  return (plan_.cue != nullptr || may_be_probed) && looked_ms_ - active_ms_ < patience_ms;
}

}  // namespace kraftlab
