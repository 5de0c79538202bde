// The error probe's second round, when a restart repeats a result that is stored already.
#include "labs/grader/verdict/error_probe.h"

#include <gtest/gtest.h>

#include "tests/unit/labs/loop/simulated_run.h"

namespace kraftlab {
namespace {

constexpr ErrorProbe two_outputs{.rule = "17.6", .input = "in", .outputs = {"out", "bad"}};

class RejectedRepeat : public SimulatedRun {
 protected:
  // Process 101 stores X and exits when A is rejected. The second round rejects 102's repeat of X.
  RejectedRepeat() {
    RunData data{.lab = "17"};
    for (const char* input : {"a", "b", "c", "d"}) {
      add_probe_input(data, input, std::string(input) + "!");
    }
    add_second_probe_input(data, "x", "x!");
    add_second_probe_input(data, "y", "y!");
    standing_ = [](const Model& model) {
      return Standing{.outcome = check_error_probe(two_outputs, model).value_or(Finding()).outcome,
                      .probe = probe_actions(two_outputs, model)};
    };
    begin(data, [](const RunData& run) { return LoopPlan{.data = run}; });
    wait();
    write(101, "out", "a!", "error POLICY_VIOLATION Produce of out,bad at request 1");
    write(101, "bad", "x!", "");
    wait();
    exit(101, 1);
    wait();
    write(102, "out", "a!", "");
    write(102, "bad", "x!", "error POLICY_VIOLATION Produce of bad at request 1");
  }

  void wait() {
    for (int look = 0; look < 6; ++look) {
      turn(look_interval_ms);
    }
  }

  void store_the_other_results() {
    write(102, "out", "b!", "");
    write(102, "bad", "y!", "");
    write(102, "out", "c!", "");
  }

  void commit_the_first_round() {
    commit("program", "in", 0, 2);
    sent_by(102, "");
  }

  Outcome outcome() const { return standing_(model_of(history_)).outcome; }
};

TEST_F(RejectedRepeat, IsNoWitnessForAServiceThatIgnoresTheError) {
  store_the_other_results();
  EXPECT_EQ(outcome(), Outcome::Inconclusive);
  commit_the_first_round();
  EXPECT_EQ(outcome(), Outcome::Fail);
}

TEST_F(RejectedRepeat, MayBeSentAgain) {
  write(102, "bad", "x!", "");
  store_the_other_results();
  commit_the_first_round();
  EXPECT_EQ(outcome(), Outcome::Pass);
}

TEST_F(RejectedRepeat, MayEndTheService) {
  exit(102, 1);
  wait();
  EXPECT_EQ(outcome(), Outcome::Pass);
}

}  // namespace
}  // namespace kraftlab
