// Lab 15: the steps of a run, and how far it has come.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "labs/grader/model/action.h"
#include "labs/grader/model/fact.h"
#include "labs/grader/model/model.h"

namespace kraftlab::quorum_runbook {

inline constexpr const char* events_topic = "events";
inline constexpr int broker_id = 4;  // Nodes 1 to 3 are the controllers.
inline constexpr std::array step_names = {"healthy", "leader_isolated", "one_dead", "two_dead",
                                          "healed"};
inline constexpr size_t leader_isolated = 1;
inline constexpr size_t one_dead = 2;
inline constexpr size_t two_dead = 3;

struct Step {
  int act = 0;  // The number of the program that runs this step, counted from 1.
  std::string name;
  std::string topic;
  int64_t began_us = 0;
  // The program's first record that begins with the step's name, such as "one_dead leader=2".
  std::optional<Record> report;

  int64_t ended_us() const { return report ? report->arrived_us : INT64_MAX; }
  bool contains(const Fact& fact) const {
    return fact.by_program() && began_us <= fact.arrived_us &&
           (!report || fact.frame < report->frame);
  }
};

// Returns the steps that have begun, in order. Only the last of them can lack its report.
std::vector<Step> steps_begun(const Model& model);
std::vector<Record> reports_of(const Model& model);

// Each step ends with the program's report. The grader then prepares the next step:
//  1. After `healthy`, it cuts the leading controller off from all other nodes.
//  2. After `leader_isolated`, it restores the network, and kills the new leader.
//  3. After `one_dead`, it kills the next leader, too.
//  4. After `two_dead`, it restarts both.
// The next program starts once the broker follows a new leader, or at once for `two_dead`.
std::vector<Action> cue(const Model& model);

}  // namespace kraftlab::quorum_runbook
