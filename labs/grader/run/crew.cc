#include "labs/grader/run/crew.h"

#include <poll.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "labs/grader/run/evidence_watch.h"
#include "labs/grader/run/phases.h"
#include "labs/grader/run/run_kit.h"
#include "labs/grader/run/run_monitor.h"
#include "labs/grader/run/stall_watch.h"
#include "labs/grader/run/supervisor.h"
#include "labs/grader/verdict/rule.h"

namespace kraftlab {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using std::chrono::steady_clock;

constexpr milliseconds look_interval{100};
constexpr seconds first_cue_max{3};  // so long may pass without a program before the first cue
constexpr seconds cue_max{10};       // and before the next
constexpr seconds last_cue_max{1};   // and after all programs have failed
constexpr int64_t trial_idle_ms = 7000;  // longer than the slowest work of any lab
constexpr int64_t at_end_idle_ms = 15'000;  // for a consumer at the log's end to go back

class Crew {
 public:
  Crew(const CrewPlan& plan, const RunData& data)
      : plan_(plan),
        programs_(plan.program, data),
        supervisor_(plan, programs_, !data.services.empty()),
        watch_(plan.program.evidence),
        monitor_(plan.program.time_limit_s) {
    for (const std::string& fault : data.faults) {
      if (const FiredFault parsed(fault); parsed.plan().then == kafka::FollowUp::Start) {
        awaited_.push_back(parsed.plan().act);
      }
    }
  }

  Result<RunEnd> run() {
    for (size_t act = 0; act < programs_.acts(); ++act) {
      if (((plan_.in_turn || plan_.cue != nullptr) && act > 0) ||
          std::ranges::find(awaited_, act) != awaited_.end()) {
        continue;
      }
      TRY(programs_.start(act));
    }
    while (why_over_ == nullptr) {
      wait();
      TRY(look());
      if (why_over_ != nullptr) {
        break;
      }
      TRY(supervise());
      const bool more = TRY(goes_on());
      if (!more) {
        break;
      }
      why_over_ = steady_clock::now() >= deadline() ? &Start::timed_out : why_over_;
    }
    return finish();
  }

 private:
  using Member = Programs::Member;

  Deadline deadline() const {
    return began_ + seconds(plan_.program.time_limit_s) +
           milliseconds(monitor_.start_up_ms() + stalls_.stalled_ms());
  }

  // The faults are read after the ends are noted, so the rejection of an ended program is known.
  Result<> supervise() {
    TRY(programs_.any_runs());
    for (const Fired& fired : watch_.take_fired()) {
      TRY(supervisor_.obey(fired));
    }
    return supervisor_.restart_rejected();
  }

  // Everything that is due and not done. The program's reaction may be the next cue, so the next look
  // comes soon, also on a busy machine.
  Result<> follow_cue(const std::vector<Action>& actions) {
    for (const Action& due : actions) {
      if (done_.insert(to_text(due)).second) {
        last_sign_ = steady_clock::now();
        TRY(supervisor_.carry_out(due));
        next_look_ = std::min(next_look_, steady_clock::now() + look_interval);
      }
    }
    return {};
  }

  // Every start has ended with an error, and a rule fails. Only a cluster changes without a program.
  bool is_abandoned() const {
    return (is_rule_failing_ || plan_.program.is_trial) && !watch_.has_nodes() &&
           std::ranges::all_of(programs_.members(), [](const Member& one) { return one.start.exit_code != 0; });
  }

  // Only the margin for a surplus record is left before the next round.
  bool is_probe_due() const {
    return phases_.awaits_probe &&
           (phases_.outcome == Outcome::Pass || phases_.probe_after_idle_ms == 0);
  }

  Result<bool> goes_on() {
    if (!std::ranges::all_of(programs_.members(), &Member::ended)) {
      last_sign_ = steady_clock::now();
      return true;
    }
    if (plan_.in_turn) {
      return start_next();
    }
    if (is_probe_due()) {
      return true;
    }
    const auto patience = is_abandoned() ? last_cue_max : done_.empty() ? first_cue_max : cue_max;
    // A round of the probe follows an exit, too. Only a look after that exit can tell whether one is due.
    const bool may_be_probed = phases_.awaits_probe || looked_ < last_sign_;
    return (plan_.cue != nullptr || may_be_probed) && looked_ - last_sign_ < patience;
  }

  // In turn. False: there is no more act.
  Result<bool> start_next() {
    const size_t next = static_cast<size_t>(programs_.members().back().start.act) + 1;
    if (next >= programs_.acts() || programs_.members().back().start.idle) {
      return false;
    }
    for (const auto& fixture : plan_.fixtures) {
      TRY(fixture->before_act(next));
    }
    TRY(programs_.start(next));
    return true;
  }

