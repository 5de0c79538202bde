// The assignor of share groups, "simple" (KIP-932). Every partition gets a member, and every member gets
// a partition. With more members than partitions, each partition is shared by members / partitions of
// them, rounded up. Members keep what they have as far as the balance allows.
//
// Topics with the same subscribers are balanced together. Pure.
#pragma once

#include <set>
#include <vector>

#include "broker/core/group/consumer/partitions.h"

namespace kafka {

struct ShareSubscriber {
  std::set<Uuid> topics;
  const PartitionSet* assigned = nullptr;  // its last target assignment; null: none
};

// The target assignment of each member, in the same order.
std::vector<PartitionSet> assign_shares(const std::vector<ShareSubscriber>& members,
                                        const PartitionSet& assignable);

}  // namespace kafka
