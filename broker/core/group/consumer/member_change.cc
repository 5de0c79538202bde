#include "broker/core/group/consumer/member_change.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "broker/base/check.h"
#include "broker/core/group/consumer/reconcile.h"
#include "broker/core/group/consumer/topics.h"
#include "broker/core/group/limits.h"

namespace kafka {

namespace {

std::set<std::string> subscribed_topics(const ConsumerMember& member,
                                        const ConsumerGroup::Patterns& patterns) {
  const auto& names = member.metadata.subscribed_topic_names;
  std::set<std::string> topics(names.begin(), names.end());
  if (const auto pattern = patterns.find(member.pattern()); pattern != patterns.end()) {
    topics.insert(pattern->second.topics.begin(), pattern->second.topics.end());
  }
  return topics;
}

int64_t hash_of(const Subscriptions& subscriptions, const ConsumerGroup::Patterns& patterns,
                const GroupSurroundings& around) {
  std::set<std::string> topics = subscriptions.topics();
  for (const auto& [pattern, resolved] : patterns) {
    if (subscriptions.has_pattern(pattern)) {
      topics.insert(resolved.topics.begin(), resolved.topics.end());
    }
  }
  return around.hashes.of(topics, around.image);
}

TargetAssignmentRecord target_record(const std::string& group_id, const std::string& member_id,
                                     const PartitionSet& target) {
  TargetAssignmentRecord record{{group_id, member_id}, ConsumerGroupTargetAssignmentMemberValue{}};
  fill_with(record.value->topic_partitions, target);
  return record;
}

void remove_member(const std::string& group_id, const std::string& member_id,
                   std::vector<GroupRecord>& records) {
  records.emplace_back(CurrentAssignmentRecord{{group_id, member_id}, {}});
  records.emplace_back(TargetAssignmentRecord{{group_id, member_id}, {}});
  records.emplace_back(MemberRecord{{group_id, member_id}, {}});
}

}  // namespace

MemberChange::MemberChange(const ConsumerGroup& group, const GroupSurroundings& around,
                           ConsumerMember member, const ConsumerMember* replaced)
    : group_(group),
      around_(around),
      member_(std::move(member)),
      replaced_(replaced),
      assigned_before_(member_.assigned),
      patterns_(group.patterns()),
      group_epoch_(group.epoch()),
      target_epoch_(group.assignment_epoch()) {
  if (replaced_ != nullptr) {
    remove_member(group.id(), replaced_->id, records_);
    records_.push_back(member_.metadata_record(group.id()));
    const PartitionSet* target = group.target_of(replaced_->id);
    records_.emplace_back(target_record(group.id(), member_.id, target ? *target : PartitionSet{}));
    records_.push_back(member_.assignment_record(group.id()));
  }
}

// Everybody as it will be after this request, by id.
std::vector<const ConsumerMember*> MemberChange::everybody() const {
  std::vector<const ConsumerMember*> members;
  members.reserve(group_.members().size() + 1);
  for (const auto& [id, member] : group_.members()) {
    if (id != member_.id && &member != replaced_) {
      members.push_back(&member);
    }
  }
  const auto place = std::ranges::lower_bound(
      members, member_.id, {},
      [](const ConsumerMember* member) -> const std::string& { return member->id; });
  members.insert(place, &member_);
  return members;
}

// ---- 1. subscriptions

// Those of everybody().
Subscriptions MemberChange::subscriptions() const {
  Subscriptions all = group_.subscriptions();
  const ConsumerMember* before = group_.member(member_.id);
  if (before != nullptr) {
    all.remove(before->topics(), before->pattern());
  }
  if (replaced_ != nullptr && replaced_ != before) {
    all.remove(replaced_->topics(), replaced_->pattern());
  }
  all.add(member_.topics(), member_.pattern());
  return all;
}

Result<> MemberChange::update(MemberMetadata metadata) {
  std::vector<std::string>& names = metadata.subscribed_topic_names;
  std::ranges::sort(names);
  names.erase(std::unique(names.begin(), names.end()), names.end());
  const std::string pattern_before = member_.pattern();
  const bool names_changed =
      metadata.subscribed_topic_names != member_.metadata.subscribed_topic_names;
  const bool vote_changed = metadata.server_assignor != member_.metadata.server_assignor;
  const bool rack_changed =  // of a static member that returns (KAFKA-20909)
      metadata.rack_id != member_.metadata.rack_id &&
      group_.static_member(metadata.instance_id) != nullptr;
  if (metadata != member_.metadata) {
    member_.metadata = std::move(metadata);
    records_.push_back(member_.metadata_record(group_.id()));
  }
  const bool patterns_changed = TRY(update_patterns(pattern_before));
  subscription_changed_ = names_changed || member_.pattern() != pattern_before;
  const bool changed = subscription_changed_ || patterns_changed || around_.needs_new_epoch ||
                       rack_changed || (vote_changed && changes_assignor());
  if (!changed && !group_.must_check(around_.topics_version)) {
    return {};
  }
  const int64_t hash = hash_of(subscriptions(), patterns_, around_);
  if (changed || hash != group_.metadata_hash()) {
    group_epoch_ += 1;
    records_.emplace_back(GroupEpochRecord{{group_.id()}, {{group_epoch_, hash}}});
  }
  if (group_.has_partition_metadata()) {
    records_.emplace_back(PartitionMetadataRecord{{group_.id()}, {}});
  }
  return {};
}

bool MemberChange::changes_assignor() const {
  std::vector<const ConsumerMember*> before;
  for (const auto& [id, member] : group_.members()) {
    before.push_back(&member);
  }
  return preferred_assignor(before, around_.settings) !=
         preferred_assignor(everybody(), around_.settings);
}

// True if a pattern stands for other topics now. Apache Kafka matches on another thread, and a new
// member gets its partitions one heartbeat later.
Result<bool> MemberChange::update_patterns(const std::string& before) {
  const std::string& pattern = member_.pattern();
  if (pattern != before && !pattern.empty() && !patterns_.contains(pattern)) {
    TRY(check_pattern(pattern));
    if (patterns_.size() >= patterns_per_group_max) {
      return fail(
          ErrorCode::GroupMaxSizeReached,
          fmt::format("The members of the consumer group subscribe to {} regular expressions "
                      "already.",
                      patterns_.size()));
    }
    patterns_.try_emplace(pattern);
  }
  if (pattern != before && patterns_.contains(before) &&
      !subscriptions().has_pattern(before)) {
    patterns_.erase(before);
    records_.emplace_back(PatternRecord{{group_.id(), before}, {}});
  }
  bool changed = false;
  for (auto& [text, resolved] : patterns_) {
    const bool is_new = !group_.patterns().contains(text);
    if (!is_new && !group_.must_check(around_.topic_names_version)) {
      continue;
    }
    std::vector<std::string> topics = topics_matching(text, around_.image);
    if (around_.may_describe) {
      std::erase_if(topics, std::not_fn(around_.may_describe));
    }
    if (is_new || topics != resolved.topics) {
      resolved = {std::move(topics), around_.image.offset(), around_.now_ms.wall};
      records_.emplace_back(PatternRecord{{group_.id(), text}, resolved});
      changed = true;
    }
  }
  return changed;
}

std::set<std::string> MemberChange::topics_of(const ConsumerMember& member) const {
  return subscribed_topics(member, patterns_);
}

// ---- 2. the target assignment

bool MemberChange::may_retarget() const {
  return assignment_interval_is_over(group_.assignment_timestamp(),
                                     around_.settings.assignment_interval_ms, around_.now_ms.wall);
}

void MemberChange::retarget() {
  if (group_epoch_ <= target_epoch_ || !may_retarget()) {
    return;
  }
  const std::vector<const ConsumerMember*> members = everybody();
  const std::string wanted = preferred_assignor(members, around_.settings);
  const Assignor assignor = find_assignor(wanted);
  CHECK(assignor != nullptr, "there is no assignor {}", wanted);
  const TargetAssignments targets = assignor(assignor_input(members));
  for (size_t i = 0; i < members.size(); ++i) {
    const PartitionSet* last = last_target_of(*members[i]);
    if (last == nullptr || *last != targets[i]) {
      records_.emplace_back(target_record(group_.id(), members[i]->id, targets[i]));
    }
    if (members[i] == &member_) {
      new_target_ = targets[i];
    }
  }
  target_epoch_ = group_epoch_;
  records_.emplace_back(TargetEpochRecord{{group_.id()}, {{target_epoch_, around_.now_ms.wall}}});
}

const PartitionSet* MemberChange::last_target_of(const ConsumerMember& member) const {
  const bool took_a_place = &member == &member_ && replaced_ != nullptr;
  return group_.target_of(took_a_place ? replaced_->id : member.id);
}

AssignorInput MemberChange::assignor_input(
    const std::vector<const ConsumerMember*>& members) const {
  using Subscription = std::pair<std::vector<std::string>, std::string>;
  std::map<Subscription, std::shared_ptr<const SubscribedTopics>> known;
  AssignorInput input;
  for (const ConsumerMember* member : members) {
    auto& topics = known[{member->metadata.subscribed_topic_names, member->pattern()}];
    if (!topics) {
      SubscribedTopics ids;
      for (const std::string& name : topics_of(*member)) {
        if (const TopicImage* topic = around_.image.topic(name)) {
          ids.push_back(topic->id);
          input.partition_count[topic->id] = static_cast<int32_t>(topic->partitions.size());
        }
      }
      std::ranges::sort(ids);
      topics = std::make_shared<const SubscribedTopics>(std::move(ids));
    }
    const auto& instance = member->metadata.instance_id;
    input.members.push_back({member->id,
                             instance ? std::optional<std::string_view>(*instance) : std::nullopt,
                             topics, last_target_of(*member)});
  }
  return input;
}

// ---- 3. the member's own assignment

Result<> MemberChange::reconcile(const PartitionSet* owned) {
  if (!subscription_changed_ && member_.is_reconciled_to(target_epoch_)) {
    return {};
  }
  std::set<Uuid> subscribed;
  for (const std::string& name : topics_of(member_)) {
    if (const TopicImage* topic = around_.image.topic(name)) {
      subscribed.insert(topic->id);
    }
  }
  static const PartitionSet none;
  const PartitionSet* last = last_target_of(member_);
  const PartitionSet& target = new_target_ ? *new_target_ : last != nullptr ? *last : none;
  auto next = TRY(kafka::reconcile(member_, {.target_epoch = target_epoch_,
                                             .target = target,
                                             .subscribed = subscribed,
                                             .subscription_changed = subscription_changed_,
                                             .owned = owned,
                                             .is_free = [&](const Uuid& topic, int32_t partition) {
                                               return group_.is_free(topic, partition);
                                             }}));
  if (next != member_) {
    member_ = std::move(next);
    records_.push_back(member_.assignment_record(group_.id()));
  }
  return {};
}

bool MemberChange::assignment_changed() const {
  const auto partitions_of = [](const OwnedPartitions& owned) {
    PartitionSet set;
    for (const auto& [topic, partitions] : owned) {
      for (const auto& [partition, epoch] : partitions) {
        set[topic].insert(partition);
      }
    }
    return set;
  };
  return assigned_before_ != member_.assigned &&
         partitions_of(assigned_before_) != partitions_of(member_.assigned);
}

bool has_new_topic_metadata(const ConsumerGroup& group, const GroupSurroundings& around) {
  return group.must_check(around.topics_version) &&
         hash_of(group.subscriptions(), group.patterns(), around) != group.metadata_hash();
}

// ---- members that go

std::vector<GroupRecord> remove_members(const ConsumerGroup& group,
                                        const std::vector<std::string>& member_ids,
                                        const GroupSurroundings& around) {
  std::vector<GroupRecord> records;
  Subscriptions staying = group.subscriptions();
  size_t removed = 0;
  for (const std::string& id : std::set(member_ids.begin(), member_ids.end())) {
    if (const ConsumerMember* member = group.member(id)) {
      staying.remove(member->topics(), member->pattern());
      remove_member(group.id(), id, records);
      removed += 1;
    }
  }
  ConsumerGroup::Patterns patterns = group.patterns();
  std::erase_if(patterns, [&](const auto& entry) {
    const bool unused = !staying.has_pattern(entry.first);
    if (unused) {
      records.emplace_back(PatternRecord{{group.id(), entry.first}, {}});
    }
    return unused;
  });
  records.emplace_back(GroupEpochRecord{
      {group.id()}, {{group.epoch() + 1, hash_of(staying, patterns, around)}}});
  if (removed == group.members().size()) {
    // Nothing is left to assign, and the next member need not wait for the assignment interval.
    records.emplace_back(TargetEpochRecord{{group.id()}, {{group.epoch() + 1, 0}}});
  }
  return records;
}

}  // namespace kafka
