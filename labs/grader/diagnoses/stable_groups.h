// The groups that are not rebalancing. People stop a program before they ask about it, so a group
// whose members have all disconnected is taken as it was just before they began to stop.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "labs/grader/diagnoses/traffic.h"

namespace kraftlab::diagnoses {

struct StableGroup {
  std::string name;
  int64_t time_us = 0;  // The end of the recording, or when the members began to stop.
  std::vector<Member> members;
  std::set<std::string> topics;
  std::set<Place> owned;
  std::vector<Place> unowned;  // The other partitions of `topics` that existed at `time_us`.
  int64_t partitions = 0;      // The number of partitions that `topics` have now.
  int64_t age_us = INT64_MAX;  // How long before `time_us` the group's assignment last changed.
};

std::vector<StableGroup> stable_groups(const Traffic& traffic);

}  // namespace kraftlab::diagnoses
