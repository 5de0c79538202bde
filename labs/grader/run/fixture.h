// RunFixture: equipment that a run has besides its broker and its programs, such as a database.
// A run holds a list of fixtures, and calls each of them in that order.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "labs/grader/model/action.h"
#include "labs/local/os/process.h"

namespace kraftlab {

struct CrewPlan;  // Defined in crew.h.
struct RunPlan;   // Defined in run.h.

// What a fixture knows about its run. This object outlives the fixtures.
struct FixtureRun {
  const RunPlan& plan;
  const RunData& data;
  std::filesystem::path folder;
  // The brokers' addresses. They are set before RunFixture::start() is called.
  std::string bootstrap = {};
  // The broker's process in a run with a single broker. It is set before RunFixture::start().
  Process* broker = nullptr;
  // Returns true while no node has been cut off or killed.
  std::function<bool()> is_whole = [] { return true; };
};

class RunFixture {
 public:
  explicit RunFixture(const FixtureRun& run) : run_(run) {}
  virtual ~RunFixture() = default;

  // Called before the broker starts. Returns the broker's listener properties, or an empty string
  // for the usual listeners.
  virtual Result<std::string> listen(uint16_t /*port*/, uint16_t /*controller_port*/) { return ""; }
  // Called once the broker runs. Returns true if the fixture has created the run's topics, so that
  // the grader need not.
  virtual Result<bool> create_topics() { return false; }
  // Called before the first program starts. It may change the programs' environment and data.
  virtual Result<> start(CrewPlan& /*crew*/, RunData& /*data*/) { return {}; }
  // Called before each reading of the evidence. The fixture may add to the evidence.
  virtual Result<> poll() { return {}; }
  // Called between two programs that run one after the other.
  virtual Result<> before_act(size_t /*act*/) { return {}; }
  // Called before a program is restarted after a crash or an error.
  virtual Result<> before_restart(size_t /*act*/) { return {}; }
  // Carries out the action and returns true, or returns false if the action is not for this
  // fixture.
  virtual Result<bool> carry_out(const Action& /*due*/) { return false; }
  // Called when no program runs any more.
  virtual Result<> finish() { return {}; }

 protected:
  const FixtureRun& run_;
};

using Fixtures = std::vector<std::unique_ptr<RunFixture>>;

}  // namespace kraftlab
