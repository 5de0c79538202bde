// Which member of a group owned which partition, and when, in every protocol that assigns partitions.
// A classic member owns what its SyncGroup response assigns. A member of KIP-848 or KIP-1071 owns what
// its heartbeat requests report, because it may keep a partition for a while after a response takes it.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "labs/grader/model/model.h"

namespace kraftlab {

// This list of a run's data names the input topics whose partitions the grader hands over.
inline constexpr const char* handover_list = ".handover";

// One member's uninterrupted ownership of a partition. The Fact is the request with which it began.
struct Ownership : Fact {
  std::string group;
  std::string member;
  std::string topic;
  int32_t partition = 0;
  int64_t since_us = 0;
  // When the member gave the partition up, left or was killed, or another member got the partition.
  int64_t until_us = INT64_MAX;
};

// Returns the ownerships in the order in which they began.
std::vector<Ownership> ownerships_of(const Model& model);

// Returns whether a group has settled on these instances: each of them owns a partition of `topics`,
// and together they own all partitions. `topics` maps each topic to its number of partitions.
// `instance_of` tells which instance sent a request. An instance may have several members.
bool has_settled(const Model& model, const std::map<std::string, int>& topics,
                 const std::set<int>& instances,
                 const std::function<int(const Fact&)>& instance_of = &Fact::program);

}  // namespace kraftlab
