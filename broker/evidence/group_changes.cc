#include "broker/evidence/group_changes.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>

#include "protocol/consumer_protocol.h"

namespace kafka {
namespace {

constexpr size_t recorded_causes_max = 10;

// ---- classic groups

// Only consumers say what they read in a form that others can read.
std::vector<evidence::GroupMember> members_in(const GroupMetadataValue& group) {
  std::vector<evidence::GroupMember> members;
  if (group.protocol_type != "consumer") {
    return members;
  }
  for (const auto& member : group.members | std::views::take(recorded_members_max)) {
    evidence::GroupMember& shown = members.emplace_back(evidence::GroupMember{member.member_id});
    const auto assignment = decode_assignment(member.assignment);
    if (!assignment) {
      continue;  // it has none yet
    }
    for (const auto& topic : assignment->assigned_partitions) {
      if (!topic.partitions.empty()) {
        shown.partitions.emplace_back(topic.topic, topic.partitions);
      }
    }
  }
  return members;
}

evidence::GroupState state_in(const MetadataOfGroup& record, const AnyGroup* group) {
  evidence::GroupState state{.group = record.key.group, .exists = record.value.has_value()};
  if (!state.exists) {
    return state;
  }
  state.generation = record.value->generation;
  state.members = static_cast<int32_t>(record.value->members.size());
  state.assigned = members_in(*record.value);
  if (const Group* classic = group != nullptr ? group->classic() : nullptr) {
    for (const GroupCause& cause : classic->causes()) {
      state.causes.push_back({std::string(name(cause.what)), cause.member_id});
    }
  }
  return state;
}

// ---- consumer groups

// One decision of the coordinator about a consumer group.
class ConsumerGroupChange {
 public:
  // `before`: null for a new group; a classic one if it becomes a consumer group.
  ConsumerGroupChange(std::string id, const AnyGroup* before, const MetadataImage& image)
      : before_(before), group_(before != nullptr ? before->consumer() : nullptr), image_(image) {
    state_.group = std::move(id);
    state_.is_consumer_group = true;
    if (group_ != nullptr) {
      state_.generation = group_->epoch();
      state_.members = static_cast<int32_t>(group_->members().size());
      for (const auto& [member_id, member] :
           group_->members() | std::views::take(recorded_members_max)) {
        listed_.emplace(member_id, shown(member));
      }
    }
  }

  void add(const GroupEpochRecord& record) {
    topics_changed_ = group_ != nullptr && record.value->epoch > state_.generation;
    is_asked_ = topics_changed_ && record.value->metadata_hash == group_->metadata_hash();
    state_.generation = record.value->epoch;
  }
  void add(const MemberRecord& record);
  void add(const CurrentAssignmentRecord& record);
  // What is planned; the evidence has what members do.
  void add(const auto& /*record*/) { has_other_records_ = true; }

  evidence::GroupState take();

 private:
  evidence::PartitionsByTopic named(const OwnedPartitions& owned) const;
  evidence::GroupMember shown(const ConsumerMember& member) const {
    return {member.id, named(member.assigned), member.epoch, named(member.revoking)};
  }
  bool has_member(const std::string& member_id) const;
  void note_cause(std::string what, const std::string& member_id) {
    if (state_.causes.size() < recorded_causes_max) {
      state_.causes.push_back({std::move(what), member_id});
    }
  }

