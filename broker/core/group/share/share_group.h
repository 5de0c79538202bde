// ShareGroup: the members of a share group (KIP-932), and from which partitions each of them fetches.
//
// Several members may have the same partition, because its leader locks single records for them
// (core/share/share_partition.h). So no member has to revoke a partition before another gets it:
// each member takes its new target assignment with its next heartbeat. The group is Empty or
// Stable.
//
// A share group commits no offsets, and it stays until an administrator deletes it.
//
// Only apply() changes the replicated state. share_heartbeat.h decides what a heartbeat changes.
// Thread: the core thread. Note: notes/share_groups.md
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/base/time_ms.h"
#include "broker/core/group/member_deadlines.h"
#include "broker/core/group/share/settings.h"
#include "broker/core/group/share/stateful_partitions.h"
#include "broker/core/group/subscriptions.h"
#include "protocol/api/77_share_group_describe.h"

namespace kafka {

struct ShareMember {
  ShareGroupMemberMetadataValue metadata = {.rack_id = std::nullopt};
  int32_t epoch = 0;
  int32_t previous_epoch = -1;
  PartitionSet assigned;

  size_t bytes() const;
};

class ShareGroup {
 public:
  static constexpr std::string_view type_name = "share";
  using EpochRecord = ShareEpochRecord;
  using JoinRecord = ShareMemberRecord;
  using Description = ShareGroupDescribeResponse::DescribedGroup;
  static const ShareGroupSettings& settings_in(const auto& all) { return all.share; }

  ShareGroup(std::string id, const ShareGroupSettings& settings, TimeMs now_ms)
      : id_(std::move(id)), settings_(&settings), created_ms_(now_ms.wall) {}

  // ---- records of the log
  void apply(const ShareEpochRecord& record, TimeMs now_ms);
  void apply(const ShareMemberRecord& record, TimeMs now_ms);
  void apply(const ShareTargetEpochRecord& record, TimeMs now_ms);
  void apply(const ShareTargetRecord& record, TimeMs now_ms);
  void apply(const ShareAssignmentRecord& record, TimeMs now_ms);
  void apply(const SharePartitionsRecord& record, TimeMs now_ms);

  // ---- state that is not in the log
  MemberDeadlines& deadlines() { return deadlines_; }
  const MemberDeadlines& deadlines() const { return deadlines_; }
  int64_t wake_at_ms() const { return deadlines_.earliest_ms(); }
  int32_t session_timeout_ms(std::string_view /*member_id*/, const MetadataImage& image) const {
    return settings_->of_group(image, id_).session_timeout_ms;
  }
  void note_checked(uint64_t topics_version) { checked_version_ = topics_version; }
  bool must_check(uint64_t topics_version) const { return checked_version_ < topics_version; }
  // The last request to the share coordinators; one runs at a time. Null: none since the group loaded.
  const ShareStateChange* last_change() const { return last_change_.get(); }
  void note_change(std::shared_ptr<ShareStateChange> change) { last_change_ = change; }
  bool is_changing_state() const { return last_change_ && !last_change_->is_over; }
  void block_until_changed() { last_change_->blocks_group = true; }

  // ---- questions
  const std::string& id() const { return id_; }
  int32_t epoch() const { return metadata_.epoch; }
  int64_t metadata_hash() const { return metadata_.metadata_hash; }
  int32_t assignment_epoch() const { return target_epoch_.assignment_epoch; }
  int64_t assignment_timestamp() const { return target_epoch_.assignment_timestamp; }
  using Members = std::map<std::string, ShareMember, std::less<>>;
  const Members& members() const { return members_; }
  const PartitionSet* target_of(std::string_view member_id) const;  // null: none yet
  const Subscriptions& subscriptions() const { return subscriptions_; }
  const StatefulPartitions& stateful() const { return stateful_; }
  Description describe(const MetadataImage& image) const;
  void add_tombstones_of(const std::string& member_id, std::vector<GroupRecord>& records) const;

  // ---- the interface of all kinds of groups (core/group/any_group.h)
  std::string_view state_name() const;
  std::vector<GroupRecord> tombstones() const;
  bool is_dead() const { return deleting_; }
  bool is_empty() const { return members_.empty() && !deleting_; }
  void begin_deletion(TimeMs) { deleting_ = true; }
  void revive(TimeMs) { deleting_ = false; }
  ErrorCode may_delete() const;
  ErrorCode may_delete_offsets() const { return ErrorCode::GroupIdNotFound; }
  bool subscribed_to(const std::string& /*topic*/) const { return false; }  // keeps no offset alive
  std::optional<int64_t> offset_age_starts_ms(int64_t committed_ms) const { return committed_ms; }
  int64_t state_since_ms() const { return created_ms_; }
  size_t bytes() const { return member_bytes_ + subscriptions_.bytes() + stateful_bytes_; }

 private:
  ShareMember& member_or_new(const std::string& member_id, TimeMs now_ms);

  std::string id_;
  const ShareGroupSettings* settings_;
  int64_t created_ms_;
  ShareGroupMetadataValue metadata_ = {.epoch = 1};
  ShareGroupTargetAssignmentMetadataValue target_epoch_ = {.assignment_epoch = 1};
  Members members_;
  Subscriptions subscriptions_;  // of members_
  std::map<std::string, PartitionSet, std::less<>> targets_;
  StatefulPartitions stateful_;
  MemberDeadlines deadlines_;
  std::shared_ptr<ShareStateChange> last_change_;
  uint64_t checked_version_ = 0;
  size_t member_bytes_ = 0;
  size_t stateful_bytes_ = 0;
  bool deleting_ = false;
};

}  // namespace kafka
