#include "labs/grader/run/crew.h"

#include <fmt/format.h>
#include <poll.h>
#include <signal.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <variant>

#include "labs/grader/os/process.h"
#include "labs/grader/run/evidence_watch.h"
#include "labs/grader/run/run_kit.h"
#include "labs/sandbox/sandbox.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;
using std::chrono::milliseconds;
using std::chrono::seconds;
using std::chrono::steady_clock;

constexpr milliseconds look_interval{100};
constexpr seconds first_cue_max{3};  // so long may pass without a program before the first cue
constexpr seconds cue_max{10};       // and before the next
constexpr seconds stop_max{3};

// What a fault's text says is to be done; empty if the broker has done all of it.
std::string deed_of(const std::string& fault) {
  const size_t then = fault.find(" then ");
  return fault.starts_with("mark ") && then != std::string::npos ? fault.substr(then + 6) : "";
}

// The act, from 0, that "WORD N" names; nothing if the deed has another word.
std::optional<size_t> act_named(const std::string& deed, std::string_view word) {
  size_t act = 0;
  if (!deed.starts_with(word)) {
    return std::nullopt;
  }
  const char* const last = deed.data() + deed.size();
  const auto [end, error] = std::from_chars(deed.data() + word.size(), last, act);
  return error == std::errc{} && end == last && act > 0 ? std::optional(act - 1) : std::nullopt;
}

bool is_write(const Exchange& exchange) {
  constexpr std::array writes = {kafka::ApiKey::Produce, kafka::ApiKey::OffsetCommit,
                                 kafka::ApiKey::TxnOffsetCommit, kafka::ApiKey::EndTxn};
  return std::ranges::find(writes, static_cast<kafka::ApiKey>(exchange.header.api_key)) !=
         writes.end();
}

// Whether the programs have stopped writing: to topics, or to the tables that the grader watches. A program
// that has started after the last write may still be compiling.
bool is_idle(const History& history, seconds limit) {
  int64_t written_us = 0;
  for (const Exchange& exchange : history.exchanges) {
    written_us = is_write(exchange) ? exchange.time_us : written_us;
  }
  for (const Deed& deed : history.deeds) {
    written_us = std::max(written_us, deed.time_us);
  }
  for (const Event& event : history.events) {
    const auto* program = std::get_if<ProgramState>(&event.state);
    if (program != nullptr && program->is == ProgramState::Is::Started &&
        event.time_us > written_us) {
      return false;
    }
  }
  return written_us > 0 && std::chrono::microseconds(realtime_us() - written_us) > limit;
}

class Crew {
 public:
  Crew(const CrewPlan& plan, const RunData& data)
      : plan_(plan),
        acts_(data.acts.empty() ? std::vector<Environment>{{}} : data.acts),
        watch_(plan.program.evidence) {
    for (const std::string& fault : data.faults) {
      if (const auto act = act_named(deed_of(fault), "start ")) {
        awaited_.push_back(*act);
      }
    }
  }

  Result<RunEnd> run() {
    for (size_t act = 0; act < acts_.size(); ++act) {
      if (((plan_.in_turn || plan_.cue != nullptr) && act > 0) ||
          std::ranges::find(awaited_, act) != awaited_.end()) {
        continue;
      }
      TRY(start(act));
    }
    const Deadline deadline = began_ + seconds(plan_.program.time_limit_s);
    while (steady_clock::now() < deadline) {
      const auto more = TRY(goes_on());
      if (!more) {
        break;
      }
      wait(deadline);
      for (const Fired& fired : watch_.take_fired()) {
        TRY(obey(fired));
      }
      TRY(look());
    }
    return finish(steady_clock::now() >= deadline);
  }

 private:
  struct Member {
    Process process;
    Start start;
    steady_clock::time_point began;
    bool ended = false;
  };

