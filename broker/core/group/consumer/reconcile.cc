#include "broker/core/group/consumer/reconcile.h"

namespace kafka {

namespace {

// Did the member confirm that it gave up all of these?
bool gave_up(const OwnedPartitions& revoking, const PartitionSet* owned) {
  if (owned == nullptr) {
    return false;
  }
  for (const auto& [topic, partitions] : *owned) {
    for (const int32_t partition : partitions) {
      if (epoch_of(revoking, topic, partition)) {
        return false;
      }
    }
  }
  return true;
}

// Between two target assignments: a member that drops a topic gives up its partitions at once.
ConsumerMember drop_unsubscribed(const ConsumerMember& member, const Reconciliation& how) {
  ConsumerMember next = member;
  for (const auto& [topic, partitions] : member.assigned) {
    if (!how.subscribed.contains(topic)) {
      next.assigned.erase(topic);
      next.revoking[topic].insert(partitions.begin(), partitions.end());
    }
  }
  if (next.assigned == member.assigned) {
    return member;
  }
  if (gave_up(next.revoking, how.owned)) {
    next.revoking = member.revoking;
  } else {
    next.state = MemberState::UnrevokedPartitions;
  }
  next.advance_to(member.epoch);
  return next;
}

ConsumerMember step_to_target(const ConsumerMember& member, const Reconciliation& how) {
  ConsumerMember next = member;
  next.assigned.clear();
  next.revoking.clear();
  const auto is_wanted = [&](const Uuid& topic, int32_t partition) {
    return how.subscribed.contains(topic) && contains(how.target, topic, partition);
  };
  for (const auto& [topic, partitions] : member.assigned) {
    for (const auto& [partition, epoch] : partitions) {
      (is_wanted(topic, partition) ? next.assigned : next.revoking)[topic][partition] = epoch;
    }
  }
  if (!next.revoking.empty() && !gave_up(next.revoking, how.owned)) {
    next.state = MemberState::UnrevokedPartitions;
    next.advance_to(member.epoch);
    return next;
  }
  next.revoking.clear();
  next.state = MemberState::Stable;
  for (const auto& [topic, partitions] : how.target) {
    for (const int32_t partition : partitions) {
      if (!how.subscribed.contains(topic) || epoch_of(next.assigned, topic, partition)) {
        continue;
      }
      // It need not wait for a partition that it has just given up itself.
      if (how.is_free(topic, partition) || epoch_of(member.revoking, topic, partition)) {
        next.assigned[topic][partition] = how.target_epoch;
      } else {
        next.state = MemberState::UnreleasedPartitions;
      }
    }
  }
  next.advance_to(how.target_epoch);
  return next;
}

}  // namespace

Result<ConsumerMember> reconcile(const ConsumerMember& member, const Reconciliation& how) {
  switch (member.state) {
    case MemberState::Stable:
      if (member.epoch != how.target_epoch) {
        return step_to_target(member, how);
      }
      return how.subscription_changed ? drop_unsubscribed(member, how) : member;
    case MemberState::UnrevokedPartitions:
      if (gave_up(member.revoking, how.owned)) {
        return step_to_target(member, how);
      }
      return how.subscription_changed ? drop_unsubscribed(member, how) : member;
    case MemberState::UnreleasedPartitions:
      return step_to_target(member, how);
    case MemberState::Unknown:
      break;
  }
  if (how.owned == nullptr || !how.owned->empty()) {
    return fail(ErrorCode::FencedMemberEpoch,
                "The consumer group member is in a unknown state. The member must abandon all its "
                "partitions and rejoin.");
  }
  return step_to_target(member, how);
}

}  // namespace kafka
