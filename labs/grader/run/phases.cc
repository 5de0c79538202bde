#include "labs/grader/run/phases.h"

#include <algorithm>
#include <utility>

#include "labs/grader/model/action.h"
#include "labs/grader/model/durations.h"
#include "labs/grader/run/broker_waits.h"
#include "labs/grader/run/orphaned_input.h"

namespace kraftlab {
namespace {

// How long a passing run goes on, in case the program still writes a surplus record.
constexpr int64_t pass_margin_ms = 200;
constexpr int64_t fail_margin_ms = 400;
// The idle limit for a consumer that waits at the log's end, and may still seek back.
constexpr int64_t at_end_idle_ms = 15'000;
// How long a failed program may go on, so that it can print the error that explains the failure.
constexpr int64_t own_end_ms_max = 2000;
// A program must be idle for this long before it counts as waiting for a broker's timeout.
constexpr int64_t quiet_ms_min = 1000;

}  // namespace

Phases::Next Phases::decide(const Model& model, const Standing& standing, const Times& times,
                            bool has_several_sources) {
  const Outcome now = standing.outcome;
  if (std::exchange(outcome_, now) != now) {
    outcome_since_ms_ = times.run_ms;
  }
  note_broker_wait(model, times);
  const std::optional<int64_t> probe_after_idle_ms = standing.probe.after_idle_ms;
  awaits_probe_ = !standing.probe.next_round.empty();
  is_probe_due_ = awaits_probe_ && (now == Outcome::Pass || probe_after_idle_ms == 0);
  const int64_t steady_ms = times.run_ms - outcome_since_ms_;
  const int64_t fail_ms = programs_exit_        ? own_end_ms_max
                          : has_several_sources ? fail_margin_ms
                                                : 0;
  if ((now == Outcome::Fail && steady_ms >= fail_ms) ||
      (now == Outcome::Pass && !programs_exit_ && steady_ms >= pass_margin_ms)) {
    return now == Outcome::Pass && awaits_probe_ ? Next::Probe : Next::StopDecided;
  }
  if (probe_after_idle_ms && times.idle_ms >= std::max(*probe_after_idle_ms, pass_margin_ms)) {
    return Next::Probe;
  }
  // Stop a passing program that never exits, such as a Spring listener. After hold_ms, its own
  // timers have fired, and have had their chance to spoil the pass.
  if (now == Outcome::Pass && !awaits_probe_ && std::min(steady_ms, times.idle_ms) >= hold_ms) {
    return Next::StopIdle;
  }
  // The other programs may be waiting for the work of one that has crashed. A fault that is under
  // way keeps them from being idle. With several sources, a fault may be missing in the model.
  const bool is_failing =
      !standing.findings.empty() && standing.findings.back().outcome == Outcome::Fail;
  if (is_failing && !has_several_sources && times.idle_ms >= quiet_ms_min &&
      has_orphaned_input(model)) {
    return Next::StopIdle;
  }
  const bool waits_at_end = !standing.findings.empty() && standing.findings.back().waits_at_end;
  const int64_t idle_limit_ms = waits_at_end ? at_end_idle_ms : idle_limit_ms_;
  if (idle_limit_ms == 0 || times.idle_ms <= idle_limit_ms ||
      (now == Outcome::Pass && awaits_probe_)) {
    return Next::GoOn;
  }
  if (!model.run.services.empty() && find_deed<action::KillNode>(model) != nullptr &&
      find_deed<action::RestartSilent>(model) == nullptr) {
    return Next::Heal;
  }
  return times.run_ms - waited_until_ms_ > idle_limit_ms ? Next::StopIdle : Next::GoOn;
}

// The run does not wait for a timeout that is longer than its time limit.
void Phases::note_broker_wait(const Model& model, const Times& times) {
  const int64_t end_us = times.idle_ms >= quiet_ms_min ? broker_wait_end_us(model) : 0;
  const int64_t wait_ms = (end_us - times.wall_us) / 1000;
  const bool is_awaited = end_us > 0 && wait_ms <= time_limit_ms_;
  waits_for_broker_ = is_awaited && wait_ms > 0;
  if (is_awaited) {
    waited_until_ms_ = std::max(waited_until_ms_, times.run_ms + std::min<int64_t>(wait_ms, 0));
  }
}

}  // namespace kraftlab
