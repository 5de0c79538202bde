// The learner's programs in a run: started once for each act, and helped or hindered by what the
// brokers write meanwhile.
//
// One after another (`in_turn`): the next act begins when the program of the one before has ended.
// A fault of the kinds stall and mute leaves a request without answer for ever; what it stands for
// is the death of the program at that very moment. So the program is killed, and the same act
// starts again.
//
// Or together: acts are all started at once, but for those that a fault starts.
//
//   mark ... then start N     starts act N (from 1)
//   stall ..., mute ...       the program that set it off is killed, and stays dead
//
// In both ways, the fault `crash` (broker/evidence/crashes.h) kills a program at each boundary of its
// cycle, and its act starts again. A program that ends after the fault `reject` starts again, too, as
// under a supervisor. In turn, status 0 means that it has done its work.
//
// With a `cue` only the first act is started at once. The actions that the cue names
// (labs/grader/model/action.h) are done in their order, each once.
//
// The run ends when every program has ended (and no cue came for a while), when phases.h says
// so, or at the time limit.
// The time that a program takes to start (run_monitor.h) or cannot run (stall_watch.h) counts for
// neither.
#pragma once

#include <chrono>
#include <functional>

#include "labs/grader/model/action.h"
#include "labs/grader/model/model.h"
#include "labs/grader/run/fixture.h"
#include "labs/grader/run/programs.h"

namespace kraftlab {

struct CrewPlan {
  ProgramPlan program;
  bool in_turn = false;
  Fixtures fixtures = {};
  bool fixtures_record = false;  // one of them adds to the evidence when it is polled
  std::function<Result<>(const Action& due)> carry_out = nullptr;  // what no program or fixture takes
  std::vector<Action> (*cue)(const Model& model) = nullptr;
  int idle_limit_s = 0;  // 0: none
  std::chrono::milliseconds run_ahead{50};  // a program lives so long after its request was lost
};

// Starts and finishes the fixtures, too.
Result<RunEnd> run_crew(CrewPlan& plan, RunData data);

}  // namespace kraftlab
