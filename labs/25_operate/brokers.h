// Lab 25: the cluster of a run, and what the grader does in it.
//
// The program's `lab-node` writes commands into a file, and the grader carries them out. Two
// brokers are slow followers: the new one, and the first old one that restarts. Each is cut off
// from other brokers until the program has checked the cluster a second time. So a sleep cannot
// take the place of a wait.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "labs/grader/model/action.h"
#include "labs/grader/model/model.h"

namespace kraftlab::operate {

inline constexpr int broker_count = 4;
inline constexpr size_t replica_count = 3;

RunData make_data(uint64_t seed);
std::vector<Action> cue(const Model& model);

// Returns the value of the program's variable NEW_BROKER, OLD_BROKER or THROTTLE.
int variable(const Model& model, const char* name);

struct Placement {
  std::string partition;  // A name such as "orders-0".
  std::set<int> replicas;
  std::set<int> in_sync;
};

// One stop or start of a broker, which the grader did for the program.
struct Step {
  Deed deed;
  int broker = 0;
  bool is_stop = false;
  // For a stop, where each partition's replicas were just before it.
  std::vector<Placement> before;
};
std::vector<Step> steps_of(const Model& model);

// The brokers that run after all steps.
std::set<int> running_brokers(const Model& model);
// Returns where the replicas were after the program had ended. Empty until the grader has looked.
std::vector<Placement> final_placements(const Model& model);

}  // namespace kraftlab::operate
