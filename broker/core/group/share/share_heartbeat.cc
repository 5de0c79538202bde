#include "broker/core/group/share/share_heartbeat.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/group/consumer/topics.h"
#include "broker/core/group/epochs.h"
#include "broker/core/group/limits.h"
#include "broker/core/group/share/simple_assignor.h"

namespace kafka {

namespace {

std::set<Uuid> subscribed_ids(const ShareMember& member, const MetadataImage& image) {
  std::set<Uuid> ids;
  for (const std::string& name : member.metadata.subscribed_topic_names) {
    if (const TopicImage* topic = image.topic(name)) {
      ids.insert(topic->id);
    }
  }
  return ids;
}

std::set<std::string> topics_without(const ShareGroup& group,
                                     const std::set<std::string>& left_out) {
  Subscriptions others = group.subscriptions();
  for (const std::string& id : left_out) {
    if (const auto member = group.members().find(id); member != group.members().end()) {
      others.remove(member->second.metadata.subscribed_topic_names);
    }
  }
  return others.topics();
}

bool has_all_of(const PartitionSet& set, const TopicImage& topic) {
  const auto found = set.find(topic.id);
  return found != set.end() && !found->second.empty() && *found->second.begin() == 0 &&
         *found->second.rbegin() + 1 == std::ssize(topic.partitions) &&
         found->second.size() == topic.partitions.size();
}

// The four steps, each on the outcome of those before it.
class ShareMemberChange {
 public:
  ShareMemberChange(const ShareGroup& group, const ShareHeartbeat& heartbeat, ShareMember member)
      : group_(group), heartbeat_(heartbeat), member_(std::move(member)) {}

  ShareDecision decide() {
    const bool resubscribed = update_subscription();
    if (resubscribed || group_.must_check(heartbeat_.topics_version) ||
        !group_.stateful().initializing.empty()) {
      look_at_topics(resubscribed);
    }
    retarget();
    const bool reassigned =
        (group_epoch_ != group_.epoch() || member_.epoch != target_epoch_) && take_target();
    decision_.response = {.member_id = id_,
                          .member_epoch = member_.epoch,
                          .heartbeat_interval_ms = heartbeat_.settings.heartbeat_interval_ms};
    // With an older epoch, the member has missed the answer that had its assignment.
    const ShareGroupHeartbeatRequest& request = heartbeat_.request;
    if (reassigned || request.subscribed_topic_names || request.member_epoch != epoch_before_) {
      fill_with(decision_.response.assignment.emplace().topic_partitions, member_.assigned);
    }
    return std::move(decision_);
  }

 private:
  const StatefulPartitions& stateful() const { return stateful_ ? *stateful_ : group_.stateful(); }
  StatefulPartitions& stateful_to_change() {
    return stateful_ ? *stateful_ : stateful_.emplace(group_.stateful());
  }

  bool update_subscription() {
    const ShareGroupHeartbeatRequest& request = heartbeat_.request;
    const auto& before = member_.metadata.subscribed_topic_names;
    const auto& named = request.subscribed_topic_names ? *request.subscribed_topic_names : before;
    const std::set<std::string> topics(named.begin(), named.end());
    const bool changed = topics != std::set(before.begin(), before.end());
    ShareGroupMemberMetadataValue metadata{
        request.rack_id ? request.rack_id : member_.metadata.rack_id, heartbeat_.client_id,
        heartbeat_.client_host, changed ? std::vector(topics.begin(), topics.end()) : before};
    if (metadata != member_.metadata) {
      member_.metadata = metadata;
      decision_.records.emplace_back(ShareMemberRecord{{group_.id(), id_}, std::move(metadata)});
    }
    return changed;
  }

  void look_at_topics(bool resubscribed) {
    std::set<std::string> topics = topics_without(group_, {id_});
    const auto& own = member_.metadata.subscribed_topic_names;
    topics.insert(own.begin(), own.end());
    const bool awaits_change = !stateful().initializing.empty() || !stateful().deleting.empty();
    if (awaits_change && group_.last_change() != nullptr && group_.last_change()->is_over) {
      stateful_to_change().complete(*group_.last_change());
    }
    const int64_t hash = heartbeat_.hashes.of(topics, heartbeat_.image);
    if (resubscribed || hash != group_.metadata_hash() ||
        (group_epoch_ <= target_epoch_ && any_is_unassigned(topics))) {
      group_epoch_ += 1;
      decision_.records.emplace_back(ShareEpochRecord{{group_.id()}, {{group_epoch_, hash}}});
    }
    initialize_new_partitions(topics);
    if (stateful_ && *stateful_ != group_.stateful()) {
      decision_.records.emplace_back(stateful_->record(group_.id(), heartbeat_.image));
    }
  }

