// One graded run: a new broker that records, the learner's program, and the evidence.
// All files of a run are in one folder, .lab/runs/ID.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "labs/grader/course/catalog.h"
#include "labs/grader/run/engine.h"
#include "labs/grader/run/fixture.h"
#include "labs/grader/run/run_folder.h"
#include "labs/grader/verdict/rule.h"

namespace kraftlab {

struct RunPlan {
  std::filesystem::path dist;      // build/kafka: the broker and the tools
  std::filesystem::path runs;      // .lab/runs
  std::filesystem::path solution;  // the folder whose `run` is started
  std::filesystem::path helpers;   // labs/runtime/bin: lab-cpp and lab-python, first on the PATH
  std::filesystem::path cache;     // what lab-cpp compiled
  std::vector<std::string> hidden_tools = {};  // labs/grader/course/tool_shelf.h
  int time_limit_s = 60;
  uint64_t seed = 0;
  std::optional<KafkaEngine> kafka;  // the run's broker is Apache Kafka; none: ours
  bool quiet = false;                // keep the program's output to the run's folder
  std::function<void(const Message&)> announce = nullptr;  // what the grader does and waits for
  bool is_trial = false;          // without faults, and no rule ends it
  bool separates_output = false;  // of programs that run at the same time: it is shown at the end
  std::function<void(const Environment&, const RunData&)> hold = nullptr;  // in place of the programs
  // Gets each look at the run while it goes on.
  std::function<void(const Model&, const Standing&, int64_t idle_ms)> observe = nullptr;
  // Says which compiler or download the grader waits for, also in a trial and in a quiet run.
  std::function<void(const Message&)> announce_build = nullptr;
  std::filesystem::path starters = {};  // The lab's folder `app`.
};

// The lab's own, that of its error probe, and the programs' machine (program_host.h).
Fixtures fixtures_of(const LabCode& lab, const FixtureRun& run);

// Builds and runs the program, and returns the run's folder, which has its evidence. Fails only for
// trouble of the grader or the machine, or when the solution has no executable `run`.
Result<RunFolder> run_solution(const LabCode& lab, const RunPlan& plan);

// Returns who is to blame for an error of run_solution().
TroubleSource source_of(const kafka::Error& error);

std::filesystem::path evidence_path(const std::filesystem::path& runs, const std::string& id);

}  // namespace kraftlab
