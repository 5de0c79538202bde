// Supervisor: kills, suspends and restarts a run's programs, as the faults and the lab's cue demand.
// crew.h says what each fault stands for, and decides when the run ends.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/evidence/crashes.h"
#include "labs/grader/run/crew.h"
#include "labs/grader/run/evidence_watch.h"

namespace kraftlab {

// The act, from 0, that a fault "mark ... then start N" starts.
std::optional<size_t> act_started_by(const std::string& fault);

// A line for the learner, if the plan has a place for it.
void announce(const ProgramPlan& plan, const Message& line);

class Supervisor {
 public:
  Supervisor(const CrewPlan& plan, Programs& programs) : plan_(plan), programs_(programs) {}

  Result<> obey(const Fired& fired);
  Result<> carry_out(const Action& due);

  // Starts each program again that has ended after a rejection.
  Result<> restart_rejected();
  bool has_restarted(size_t member) const { return restarted_.contains(member); }

 private:
  using Member = Programs::Member;
  using Members = std::vector<size_t>;

  Members running(const std::function<bool(const Member&)>& is_meant) const;
  Members running_program(int program) const;
  Members running_with(const std::string& variable) const;
  Result<Members> senders_of(const Fired& fired) const;
  Result<> each_of(const Members& members, Result<> (Programs::*action)(size_t));
  Result<> crash(const Members& members);
  Result<> crash_at(const Fired& fired, const kafka::CrashNote& note);
  Result<> restart(size_t member);

  const CrewPlan& plan_;
  Programs& programs_;
  std::set<size_t> rejected_;  // members
  std::set<size_t> restarted_;
};

}  // namespace kraftlab
