// Runs the command of a fault search once. Each run is a `kraftlab run` of its own, with two
// variables. A test's fixture inherits them, so it makes no difference who starts the nodes:
//
//   KRAFTLAB_FAULT    one more fault
//   KRAFTLAB_SEARCH   a directory. Nodes that had clients leave PID.json and PID.recording there
#pragma once

#include <atomic>
#include <chrono>
#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "labs/grader/model/model.h"
#include "labs/testing/test_cluster.h"

namespace kraftlab {

struct CommandRun {
  int status = 0;
  bool has_timed_out = false;
  bool has_fired = false;
  // True if the test's wait for a commit was allowed to end without that commit.
  bool has_excused_commit = false;
  int nodes = 1;
  std::set<int> supervised;
  size_t finished = 0;  // The number of services that exited with status 0 by themselves.
  std::set<int> jobs;   // The process groups of those services.
  // The process groups of a handover's two copies, and why it was not completed.
  int first_copy = 0;
  int second_copy = 0;
  std::string handover_obstacle;
  std::string repeat;     // The command line that repeats this run.
  std::string output;     // all that the command printed
  std::string recording;  // The recording is empty if no client connected.

  bool has_failed() const { return status != 0 || has_timed_out; }
  Result<Model> model() const;
};

class FaultRunner {
 public:
  explicit FaultRunner(const RunOptions& options) : options_(options) {}

  // `fault` may be empty. The first run sets the time limit of the others, which may then run
  // in several threads.
  Result<CommandRun> run(const std::string& fault);

 private:
  Result<> read_report(const std::filesystem::path& folder, pid_t own_run, CommandRun& run);

  const RunOptions& options_;
  std::atomic<bool> is_in_fixture_ = false;
  std::optional<std::chrono::steady_clock::duration> time_limit_;
};

// Writes the cluster's recording, and a report that says whether `fault` has fired, into `folder`.
// During --every-fault, FaultRunner names that folder in the variable KRAFTLAB_SEARCH, and reads it.
Result<> report_to_search(const std::filesystem::path& folder, TestCluster& cluster,
                          const std::string& fault);

std::string shell_line(const std::vector<std::string>& words);

}  // namespace kraftlab
