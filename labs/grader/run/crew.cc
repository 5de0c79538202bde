#include "labs/grader/run/crew.h"

#include <poll.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "labs/grader/course/solution_client.h"
#include "labs/grader/model/group_view.h"
#include "labs/grader/run/evidence_watch.h"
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
constexpr milliseconds pass_margin{200};
// Nodes, tables and files are read one after the other, so a look may see an effect without its cause.
constexpr milliseconds fail_margin{400};
constexpr milliseconds own_end_max{2000};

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

class Crew {
 public:
  Crew(const CrewPlan& plan, const RunData& data)
      : plan_(plan),
        programs_(plan.program, data),
        supervisor_(plan, programs_, !data.services.empty()),
        watch_(plan.program.evidence),
        monitor_(plan.program.time_limit_s) {
    for (const std::string& fault : data.faults) {
      if (const auto act = act_started_by(fault)) {
        awaited_.push_back(*act);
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
    return why_over_ == nullptr ? supervisor_.restart_rejected() : Result<>{};
  }

  // Everything that is due and not done. The program's reaction may be the next cue, so the next look
  // comes soon, also on a busy machine.
  Result<> follow_cue(const Model& model) {
    for (const Action& due : plan_.cue(model)) {
      if (done_.insert(to_text(due)).second) {
        last_sign_ = steady_clock::now();
        TRY(supervisor_.carry_out(due));
        next_look_ = std::min(next_look_, steady_clock::now() + look_interval);
      }
    }
    return {};
  }

  Result<bool> goes_on() {
    const bool is_running = !std::ranges::all_of(programs_.members(), &Member::ended);
    if (is_running || why_over_ != nullptr) {
      last_sign_ = steady_clock::now();
      return why_over_ == nullptr;
    }
    if (plan_.in_turn) {
      return start_next();
    }
    const auto patience = done_.empty() ? first_cue_max : cue_max;
    return plan_.cue != nullptr && looked_ - last_sign_ < patience;
  }

  // In turn. False: there is no more act.
  Result<bool> start_next() {
    const size_t next = static_cast<size_t>(programs_.members().back().start.act) + 1;
    if (next >= programs_.acts()) {
      return false;
    }
    if (plan_.before != nullptr) {
      TRY(plan_.before(next));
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
    if (plan_.before_look != nullptr) {
      TRY(plan_.before_look());
    }
    const auto file = watch_.read();
    auto history = file ? read_history(*file) : std::unexpected(file.error());
    if (!history) {
      return {};  // a node is writing its first bytes
    }
    const Model model = model_of(std::move(*history));
    const Standing standing = standing_of(model);
    const auto took = steady_clock::now() - now;
    looked_ = now;
    next_look_ = now + took + std::max<steady_clock::duration>(look_interval, 3 * took);
    const int64_t now_ms = milliseconds_since(began_) - stalls_.stalled_ms();
    for (const auto& line :
         monitor_.look(model, standing.awaited, now_ms, stalls_.is_computing())) {
      announce(plan_.program, line);
    }
    if (is_certain(standing.waits_at_end && !may_seek_ ? Outcome::Fail : standing.outcome, now)) {
      why_over_ = &Start::stopped;
    } else if (is_stuck(model)) {
      why_over_ = &Start::idle;
    }
    const bool is_failing = !plan_.in_turn && outcome_ == Outcome::Fail;
    return plan_.cue != nullptr && why_over_ == nullptr && !is_failing ? follow_cue(model)
                                                                       : Result<>{};
  }

  // A group waits for a dead member until its session ends. That wait does not count, unless it lasts
  // beyond the time limit.
  bool is_stuck(const Model& model) const {
    const milliseconds limit = seconds(plan_.idle_limit_s);
    if (plan_.idle_limit_s == 0 || milliseconds(monitor_.idle_ms()) <= limit) {
      return false;
    }
    const std::chrono::microseconds wait_left(
        std::max(dead_sessions_end_us(model), service_timeouts_end_us(model)) - realtime_us());
    const auto time_left = deadline() - steady_clock::now();
    return wait_left < -limit || wait_left > time_left;
  }

  // A program may still spoil a pass, with a surplus record. One that should end by itself gets longer,
  // also to print the error that explains a failure.
  bool is_certain(Outcome outcome, steady_clock::time_point now) {
    if (std::exchange(outcome_, outcome) != outcome) {
      outcome_since_ = now;
    }
    const bool has_several_sources = watch_.has_nodes() || plan_.before_look != nullptr;
    const milliseconds margin = plan_.in_turn              ? own_end_max
                                : outcome == Outcome::Pass ? pass_margin
                                : has_several_sources      ? fail_margin
                                                           : milliseconds(0);
    return outcome != Outcome::Inconclusive && now - outcome_since_ >= margin;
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
        why_over_ == &Start::timed_out && outcome_ != Outcome::Fail && monitor_.advances();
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
  bool may_seek_ = may_seek_in(plan_.program.solution);
  std::vector<size_t> awaited_;  // acts that a fault starts
  steady_clock::time_point began_ = steady_clock::now();
  steady_clock::time_point looked_ = began_;
  steady_clock::time_point next_look_ = began_;
  steady_clock::time_point last_sign_ = began_;  // when a program ran, or a cue came
  std::set<std::string> done_;                   // actions
  Outcome outcome_ = Outcome::Inconclusive;
  steady_clock::time_point outcome_since_ = began_;
  bool Start::* why_over_ = nullptr;  // null: the run goes on
};

}  // namespace

Result<RunEnd> run_crew(const CrewPlan& plan, const RunData& data) {
  return Crew(plan, data).run();
}

}  // namespace kraftlab
