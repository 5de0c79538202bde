// How a member of a consumer group (KIP-848) moves from its current assignment to its target.
//
//   1. It revokes the partitions that are not in its target. They stay its own until it confirms.
//   2. It receives the partitions that are free, and reaches the target's epoch.
//   3. It receives the other partitions as their owners revoke them.
//
// So a partition never has two owners, and members keep reading the partitions that do not move. A
// classic group stops as a whole.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <utility>

#include "broker/core/group/consumer/member.h"
#include "protocol/result.h"

namespace kafka {

struct Reconciliation {
  int32_t target_epoch = 0;
  const PartitionSet& target;
  const std::set<Uuid>& subscribed;  // nothing else may be assigned, whatever the target says
  bool subscription_changed = false;
  // The partitions that the member reports as owned; null: it did not say.
  const PartitionSet* owned = nullptr;
  std::function<bool(const Uuid&, int32_t)> is_free;  // belongs to no member
};

// The member after its next step; unchanged if it has to wait. FENCED_MEMBER_EPOCH: it must rejoin.
Result<ConsumerMember> reconcile(const ConsumerMember& member, const Reconciliation& how);

}  // namespace kafka
