// Supervisor: decides which programs of a run are started, killed, suspended and restarted. Faults,
// cues and the error probe only ask for that, so no program ever has two starts that are alive. It is
// pure, and a part of the loop (run_loop.h).
//
// Acts run in turn, each when the program of the one before has ended, or together. With a cue, only
// the first act starts by itself. The faults stand for this:
//
//   mark ... then start N   starts act N (from 1)
//   stall ..., mute ...     the request stays without a response, which stands for the death of its
//                           program at that moment. In turn, the program is killed and starts again.
//                           Otherwise a program with a CLIENT_ID is killed and stays dead, and any
//                           other is left to the lab's cue
//   crash ...               kills the program at each boundary of its cycle, and starts it again
//                           (broker/evidence/crashes.h)
//   reject ...              a program that exits afterwards starts again. In turn, status 0 means
//                           that it has done its work. For a service, `error` and `lose` do the same
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "labs/grader/run/evidence_watch.h"
#include "labs/grader/run/loop_command.h"

namespace kraftlab {

class Supervisor {
 public:
  // One start of a program.
  struct Child {
    size_t act = 0;
    int process = 0;  // The process id, which is 0 until crew.cc has reported it.
    std::optional<int> exit_status = {};  // Only a start that has ended by itself has one.
    bool is_killed = false;
    bool is_rejected = false;  // The process got a planned error, so it may exit.
    bool is_asked_to_stop = false;
    bool is_restarted = false;  // It has exited, and another start has taken its place.

    [[nodiscard]] bool is_alive() const { return !exit_status && !is_killed; }
  };

  // Each decision of the supervisor is appended to `commands`. Both arguments must outlive the
  // supervisor.
  Supervisor(const LoopPlan& plan, LoopCommands& commands);

  // Starts the programs that wait neither for an earlier program, nor for the lab's cue, nor for a
  // fault.
  void start_first_acts();
  // Starts the next program of a run whose programs take turns. Returns false if none follows.
  bool start_next_act();
  void obey(const Fired& fired);
  void carry_out(const Action& due);
  // Starts each program again that has exited after a rejection, and a service that has lost a node.
  void restart_rejected();

  void on_launched(size_t start, int process) { children_.at(start).process = process; }
  void on_exit(size_t start, int status) { children_.at(start).exit_status = status; }

  [[nodiscard]] const std::vector<Child>& children() const { return children_; }

 private:
  using Kind = LoopCommand::Kind;
  using Starts = std::vector<size_t>;

  [[nodiscard]] Starts alive(const std::function<bool(const Child&)>& is_meant) const;
  [[nodiscard]] Starts alive_of(int program) const;
  [[nodiscard]] bool is_restartable(size_t start) const;
  [[nodiscard]] Starts known_senders_of(const Fired& fired) const;
  [[nodiscard]] Starts senders_of(const Fired& fired) const;
  bool signal_programs(const Action& due);
  void launch(size_t act);
  void signal(Kind kind, const Starts& starts);
  void crash(const Starts& starts);
  void restart(size_t act);
  void restart_exited(size_t start);

  const LoopPlan& plan_;
  LoopCommands& commands_;
  std::vector<Environment> acts_;
  std::vector<Child> children_;
  int restarts_left_ = 0;
  std::vector<Action> due_at_restart_;
};

}  // namespace kraftlab
