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
//   stall ..., mute ...       the program whose CLIENT_ID set it off is killed, and stays dead
//
// In both ways, the fault `crash` (broker/evidence/crashes.h) kills a program at each boundary of its
// cycle, and its act starts again.
//
// With a `cue` only the first act is started at once; what the cue says has to be done is done, in
// its order, each once:
//
//   act N                     starts act N
//   kill program N            kills the program of act N, which stays dead
//   crash program N: WHY      kills it, and starts it again; WHY tells one such deed from another
//   suspend program N         stops it (SIGSTOP), as a suspended machine does
//   resume program N          lets it continue (SIGCONT)
//   send LIST to TOPIC        the grader writes the lines of that list
//   send to TOPIC LINE        the grader writes this line
//   sql STATEMENT             is run in the run's database (labs/grader/run/database.h)
//   note TEXT                 only goes into the evidence, for the story
//   others                    are done to a cluster's nodes (labs/local/cluster/cluster.h), or to a
//                             secured broker (labs/grader/run/run_security.h)
//
// The run ends when every program has ended (and no cue came for a while), when the verdict is
// certain, when the programs have made no progress for `idle_limit_s`, or at the time limit.
#pragma once

#include <chrono>
#include <functional>

#include "labs/grader/model/model.h"
#include "labs/grader/run/programs.h"

namespace kraftlab {

struct CrewPlan {
  ProgramPlan program;
  bool in_turn = false;
  std::function<Result<>(size_t act)> before = nullptr;  // in turn: between two acts
  std::function<Result<>()> before_look = nullptr;       // at the evidence: what adds to it
  std::function<Result<>(const std::string& deed)> deed = nullptr;  // what is not done to a program
  std::vector<std::string> (*cue)(const Model& model) = nullptr;
  int idle_limit_s = 0;  // 0: none
  std::function<Result<>(size_t act)> before_restart = nullptr;  // after a crash
  std::chrono::milliseconds run_ahead{50};  // a program lives so long after its request was lost
};

Result<RunEnd> run_crew(const CrewPlan& plan, const RunData& data);

}  // namespace kraftlab
