// The shell of a run's loop (run_loop.h). It owns the learner's processes, the evidence, the fixtures
// and the clock. It tells the loop what happens and carries out its commands, and decides nothing.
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