  const AnyGroup* before_;
  const ConsumerGroup* group_;
  const MetadataImage& image_;
  evidence::GroupState state_;
  std::map<std::string, evidence::GroupMember> listed_;
  std::set<std::string> described_;  // members with a record of their own
  std::string replaced_;             // perhaps a static member that comes back with another id
  bool topics_changed_ = false;
  bool is_asked_ = false;  // if the decision has nothing else
  bool has_other_records_ = false;
};

// Topics that were deleted are left out.
evidence::PartitionsByTopic ConsumerGroupChange::named(const OwnedPartitions& owned) const {
  evidence::PartitionsByTopic partitions;
  for (const auto& [topic_id, of_topic] : owned) {
    const TopicImage* topic = image_.topic(topic_id);
    if (topic != nullptr && !of_topic.empty()) {
      const auto numbers = of_topic | std::views::keys;
      partitions.emplace_back(topic->name, std::vector<int32_t>(numbers.begin(), numbers.end()));
    }
  }
  return partitions;
}

bool ConsumerGroupChange::has_member(const std::string& member_id) const {
  const Group* classic = before_ != nullptr ? before_->classic() : nullptr;
  return group_ != nullptr ? group_->member(member_id) != nullptr
                           : classic != nullptr && classic->members().find(member_id) != nullptr;
}

void ConsumerGroupChange::add(const MemberRecord& record) {
  const std::string& id = record.key.member_id;
  const bool is_known = has_member(id);
  if (!record.value) {
    listed_.erase(id);
    state_.members -= is_known ? 1 : 0;
    replaced_ = id;
    if (is_known) {
      note_cause(group_ != nullptr && group_->deadlines().has_expired(id) ? "expired" : "left", id);
    }
    return;
  }
  if (!described_.insert(id).second) {
    return;
  }
  listed_.try_emplace(id, evidence::GroupMember{id});
  state_.members += group_ == nullptr || !is_known ? 1 : 0;
  const ConsumerMember* former =
      group_ != nullptr ? group_->static_member(record.value->instance_id) : nullptr;
  if (former != nullptr && former->id != id && former->id == replaced_) {
    state_.causes.pop_back();
    note_cause("rejoined", id);
  } else if (!is_known) {
    note_cause("joined", id);
  } else if (group_ != nullptr) {
    const MemberMetadata& known = group_->member(id)->metadata;
    if (known.subscribed_topic_names != record.value->subscribed_topic_names ||
        known.subscribed_topic_regex != record.value->subscribed_topic_regex) {
      note_cause("resubscribed", id);
    }
  }
}

void ConsumerGroupChange::add(const CurrentAssignmentRecord& record) {
  if (record.value) {
    ConsumerMember member(record.key.member_id);
    member.set_assignment(*record.value);
    listed_.insert_or_assign(member.id, shown(member));
  }
}

evidence::GroupState ConsumerGroupChange::take() {
  if (topics_changed_ && state_.causes.empty()) {
    note_cause(is_asked_ && described_.empty() && !has_other_records_ ? "asked" : "topics", "");
  }
  for (auto& member : listed_ | std::views::values | std::views::take(recorded_members_max)) {
    state_.assigned.push_back(std::move(member));
  }
  return std::move(state_);
}

}  // namespace

// A group may change its kind: its removal as one is followed by its records as the other.
std::vector<evidence::GroupState> group_changes(const std::vector<GroupRecord>& records,
                                                const GroupCoordinator& groups,
                                                const MetadataImage& image) {
  std::map<std::string, evidence::GroupState> changed;
  std::map<std::string, ConsumerGroupChange> consumers;
  const auto look = [&](const auto& record) {
    if constexpr (Applies<ConsumerGroup, decltype(record)>) {
      const std::string& id = record.key.group_id;
      if (std::is_same_v<decltype(record), const GroupEpochRecord&> && !record.value) {
        consumers.erase(id);
        changed[id] = {.group = id, .exists = false};
      } else {
        consumers.try_emplace(id, id, groups.find(id), image).first->second.add(record);
      }
    }
  };
  for (const GroupRecord& record : records) {
    if (const auto* classic = std::get_if<MetadataOfGroup>(&record)) {
      changed[classic->key.group] = state_in(*classic, groups.find(classic->key.group));
    } else {
      std::visit(look, record);
    }
  }
  for (auto& [id, change] : consumers) {
    changed[id] = change.take();
  }
  std::vector<evidence::GroupState> states;
  std::ranges::move(changed | std::views::values, std::back_inserter(states));
  return states;
}

}  // namespace kafka
