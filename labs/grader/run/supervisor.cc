#include "labs/grader/run/supervisor.h"

#include <signal.h>

#include <algorithm>
#include <thread>
#include <utility>

#include "labs/grader/model/program_names.h"
#include "labs/grader/run/run_kit.h"

namespace kraftlab {

void announce(const ProgramPlan& plan, const Message& line) {
  if (plan.announce != nullptr) {
    plan.announce(line);
  }
}

Supervisor::Members Supervisor::running(const std::function<bool(const Member&)>& is_meant) const {
  Members found;
  for (size_t i = 0; i < programs_.members().size(); ++i) {
    if (!programs_.members()[i].ended && is_meant(programs_.members()[i])) {
      found.push_back(i);
    }
  }
  return found;
}

Supervisor::Members Supervisor::running_program(int program) const {
  return running([&](const Member& one) { return one.start.act + 1 == program; });
}

Supervisor::Members Supervisor::running_with(const std::string& variable) const {
  return running([&](const Member& one) {
    return plan_.in_turn || variable.empty() || programs_.has_variable(one, variable);
  });
}

Result<> Supervisor::each_of(const Members& members, Result<> (Programs::*action)(size_t)) {
  for (const size_t member : members) {
    TRY((programs_.*action)(member));
  }
  return {};
}

Result<> Supervisor::crash(const Members& members) {
  TRY(each_of(members, &Programs::kill));
  for (const size_t member : members) {
    TRY(restart(member));
  }
  return {};
}

Result<> Supervisor::restart(size_t member) {
  const auto act = static_cast<size_t>(programs_.members()[member].start.act);
  for (const auto& fixture : plan_.fixtures) {
    TRY(fixture->before_restart(act));
  }
  for (const Action& due : std::exchange(due_at_restart_, {})) {
    TRY(plan_.carry_out(due));
  }
  return programs_.start(act);
}

Result<> Supervisor::restart_ended(size_t member) {
  announce(plan_.program, msg("the program ended after that error, and starts again"));
  restarted_.insert(member);
  signal_all_with(programs_.members()[member].marker, SIGKILL);
  return restart(member);
}

// The program that sent the request, even if it has ended. Empty if that is not known.
Supervisor::Members Supervisor::known_senders_of(const Fired& fired) const {
  const auto& all = programs_.members();
  const auto sender = std::ranges::find(all, fired.process_group,
                                        [](const Member& one) { return one.process.pid(); });
  if (sender != all.end()) {
    return Members{static_cast<size_t>(sender - all.begin())};
  }
  return running([&](const Member& one) {
    return plan_.in_turn || is_client_of(programs_.act_of(one), fired.client_id);
  });
}

// If the sender is not known, all running programs that the plan names.
Supervisor::Members Supervisor::senders_of(const Fired& fired) const {
  const Members known = known_senders_of(fired);
  return known.empty() ? running_with(fired.fault.plan().programs) : known;
}

Result<> Supervisor::obey(const Fired& fired) {
  const FiredFault& fault = fired.fault;
  if (fault.is_crash()) {
    if (fault.moment() == CrashMoment::Before) {
      std::this_thread::sleep_for(plan_.run_ahead);
    }
    Members senders = senders_of(fired);
    std::erase_if(senders, [&](size_t member) { return programs_.members()[member].ended; });
    return crash(senders);
  }
  const bool is_error = fault.is(FaultAction::Error) || fault.is(FaultAction::Lose);
  if (fault.is(FaultAction::Reject) || (has_services_ && is_error)) {
    const Members senders = senders_of(fired);
    rejected_.insert(senders.begin(), senders.end());
    return {};
  }
  if (fault.is(FaultAction::Stall) || fault.is(FaultAction::Mute)) {
    // A program without a name is replaced by its lab's cue, as in a takeover.
    Members meant = known_senders_of(fired);
    std::erase_if(meant, [&](size_t member) {
      const Member& one = programs_.members()[member];
      return one.ended || !(plan_.in_turn || programs_.act_of(one).contains("CLIENT_ID"));
    });
    return plan_.in_turn ? crash(meant) : each_of(meant, &Programs::kill);
  }
  return fault.plan().then == kafka::FollowUp::Start ? programs_.start(fault.plan().act)
                                                     : Result<>{};
}

Result<> Supervisor::carry_out(const Action& due) {
  using namespace action;
  if (plan_.program.is_trial && !traits_of(due).is_in_trials) {
    return {};
  }
  if (is_one_of<CutNode, CutLink, StartProgram, ReplaceProgram>(due) &&
      has_services_) {  // its calls may fail now
    restarts_left_ = restarts_after_node_loss;
  }
  if (const auto* start = std::get_if<StartProgram>(&due)) {
    return programs_.start(static_cast<size_t>(start->program - 1));
  }
  if (const auto* later = std::get_if<AddFaultAtRestart>(&due)) {
    due_at_restart_.emplace_back(AddFault{later->fault});
    return {};
  }
  if (is_one_of<Note, BeginProbe>(due)) {
    return add_deed(plan_.program.evidence.parent_path(), due);
  }
  if (const auto* again = std::get_if<RestartProgram>(&due)) {
    size_t latest = programs_.members().size() - 1;
    while (latest > 0 && programs_.members()[latest].start.act + 1 != again->program) {
      --latest;
    }
    return restart_ended(latest);
  }
  if (const auto* pause = std::get_if<SuspendProgramFor>(&due)) {
    const Members meant = running_program(pause->program);
    TRY(each_of(meant, &Programs::suspend));
    std::this_thread::sleep_for(std::chrono::milliseconds(pause->ms));
    return each_of(meant, &Programs::resume);
  }
  if (traits_of(due).is_announced) {
    announce(plan_.program,
             msg("planned step: {}. Errors from your client are expected now", to_text(due)));
  }
  if (const auto* kill = std::get_if<KillProgram>(&due)) {
    return each_of(running_program(kill->program), &Programs::kill);
  }
  if (const auto* once = std::get_if<CrashProgram>(&due)) {
    return crash(running_program(once->program));
  }
  if (is_one_of<RestartSilent, ReplaceProgram>(due)) {
    TRY(add_deed(plan_.program.evidence.parent_path(), due));
    const auto* silent = std::get_if<RestartSilent>(&due);
    return crash(running_program(silent ? silent->program : std::get<ReplaceProgram>(due).program));
  }
  if (const auto* commit = std::get_if<CrashAtCommit>(&due)) {
    return crash(running_program(commit->program));
  }
  if (const auto* suspend = std::get_if<SuspendProgram>(&due)) {
    return each_of(running_program(suspend->program), &Programs::suspend);
  }
  if (const auto* resume = std::get_if<ResumeProgram>(&due)) {
    return each_of(running_program(resume->program), &Programs::resume);
  }
  for (const auto& fixture : plan_.fixtures) {
    const bool is_done = TRY(fixture->carry_out(due));
    if (is_done) {
      return {};
    }
  }
  return plan_.carry_out(due);
}

Result<> Supervisor::restart_rejected() {
  for (size_t i = 0; i < programs_.members().size(); ++i) {
    const Member& one = programs_.members()[i];
    const bool is_done = plan_.in_turn && one.start.exit_code == 0;
    if (one.ended && !one.start.killed && !one.start.idle && !is_done && !restarted_.contains(i) &&
        (rejected_.erase(i) > 0 || restarts_left_ > 0)) {
      restarts_left_ = std::max(restarts_left_ - 1, 0);
      TRY(restart_ended(i));
    }
  }
  return {};
}

}  // namespace kraftlab
