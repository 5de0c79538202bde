#include "labs/grader/run/supervisor.h"

#include <algorithm>
#include <span>
#include <utility>

#include "labs/grader/model/program_names.h"
#include "labs/grader/verdict/ending.h"

namespace kraftlab {
namespace {

constexpr int restarts_after_node_loss = 5;

}  // namespace

Supervisor::Supervisor(const LoopPlan& plan, LoopCommands& commands)
    : plan_(plan),
      commands_(commands),
      acts_(plan.data.acts.empty() ? std::vector<Environment>{{}} : plan.data.acts) {}

void Supervisor::start_first_acts() {
  const size_t count = plan_.in_turn || plan_.cue != nullptr ? 1 : acts_.size();
  for (size_t act = 0; act < count; ++act) {
    const auto starts_it = [&](const std::string& text) {
      const FiredFault fault(text);
      return fault.plan().then == kafka::FollowUp::Start && fault.plan().act == act;
    };
    if (std::ranges::none_of(plan_.data.faults, starts_it)) {
      launch(act);
    }
  }
}

bool Supervisor::start_next_act() {
  const Child& last = children_.back();
  const size_t next = last.act + 1;
  if (next >= acts_.size() || last.exit_status == blocked_exit_status) {
    return false;
  }
  commands_.push_back({.kind = Kind::PrepareAct, .act = next});
  launch(next);
  return true;
}

void Supervisor::obey(const Fired& fired) {
  const FiredFault& fault = fired.fault;
  const bool is_error = fault.is(FaultAction::Error) || fault.is(FaultAction::Lose);
  if (fault.is_crash()) {
    if (fault.moment() == CrashMoment::Before) {
      commands_.push_back({.kind = Kind::Sleep, .sleep_ms = plan_.run_ahead_ms});
    }
    Starts senders = senders_of(fired);
    std::erase_if(senders, [&](size_t start) { return !children_[start].is_alive(); });
    crash(senders);
  } else if (fault.is(FaultAction::Reject) || (is_error && !plan_.data.services.empty())) {
    for (const size_t start : senders_of(fired)) {
      children_[start].is_rejected = true;
    }
  } else if (fault.is(FaultAction::Stall) || fault.is(FaultAction::Mute)) {
    // Among programs that run together, one without a CLIENT_ID is not killed here. Its lab's cue
    // replaces it, as in a takeover.
    Starts meant = known_senders_of(fired);
    std::erase_if(meant, [&](size_t start) {
      const Child& one = children_[start];
      return !one.is_alive() || !(plan_.in_turn || acts_[one.act].contains("CLIENT_ID"));
    });
    plan_.in_turn ? crash(meant) : signal(Kind::Kill, meant);
  } else if (fault.plan().then == kafka::FollowUp::Start) {
    launch(fault.plan().act);
  }
}

void Supervisor::carry_out(const Action& due) {
  using namespace action;
  if (plan_.is_trial && !traits_of(due).is_in_trials) {
    return;
  }
  // After these actions a service's calls may fail, so it may exit and be restarted a few times.
  if (is_one_of<CutNode, CutLink, StartProgram, ReplaceProgram>(due) &&
      !plan_.data.services.empty()) {
    restarts_left_ = restarts_after_node_loss;
  }
  if (const auto* another = std::get_if<StartProgram>(&due)) {
    launch(static_cast<size_t>(another->program - 1));
  } else if (const auto* later = std::get_if<AddFaultAtRestart>(&due)) {
    due_at_restart_.emplace_back(AddFault{later->fault});
  } else if (is_one_of<Note, BeginProbe>(due)) {
    commands_.push_back({.kind = Kind::Record, .action = due});
  } else if (const auto* again = std::get_if<RestartProgram>(&due)) {
    for (size_t start = 0; start < children_.size(); ++start) {
      if (std::cmp_equal(children_[start].act + 1, again->program) && is_restartable(start)) {
        restart_exited(start);
      }
    }
  } else if (const auto* pause = std::get_if<SuspendProgramFor>(&due)) {
    signal(Kind::Suspend, alive_of(pause->program));
    commands_.push_back({.kind = Kind::Sleep, .sleep_ms = pause->ms});
    signal(Kind::Resume, alive_of(pause->program));
  } else {
    if (traits_of(due).is_announced) {
      commands_.push_back({.kind = Kind::Announce,
                           .line = msg("planned step: {}. Errors from your client are expected now",
                                       to_text(due))});
    }
    if (!signal_programs(due)) {
      commands_.push_back({.kind = Kind::CarryOut, .action = due});
    }
  }
}

void Supervisor::restart_rejected() {
  for (size_t start = 0; start < children_.size(); ++start) {
    const Child& one = children_[start];
    const bool is_done = one.is_asked_to_stop || one.exit_status == blocked_exit_status ||
                         (plan_.in_turn && one.exit_status == 0);
    if (is_restartable(start) && !is_done && (one.is_rejected || restarts_left_ > 0)) {
      restarts_left_ = std::max(restarts_left_ - 1, 0);
      restart_exited(start);
    }
  }
}

Supervisor::Starts Supervisor::alive(const std::function<bool(const Child&)>& is_meant) const {
  Starts found;
  for (size_t start = 0; start < children_.size(); ++start) {
    if (children_[start].is_alive() && is_meant(children_[start])) {
      found.push_back(start);
    }
  }
  return found;
}

Supervisor::Starts Supervisor::alive_of(int program) const {
  return alive([&](const Child& one) { return std::cmp_equal(one.act + 1, program); });
}

// Returns whether this start of a program has exited by itself, and no later start has replaced it.
bool Supervisor::is_restartable(size_t start) const {
  return children_[start].exit_status && std::ranges::count(std::span(children_).subspan(start),
                                                            children_[start].act, &Child::act) == 1;
}

// Returns the start of a program that sent the faulted request, even if it has ended. The result is
// empty if the sender is not known.
Supervisor::Starts Supervisor::known_senders_of(const Fired& fired) const {
  const auto sender = std::ranges::find(children_, fired.process_group, &Child::process);
  if (sender != children_.end()) {
    return {static_cast<size_t>(sender - children_.begin())};
  }
  return alive([&](const Child& one) {
    return plan_.in_turn || is_client_of(acts_[one.act], fired.client_id);
  });
}

// Returns the sender of the faulted request, or, if that is not known, all running programs that
// the fault names.
Supervisor::Starts Supervisor::senders_of(const Fired& fired) const {
  const std::string& named = fired.fault.plan().programs;
  const auto is_named = [&](const Child& one) {
    return named.empty() || std::ranges::any_of(acts_[one.act], [&](const auto& variable) {
             return variable.first + "=" + variable.second == named;
           });
  };
  const Starts known = known_senders_of(fired);
  return known.empty() ? alive(is_named) : known;
}

// Kills, stops, suspends, resumes or restarts the action's program. Returns false for any other
// kind of action.
bool Supervisor::signal_programs(const Action& due) {
  using namespace action;
  if (is_one_of<RestartSilent, ReplaceProgram, StopProgram>(due)) {
    commands_.push_back({.kind = Kind::Record, .action = due});
  }
  if (const auto* kill = std::get_if<KillProgram>(&due)) {
    signal(Kind::Kill, alive_of(kill->program));
    if (!plan_.data.services.empty()) {  // The others need not wait for its session's timeout.
      commands_.push_back(
          {.kind = Kind::PrepareRestart, .act = static_cast<size_t>(kill->program - 1)});
    }
  } else if (const auto* stop = std::get_if<StopProgram>(&due)) {
    signal(Kind::Terminate, alive_of(stop->program));
  } else if (const auto* suspend = std::get_if<SuspendProgram>(&due)) {
    signal(Kind::Suspend, alive_of(suspend->program));
  } else if (const auto* resume = std::get_if<ResumeProgram>(&due)) {
    signal(Kind::Resume, alive_of(resume->program));
  } else if (const auto* once = std::get_if<CrashProgram>(&due)) {
    crash(alive_of(once->program));
  } else if (const auto* commit = std::get_if<CrashAtCommit>(&due)) {
    crash(alive_of(commit->program));
  } else if (const auto* silent = std::get_if<RestartSilent>(&due)) {
    crash(alive_of(silent->program));
  } else if (const auto* replaced = std::get_if<ReplaceProgram>(&due)) {
    crash(alive_of(replaced->program));
  } else {
    return false;
  }
  return true;
}

void Supervisor::launch(size_t act) {
  if (!alive_of(static_cast<int>(act) + 1).empty()) {
    return;
  }
  commands_.push_back({.kind = Kind::Launch, .act = act, .start = children_.size()});
  children_.push_back({.act = act});
}

void Supervisor::signal(Kind kind, const Starts& starts) {
  for (const size_t start : starts) {
    commands_.push_back({.kind = kind, .start = start});
    children_[start].is_killed = kind == Kind::Kill;
    children_[start].is_asked_to_stop |= kind == Kind::Terminate;
  }
}

void Supervisor::crash(const Starts& starts) {
  signal(Kind::Kill, starts);
  for (const size_t start : starts) {
    restart(children_[start].act);
  }
}

void Supervisor::restart(size_t act) {
  commands_.push_back({.kind = Kind::PrepareRestart, .act = act});
  for (const Action& due : std::exchange(due_at_restart_, {})) {
    commands_.push_back({.kind = Kind::CarryOut, .action = due});
  }
  launch(act);
}

void Supervisor::restart_exited(size_t start) {
  if (!children_[start].is_asked_to_stop) {
    commands_.push_back({.kind = Kind::Announce,
                         .line = msg("the program ended after that error, and starts again")});
  }
  commands_.push_back({.kind = Kind::KillLeftovers, .start = start});
  children_[start].is_restarted = true;
  restart(children_[start].act);
}

}  // namespace kraftlab
