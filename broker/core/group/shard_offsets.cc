// Offsets: committed, fetched, deleted, and expired when nobody has needed them for long.
#include <algorithm>
#include <string_view>
#include <tuple>
#include <utility>

#include "broker/base/java_text.h"
#include "broker/core/group/limits.h"
#include "broker/core/group/shard.h"
#include "protocol/saturating.h"

namespace kafka {

namespace {

const OffsetStore::Topics no_topics;

// Whether the client knows GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH as errors of a commit.
bool knows_epoch_errors(const OffsetCommitter& by) {
  return by.reply_to.api_version >= (by.transaction ? 6 : 9);
}

ErrorCode no_such_group(const OffsetCommitRequest& request, const OffsetCommitter& by) {
  if (request.generation_id_or_member_epoch < 0) {
    return ErrorCode::None;  // offsets only: the first commit makes the group
  }
  return knows_epoch_errors(by) ? ErrorCode::GroupIdNotFound : ErrorCode::IllegalGeneration;
}

size_t offsets_in(const OffsetCommitRequest& request) {
  size_t count = 0;
  for (const auto& topic : request.topics) {
    count += topic.partitions.size();
  }
  return count;
}

CommittedOffset committed(const OffsetCommitRequest& request,
                          const OffsetCommitRequest::OffsetCommitRequestTopic& topic,
                          const OffsetCommitRequest::OffsetCommitRequestPartition& partition,
                          TimeMs now_ms) {
  CommittedOffset value;
  value.offset = partition.committed_offset;
  value.leader_epoch = std::max(partition.committed_leader_epoch, -1);
  value.metadata = partition.committed_metadata.value_or("");
  value.commit_timestamp = now_ms.wall;
  value.topic_id = topic.topic_id;
  if (request.retention_time_ms != -1) {  // v2-4: the client decided how long
    value.expire_timestamp = add_sat(now_ms.wall, request.retention_time_ms);
  }
  return value;
}

OffsetFetchResponse::OffsetFetchResponsePartitions fetched(int32_t partition,
                                                           const CommittedOffset* offset,
                                                           ErrorCode error = ErrorCode::None) {
  OffsetFetchResponse::OffsetFetchResponsePartitions result;
  result.partition_index = partition;
  result.error_code = static_cast<int16_t>(error);
  result.committed_offset = -1;
  if (offset != nullptr) {
    result.committed_offset = offset->offset;
    result.committed_leader_epoch = offset->leader_epoch;
    result.metadata = offset->metadata;
  }
  return result;
}

}  // namespace

void GroupShard::commit_offsets(const OffsetCommitRequest& request, OffsetCommitResponse response,
                                const OffsetCommitter& by, TimeMs now_ms, GroupOutput& out) {
  const ErrorCode error = may_commit(request, by, now_ms);
  Decision decision;
  decision.purpose.from = by.from;
  decision.transaction = by.transaction;
  decision.too_large_error = ErrorCode::InvalidCommitOffsetSize;
  decision.records.reserve(error == ErrorCode::None ? offsets_in(request) : 0);
  TopicsOf topics(response, request.topics.size());
  for (const auto& topic : request.topics) {
    auto& answered = topics[topic.name];
    answered.topic_id = topic.topic_id;
    const bool is_deleted = is_of_deleted_topic(topic.topic_id);  // while the request was waiting
    for (const auto& partition : topic.partitions) {
      ErrorCode result = is_deleted ? ErrorCode::UnknownTopicOrPartition : error;
      if (result == ErrorCode::None &&
          utf16_length(partition.committed_metadata.value_or("")) >
              static_cast<size_t>(std::max(settings_.offset_metadata_max_bytes, 0))) {
        result = ErrorCode::OffsetMetadataTooLarge;
      }
      answered.partitions.push_back({partition.partition_index, static_cast<int16_t>(result)});
      if (result == ErrorCode::None) {
        decision.records.emplace_back(
            OffsetRecord{{request.group_id, topic.name, partition.partition_index},
                         committed(request, topic, partition, now_ms)});
      }
    }
  }
  decision.reply = GroupReply{by.reply_to, std::move(response)};
  append(std::move(decision), out);
}

ErrorCode GroupShard::may_commit(const OffsetCommitRequest& request, const OffsetCommitter& by,
                                 TimeMs now_ms) {
  const std::string& member = request.member_id;
  const int32_t generation = request.generation_id_or_member_epoch;
  Entry* group = entry(request.group_id);
  ErrorCode error = ErrorCode::None;
  if (group == nullptr) {
    error = no_such_group(request, by);
  } else if (group->group.classic() == nullptr) {
    error = ErrorCode::GroupIdNotFound;  // unless its kind keeps offsets
    group->group.if_kind([&](const CommitsByEpoch auto& kind) {
      error =
          kind.may_commit(member, generation, by.reply_to.api_version, by.transaction.has_value());
      error = error == ErrorCode::None ? may_commit_partitions(kind, request) : error;
    });
    if (error == ErrorCode::StaleMemberEpoch && !knows_epoch_errors(by)) {
      error = ErrorCode::IllegalGeneration;
    }
  } else if (by.transaction) {
    error = group->group.classic()->may_commit_in_transaction(member, request.group_instance_id,
                                                              generation);
  } else {
    error = group->group.classic()->commit(member, request.group_instance_id, generation, now_ms);
  }
  return error == ErrorCode::None && !has_room(request.group_id, by.from, growth_by(request))
             ? ErrorCode::CoordinatorNotAvailable
             : error;
}

// A member of a HeartbeatGroup may commit with an older epoch what was its own then.
// One other partition fails the whole request.
ErrorCode GroupShard::may_commit_partitions(const CommitsByEpoch auto& group,
                                            const OffsetCommitRequest& request) const {
  for (const auto& topic : request.topics) {
    const TopicImage* known =
        topic.topic_id.is_zero() ? settings_.image().topic(topic.name) : nullptr;
    for (const auto& partition : topic.partitions) {
      const ErrorCode error = group.may_commit(
          request.member_id, request.generation_id_or_member_epoch, topic.name,
          known != nullptr ? known->id : topic.topic_id, partition.partition_index);
      if (error != ErrorCode::None) {
        return error;
      }
    }
  }
  return ErrorCode::None;
}

size_t GroupShard::growth_by(const OffsetCommitRequest& request) const {
  if (!limit().is_exceeded_by(limit().bytes_max() / 2)) {
    return 0;  // far from the bound: not worth a look at each offset
  }
  size_t bytes = 0;
  for (const auto& topic : request.topics) {
    for (const auto& partition : topic.partitions) {
      const size_t metadata = partition.committed_metadata.value_or("").size();
      const CommittedOffset* known =
          offsets_.find(request.group_id, topic.name, partition.partition_index);
      if (known == nullptr) {
        bytes += offset_bytes + metadata;
      } else if (metadata > known->metadata.size()) {
        bytes += metadata - known->metadata.size();
      }
    }
  }
  return bytes;
}

OffsetFetchResponse::OffsetFetchResponseGroup GroupShard::fetch_offsets(
    const OffsetFetchRequest::OffsetFetchRequestGroup& request, bool require_stable) const {
  OffsetFetchResponse::OffsetFetchResponseGroup response;
  response.group_id = request.group_id;
  const AnyGroup* group = find(request.group_id);
  const bool known = group != nullptr && !group->is_dead();
  if (known) {
    group->if_kind([&](const CommitsByEpoch auto& kind) {
      response.error_code =
          static_cast<int16_t>(kind.may_fetch_offsets(request.member_id, request.member_epoch));
    });
  }
  if (response.error_code != 0) {
    return response;
  }
  // A commit on its way, or in an open transaction, makes its partition unstable: the answer may be
  // out of date at once.
  const auto answer = [&](const std::string& topic, int32_t partition,
                          const CommittedOffset* offset) {
    return require_stable && in_flight(request.group_id, topic, partition)
               ? fetched(partition, nullptr, ErrorCode::UnstableOffsetCommit)
               : fetched(partition, offset);
  };
  if (!request.topics) {
    for (const auto& [name, partitions] : known ? offsets_.of(request.group_id) : no_topics) {
      auto& answered = response.topics.emplace_back();
      answered.name = name;
      for (const auto& [partition, offset] : partitions) {
        if (!is_of_deleted_topic(offset.topic_id)) {
          answered.partitions.push_back(answer(name, partition, &offset));
        }
      }
      if (answered.partitions.empty()) {
        response.topics.pop_back();
      }
    }
    return response;
  }
  for (const auto& topic : *request.topics) {
    auto& answered = response.topics.emplace_back();
    answered.name = topic.name;
    answered.topic_id = topic.topic_id;
    for (const int32_t partition : topic.partition_indexes) {
      const CommittedOffset* offset =
          known ? offsets_.find(request.group_id, topic.name, partition) : nullptr;
      // The tombstones of a deleted topic may not be stored yet.
      if (offset != nullptr && is_of_deleted_topic(offset->topic_id)) {
        offset = nullptr;
      }
      answered.partitions.push_back(answer(topic.name, partition, offset));
    }
  }
  return response;
}

bool GroupShard::is_committing(std::string_view group_id) const {
  return std::ranges::any_of(under_way(), [&](const auto& decision) {
    const auto* offset = std::get_if<OffsetRecord>(&decision.second.records->front());
    return offset != nullptr && offset->value && offset->key.group == group_id;
  });
}

bool GroupShard::in_flight(std::string_view group, std::string_view topic,
                           int32_t partition) const {
  if (pending_offsets_.contains(group, topic, partition)) {
    return true;
  }
  for (const auto& [token, decision] : under_way()) {
    for (const GroupRecord& record : *decision.records) {
      const auto* offset = std::get_if<OffsetRecord>(&record);
      if (offset != nullptr && offset->key.group == group && offset->key.topic == topic &&
          offset->key.partition == partition) {
        return true;
      }
    }
  }
  return false;
}

GroupShard::Decision GroupShard::delete_offsets(const OffsetDeleteRequest& request,
                                                OffsetDeleteResponse response,
                                                const ReplyTo& reply_to) const {
  const AnyGroup* group = find(request.group_id);
  const ErrorCode error =
      group == nullptr ? ErrorCode::GroupIdNotFound : group->may_delete_offsets();
  if (error != ErrorCode::None) {
    response.error_code = static_cast<int16_t>(error);
    response.topics.clear();
    return {.reply = GroupReply{reply_to, std::move(response)}};
  }
  Decision decision;
  TopicsOf topics(response, request.topics.size());
  for (const auto& topic : request.topics) {
    const bool in_use = group->subscribed_to(topic.name);
    auto& answered = topics[topic.name];
    for (const auto& partition : topic.partitions) {
      const ErrorCode result = in_use ? ErrorCode::GroupSubscribedToTopic : ErrorCode::None;
      answered.partitions.push_back({partition.partition_index, static_cast<int16_t>(result)});
      if (!in_use &&
          (offsets_.find(request.group_id, topic.name, partition.partition_index) != nullptr ||
           in_flight(request.group_id, topic.name, partition.partition_index))) {
        decision.records.push_back(
            offset_tombstone(request.group_id, topic.name, partition.partition_index));
      }
    }
  }
  decision.reply = GroupReply{reply_to, std::move(response)};
  return decision;
}

// ---- offsets of deleted topics

bool GroupShard::is_of_deleted_topic(const Uuid& topic_id) const {
  return !topic_id.is_zero() && settings_.image().topic(topic_id) == nullptr;
}

// Visits the stored offsets, those of open transactions, and those on their way to the log.
void GroupShard::for_each_offset(auto&& visit) const {
  for (const auto& [group, by_topic] : offsets_.all()) {
    for (const auto& [topic, partitions] : by_topic) {
      for (const auto& [partition, offset] : partitions) {
        visit(group, topic, partition, offset);
      }
    }
  }
  pending_offsets_.for_each([&](const OffsetCommitKey& key, const CommittedOffset& offset) {
    visit(key.group, key.topic, key.partition, offset);
  });
  for (const auto& [token, decision] : under_way()) {
    for (const GroupRecord& record : *decision.records) {
      if (const auto* offset = std::get_if<OffsetRecord>(&record); offset && offset->value) {
        visit(offset->key.group, offset->key.topic, offset->key.partition, *offset->value);
      }
    }
  }
}

// The metadata tells which topic ids are gone, so this also finds what a loading shard has missed.
// Only an offset without a topic id needs `topics`.
void GroupShard::topics_deleted(const std::vector<DeletedTopicId>& topics, GroupOutput& out) {
  std::set<std::string_view> names;
  for (const DeletedTopicId& topic : topics) {
    names.insert(topic.name);
  }
  const auto is_stale = [&](std::string_view topic, const CommittedOffset& offset) {
    return offset.topic_id.is_zero() ? names.contains(topic) : is_of_deleted_topic(offset.topic_id);
  };
  std::set<std::tuple<std::string_view, std::string_view, int32_t>> keys;
  for_each_offset([&](const auto& group, const auto& topic, int32_t index, const auto& offset) {
    if (is_stale(topic, offset)) {
      keys.emplace(group, topic, index);
    }
  });
  if (keys.empty()) {
    return;
  }
  // A tombstone would also remove a commit for a new topic of the same name.
  for_each_offset([&](const auto& group, const auto& topic, int32_t index, const auto& offset) {
    if (!is_stale(topic, offset)) {
      keys.erase({group, topic, index});
    }
  });
  Decision decision{.purpose = {.follows_deletion = true}, .is_divisible = true};
  for (const auto& [group, topic, index] : keys) {
    decision.records.push_back(offset_tombstone(std::string(group), std::string(topic), index));
  }
  append(std::move(decision), out);
}

// ---- expiry

// Every offsets.retention.check.interval.ms. A group that is empty of members and offsets goes too.
void GroupShard::expire_offsets(TimeMs now_ms, GroupOutput& out) {
  std::vector<GroupRecord> tombstones;
  std::vector<std::string> deleting;
  for (auto& [id, entry] : groups_) {
    const bool nothing_left = expired_offsets_of(entry.group, now_ms, tombstones);
    if (nothing_left && entry.group.is_empty() && entry.group.keeps_offsets() && !is_deciding(id)) {
      std::ranges::move(entry.group.tombstones(), std::back_inserter(tombstones));
      entry.group.begin_deletion(now_ms);
      deleting.push_back(id);
    }
  }
  append_tombstones(std::move(tombstones), std::move(deleting), out);
}

// Adds tombstones for what expired; true when the group then has no offset left.
bool GroupShard::expired_offsets_of(const AnyGroup& group, TimeMs now_ms,
                                    std::vector<GroupRecord>& tombstones) const {
  bool nothing_left = pending_offsets_.of(group.id()).empty();
  for (const auto& [topic, partitions] : offsets_.of(group.id())) {
    const bool in_use = group.subscribed_to(topic);
    for (const auto& [partition, offset] : partitions) {
      const auto from_ms = group.offset_age_starts_ms(offset.commit_timestamp);
      const bool old = from_ms && (offset.expire_timestamp != -1
                                       ? now_ms.wall >= offset.expire_timestamp
                                       : now_ms.wall - *from_ms >= settings_.offsets_retention_ms);
      if (old && !in_use && !in_flight(group.id(), topic, partition)) {
        tombstones.push_back(offset_tombstone(group.id(), topic, partition));
      } else {
        nothing_left = false;
      }
    }
  }
  return nothing_left;
}

void GroupShard::append_tombstones(std::vector<GroupRecord> tombstones,
                                   std::vector<std::string> deleting, GroupOutput& out) {
  append({.records = std::move(tombstones),
          .purpose = {.deleting = std::move(deleting)},
          .is_divisible = true},
         out);
}

}  // namespace kafka
