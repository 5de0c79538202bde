// The simulation as a test: 60 seeds, the scenarios, and that a seed decides everything.
// KRAFTLAB_SIM_SEEDS=1000 runs more of them.
#include "tests/sim/simulation.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <map>
#include <numeric>
#include <string>
#include <vector>

#include "tests/sim/scenarios.h"
#include "tests/sim/seed_processes.h"
#include "tests/sim/shrink.h"

namespace kafka::sim {
namespace {

uint64_t seeds_wanted() {
  const char* text = std::getenv("KRAFTLAB_SIM_SEEDS");
  return text == nullptr ? 60 : std::strtoull(text, nullptr, 10);
}

Outcome run_short_seed(uint64_t seed, bool trace) {
  return run_seed({.seed = seed, .seconds = 30, .shape = {}, .without = {}, .trace = trace});
}

// Without --all, this runs in place of the tests of Simulation (tests/runner/suites.sh).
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
    EXPECT_GE(outcome.faults.size(), 10U) << "seed " << seed;
  }
}

TEST(Simulation, NoRuleIsBrokenInARareSituation) {
  for (const Scenario& scenario : scenarios()) {
    const Outcome outcome = run_seed(scenario.options);
    EXPECT_TRUE(outcome.ok()) << outcome.rule << ": " << outcome.what
                              << "\nsee it with: ./lab sim --scenario " << scenario.name
                              << " --seed " << outcome.seed;
    EXPECT_TRUE(!outcome.ok() || scenario.is_reached_in(outcome))
        << "seed " << outcome.seed << " no longer reaches the scenario " << scenario.name
        << "\nfind a new seed with: ./lab sim --pin";
  }
}

TEST(Simulation, AShortRunHasAsMuchTimeToRecoverAsOthers) {
  RunOptions options{.seed = 3, .seconds = 20, .shape = "three", .without = {}};
  options.script = {{.at_us = 14'000'000, .kind = FaultKind::Pause, .node = 1, .for_us = 7'000'000}};
  const Outcome outcome = run_seed(options);
  EXPECT_TRUE(outcome.ok()) << outcome.rule << ": " << outcome.what;
}

TEST(SimulationSearch, NoRuleIsBrokenWhileReplicasMoveAllTheTime) {
  for (uint64_t seed = 5; seed <= 8; ++seed) {
    const Outcome outcome = run_seed({.seed = seed, .shape = {}, .without = {}, .moves = true});
    EXPECT_TRUE(outcome.ok()) << "seed " << seed << ": " << outcome.rule << ": " << outcome.what;
  }
}

TEST(Simulation, TheLastWholeReplicaIsNotStoppedWhileItRegisters) {
  const Outcome outcome = run_seed({.seed = 1799079445960, .shape = {}, .without = {}});
  EXPECT_TRUE(outcome.ok()) << outcome.rule << ": " << outcome.what;
}

TEST(Simulation, AFollowerMayLoseTheTailOfACompactedLog) {
  const Outcome outcome = run_seed({.seed = 37, .shape = {}, .without = {}});
  EXPECT_TRUE(outcome.ok()) << outcome.rule << ": " << outcome.what;
}

TEST(Simulation, AReplicaThatEndsWithEmptiedOffsetsCanMove) {
  const Outcome outcome = run_seed({.seed = 1799546524322, .shape = {}, .without = {}});
  EXPECT_TRUE(outcome.ok()) << outcome.rule << ": " << outcome.what;
}

TEST(Simulation, AFailedTruncationIsNoCompaction) {
  const Outcome outcome = run_seed({.seed = 1799544137251, .shape = {}, .without = {}});
  EXPECT_TRUE(outcome.ok()) << outcome.rule << ": " << outcome.what;
}

TEST(Simulation, TheLastWholeReplicaIsNotStoppedBesideDeadOnes) {
  const Outcome outcome = run_seed({.seed = 1799587543211, .shape = {}, .without = {}});
  EXPECT_TRUE(outcome.ok()) << outcome.rule << ": " << outcome.what;
}

TEST(Simulation, TheSameSeedIsTheSameRun) {
  const Outcome first = run_short_seed(7, false);
  const Outcome second = run_short_seed(7, false);
  EXPECT_EQ(first.hash, second.hash);
  EXPECT_EQ(first.events, second.events);
  EXPECT_NE(first.hash, run_short_seed(107, false).hash);
}

TEST(Simulation, TellingTheStoryDoesNotChangeIt) {
  const Outcome told = run_short_seed(9, true);
  EXPECT_EQ(run_short_seed(9, false).hash, told.hash);
  EXPECT_FALSE(told.story.empty());
}

TEST(SeedProcesses, ACrashNamesItsSeedAndStopsNoOther) {
  const auto run = [](uint64_t seed) {
    if (seed == 8) {
      std::raise(SIGKILL);
    }
    SeedSummary summary{.ok = seed != 9, .situations = {}};
    summary.situations.add(Situation::SnapshotInstalled);
    return summary;
  };
  std::map<uint64_t, std::string> ends;
  const auto on_end = [&](uint64_t seed, const SeedSummary& summary, const std::string& crash) {
    ends[seed] = summary.ok ? "ok" : "failed " + crash;
    EXPECT_EQ(summary.situations.contains(Situation::SnapshotInstalled), crash.empty());
    return true;
  };
  run_seeds(7, 4, {2, run, on_end});
  const std::map<uint64_t, std::string> expected = {
      {7, "ok"}, {8, "failed signal 9"}, {9, "failed "}, {10, "ok"}};
  EXPECT_EQ(ends, expected);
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