  bool any_is_unassigned(const std::set<std::string>& topics) const {
    if (stateful().initialized.empty()) {
      return false;
    }
    PartitionSet assigned;
    for (const auto& [id, member] : group_.members()) {
      if (const PartitionSet* target = group_.target_of(id)) {
        for (const auto& [topic, partitions] : *target) {
          assigned[topic].insert(partitions.begin(), partitions.end());
        }
      }
    }
    return std::ranges::any_of(stateful().initialized, [&](const auto& ready) {
      const TopicImage* topic = heartbeat_.image.topic(ready.first);
      return topic != nullptr && topics.contains(topic->name) &&
             assigned[topic->id] != ready.second;
    });
  }

  // Its partitions have state, or the share coordinators are making it.
  bool is_taken_care_of(const TopicImage& topic) const {
    return has_all_of(stateful().initialized, topic) ||
           (group_.is_changing_state() && has_all_of(stateful().initializing, topic));
  }

  void initialize_new_partitions(const std::set<std::string>& topics) {
    ShareStateChange change{.group_id = group_.id(), .state_epoch = group_epoch_};
    for (const std::string& name : topics) {
      const TopicImage* topic = heartbeat_.image.topic(name);
      if (topic != nullptr && !is_taken_care_of(*topic)) {
        change.add_all_of(*topic);
      }
    }
    std::erase_if(change.items, [&](const auto& item) {
      return contains(stateful().initialized, item.first.topic_id, item.first.partition);
    });
    if (change.items.empty()) {
      return;
    }
    // share.auto.offset.reset is for new topics. With `latest`, it would skip the first records of
    // a partition that was added to a topic that the group already reads.
    for (auto& [partition, item] : change.items) {
      item.start_offset = stateful().initialized.contains(partition.topic_id) ? 0 : no_offset;
    }
    stateful_to_change().begin(change);
    if (!group_.is_changing_state()) {
      decision_.change = std::make_shared<ShareStateChange>(std::move(change));
    }
  }

  void retarget() {
    const int64_t wall_ms = heartbeat_.now_ms.wall;
    if (group_epoch_ <= target_epoch_ ||
        !assignment_interval_is_over(group_.assignment_timestamp(),
                                     heartbeat_.settings.assignment_interval_ms, wall_ms)) {
      return;
    }
    std::map<std::string, const ShareMember*> everybody{{id_, &member_}};
    for (const auto& [id, member] : group_.members()) {
      everybody.emplace(id, &member);
    }
    std::vector<ShareSubscriber> subscribers;
    for (const auto& [id, member] : everybody) {
      subscribers.push_back({subscribed_ids(*member, heartbeat_.image), group_.target_of(id)});
    }
    targets_ = assign_shares(subscribers, stateful().initialized);
    for (const PartitionSet* target = targets_.data(); const auto& [id, member] : everybody) {
      if (group_.target_of(id) == nullptr || *group_.target_of(id) != *target) {
        ShareTargetRecord record{{group_.id(), id}, {}};
        fill_with(record.value.emplace().topic_partitions, *target);
        decision_.records.emplace_back(std::move(record));
      }
      own_target_ = member == &member_ ? target : own_target_;
      ++target;
    }
    target_epoch_ = group_epoch_;
    decision_.records.emplace_back(
        ShareTargetEpochRecord{{group_.id()}, {{target_epoch_, wall_ms}}});
  }

  // True if the member has other partitions now.
  bool take_target() {
    PartitionSet assigned = own_target_ != nullptr ? *own_target_ : PartitionSet();
    const std::set<Uuid> subscribed = subscribed_ids(member_, heartbeat_.image);
    std::erase_if(assigned, [&](const auto& topic) { return !subscribed.contains(topic.first); });
    if (member_.epoch != target_epoch_) {
      member_.previous_epoch = std::exchange(member_.epoch, target_epoch_);
    } else if (assigned == member_.assigned) {
      return false;
    }
    ShareAssignmentRecord record{{group_.id(), id_}, {{member_.epoch, member_.previous_epoch}}};
    fill_with(record.value->assigned_partitions, assigned);
    decision_.records.emplace_back(std::move(record));
    return std::exchange(member_.assigned, assigned) != assigned;
  }

