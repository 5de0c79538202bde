#include "labs/grader/run/crew.h"

#include <poll.h>
#include <signal.h>

#include <algorithm>
#include <set>
#include <thread>
#include <utility>

#include "labs/grader/run/build_watch.h"
#include "labs/grader/run/evidence_watch.h"
#include "labs/grader/run/run_folder.h"
#include "labs/grader/run/run_kit.h"
#include "labs/grader/run/run_loop.h"
#include "labs/grader/run/stall_watch.h"
#include "labs/grader/verdict/rule.h"

namespace kraftlab {
namespace {

using std::chrono::steady_clock;

class Crew {
 public:
  Crew(const CrewPlan& plan, const RunData& data)
      : plan_(plan),
        programs_(plan.program, data),
        watch_(plan.program.evidence),
        builds_(plan.program.announce_build),
        loop_({.data = data,
               .in_turn = plan.in_turn,
               .is_trial = plan.program.is_trial,
               .cue = plan.cue,
               .time_limit_s = plan.program.time_limit_s,
               .idle_limit_s = plan.idle_limit_s,
               .run_ahead_ms = plan.run_ahead.count()}) {}

  Result<RunEnd> run() {
    TRY(execute(loop_.begin()));
    while (!loop_.stop_reason()) {
      wait();
      TRY(check_room_to_go_on(plan_.program.evidence));
      TRY(watch_builds());
      TRY(look());
      if (!loop_.stop_reason()) {
        TRY(report_events());
      }
    }
    return finish();
  }

 private:
  using Member = Programs::Member;

  LoopTime now() const {
    return {.run_ms = milliseconds_since(began_),
            .stalled_ms = stalls_.stalled_ms() + builds_.paused_ms(),
            .wall_us = realtime_us(),
            .is_computing = stalls_.is_computing()};
  }

  Result<> look() {
    const LoopTime began = now();
    if (!loop_.is_look_due(began)) {
      return {};
    }
    for (const auto& fixture : plan_.fixtures) {
      TRY(fixture->poll());
    }
    const bool is_readable = watch_.follow().has_value();
    if (watch_.is_full() || !is_readable) {
      return {};  // If a node is writing its first bytes, the next look succeeds.
    }
    // The entries of several nodes must be merged by time.
    auto history = watch_.has_nodes()
                       ? watch_.read().and_then([](const auto& file) { return read_history(file); })
                       : read_history(watch_.entries());
    if (!history || history->full) {
      return {};
    }
    const Model model = model_of(std::move(*history));
    for (size_t start = 0; start < model.incarnations.size(); ++start) {
      if (!connected_starts_.contains(start) && has_request(model, start)) {
        connected_starts_.insert(start);
      }
    }
    const Standing standing = plan_.program.is_trial ? Standing() : standing_of(model);
    const LoopCommands commands = loop_.on_look({.model = model,
                                                 .standing = standing,
                                                 .began_ms = began.run_ms,
                                                 .has_nodes = watch_.has_nodes(),
                                                 .fixtures_record = plan_.fixtures_record},
                                                now());
    if (plan_.program.observe) {
      plan_.program.observe(model, standing, loop_.idle_ms());
    }
    return execute(commands);
  }

  Result<> watch_builds() {
    std::vector<std::string> markers;
    for (size_t start = 0; const Member& member : programs_.members()) {
      if (!connected_starts_.contains(start++) && !member.ended && !member.is_suspended) {
        markers.push_back(member.marker);
      }
    }
    return builds_.sample(markers, milliseconds_since(began_), stalls_.stalled_ms());
  }

  Result<> report_events() {
    TRY(programs_.any_runs());
    for (size_t start = 0; const Member& member : programs_.members()) {
      if (member.ended && loop_.is_alive(start)) {
        loop_.on_exit(start, member.start.exit_code);
      }
      ++start;
    }
    for (const Fired& fired : watch_.take_fired()) {
      TRY(execute(loop_.on_fault(fired)));
    }
    if (watch_.is_full()) {
      loop_.on_full();
      return {};
    }
    return execute(loop_.on_tick(now()));
  }

  Result<> execute(const LoopCommands& commands) {
    for (const LoopCommand& command : commands) {
      TRY(execute(command));
    }
    return {};
  }

  Result<> execute(const LoopCommand& command) {
    using enum LoopCommand::Kind;
    switch (command.kind) {
      case PrepareAct:
      case PrepareRestart:
        for (const auto& fixture : plan_.fixtures) {
          TRY(command.kind == PrepareAct ? fixture->before_act(command.act)
                                         : fixture->before_restart(command.act));
        }
        break;
      case Launch:
        TRY(programs_.start(command.act));
        loop_.on_launched(command.start, programs_.members().back().process.pid());
        break;
      case Kill:
        return programs_.kill(command.start);
      case KillLeftovers:
        signal_all_with(programs_.members()[command.start].marker, SIGKILL);
        break;
      case Terminate:
        programs_.members()[command.start].process.signal_group(SIGTERM);
        break;
      case Suspend:
        return programs_.suspend(command.start);
      case Resume:
        return programs_.resume(command.start);
      case Sleep:
        std::this_thread::sleep_for(std::chrono::milliseconds(command.sleep_ms));
        break;
      case Record:
        return add_deed(plan_.program.evidence.parent_path(), command.action);
      case CarryOut:
        return carry_out(command.action);
      case Announce:
        if (plan_.program.announce) {
          plan_.program.announce(command.line);
        }
        break;
    }
    return {};
  }

  Result<> carry_out(const Action& due) {
    for (const auto& fixture : plan_.fixtures) {
      const bool is_done = TRY(fixture->carry_out(due));
      if (is_done) {
        return {};
      }
    }
    return plan_.carry_out(due);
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
    poll(ready.data(), ready.size(),
         static_cast<int>(std::clamp<int64_t>(loop_.left_ms(now()), 0, look_interval_ms)));
    stalls_.sample(markers, milliseconds_since(began_),
                   std::max<int64_t>(milliseconds_since(before) - look_interval_ms, 0));
  }

  Result<RunEnd> finish() {
    using enum RunLoop::StopReason;
    RunEnd end;
    end.duration_ms = milliseconds_since(began_);
    end.was_advancing = loop_.was_advancing();
    end.stalled_ms = stalls_.is_severe() ? stalls_.stalled_ms() : 0;
    TRY(programs_.stop_all(loop_.stop_reason() == TimeLimit ? &Start::timed_out
                           : loop_.stop_reason() == Idle    ? &Start::idle
                                                            : &Start::stopped));
    for (const Member& member : programs_.members()) {
      end.starts.push_back(member.start);
      end.starts.back().restarted = loop_.has_restarted(end.starts.size() - 1);
      end.timed_out = end.timed_out || member.start.timed_out;
      end.exit_code =
          plan_.in_turn ? member.start.exit_code : std::max(end.exit_code, member.start.exit_code);
    }
    return end;
  }

  const CrewPlan& plan_;
  Programs programs_;
  EvidenceWatch watch_;
  StallWatch stalls_;
  BuildWatch builds_;
  std::set<size_t> connected_starts_;  // The starts that have sent a request.
  RunLoop loop_;
  steady_clock::time_point began_ = steady_clock::now();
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
