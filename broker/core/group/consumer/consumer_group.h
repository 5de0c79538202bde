// ConsumerGroup: a group of the consumer protocol (KIP-848). The coordinator decides who reads what;
// members only send heartbeats, and partitions move one by one.
//
//   group epoch        grows when a member joins, leaves or resubscribes, or when topics change
//   assignment epoch   the group epoch that the target assignment was made for
//   member epoch       the assignment epoch that the member has reached
//
//   Empty         no members
//   Assigning     the group epoch is ahead of the assignment epoch: a new target is due
//   Reconciling   some member has not reached its target yet
//   Stable        every member has reached its target
//
// Only apply() changes the replicated state, record by record, both while serving and while loading
// from the log. MemberChange (member_change.h) decides what a request changes.
//
// Note: notes/groups.md
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "broker/base/time_ms.h"
#include "broker/core/group/consumer/member.h"
#include "broker/core/group/consumer/settings.h"
#include "broker/core/group/member_deadlines.h"
#include "broker/core/group/subscriptions.h"
#include "protocol/api/69_consumer_group_describe.h"
#include "protocol/error.h"

namespace kafka {

class ConsumerGroup {
 public:
  static constexpr std::string_view type_name = "consumer";
  using EpochRecord = GroupEpochRecord;
  using JoinRecord = MemberRecord;
  using Description = ConsumerGroupDescribeResponse::DescribedGroup;
  static const ConsumerGroupSettings& settings_in(const auto& all) { return all.consumer; }

  ConsumerGroup(std::string id, const ConsumerGroupSettings& settings, TimeMs now_ms);

  // ---- records of the log
  void apply(const GroupEpochRecord& record, TimeMs now_ms);
  void apply(const PartitionMetadataRecord& record, TimeMs now_ms);
  void apply(const MemberRecord& record, TimeMs now_ms);
  void apply(const TargetEpochRecord& record, TimeMs now_ms);
  void apply(const TargetAssignmentRecord& record, TimeMs now_ms);
  void apply(const CurrentAssignmentRecord& record, TimeMs now_ms);
  void apply(const PatternRecord& record, TimeMs now_ms);

  // Applies the records of this group, and skips the others.
  void replay(const std::vector<GroupRecord>& records, TimeMs now_ms);

  // ---- state that is not in the log
  MemberDeadlines& deadlines() { return deadlines_; }
  const MemberDeadlines& deadlines() const { return deadlines_; }
  int64_t wake_at_ms() const { return deadlines_.earliest_ms(); }
  int32_t session_timeout_ms(std::string_view member_id, const MetadataImage& image) const;
  // The subscribed topics were compared with this version of the topics.
  void note_checked(uint64_t topics_version) { checked_version_ = topics_version; }
  bool must_check(uint64_t topics_version) const { return checked_version_ < topics_version; }

  // ---- questions
  const std::string& id() const { return id_; }
  std::string_view state_name() const;
  int32_t epoch() const { return epoch_; }
  int64_t metadata_hash() const { return metadata_hash_; }
  int32_t assignment_epoch() const { return assignment_epoch_; }
  int64_t assignment_timestamp() const { return assignment_timestamp_; }
  bool has_partition_metadata() const { return has_partition_metadata_; }

  using Members = std::map<std::string, ConsumerMember, std::less<>>;
  const Members& members() const { return members_; }
  const ConsumerMember* member(std::string_view member_id) const;
  const ConsumerMember* static_member(const std::optional<std::string>& instance_id) const;
  // A member that the group knows by its id or its instance id always has room.
  bool is_full_for(std::string_view member_id,
                   const std::optional<std::string>& instance_id) const {
    return std::ssize(members_) >= settings_->max_size && member(member_id) == nullptr &&
           static_member(instance_id) == nullptr;
  }
  const PartitionSet* target_of(std::string_view member_id) const;  // null: none yet
  bool is_free(const Uuid& topic, int32_t partition) const;
  const Subscriptions& subscriptions() const { return subscriptions_; }
  using Patterns = std::map<std::string, ConsumerGroupRegularExpressionValue, std::less<>>;
  const Patterns& patterns() const { return patterns_; }

  Description describe(const MetadataImage& image) const;
  std::vector<GroupRecord> tombstones() const;

  // Offsets. A commit is checked for each partition: it may carry an older member epoch if the
  // member owned the partition in that epoch.
  ErrorCode may_fetch_offsets(const std::optional<std::string>& member_id, int32_t epoch) const;
  ErrorCode may_commit(std::string_view member_id, int32_t epoch, int16_t api_version,
                       bool in_transaction) const;
  ErrorCode may_commit(std::string_view member_id, int32_t epoch, std::string_view topic_name,
                       const Uuid& topic, int32_t partition) const;

  // ---- the interface of all kinds of groups (core/group/shard.h)
  bool is_dead() const { return deleting_; }
  bool is_empty() const { return members_.empty() && !deleting_; }
  void begin_deletion(TimeMs) { deleting_ = true; }
  void revive(TimeMs) { deleting_ = false; }
  ErrorCode may_delete() const;
  ErrorCode may_delete_offsets() const;
  bool subscribed_to(const std::string& topic) const;
  std::optional<int64_t> offset_age_starts_ms(int64_t commit_timestamp_ms) const;
  int64_t state_since_ms() const { return created_ms_; }
  size_t bytes() const { return bytes_ + subscriptions_.bytes(); }

 private:
  using Owners = std::map<Uuid, std::map<int32_t, std::string>>;

  ConsumerMember& member_or_new(const std::string& member_id, TimeMs now_ms);
  void watch_revocation(const ConsumerMember& member, TimeMs now_ms);
  void forget_member(const std::string& member_id);
  void take_ownership(const ConsumerMember& member);
  void drop_ownership(const ConsumerMember& member);

  std::string id_;
  const ConsumerGroupSettings* settings_;
  int64_t created_ms_;
  int32_t epoch_ = 1;
  int64_t metadata_hash_ = 0;
  bool has_partition_metadata_ = false;  // a record of the time before Kafka 4.1, to be removed
  int32_t assignment_epoch_ = 1;
  int64_t assignment_timestamp_ = 0;
  Members members_;
  Subscriptions subscriptions_;  // of members_
  std::map<std::string, std::string> static_members_;  // instance id -> member id
  std::map<std::string, PartitionSet, std::less<>> targets_;
  Patterns patterns_;
  Owners owners_;  // of partitions that are assigned or being given up
  MemberDeadlines deadlines_;
  uint64_t checked_version_ = 0;
  size_t bytes_ = 0;
  bool deleting_ = false;
};

// The assignor that `members` vote for.
std::string preferred_assignor(const std::vector<const ConsumerMember*>& members,
                               const ConsumerGroupSettings& settings);

}  // namespace kafka
