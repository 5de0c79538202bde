// Assignors of consumer groups (KIP-848) decide which member reads which partition. The coordinator
// runs them; in classic groups one of the members does.
//
//   uniform   the default. The members' partition counts differ by at most one. A member keeps
//             its partitions as far as this balance allows.
//   range     partitions 0 to n of every topic go to the same member, so that topics with equal
//             keys can be joined. It ignores the current assignment.
//
// Both are pure: the same members, topics and earlier assignment give the same result. Members are
// taken in the order of their ids; Apache Kafka takes them in the order of a hash map, so it may
// give the odd partition to another member.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/group/consumer/partitions.h"

namespace kafka {

using SubscribedTopics = std::vector<Uuid>;  // sorted

struct AssignorMember {
  std::string_view id;
  std::optional<std::string_view> instance_id;
  std::shared_ptr<const SubscribedTopics> topics;  // members with the same subscription share it
  const PartitionSet* assigned = nullptr;          // its last target assignment; null: none
};

struct AssignorInput {
  std::vector<AssignorMember> members;      // by id
  std::map<Uuid, int32_t> partition_count;  // of every subscribed topic

  // Whether all members subscribe to the same topics.
  bool homogeneous() const;
};

// The target assignment of each member of the input, in the same order.
using TargetAssignments = std::vector<PartitionSet>;

TargetAssignments assign_uniformly(const AssignorInput& input);
TargetAssignments assign_ranges(const AssignorInput& input);

// Null: there is no assignor of this name.
using Assignor = TargetAssignments (*)(const AssignorInput&);
Assignor find_assignor(std::string_view name);

}  // namespace kafka
