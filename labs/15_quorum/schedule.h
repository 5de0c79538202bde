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
inline constexpr int broker_id = 4;  // nodes 1 to 3 are the controllers
inline constexpr std::array step_names = {"healthy", "leader_isolated", "one_dead", "two_dead",
                                          "healed"};
inline constexpr size_t leader_isolated = 1;
inline constexpr size_t one_dead = 2;
inline constexpr size_t two_dead = 3;

struct Step {
  int act = 0;  // from 1
  std::string name;
  std::string topic;
  int64_t began_us = 0;
  std::optional<Record> report;  // the first record that begins with the name: "one_dead leader=2"

  int64_t ended_us() const { return report ? report->arrived_us : INT64_MAX; }
  bool contains(const Fact& fact) const {
    return fact.by_program() && began_us <= fact.arrived_us &&
           (!report || fact.frame < report->frame);
  }
};

// Only the last one can lack its report.
std::vector<Step> steps_begun(const Model& model);
std::vector<Record> reports_of(const Model& model);

// 1. healthy is reported: the leading controller is cut off from all other nodes.
// 2. Another leads: act 2. It is reported: the network is restored and the leader killed.
// 3. Another leads: act 3. It is reported: that leader is killed, too, and act 4 begins.
// 4. It is reported: both are restarted. One of the three leads: act 5.
std::vector<Action> cue(const Model& model);

}  // namespace kraftlab::quorum_runbook