  const ShareGroup& group_;
  const ShareHeartbeat& heartbeat_;
  ShareMember member_;
  const std::string& id_ = heartbeat_.request.member_id;
  const int32_t epoch_before_ = member_.epoch;
  int32_t group_epoch_ = group_.epoch();
  int32_t target_epoch_ = group_.assignment_epoch();
  std::optional<StatefulPartitions> stateful_;  // nullopt: as the group has them
  std::vector<PartitionSet> targets_;
  const PartitionSet* own_target_ = group_.target_of(id_);
  ShareDecision decision_;
};

}  // namespace

Result<> check_share_member_id(std::string_view member_id) {
  constexpr size_t uuid_text_bytes = 36;
  if (member_id.empty() || member_id.size() > uuid_text_bytes) {
    return fail(ErrorCode::InvalidRequest, "Invalid member id in the request.");
  }
  return {};
}

Result<> check_heartbeat(const ShareGroupHeartbeatRequest& request) {
  TRY(check_share_member_id(request.member_id));
  const size_t topics = request.subscribed_topic_names ? request.subscribed_topic_names->size() : 0;
  if (request.group_id.empty()) {
    return fail(ErrorCode::InvalidRequest, "GroupId can't be empty.");
  }
  if (request.group_id.size() > share_group_id_bytes_max) {
    return fail(ErrorCode::InvalidRequest, "GroupId is too long.");
  }
  if (request.rack_id && request.rack_id->empty()) {
    return fail(ErrorCode::InvalidRequest, "RackId can't be empty.");
  }
  if (request.member_epoch == joining_epoch && topics == 0) {
    return fail(ErrorCode::InvalidRequest, "SubscribedTopicNames must be set in first request.");
  }
  if (request.member_epoch < leaving_epoch) {
    return fail(ErrorCode::InvalidRequest, "MemberEpoch is invalid.");
  }
  if (topics > share_topics_per_member_max) {
    return fail(
        ErrorCode::InvalidRequest,
        fmt::format("A member may subscribe to {} topics at most.", share_topics_per_member_max));
  }
  return {};
}

Result<ShareDecision> decide_heartbeat(const ShareGroup& group, const ShareHeartbeat& heartbeat) {
  const std::string& id = heartbeat.request.member_id;
  const int32_t epoch = heartbeat.request.member_epoch;
  const auto known = group.members().find(id);
  if (known == group.members().end()) {
    if (epoch != leaving_epoch && std::ssize(group.members()) >= heartbeat.settings.max_size) {
      return fail(ErrorCode::GroupMaxSizeReached,
                  fmt::format("The share group has reached its maximum capacity of {} members.",
                              heartbeat.settings.max_size));
    }
    if (epoch != joining_epoch) {
      return fail(ErrorCode::UnknownMemberId,
                  fmt::format("Member {} is not a member of group {}.", id, group.id()));
    }
    return ShareMemberChange(group, heartbeat, {}).decide();
  }
  if (epoch == leaving_epoch) {
    return ShareDecision{remove_members(group, {id}, heartbeat.image, heartbeat.hashes),
                         {.member_id = id, .member_epoch = leaving_epoch}};
  }
  const ShareMember& member = known->second;
  if (epoch != joining_epoch && epoch != member.epoch && epoch != member.previous_epoch) {
    return fail(ErrorCode::FencedMemberEpoch,
                fmt::format("The member sent epoch {}, but its epoch is {}. It must rejoin.", epoch,
                            member.epoch));
  }
  return ShareMemberChange(group, heartbeat, member).decide();
}

std::vector<GroupRecord> remove_members(const ShareGroup& group,
                                        const std::vector<std::string>& member_ids,
                                        const MetadataImage& image, MetadataHashes& hashes) {
  std::vector<GroupRecord> records;
  for (const std::string& id : member_ids) {
    group.add_tombstones_of(id, records);
  }
  const auto topics = topics_without(group, {member_ids.begin(), member_ids.end()});
  records.emplace_back(
      ShareEpochRecord{{group.id()}, {{group.epoch() + 1, hashes.of(topics, image)}}});
  // An empty group needs no assignment. With the time 0, its next member gets one without delay.
  if (member_ids.size() == group.members().size()) {
    records.emplace_back(ShareTargetEpochRecord{{group.id()}, {{group.epoch() + 1, 0}}});
  }
  return records;
}

}  // namespace kafka
