// Supervisor: kills, suspends and restarts a run's programs, as the faults and the lab's cue demand.
// crew.h says what each fault stands for, and decides when the run ends.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "labs/grader/run/crew.h"
#include "labs/grader/run/evidence_watch.h"

namespace kraftlab {

// A line for the learner, if the plan has a place for it.
void announce(const ProgramPlan& plan, const Message& line);

class Supervisor {
 public:
  Supervisor(const CrewPlan& plan, Programs& programs, bool has_services)
      : plan_(plan), programs_(programs), has_services_(has_services) {}

  Result<> obey(const Fired& fired);
  Result<> carry_out(const Action& due);

  // Starts each program again that has ended after a rejection, and a service that has lost a node.
  Result<> restart_rejected();
  bool has_restarted(size_t member) const { return restarted_.contains(member); }

 private:
  using Member = Programs::Member;
  using Members = std::vector<size_t>;

  Members running(const std::function<bool(const Member&)>& is_meant) const;
  Members running_program(int program) const;
  Members running_with(const std::string& variable) const;
  Members known_senders_of(const Fired& fired) const;
  Members senders_of(const Fired& fired) const;
  Result<> each_of(const Members& members, Result<> (Programs::*action)(size_t));
  Result<> crash(const Members& members);
  Result<> restart(size_t member);
  Result<> restart_ended(size_t member);

  static constexpr int restarts_after_node_loss = 5;

  const CrewPlan& plan_;
  Programs& programs_;
  bool has_services_;
  int restarts_left_ = 0;
  std::set<size_t> rejected_;  // members
  std::set<size_t> restarted_;
  std::vector<Action> due_at_restart_;
};

}  // namespace kraftlab