  // The whole history is read for it: at most every look_interval, and less often the longer it takes.
  Result<> look() {
    const auto now = steady_clock::now();
    if (now < next_look_) {
      return {};
    }
    for (const auto& fixture : plan_.fixtures) {
      TRY(fixture->poll());
    }
    const auto file = watch_.read();
    auto history = file ? read_history(*file) : std::unexpected(file.error());
    if (!history) {
      return {};  // a node is writing its first bytes
    }
    const Model model = model_of(std::move(*history));
    const Standing standing = plan_.program.is_trial ? Standing() : standing_of(model);
    const auto took = steady_clock::now() - now;
    looked_ = now;
    next_look_ = now + took + std::max<steady_clock::duration>(look_interval, 3 * took);
    const int64_t now_ms = milliseconds_since(began_) - stalls_.stalled_ms();
    for (const auto& line :
         monitor_.look(model, standing.awaited, now_ms, stalls_.is_computing())) {
      announce(plan_.program, line);
    }
    if (plan_.program.observe) {
      plan_.program.observe(model, standing, monitor_.idle_ms());
    }
    const bool waits_at_end = !standing.findings.empty() && standing.findings.back().waits_at_end;
    phases_.idle_limit_ms = waits_at_end ? at_end_idle_ms : idle_limit_ms_;
    is_rule_failing_ = !standing.findings.empty() && standing.findings.back().outcome == Outcome::Fail;
    phases_.has_several_sources = watch_.has_nodes() || plan_.fixtures_record;
    TRY(follow_cue(standing.probe.due));
    phases_.awaits_probe = !standing.probe.next_round.empty();
    phases_.probe_after_idle_ms = standing.probe.after_idle_ms;
    const Phases::Next next = phases_.decide(
        model, standing.outcome,
        {realtime_us(), (now - began_) / milliseconds(1), monitor_.idle_ms(), -milliseconds_since(deadline())});
    if (next == Phases::Next::Heal) {
      return supervisor_.carry_out(action::RestartSilent{model.run.services.front()});
    }
    if (next == Phases::Next::Probe) {
      announce(plan_.program,
               msg("last check: the broker will reject a write. Your program may exit with that error"));
      for (const Action& due : standing.probe.next_round) {
        done_.erase(to_text(due));  // the cue may have restarted that program, too
      }
      return follow_cue(standing.probe.next_round);
    }
    if (is_probe_due()) {
      next_look_ = std::min(next_look_, steady_clock::now() + look_interval);
    }
    if (next != Phases::Next::GoOn) {
      why_over_ = next == Phases::Next::StopIdle ? &Start::idle : &Start::stopped;
    }
    const bool is_failing = !plan_.in_turn && phases_.outcome == Outcome::Fail;
    return plan_.cue != nullptr && why_over_ == nullptr && !is_failing ? follow_cue(plan_.cue(model))
                                                                       : Result<>{};
  }

  void wait() {
    std::vector<pollfd> ready = {{.fd = watch_.fd(), .events = POLLIN, .revents = 0}};
    std::vector<std::string> markers;
    for (const Member& member : programs_.members()) {
      if (!member.ended) {
        ready.push_back({.fd = member.process.pidfd(), .events = POLLIN, .revents = 0});
      }
      if (!member.ended && !member.is_suspended) {
        markers.push_back(member.marker);
      }
    }
    const auto before = steady_clock::now();
    const auto left = std::chrono::duration_cast<milliseconds>(deadline() - before);
    poll(ready.data(), ready.size(),
         static_cast<int>(std::clamp(left, milliseconds(0), look_interval).count()));
    stalls_.sample(markers, milliseconds_since(began_),
                   std::max<int64_t>(milliseconds_since(before) - look_interval.count(), 0));
  }

  Result<RunEnd> finish() {
    RunEnd end;
    end.duration_ms = milliseconds_since(began_);
    end.was_advancing =
        why_over_ == &Start::timed_out && phases_.outcome != Outcome::Fail && monitor_.advances();
    end.stalled_ms = stalls_.is_severe() ? stalls_.stalled_ms() : 0;
    TRY(programs_.stop_all(why_over_ != nullptr ? why_over_ : &Start::stopped));
    for (const Member& member : programs_.members()) {
      end.starts.push_back(member.start);
      end.starts.back().restarted = supervisor_.has_restarted(end.starts.size() - 1);
      end.timed_out = end.timed_out || member.start.timed_out;
      end.exit_code =
          plan_.in_turn ? member.start.exit_code : std::max(end.exit_code, member.start.exit_code);
    }
    return end;
  }

  const CrewPlan& plan_;
  Programs programs_;
  Supervisor supervisor_;
  EvidenceWatch watch_;
  RunMonitor monitor_;
  StallWatch stalls_;
  const int64_t idle_limit_ms_ = plan_.program.is_trial ? trial_idle_ms : plan_.idle_limit_s * 1000L;
  Phases phases_{.programs_exit = plan_.in_turn};
  bool is_rule_failing_ = false;
  std::vector<size_t> awaited_;  // acts that a fault starts
  steady_clock::time_point began_ = steady_clock::now();
  steady_clock::time_point looked_ = began_;
  steady_clock::time_point next_look_ = began_;
  steady_clock::time_point last_sign_ = began_;  // when a program ran, or a cue came
  std::set<std::string> done_;                   // actions
  bool Start::* why_over_ = nullptr;  // null: the run goes on
};

}  // namespace

Result<RunEnd> run_crew(CrewPlan& plan, RunData data) {
  for (const auto& fixture : plan.fixtures) {
    TRY(fixture->start(plan, data));
  }
  if (plan.program.hold) {
    plan.program.hold(plan.program.environment, data);
  }
  const RunEnd end = TRY(plan.program.hold ? RunEnd{} : Crew(plan, data).run());
  for (const auto& fixture : plan.fixtures) {
    TRY(fixture->finish());
  }
  return end;
}

}  // namespace kraftlab
