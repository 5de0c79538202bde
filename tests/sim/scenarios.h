// Scenarios: short runs that reach the situations in which the broker once had a bug.
//
// Whether a script reaches its situations depends on the seed, and any change of the broker may give a
// seed another history. So scenario_seeds.txt pins a seed for each scenario, and pin_seeds() replaces
// those that no longer reach their situations.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tests/sim/simulation.h"

namespace kafka::sim {

struct Scenario {
  std::string name;
  RunOptions options;  // with the pinned seed
  std::vector<Situation> situations;
  int64_t within_s = 0;  // the search gives a seed up after this time; 0: at the end of its run

  bool is_reached_in(const Outcome& outcome) const;
};

std::vector<Scenario> scenarios();

// Rewrites scenario_seeds.txt, and prints each seed. False if a seed breaks a rule, or if no seed
// reaches the situations of a scenario.
bool pin_seeds();

}  // namespace kafka::sim
