// Handover: moves the partitions of a supervised service to a second copy of it, and back.
//
// A test usually writes all of its input at once, and one fetch would deliver all of it. So the nodes
// withhold the input (broker/evidence/fetch_limit.h), and release it in three parts:
//
//   1. The first copy commits the first part. It is then paused and removed from its groups, as
//      after a session timeout. That moves all of its partitions, whichever assignor it uses.
//   2. The supervisor starts the second copy, which joins, commits the second part, and gets SIGTERM.
//   3. The first copy continues. It joins again, and only then gets the rest.
//
// Each step begins when the recording shows that the step before is complete. So no record is in
// progress when its partition moves, and no record is delivered to both copies. The clock can only
// abandon a handover, which then says nothing about the service.
//
// Thread: one.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "labs/grader/model/model.h"
#include "labs/testing/handover_plan.h"

namespace kraftlab {

using kafka::Result;

class Handover {
 public:
  // What a handover needs from its cluster. A copy is named by its process group.
  struct Nodes {
    const std::map<int, pid_t>& supervisors;  // The supervisor of each copy that has started.
    std::function<bool(int copy)> has_exited;
    std::function<Result<>(int copy)> remove_from_groups;
    // Sets the fetch limit of the topic, or lifts it.
    std::function<Result<>(std::optional<int64_t>)> limit_fetches;
  };

  // The nodes must already limit fetches to `plan.away`.
  Handover(HandoverPlan plan, Nodes nodes) : plan_(std::move(plan)), nodes_(std::move(nodes)) {}

  // Takes the next step if it is due. `closed` are the connections that have ended.
  Result<> advance(const Model& model, const std::set<uint64_t>& closed);
  // Kills the second copy, and leaves all input to the first.
  Result<> abandon(std::string reason);

  [[nodiscard]] const HandoverPlan& plan() const { return plan_; }
  [[nodiscard]] bool is_complete() const { return step_ == Step::Complete; }
  [[nodiscard]] bool is_over() const { return step_ >= Step::Complete; }
  // Whether the service's input waits for the handover. That does not use up a test's timeout.
  [[nodiscard]] bool delays_input() const { return delays_input_ && !is_over(); }
  // Says why the handover is not complete, in words that can follow "because".
  [[nodiscard]] const std::string& obstacle() const { return obstacle_; }
  [[nodiscard]] int first_copy() const { return first_; }
  [[nodiscard]] int second_copy() const { return second_; }

 private:
  enum class Step : uint8_t {
    FirstWorks,
    SecondJoins,
    SecondWorks,
    SecondStops,
    FirstRejoins,
    FirstResumes,
    Complete,
    Abandoned
  };
  class Observation;

  Result<> take_due_step(const Observation& seen);
  Result<> pause_first_copy(const Observation& seen);
  Result<> admit_second_copy(const Observation& seen);
  Result<> resume_first_copy();
  Result<> begin(Step step, std::optional<int64_t> limit);
  [[nodiscard]] std::string awaited() const;

  const HandoverPlan plan_;
  const Nodes nodes_;
  Step step_ = Step::FirstWorks;
  std::optional<int64_t> limit_ = plan_.away;
  int first_ = 0;
  int second_ = 0;
  std::map<int, pid_t> started_before_;  // The copies that started before the second one.
  int64_t step_began_us_ = 0;            // This uses the clock of the recording.
  int64_t committed_sum_ = 0;
  std::chrono::steady_clock::time_point last_progress_ = std::chrono::steady_clock::now();
  bool delays_input_ = false;
  std::string obstacle_ =
      "the test ended before the first copy had its partitions back. Wait for all of the input, "
      "and allow more time for it";
};

}  // namespace kraftlab
