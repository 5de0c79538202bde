// Simulation: one run of one seed. The seed draws the shape of the cluster, its configuration, the
// clients and the faults; then time runs, and every rule is checked at every step.
//
//   0 s           start, topics            faults                 3/4: all heals          the end
//   |-----------------|---------------------------------------------|------------------------|
//                      producers, consumers, a group, an administrator          all must work
//
// Before that, some nodes may wait for the others, and afterwards an hour may pass without clients.
// When all has healed, a broker may die for good, and the last quarter begins again without it.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "tests/sim/faults.h"

namespace kafka::sim {

struct ClusterSettings;

struct RunOptions {
  uint64_t seed = 1;
  int64_t seconds = 60;
  std::string shape;         // by name; empty: the seed decides
  std::set<size_t> without;  // faults left out, by their place in the list
  bool trace = false;        // keep the whole story, with what the nodes log
  bool moves = false;        // replicas move between two log directories all the time
  bool replays = false;      // the only faults are clean stops and repeated requests
  bool damage = false;       // the only faults are changed files
  bool loses_broker = false;  // a broker never returns; otherwise the seed decides
  std::vector<Fault> script = {};  // the faults; empty: the seed decides
  void (*adjust)(ClusterSettings&) = nullptr;  // changes what the seed has drawn
  int64_t stop_after_s = 0;  // of traffic, without the final checks; 0: the whole run
};

struct Outcome {
  uint64_t seed = 0;
  std::string rule;  // that was broken; empty: none
  std::string what;
  std::string shape;
  uint64_t hash = 0;
  double simulated_s = 0;  // how far it came
  std::vector<Fault> faults;
  std::vector<std::string> story;  // its last lines
  // What happened in it.
  uint64_t events = 0;
  int64_t acknowledged = 0;
  int64_t reads = 0;
  int64_t transactions = 0;  // committed
  int64_t batches = 0;
  int64_t starts = 0;
  Situations situations;

  bool ok() const { return rule.empty(); }
};

Outcome run_seed(const RunOptions& options);

}  // namespace kafka::sim
