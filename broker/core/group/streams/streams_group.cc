// What the log's records do to a streams group, and the records that remove members.
#include "broker/core/group/streams/streams_group.h"

#include <utility>

#include "broker/core/group/limits.h"

namespace kafka {

size_t bytes_of(const StreamsGroupMemberMetadataValue& metadata) {
  size_t bytes = member_bytes + metadata.client_id.size() + metadata.process_id.size() +
                 metadata.rack_id.value_or("").size() +
                 2 * metadata.instance_id.value_or("").size() +
                 (metadata.user_endpoint ? metadata.user_endpoint->host.size() : 0);
  for (const auto& tag : metadata.client_tags) {
    bytes += sizeof tag + tag.key.size() + tag.value.size();
  }
  return bytes;
}

// A task of a target is soon assigned, too, and has an entry in owners_.
size_t bytes_of(const TaskSet& target, std::string_view member_id) {
  size_t bytes = 0;
  for (const StreamsTask& task : target) {
    bytes += task_bytes + 3 * task.subtopology.size() + member_id.size();
  }
  return bytes;
}

StreamsGroup::StreamsGroup(std::string id, const StreamsGroupSettings& settings, TimeMs now_ms)
    : id_(std::move(id)), settings_(&settings), created_ms_(now_ms.wall) {}

// ---- records

void StreamsGroup::apply(const StreamsEpochRecord& record, TimeMs /*now_ms*/) {
  metadata_ = record.value.value_or(metadata_);
}

void StreamsGroup::apply(const TopologyRecord& record, TimeMs /*now_ms*/) {
  bytes_ -= topology_ ? topology_bytes(*topology_) : 0;
  topology_ = record.value;
  readers_.clear();
  if (!topology_) {
    return;
  }
  bytes_ += topology_bytes(*topology_);
  for (const Subtopology& subtopology : topology_->subtopologies) {
    for (const std::string& topic : inputs_of(subtopology)) {
      readers_[topic] = subtopology.subtopology_id;
    }
  }
}

void StreamsGroup::apply(const StreamsMemberRecord& record, TimeMs now_ms) {
  const std::string& id = record.key.member_id;
  StreamsMember& member = member_or_new(id, now_ms);
  bytes_ -= bytes_of(member.metadata);
  members_with_endpoint_ -= member.metadata.user_endpoint ? 1 : 0;
  if (static_member(member.metadata.instance_id) == &member) {
    static_members_.erase(*member.metadata.instance_id);
  }
  if (record.value) {
    member.metadata = *record.value;
    if (member.metadata.instance_id) {
      static_members_[*member.metadata.instance_id] = id;
    }
    members_with_endpoint_ += member.metadata.user_endpoint ? 1 : 0;
    bytes_ += bytes_of(member.metadata);
    return watch_revocation(member, now_ms);
  }
  set_tasks(member, {});
  bytes_ -= 4 * id.size();
  bytes_ -= offsets_of(id).bytes();
  reported_offsets_.erase(id);
  deadlines_.remove(id);
  members_.erase(id);
  if (members_.empty()) {
    memory_.shutdown_by.clear();  // the application may start again
  }
}

void StreamsGroup::apply(const StreamsTargetEpochRecord& record, TimeMs /*now_ms*/) {
  target_metadata_ = record.value.value_or(target_metadata_);
}

void StreamsGroup::apply(const TargetTasksRecord& record, TimeMs /*now_ms*/) {
  const std::string& id = record.key.member_id;
  if (const auto last = targets_.extract(id)) {
    bytes_ -= bytes_of(last.mapped(), id);
  }
  if (const auto& lists = record.value) {
    targets_[id] = to_task_set(lists->active_tasks, lists->standby_tasks, lists->warmup_tasks);
    bytes_ += bytes_of(targets_[id], id);
  }
}

void StreamsGroup::apply(const CurrentTasksRecord& record, TimeMs now_ms) {
  const std::string& id = record.key.member_id;
  if (!record.value && !members_.contains(id)) {
    return;
  }
  StreamsMember& member = member_or_new(id, now_ms);
  set_tasks(member, record.value.value_or(StreamsMember().assignment()));
  watch_revocation(member, now_ms);
}

// In a compacted log, the member's tasks may come before the record with its rebalance timeout.
void StreamsGroup::watch_revocation(const StreamsMember& member, TimeMs now_ms) {
  const int32_t timeout_ms = member.metadata.rebalance_timeout_ms;
  if (!member.revoking.empty() && timeout_ms != -1) {
    deadlines_.expect_revocation(member.id, member.epoch, timeout_ms, now_ms);
  } else {
    deadlines_.action_done(member.id);
  }
}

StreamsMember& StreamsGroup::member_or_new(const std::string& member_id, TimeMs now_ms) {
  const auto [at, is_new] = members_.try_emplace(member_id, StreamsMember{member_id});
  if (is_new) {
    bytes_ += bytes_of(at->second.metadata) + 4 * member_id.size();
    deadlines_.add(member_id, settings_->session_timeout_ms, now_ms);
  }
  return at->second;
}

void StreamsGroup::set_tasks(StreamsMember& member,
                             const StreamsGroupCurrentMemberAssignmentValue& value) {
  for (const OwnedTasks* owned : {&member.assigned, &member.revoking}) {
    for (const auto& [task, since] : *owned) {
      std::set<std::string>& owners = owners_[task];
      owners.erase(member.id);
      if (owners.empty()) {
        owners_.erase(task);
      }
    }
  }
  member.set_assignment(value);
  for (const OwnedTasks* owned : {&member.assigned, &member.revoking}) {
    for (const auto& [task, since] : *owned) {
      owners_[task].insert(member.id);
    }
  }
}

// ---- removals. Apache Kafka's coordinator refuses to load them in another order.

void StreamsGroup::add_removal(const std::string& member_id,
                               std::vector<GroupRecord>& records) const {
  records.emplace_back(CurrentTasksRecord{{id_, member_id}, {}});
  records.emplace_back(TargetTasksRecord{{id_, member_id}, {}});
  records.emplace_back(StreamsMemberRecord{{id_, member_id}, {}});
}

std::vector<GroupRecord> StreamsGroup::replacement_of(const std::string& member_id,
                                                      const StreamsMember& successor) const {
  const TaskSet* target = target_of(member_id);
  std::vector<GroupRecord> records;
  add_removal(member_id, records);
  records.emplace_back(StreamsMemberRecord{{id_, successor.id}, successor.metadata});
  records.emplace_back(TargetTasksRecord{
      {id_, successor.id},
      task_lists<TargetTasksRecord::Value>(target != nullptr ? *target : TaskSet())});
  records.emplace_back(CurrentTasksRecord{{id_, successor.id}, successor.assignment()});
  return records;
}

std::vector<GroupRecord> StreamsGroup::removal_of(
    const std::vector<std::string>& member_ids) const {
  std::vector<GroupRecord> records;
  for (const std::string& member_id : member_ids) {
    add_removal(member_id, records);
  }
  StreamsEpochRecord next{{id_}, metadata_};
  next.value->epoch += 1;
  records.emplace_back(std::move(next));
  if (member_ids.size() == members_.size()) {
    // Nothing is left to assign, and the next member need not wait for the assignment interval.
    records.emplace_back(StreamsTargetEpochRecord{{id_}, {{metadata_.epoch + 1, 0}}});
  }
  return records;
}

std::vector<GroupRecord> StreamsGroup::tombstones() const {
  std::vector<GroupRecord> records;
  for (const auto& [member_id, member] : members_) {
    add_removal(member_id, records);
  }
  records.emplace_back(StreamsTargetEpochRecord{{id_}, {}});
  records.emplace_back(TopologyRecord{{id_}, {}});
  records.emplace_back(StreamsEpochRecord{{id_}, {}});
  return records;
}

// ---- what the log does not know

int32_t StreamsGroup::session_timeout_ms(std::string_view /*member_id*/,
                                         const MetadataImage& image) const {
  return settings_->of_group(image, id_).session_timeout_ms;
}

void StreamsGroup::remember(StreamsMemory memory) {
  memory_ = std::move(memory);
  if (members_.empty()) {
    memory_.shutdown_by.clear();
  }
}

void StreamsGroup::remember(ReportedOffsets reported) {
  ReportedOffsets& known = reported_offsets_[reported.member_id];
  bytes_ -= known.bytes();
  known = std::move(reported);
  bytes_ += known.bytes();
}

ReportedOffsets StreamsGroup::offsets_of(const std::string& member_id) const {
  const auto found = reported_offsets_.find(member_id);
  return found != reported_offsets_.end() ? found->second : ReportedOffsets{member_id};
}

void StreamsGroup::creation_failed(const std::string& topic, const std::string& why,
                                   int64_t retry_at_ms) {
  CreationError& error = creation_errors_[topic];
  bytes_ -= error.why.size();
  error = {why.substr(0, status_bytes_max), retry_at_ms};
  bytes_ += error.why.size();
}

const std::string* StreamsGroup::creation_error(const std::string& topic, int64_t now_ms) const {
  const auto found = creation_errors_.find(topic);
  return found != creation_errors_.end() && now_ms < found->second.retry_at_ms ? &found->second.why
                                                                               : nullptr;
}

}  // namespace kafka