  Result<> start(size_t act) {
    const fs::path folder = fs::absolute(plan_.program.solution);
    Command command{.arguments = {(folder / "run").string()},
                    .environment = acts_.at(act),
                    .folder = folder,
                    .output = plan_.program.output};
    command.environment.insert(plan_.program.environment.begin(), plan_.program.environment.end());
    if (needs_sandbox(folder)) {
      command.arguments = enclosed(folder / "run", command.environment);
    }
    auto process = TRY(Process::start(command));
    members_.push_back({std::move(process), {.act = static_cast<int>(act)}, steady_clock::now()});
    return note(members_.back(), ProgramState::Is::Started);
  }

  Result<> obey(const Fired& fired) {
    if (fired.fault.starts_with("stall ") || fired.fault.starts_with("mute ")) {
      return kill_members(fired.client_id);
    }
    const auto act = act_named(deed_of(fired.fault), "start ");
    return act ? start(*act) : Result<>{};
  }

  Result<> carry_out(const std::string& deed) {
    if (const auto act = act_named(deed, "act ")) {
      return start(*act);
    }
    if (const auto act = act_named(deed, "kill program ")) {
      return each_of(*act, [this](Member& member) { return kill(member); });
    }
    if (const auto act = act_named(deed, "suspend program ")) {
      return each_of(*act, [this](Member& member) {
        member.process.signal_group(SIGSTOP);
        return note(member, ProgramState::Is::Suspended);
      });
    }
    if (const auto act = act_named(deed, "resume program ")) {
      return each_of(*act, [this](Member& member) {
        member.process.signal_group(SIGCONT);
        return note(member, ProgramState::Is::Resumed);
      });
    }
    return plan_.deed(deed);
  }

  // The programs of an act that still run: one, unless it was killed and started again.
  Result<> each_of(size_t act, const std::function<Result<>(Member&)>& action) {
    for (Member& member : members_) {
      if (!member.ended && static_cast<size_t>(member.start.act) == act) {
        TRY(action(member));
      }
    }
    return {};
  }

  // Into the evidence, for the rules and for whoever looks at the run.
  Result<> note(const Member& member, ProgramState::Is is, int status = 0) {
    return add_event(plan_.program.evidence.parent_path(),
                     ProgramState{.program = member.start.act + 1,
                                  .process = member.process.pid(),
                                  .is = is,
                                  .status = status});
  }

  // Everything that is due and not done.
  Result<> follow_cue(const History& history) {
    for (const std::string& deed : plan_.cue(history)) {
      if (std::ranges::find(done_, deed) != done_.end()) {
        continue;
      }
      done_.push_back(deed);
      last_sign_ = steady_clock::now();
      TRY(carry_out(deed));
    }
    return {};
  }

  Result<> kill_members(const std::string& client_id) {
    for (Member& member : members_) {
      const Environment& environment = acts_.at(static_cast<size_t>(member.start.act));
      const auto named = environment.find("CLIENT_ID");
      const bool is_meant =
          plan_.in_turn || (named != environment.end() && named->second == client_id);
      if (!member.ended && is_meant) {
        TRY(kill(member));
      }
    }
    return {};
  }

  Result<> kill(Member& member) {
    member.process.signal_group(SIGKILL);
    member.process.wait_until(steady_clock::now() + stop_max);
    member.start.killed = true;
    set_end(member);
    return note(member, ProgramState::Is::Killed);
  }

  static void set_end(Member& member) {
    member.ended = true;
    member.start.exit_code = member.process.exit_code();
    member.start.duration_ms = since(member.began);
  }

  static int64_t since(steady_clock::time_point began) {
    return std::chrono::duration_cast<milliseconds>(steady_clock::now() - began).count();
  }

  Result<bool> any_runs() {
    for (Member& member : members_) {
      if (!member.ended && member.process.wait_until(steady_clock::now())) {
        set_end(member);
        TRY(note(member, ProgramState::Is::Ended, member.start.exit_code));
      }
    }
    return std::ranges::any_of(members_, [](const Member& member) { return !member.ended; });
  }

