// Programs: the processes of the learner's `run` in one graded run. What happens to each is written
// into the evidence (ProgramState in broker/evidence/state.h). run_loop.h decides when.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <vector>

#include "labs/grader/verdict/rule.h"
#include "labs/local/os/process.h"

namespace kraftlab {

struct ProgramPlan {
  std::filesystem::path solution;                          // the folder whose `run` is started
  std::filesystem::path output;                            // stdout and stderr go here; empty: ours
  std::filesystem::path evidence;                          // what the broker writes
  Environment environment;                                 // of every start
  int time_limit_s = 60;                                   // of all starts together
  std::function<void(const Message&)> announce = nullptr;  // to a learner who watches the run
  std::filesystem::path helpers = {};                      // labs/runtime/bin
  // As in RunPlan.
  bool is_trial = false;
  bool separates_output = false;
  std::function<void(const Environment&, const RunData&)> hold = nullptr;
  std::function<void(const Model&, const Standing&, int64_t idle_ms)> observe = nullptr;
};

class Programs {
 public:
  struct Member {
    Process process;
    Start start;
    std::chrono::steady_clock::time_point began;
    std::string marker;  // in the environment of all that it has started
    bool ended = false;
    bool is_suspended = false;  // by the grader
  };

  Programs(const ProgramPlan& plan, const RunData& data);

  // One for each start.
  const std::vector<Member>& members() const { return members_; }

  Result<> start(size_t act);
  Result<> kill(size_t member);
  Result<> suspend(size_t member);
  Result<> resume(size_t member);
  // Notes those that have ended.
  Result<bool> any_runs();
  // SIGTERM, then SIGKILL. `why` is the flag that the stopped ones get. One that has exited since
  // any_runs() counts as stopped, too: the grader would have restarted it, had the run gone on.
  Result<> stop_all(bool Start::* why);

 private:
  [[nodiscard]] std::filesystem::path output_of_act(size_t act) const;
  Command command_of(std::vector<std::string> arguments, Environment variables) const;
  Result<> note_what_is_missing() const;
  Result<> note(const Member& member, ProgramState::Is is, int status = 0) const;

  const ProgramPlan& plan_;
  const RunData& data_;
  std::vector<Environment> acts_;
  std::vector<Member> members_;
};

int64_t milliseconds_since(std::chrono::steady_clock::time_point began);

}  // namespace kraftlab
