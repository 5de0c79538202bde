// What others may ask about a consumer group.
#include <algorithm>
#include <utility>

#include "broker/core/group/consumer/consumer_group.h"

namespace kafka {

namespace {

constexpr int8_t classic_member = 0;  // ConsumerGroupDescribe: member_type
constexpr int8_t consumer_member = 1;

// Topics that were deleted are left out.
ConsumerGroupDescribeResponse::Assignment with_names(const auto& partitions,
                                                     const MetadataImage& image) {
  ConsumerGroupDescribeResponse::Assignment assignment;
  fill_with(assignment.topic_partitions, partitions);
  std::erase_if(assignment.topic_partitions, [&](auto& topic) {
    const TopicImage* found = image.topic(topic.topic_id);
    topic.topic_name = found == nullptr ? "" : found->name;
    return found == nullptr;
  });
  return assignment;
}

ErrorCode wrong_epoch(const ConsumerMember& member) {
  return member.is_classic() ? ErrorCode::IllegalGeneration : ErrorCode::StaleMemberEpoch;
}

}  // namespace

std::string_view ConsumerGroup::state_name() const {
  if (deleting_) {
    return "Dead";
  }
  if (members_.empty()) {
    return "Empty";
  }
  if (epoch_ > assignment_epoch_) {
    return "Assigning";
  }
  const bool reconciled = std::ranges::all_of(members_, [&](const auto& entry) {
    return entry.second.is_reconciled_to(assignment_epoch_);
  });
  return reconciled ? "Stable" : "Reconciling";
}

const ConsumerMember* ConsumerGroup::member(std::string_view member_id) const {
  const auto found = members_.find(member_id);
  return found == members_.end() ? nullptr : &found->second;
}

const ConsumerMember* ConsumerGroup::static_member(
    const std::optional<std::string>& instance_id) const {
  const auto found = instance_id ? static_members_.find(*instance_id) : static_members_.end();
  return found == static_members_.end() ? nullptr : member(found->second);
}

const PartitionSet* ConsumerGroup::target_of(std::string_view member_id) const {
  const auto found = targets_.find(member_id);
  return found == targets_.end() ? nullptr : &found->second;
}

bool ConsumerGroup::is_free(const Uuid& topic, int32_t partition) const {
  const auto owners = owners_.find(topic);
  return owners == owners_.end() || !owners->second.contains(partition);
}

std::string preferred_assignor(const std::vector<const ConsumerMember*>& members,
                               const ConsumerGroupSettings& settings) {
  // In a tie, the first of the configured assignors wins (KAFKA-21566).
  return *std::ranges::max_element(settings.assignors, {}, [&](const std::string& assignor) {
    return std::ranges::count_if(members, [&](const ConsumerMember* member) {
      return member->metadata.server_assignor == assignor;
    });
  });
}

ConsumerGroupDescribeResponse::DescribedGroup ConsumerGroup::describe(
    const MetadataImage& image) const {
  ConsumerGroupDescribeResponse::DescribedGroup described;
  described.group_id = id_;
  described.group_state = state_name();
  described.group_epoch = epoch_;
  described.assignment_epoch = assignment_epoch_;
  std::vector<const ConsumerMember*> everybody;
  for (const auto& [member_id, member] : members_) {
    everybody.push_back(&member);
    auto& shown = described.members.emplace_back();
    shown.member_id = member_id;
    shown.instance_id = member.metadata.instance_id;
    shown.rack_id = member.metadata.rack_id;
    shown.member_epoch = member.epoch;
    shown.client_id = member.metadata.client_id;
    shown.client_host = member.metadata.client_host;
    shown.subscribed_topic_names = member.metadata.subscribed_topic_names;
    shown.subscribed_topic_regex = member.metadata.subscribed_topic_regex;
    OwnedPartitions held = member.assigned;  // until it confirms that it gave them up
    for (const auto& [topic, partitions] : member.revoking) {
      held[topic].insert(partitions.begin(), partitions.end());
    }
    shown.assignment = with_names(held, image);
    const PartitionSet* target = target_of(member_id);
    shown.target_assignment = with_names(target ? *target : PartitionSet{}, image);
    shown.member_type = member.is_classic() ? classic_member : consumer_member;
  }
  described.assignor_name = preferred_assignor(everybody, *settings_);
  return described;
}

// In the order in which Apache Kafka removes a group: its epoch last.
std::vector<GroupRecord> ConsumerGroup::tombstones() const {
  std::vector<GroupRecord> records;
  for (const auto& [member_id, member] : members_) {
    records.emplace_back(CurrentAssignmentRecord{{id_, member_id}, {}});
  }
  for (const auto& [member_id, target] : targets_) {
    records.emplace_back(TargetAssignmentRecord{{id_, member_id}, {}});
  }
  records.emplace_back(TargetEpochRecord{{id_}, {}});
  for (const auto& [member_id, member] : members_) {
    records.emplace_back(MemberRecord{{id_, member_id}, {}});
  }
  if (has_partition_metadata_) {
    records.emplace_back(PartitionMetadataRecord{{id_}, {}});
  }
  for (const auto& [pattern, resolved] : patterns_) {
    records.emplace_back(PatternRecord{{id_, pattern}, {}});
  }
  records.emplace_back(GroupEpochRecord{{id_}, {}});
  return records;
}

// ---- offsets

ErrorCode ConsumerGroup::may_fetch_offsets(const std::optional<std::string>& member_id,
                                           int32_t epoch) const {
  if (!member_id && epoch < 0) {  // an administrator
    return ErrorCode::None;
  }
  const ConsumerMember* asking = member(member_id.value_or(""));
  if (asking == nullptr) {
    return ErrorCode::UnknownMemberId;
  }
  return asking->epoch == epoch ? ErrorCode::None : wrong_epoch(*asking);
}

ErrorCode ConsumerGroup::may_commit(std::string_view member_id, int32_t epoch, int16_t api_version,
                                    bool in_transaction) const {
  // An administrator, a consumer without a subscription, or a producer that names no member.
  if (epoch < 0 && (members_.empty() || (in_transaction && member_id.empty()))) {
    return ErrorCode::None;
  }
  const ConsumerMember* committing = member(member_id);
  if (committing == nullptr) {
    return ErrorCode::UnknownMemberId;
  }
  if (!committing->is_classic() && !in_transaction &&
      api_version < 9) {  // older versions have no place for its epoch
    return ErrorCode::UnsupportedVersion;
  }
  return epoch > committing->epoch ? wrong_epoch(*committing) : ErrorCode::None;
}

ErrorCode ConsumerGroup::may_commit(std::string_view member_id, int32_t epoch,
                                    std::string_view /*topic_name*/, const Uuid& topic,
                                    int32_t partition) const {
  const ConsumerMember* committing = member(member_id);
  if (committing == nullptr || committing->epoch == epoch) {
    return ErrorCode::None;
  }
  auto since = epoch_of(committing->assigned, topic, partition);
  since = since ? since : epoch_of(committing->revoking, topic, partition);
  return since && *since <= epoch ? ErrorCode::None : wrong_epoch(*committing);
}

// ---- what all kinds of groups are asked

ErrorCode ConsumerGroup::may_delete() const {
  if (deleting_) {
    return ErrorCode::GroupIdNotFound;
  }
  return members_.empty() ? ErrorCode::None : ErrorCode::NonEmptyGroup;
}

ErrorCode ConsumerGroup::may_delete_offsets() const {
  return deleting_ ? ErrorCode::GroupIdNotFound : ErrorCode::None;
}

bool ConsumerGroup::subscribed_to(const std::string& topic) const {
  return subscriptions_.has_topic(topic) || std::ranges::any_of(patterns_, [&](const auto& entry) {
           const auto& [pattern, resolved] = entry;
           return subscriptions_.has_pattern(pattern) &&
                  std::ranges::count(resolved.topics, topic) > 0;
         });
}

std::optional<int64_t> ConsumerGroup::offset_age_starts_ms(int64_t commit_timestamp_ms) const {
  return commit_timestamp_ms;
}

}  // namespace kafka
