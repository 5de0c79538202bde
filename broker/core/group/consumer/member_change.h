// MemberChange: what a request of one member does to its consumer group, in three steps.
//
//   1. update()      the member's subscription is stored. If it changed, or the topics did, the group
//                    epoch grows
//   2. retarget()    if the group epoch is ahead of the assignment epoch, the assignor makes a new
//                    target assignment for everybody
//   3. reconcile()   the member takes a step from what it owns to its target
//
// It only looks at the group, and collects records; these change the group once they are stored.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/base/time_ms.h"
#include "broker/core/group/consumer/assignor.h"
#include "broker/core/group/consumer/consumer_group.h"
#include "broker/core/group/consumer/topics.h"
#include "protocol/result.h"

namespace kafka {

// What a decision looks at besides the group itself.
struct GroupSurroundings {
  const MetadataImage& image;
  MetadataHashes& hashes;
  uint64_t topics_version = 0;       // grows when topics or their partitions change
  uint64_t topic_names_version = 0;  // when topics came or went for the last time
  ConsumerGroupSettings settings;    // of this group
  TimeMs now_ms;
  std::function<bool(std::string_view topic)> may_describe =
      {};  // the member that asks; empty: all
  bool needs_new_epoch = false;  // The group epoch grows even if no subscription changes.
};

class MemberChange {
 public:
  // `replaced`: a static member whose place the new one takes, with its partitions.
  MemberChange(const ConsumerGroup& group, const GroupSurroundings& around, ConsumerMember member,
               const ConsumerMember* replaced = nullptr);

  // INVALID_REGULAR_EXPRESSION, GROUP_MAX_SIZE_REACHED
  Result<> update(MemberMetadata metadata);
  void retarget();
  // `owned`: what the member says it owns. FENCED_MEMBER_EPOCH
  Result<> reconcile(const PartitionSet* owned);

  const ConsumerMember& member() const { return member_; }
  bool assignment_changed() const;
  std::vector<GroupRecord> take_records() { return std::move(records_); }

 private:
  Result<bool> update_patterns(const std::string& before);
  std::vector<const ConsumerMember*> everybody() const;
  Subscriptions subscriptions() const;
  std::set<std::string> topics_of(const ConsumerMember& member) const;
  const PartitionSet* last_target_of(const ConsumerMember& member) const;
  AssignorInput assignor_input(const std::vector<const ConsumerMember*>& members) const;
  bool changes_assignor() const;
  bool may_retarget() const;

  const ConsumerGroup& group_;
  const GroupSurroundings& around_;
  ConsumerMember member_;
  const ConsumerMember* replaced_;
  OwnedPartitions assigned_before_;
  ConsumerGroup::Patterns patterns_;
  bool subscription_changed_ = false;
  int32_t group_epoch_;
  int32_t target_epoch_;
  std::optional<PartitionSet> new_target_;
  std::vector<GroupRecord> records_;
};

// Whether the subscribed topics have changed since the group's epoch began.
bool has_new_topic_metadata(const ConsumerGroup& group, const GroupSurroundings& around);

// The records with which members go: their own, those of patterns that nobody else has, and a new
// group epoch. The others get their partitions with the next target assignment.
std::vector<GroupRecord> remove_members(const ConsumerGroup& group,
                                        const std::vector<std::string>& member_ids,
                                        const GroupSurroundings& around);

}  // namespace kafka
