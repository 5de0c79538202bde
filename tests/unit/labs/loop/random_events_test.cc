// The grader's loop under random events. Whatever happens, no program has two starts that are alive,
// the model knows which starts are alive, and the run ends.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <random>

#include "tests/unit/labs/loop/simulated_run.h"

namespace kraftlab {
namespace {

class RandomEvents : public SimulatedRun {
 protected:
  static constexpr int time_limit_s = 30;
  static constexpr int idle_limit_s_max = 12;
  static constexpr int faults_max = 12;  // A real run's faults and cues are finite, too.

  void begin_random_run(uint32_t seed) {
    random_.seed(seed);
    asked_.clear();
    rules_ = {};
    faults_ = 0;
    programs_ = 1 + below(3);
    RunData data;
    data.acts.resize(programs_, {{below(2) == 0 ? "CLIENT_ID" : "INSTANCE", "one"}});
    data.services.resize(below(2), 1);
    standing_ = [this](const Model&) { return rules_; };
    begin(data, [&](const RunData& run) {
      LoopPlan plan{.data = run,
                    .in_turn = below(3) == 0,
                    .time_limit_s = time_limit_s,
                    .idle_limit_s = below(2) * idle_limit_s_max};
      if (below(4) > 0) {
        plan.cue = [this](const Model&) { return asked_; };
      }
      return plan;
    });
  }

  // A request may be of a start that is dead by now.
  void add_random_event() {
    const int latest = first_process + static_cast<int>(processes_.size()) - 1;
    const int process = std::max(first_process, latest - below(programs_ + 1));
    const int kind = below(faults_ < faults_max ? 12 : 5);
    faults_ += kind >= 5 ? 1 : 0;
    if (kind < 3) {
      write(process, "out", "a", "");
    } else if (kind == 3) {
      exit(process, std::array{0, 1, 1, 86}.at(below(4)));
    } else if (kind == 4) {
      rules_.probe = {};
    } else if (kind < 8) {
      write(process, "out", "a", random_fault());
    } else if (kind < 11) {
      asked_.push_back(random_action());
    } else {
      rules_ = {.outcome = Outcome::Pass, .probe = {.next_round = {random_action()}}};
    }
  }

  // The rules pass for two turns at most, which may begin a round of the probe.
  void turn_and_check() {
    turn(1 + below(below(4) == 0 ? 5000 : 300));
    if (std::exchange(has_passed_, rules_.outcome == Outcome::Pass)) {
      rules_ = {};
    }
    const Model model = model_of(history_);
    for (size_t start = 0; start < processes_.size(); ++start) {
      ASSERT_EQ(loop_->is_alive(start), processes_[start].is_alive);
      ASSERT_EQ(model.incarnations.at(start).ended_us == INT64_MAX, processes_[start].is_alive);
    }
    ASSERT_FALSE(has_started_twice_);
    const int64_t start_up_s = 30 * std::ssize(processes_);
    ASSERT_LT(run_ms_ / 1000, (2 * time_limit_s) + start_up_s + (faults_max * idle_limit_s_max));
  }

  int below(int limit) { return static_cast<int>(random_() % static_cast<uint32_t>(limit)); }

 private:
  std::string random_fault() {
    const std::vector<std::string> faults = {
        "crash writing out: before Produce out",
        "crash writing out: after Produce out",
        "reject writing out: Produce out",
        "lose Produce at request 1",
        "stall Produce at request 1",
        fmt::format("mark Produce at request 1 then start {}", 1 + below(programs_))};
    return faults.at(below(static_cast<int>(faults.size())));
  }

  Action random_action() {
    using namespace action;
    const int program = 1 + below(programs_);
    const std::vector<Action> actions = {StartProgram{program},
                                         RestartProgram{program},
                                         KillProgram{program},
                                         CrashProgram{program, std::to_string(faults_)},
                                         ReplaceProgram{program},
                                         SuspendProgram{program},
                                         ResumeProgram{program},
                                         CutNode{1},
                                         KillNode{1}};
    return actions.at(below(static_cast<int>(actions.size())));
  }

  std::mt19937 random_;
  int programs_ = 1;
  int faults_ = 0;
  std::vector<Action> asked_;
  Standing rules_;
  bool has_passed_ = false;
};

TEST_F(RandomEvents, LeaveOneStartOfAProgramAliveAndEndTheRun) {
  size_t restarts = 0;
  for (uint32_t seed = 1; seed <= 120; ++seed) {
    SCOPED_TRACE(fmt::format("seed {}", seed));
    begin_random_run(seed);
    while (!loop_->stop_reason()) {
      for (int events = below(3); events > 0; --events) {
        add_random_event();
      }
      ASSERT_NO_FATAL_FAILURE(turn_and_check()) << fmt::format("{}", fmt::join(take_log(), "\n"));
    }
    restarts +=
        std::ranges::count_if(take_log(), [](auto& line) { return line.contains("clean up"); });
  }
  EXPECT_GT(restarts, 120) << "the runs end too early to test anything";
}

}  // namespace
}  // namespace kraftlab
