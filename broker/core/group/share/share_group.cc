#include "broker/core/group/share/share_group.h"

#include "broker/core/group/limits.h"

namespace kafka {

namespace {

constexpr size_t share_partition_bytes = 100;  // it is in two sets at most

}  // namespace

size_t ShareMember::bytes() const {
  size_t bytes = member_bytes + metadata.client_id.size() + metadata.rack_id.value_or("").size() +
                 count_of(assigned) * share_partition_bytes;
  for (const std::string& topic : metadata.subscribed_topic_names) {
    bytes += sizeof topic + topic.size();
  }
  return bytes;
}

// ---- records

void ShareGroup::apply(const ShareEpochRecord& record, TimeMs /*now_ms*/) {
  metadata_ = record.value.value_or(metadata_);
}

void ShareGroup::apply(const ShareMemberRecord& record, TimeMs now_ms) {
  ShareMember& member = member_or_new(record.key.member_id, now_ms);
  member_bytes_ -= member.bytes();
  subscriptions_.remove(member.metadata.subscribed_topic_names);
  if (record.value) {
    member.metadata = *record.value;
    subscriptions_.add(member.metadata.subscribed_topic_names);
    member_bytes_ += member.bytes();
  } else {
    members_.erase(record.key.member_id);
    deadlines_.remove(record.key.member_id);
  }
}

void ShareGroup::apply(const ShareTargetEpochRecord& record, TimeMs /*now_ms*/) {
  target_epoch_ = record.value.value_or(target_epoch_);
}

void ShareGroup::apply(const ShareTargetRecord& record, TimeMs /*now_ms*/) {
  if (record.value) {
    targets_[record.key.member_id] = to_partition_set(record.value->topic_partitions);
  } else {
    targets_.erase(record.key.member_id);
  }
}

void ShareGroup::apply(const ShareAssignmentRecord& record, TimeMs now_ms) {
  if (!record.value) {
    return;  // the member's own tombstone follows
  }
  ShareMember& member = member_or_new(record.key.member_id, now_ms);
  member_bytes_ -= member.bytes();
  member.epoch = record.value->member_epoch;
  member.previous_epoch = record.value->previous_member_epoch;
  member.assigned = to_partition_set(record.value->assigned_partitions);
  member_bytes_ += member.bytes();
}

void ShareGroup::apply(const SharePartitionsRecord& record, TimeMs /*now_ms*/) {
  stateful_ = record.value ? StatefulPartitions::of(*record.value) : StatefulPartitions();
  stateful_bytes_ =
      (count_of(stateful_.initializing) + count_of(stateful_.initialized)) * share_state_bytes(id_);
}

ShareMember& ShareGroup::member_or_new(const std::string& member_id, TimeMs now_ms) {
  const auto [at, is_new] = members_.try_emplace(member_id);
  if (is_new) {
    member_bytes_ += at->second.bytes();
    deadlines_.add(member_id, settings_->session_timeout_ms, now_ms);
  }
  return at->second;
}

// Apache Kafka reads tombstones only in this order.
void ShareGroup::add_tombstones_of(const std::string& member_id,
                                   std::vector<GroupRecord>& records) const {
  records.emplace_back(ShareAssignmentRecord{{id_, member_id}, {}});
  records.emplace_back(ShareTargetRecord{{id_, member_id}, {}});
  records.emplace_back(ShareMemberRecord{{id_, member_id}, {}});
}

std::vector<GroupRecord> ShareGroup::tombstones() const {
  std::vector<GroupRecord> records;
  for (const auto& [member_id, member] : members_) {
    add_tombstones_of(member_id, records);
  }
  records.emplace_back(ShareTargetEpochRecord{{id_}, {}});
  records.emplace_back(SharePartitionsRecord{{id_}, {}});
  records.emplace_back(ShareEpochRecord{{id_}, {}});
  return records;
}

// ---- questions

const PartitionSet* ShareGroup::target_of(std::string_view member_id) const {
  const auto found = targets_.find(member_id);
  return found == targets_.end() ? nullptr : &found->second;
}

std::string_view ShareGroup::state_name() const {
  return deleting_ ? "Dead" : members_.empty() ? "Empty" : "Stable";
}

ErrorCode ShareGroup::may_delete() const {
  return deleting_          ? ErrorCode::GroupIdNotFound
         : members_.empty() ? ErrorCode::None
                            : ErrorCode::NonEmptyGroup;
}

ShareGroup::Description ShareGroup::describe(const MetadataImage& image) const {
  Description group{.group_id = id_,
                    .group_state = std::string(state_name()),
                    .group_epoch = epoch(),
                    .assignment_epoch = assignment_epoch(),
                    .assignor_name = "simple"};
  for (const auto& [member_id, member] : members_) {
    const auto& said = member.metadata;
    group.members.push_back({member_id, said.rack_id, member.epoch, said.client_id,
                             said.client_host, said.subscribed_topic_names});
    for (const auto& [topic_id, partitions] : member.assigned) {
      if (const TopicImage* topic = image.topic(topic_id)) {
        group.members.back().assignment.topic_partitions.push_back(
            {topic_id, topic->name, {partitions.begin(), partitions.end()}});
      }
    }
  }
  return group;
}

}  // namespace kafka
