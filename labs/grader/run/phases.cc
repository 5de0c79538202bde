#include "labs/grader/run/phases.h"

#include <algorithm>
#include <map>
#include <utility>

#include "labs/grader/model/action.h"
#include "labs/grader/model/durations.h"
#include "labs/grader/model/group_view.h"

namespace kraftlab {
namespace {

constexpr int64_t pass_margin_ms = 200;  // for a surplus record
constexpr int64_t fail_margin_ms = 400;
constexpr int64_t at_end_idle_ms = 15'000;  // for a consumer at the log's end to go back
constexpr int64_t own_end_ms_max = 2000;    // to print the error that explains a failure

// When the last session ends of the members that were killed and stay dead; 0: there is none.
int64_t dead_sessions_end_us(const Model& model) {
  std::map<int, const Incarnation*> latest;  // by program
  for (const Incarnation& incarnation : model.incarnations) {
    latest[incarnation.program] = &incarnation;
  }
  int64_t end_us = 0;
  for (const Join& join : joins_of(model)) {
    const Incarnation* member = latest[join.program];
    if (member != nullptr && member->is == ProgramState::Is::Killed) {
      const int64_t session_ms =
          join.session_timeout_ms > 0 ? join.session_timeout_ms : session_timeout_of(model.run);
      end_us = std::max(end_us, member->ended_us + session_ms * 1000);
    }
  }
  return end_us;
}

// A client may sit out a timeout after an error in its transaction. And once a node is lost, nobody
// ends a dead service's session for it (program_host.h).
int64_t service_timeouts_end_us(const Model& model) {
  const int64_t cut_us = deed_time_us<action::CutNode>(model);
  const auto has_failed = [&](size_t at) { return model.records[at].error > 0; };
  int64_t end_us = 0;
  for (const Transaction& open : model.transactions) {
    const auto init = std::ranges::find(model.producer_inits, open.transactional_id,
                                        &ProducerInit::transactional_id);
    if (open.end == Transaction::End::Open && init != model.producer_inits.end() &&
        (cut_us != INT64_MAX || std::ranges::any_of(open.records, has_failed))) {
      end_us = std::max(end_us, open.began.arrived_us + int64_t{init->timeout_ms} * 1000);
    }
  }
  for (const Join& join : joins_of(model)) {
    const int64_t ended_us =
        join.incarnation < 0 ? INT64_MAX
                             : model.incarnations[static_cast<size_t>(join.incarnation)].ended_us;
    if (ended_us > cut_us && ended_us != INT64_MAX) {
      end_us = std::max(end_us, ended_us + int64_t{join.session_timeout_ms} * 1000);
    }
  }
  return model.run.services.empty() ? 0 : end_us;
}

}  // namespace

Phases::Next Phases::decide(const Model& model, const Standing& standing, const Times& times,
                            bool has_several_sources) {
  const Outcome now = standing.outcome;
  if (std::exchange(outcome_, now) != now) {
    outcome_since_ms_ = times.run_ms;
  }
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
  // A listener never exits. Any timer of its own has fired by then, and could have spoiled the pass.
  if (now == Outcome::Pass && !awaits_probe_ && std::min(steady_ms, times.idle_ms) >= hold_ms) {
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
  // The wait for a timeout does not count, unless it lasts beyond the time limit.
  const int64_t wait_ms =
      (std::max(dead_sessions_end_us(model), service_timeouts_end_us(model)) - times.wall_us) /
      1000;
  return wait_ms < -idle_limit_ms || wait_ms > times.left_ms ? Next::StopIdle : Next::GoOn;
}

}  // namespace kraftlab
