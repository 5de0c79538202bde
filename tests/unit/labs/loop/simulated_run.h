// A shell for the grader's loop (labs/grader/run/run_loop.h) with simulated processes and virtual time.
// It writes the evidence that a broker and the real shell would write. The first process is 101.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "labs/grader/run/run_loop.h"
#include "tests/unit/labs/history_fixture.h"

namespace kraftlab {

class SimulatedRun : public HandMadeHistory {
 protected:
  static constexpr int first_process = 101;

  struct SimulatedProcess {
    size_t act = 0;
    bool is_alive = true;
  };

  SimulatedRun() : HandMadeHistory("01") {}

  // It forgets any earlier run.
  void begin(RunData data, const std::function<LoopPlan(const RunData&)>& plan_of);
  // One turn of the shell, after that much time.
  void turn(int64_t ms);
  void exit(int process, int status);
  // The process sends the last exchange. A `fault` that is not empty fires at it.
  void sent_by(int process, const std::string& fault);
  void write(int process, const std::string& topic, const std::string& line,
             const std::string& fault, const std::optional<std::string>& transactional_id = {});
  // What the loop has commanded since the last call, without its announcements.
  std::vector<std::string> take_log() { return std::exchange(log_, {}); }

  std::unique_ptr<RunLoop> loop_;
  std::vector<SimulatedProcess> processes_;
  std::function<Standing(const Model&)> standing_ = [](const Model&) { return Standing(); };
  int64_t run_ms_ = 0;
  bool has_started_twice_ = false;  // A start began while another of its program was alive.

 private:
  void execute(const LoopCommands& commands);
  std::string execute(const LoopCommand& command);
  void note(size_t start, ProgramState::Is is, int status = 0);
  void send_input(const std::string& topic, const std::vector<std::string>& lines);
  void log(const std::string& line);

  std::vector<std::pair<size_t, int>> exits_;  // The shell has not noticed these yet.
  std::vector<Fired> fired_;
  std::map<std::string, int64_t> log_ends_;
  std::vector<std::string> log_;
};

}  // namespace kraftlab
