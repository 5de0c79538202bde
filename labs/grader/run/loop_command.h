// What the loop of a run (run_loop.h) is given, and what it returns.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "labs/grader/language/message.h"
#include "labs/grader/model/action.h"
#include "labs/grader/model/model.h"

namespace kraftlab {

struct LoopPlan {
  const RunData& data;
  bool in_turn = false;   // The next act begins when the program of the one before has ended.
  bool is_trial = false;  // A trial has no faults, and no rule ends it.
  std::function<std::vector<Action>(const Model&)> cue = nullptr;
  int time_limit_s = 60;
  int idle_limit_s = 0;  // With 0, only the time limit stops an idle program.
  // How long a program keeps running between a lost request and its planned crash.
  int64_t run_ahead_ms = 50;
};

// A command from the run loop to crew.cc, which carries out the commands in order. `start` numbers
// the processes from 0, in the order of their Launch commands.
struct LoopCommand {
  enum class Kind : uint8_t {
    PrepareAct,      // The fixtures get ready for `act`, which runs in turn.
    PrepareRestart,  // The fixtures clean up after the last start of `act`.
    Launch,          // crew.cc starts the program `act`, and reports its process id.
    Kill,            // This kind and the next four signal the processes of `start`.
    KillLeftovers,
    Terminate,
    Suspend,
    Resume,
    Sleep,
    Record,    // `action` goes into the evidence.
    CarryOut,  // A fixture, a broker or the cluster does `action`.
    Announce,  // The learner sees `line`.
  };

  Kind kind = Kind::Sleep;
  size_t act = 0;
  size_t start = 0;
  int64_t sleep_ms = 0;
  Action action = action::Note{};
  Message line = {};
};

using LoopCommands = std::vector<LoopCommand>;

}  // namespace kraftlab