  Result<bool> goes_on() {
    const bool running = TRY(any_runs());
    if (running) {
      last_sign_ = steady_clock::now();
      return !settled_;
    }
    if (plan_.in_turn) {
      return start_next();
    }
    const auto patience = done_.empty() ? first_cue_max : cue_max;
    return !settled_ && plan_.cue != nullptr && steady_clock::now() - last_sign_ < patience;
  }

  // In turn: the act that was killed again, or the next one. False: there is none.
  Result<bool> start_next() {
    const Start& last = members_.back().start;
    const size_t next = static_cast<size_t>(last.act) + (last.killed ? 0 : 1);
    if (next >= acts_.size()) {
      return false;
    }
    if (!last.killed && plan_.before != nullptr) {
      TRY(plan_.before(next));
    }
    TRY(start(next));
    return true;
  }

  // The whole history is read for it: at most every look_interval, and less often the longer it takes.
  Result<> look() {
    const auto now = steady_clock::now();
    if (now < next_look_ || (plan_.settled == nullptr && plan_.cue == nullptr)) {
      return {};
    }
    if (plan_.before_look != nullptr) {
      TRY(plan_.before_look());
    }
    const auto file = watch_.read();
    const auto history = file ? read_history(*file) : std::unexpected(file.error());
    const auto took = steady_clock::now() - now;
    next_look_ = now + took + std::max<steady_clock::duration>(look_interval, 3 * took);
    if (!history) {
      return {};  // a node is writing its first bytes
    }
    settled_ = (plan_.settled != nullptr && plan_.settled(*history)) ||
               (plan_.idle_limit_s > 0 && is_idle(*history, seconds(plan_.idle_limit_s)));
    return plan_.cue != nullptr && !settled_ ? follow_cue(*history) : Result<>{};
  }

  void wait(Deadline deadline) {
    std::vector<pollfd> ready = {{.fd = watch_.fd(), .events = POLLIN, .revents = 0}};
    for (const Member& member : members_) {
      if (!member.ended) {
        ready.push_back({.fd = member.process.pidfd(), .events = POLLIN, .revents = 0});
      }
    }
    const auto left = std::chrono::duration_cast<milliseconds>(deadline - steady_clock::now());
    poll(ready.data(), ready.size(),
         static_cast<int>(std::clamp(left, milliseconds(0), look_interval).count()));
  }

  Result<RunEnd> finish(bool timed_out) {
    RunEnd end;
    end.duration_ms = since(began_);
    const bool still_run = TRY(any_runs());
    for (Member& member : members_) {
      if (!member.ended) {
        member.process.signal_group(SIGTERM);
        member.process.signal_group(SIGCONT);  // a suspended one hears nothing else
      }
    }
    const Deadline patience = steady_clock::now() + stop_max;
    for (Member& member : members_) {
      if (!member.ended) {
        member.start.timed_out = timed_out;
        if (!member.process.wait_until(patience)) {
          member.process.signal_group(SIGKILL);
          member.process.wait_until(steady_clock::now() + stop_max);
        }
        set_end(member);
        TRY(note(member, ProgramState::Is::Stopped));
      }
      end.starts.push_back(member.start);
      end.exit_code =
          plan_.in_turn ? member.start.exit_code : std::max(end.exit_code, member.start.exit_code);
    }
    if (const auto data = plan_.program.environment.find("LAB_DATA");
        data != plan_.program.environment.end()) {
      kill_all_with("LAB_DATA=" + data->second);
    }
    end.timed_out = timed_out && still_run;
    return end;
  }

  const CrewPlan& plan_;
  std::vector<Environment> acts_;
  EvidenceWatch watch_;
  std::vector<size_t> awaited_;  // acts that a fault starts
  std::vector<Member> members_;
  steady_clock::time_point began_ = steady_clock::now();
  steady_clock::time_point next_look_ = began_;
  steady_clock::time_point last_sign_ = began_;  // when a program ran, or a cue came
  std::vector<std::string> done_;                // cues
  bool settled_ = false;
};

}  // namespace

Result<RunEnd> run_crew(const CrewPlan& plan, const RunData& data) {
  return Crew(plan, data).run();
}

}  // namespace kraftlab
