// The simulation as a test: 60 seeds, and that a seed decides everything.
// KRAFTLAB_SIM_SEEDS=1000 runs more of them.
#include "tests/sim/simulation.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <numeric>
#include <vector>

#include "tests/sim/shrink.h"

namespace kafka::sim {
namespace {

uint64_t seeds_wanted() {
  const char* text = std::getenv("KRAFTLAB_SIM_SEEDS");
  return text == nullptr ? 60 : std::strtoull(text, nullptr, 10);
}

// An unoptimized build runs this in place of the tests of Simulation (tests/runner/suites.sh).
TEST(OneSeed, BreaksNoRule) {
  const Outcome outcome = run_seed({.seed = 9, .shape = {}, .without = {}});
  EXPECT_TRUE(outcome.ok()) << outcome.rule << ": " << outcome.what;
}

TEST(Simulation, NoRuleIsBroken) {
  ASSERT_GT(seeds_wanted(), 0U) << "KRAFTLAB_SIM_SEEDS must be a number of seeds";
  for (uint64_t seed = 1; seed <= seeds_wanted(); ++seed) {
    const Outcome outcome = run_seed({.seed = seed, .shape = {}, .without = {}});
    ASSERT_TRUE(outcome.ok()) << "seed " << seed << ": " << outcome.rule << ": " << outcome.what
                              << "\nsee it with: kraftlab-sim --seed " << seed << " --trace";
  }
}

TEST(Simulation, NoRuleIsBrokenWhenABrokerOfASmallIsrIsUnregistered) {
  const Outcome outcome = run_seed({.seed = 1798869154818, .shape = {}, .without = {}});
  EXPECT_TRUE(outcome.ok()) << outcome.rule << ": " << outcome.what;
}

TEST(Simulation, NoRuleIsBrokenWhenTheControllerStopsBeforeABrokerReturnsFromAFullDisk) {
  const Outcome outcome = run_seed({.seed = 1798883967031, .shape = {}, .without = {}});
  EXPECT_TRUE(outcome.ok()) << outcome.rule << ": " << outcome.what;
}

TEST(Simulation, NoRuleIsBrokenWhenALeaderChangesTheVotersAndResignsInOneStep) {
  const Outcome outcome = run_seed({.seed = 1798915126720, .shape = {}, .without = {}});
  EXPECT_TRUE(outcome.ok()) << outcome.rule << ": " << outcome.what;
}

TEST(Simulation, NoRuleIsBrokenWhileReplicasMoveAllTheTime) {
  for (uint64_t seed = 5; seed <= 8; ++seed) {
    const Outcome outcome = run_seed({.seed = seed, .shape = {}, .without = {}, .moves = true});
    EXPECT_TRUE(outcome.ok()) << "seed " << seed << ": " << outcome.rule << ": " << outcome.what;
  }
}

TEST(Simulation, EverySeedHasItsFaults) {
  for (uint64_t seed = 1; seed <= 3; ++seed) {
    EXPECT_GE(run_seed({.seed = seed, .shape = {}, .without = {}}).faults.size(), 10U);
  }
}

TEST(Simulation, TheSameSeedIsTheSameRun) {
  for (const uint64_t seed : {7, 8}) {
    const Outcome first = run_seed({.seed = seed, .shape = {}, .without = {}});
    const Outcome second = run_seed({.seed = seed, .shape = {}, .without = {}});
    EXPECT_EQ(first.hash, second.hash) << "seed " << seed;
    EXPECT_EQ(first.events, second.events) << "seed " << seed;
    EXPECT_NE(first.hash, run_seed({.seed = seed + 100, .shape = {}, .without = {}}).hash);
  }
}

TEST(Simulation, TellingTheStoryDoesNotChangeIt) {
  const Outcome silent = run_seed({.seed = 9, .shape = {}, .without = {}});
  const Outcome told = run_seed({.seed = 9, .shape = {}, .without = {}, .trace = true});
  EXPECT_EQ(silent.hash, told.hash);
  EXPECT_FALSE(told.story.empty());
}

TEST(Shrink, LeavesWhatIsNeeded) {
  std::vector<size_t> faults(40);
  std::iota(faults.begin(), faults.end(), 0U);
  const auto has = [](const std::vector<size_t>& some, size_t item) {
    return std::ranges::find(some, item) != some.end();
  };
  const Shrunk three = shrink_list(faults, 300, [&](const std::vector<size_t>& some) {
    return has(some, 3) && has(some, 17) && has(some, 39);
  });
  EXPECT_EQ(three.needed, (std::vector<size_t>{3, 17, 39}));
  EXPECT_LT(three.runs, 100);
  const Shrunk either = shrink_list(faults, 300, [&](const std::vector<size_t>& some) {
    return has(some, 8) || (has(some, 20) && has(some, 21));
  });
  EXPECT_TRUE(either.needed == std::vector<size_t>{8} ||
              either.needed == (std::vector<size_t>{20, 21}));
  EXPECT_TRUE(shrink_list(faults, 300, [](const auto&) { return true; }).needed.empty());
}

TEST(Shrink, EndsWhenItsRunsAreUsedUp) {
  std::vector<size_t> faults(40);
  std::iota(faults.begin(), faults.end(), 0U);
  const Shrunk shrunk = shrink_list(faults, 7, [](const auto&) { return false; });
  EXPECT_EQ(shrunk.runs, 7);
  EXPECT_EQ(shrunk.needed, faults);
}

}  // namespace
}  // namespace kafka::sim
