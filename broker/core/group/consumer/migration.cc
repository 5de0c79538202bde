#include "broker/core/group/consumer/migration.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "broker/core/group/consumer/classic_members.h"
#include "broker/core/group/consumer/topics.h"
#include "protocol/consumer_protocol.h"

namespace kafka {

namespace {

std::unexpected<Error> must_stay(const Group& group, std::string_view why) {
  return fail(ErrorCode::GroupIdNotFound, "Cannot upgrade classic group " + group.id() +
                                              " to consumer group because " + std::string(why));
}

// Leaves out the partitions that do not exist.
OwnedPartitions existing_partitions(const auto& topics, int32_t epoch, const MetadataImage& image) {
  OwnedPartitions owned;
  for (const auto& topic : topics) {
    const TopicImage* known = image.topic(topic.topic);
    for (const int32_t partition : topic.partitions) {
      if (known != nullptr && known->partition(partition) != nullptr) {
        owned[known->id][partition] = epoch;
      }
    }
  }
  return owned;
}

Result<OwnedPartitions> assigned_to(const Group& group, const Member& member,
                                    const MetadataImage& image) {
  if (member.assignment.empty()) {  // it has joined, and not synced yet
    return OwnedPartitions();
  }
  const auto assignment = decode_assignment(member.assignment);
  if (!assignment) {
    return must_stay(group, "the embedded consumer protocol is malformed.");
  }
  if (assignment->user_data && !assignment->user_data->empty()) {
    return must_stay(group,
                     "an unsupported custom assignor is in use. Please refer to the documentation "
                     "or switch to a default assignor before re-attempting the upgrade.");
  }
  return existing_partitions(assignment->assigned_partitions, group.generation(), image);
}

// The partitions that the member's JoinGroup reports are in `revoking`, until keep_moving_partitions().
Result<ConsumerMember> upgraded(const Group& group, const Member& member,
                                const MetadataImage& image) {
  // The member's next SyncGroup names the elected protocol, and is checked against the first one.
  GroupProtocols protocols = member.protocols;
  std::ranges::stable_partition(
      protocols, [&](const auto& protocol) { return protocol.name == group.protocol_name(); });
  const auto subscription = decode_subscription(protocols.front().metadata);
  if (!subscription) {
    return must_stay(group, "the embedded consumer protocol is malformed.");
  }
  ConsumerMember made(member.id);
  made.epoch = made.previous_epoch = group.generation();
  auto owned = TRY(assigned_to(group, member, image));
  made.assigned = std::move(owned);
  made.revoking = existing_partitions(subscription->owned_partitions, group.generation(), image);
  made.metadata.instance_id = member.instance_id;
  made.metadata.rack_id = subscription->rack_id;
  made.metadata.client_id = member.client_id;
  made.metadata.client_host = member.client_host;
  made.metadata.rebalance_timeout_ms = member.rebalance_timeout_ms;
  made.metadata.subscribed_topic_names = subscription->topics;
  std::ranges::sort(made.metadata.subscribed_topic_names);
  auto& classic = made.metadata.classic_member_metadata.emplace(
      ConsumerGroupMemberMetadataValue::ClassicMemberMetadata{});
  classic.session_timeout_ms = member.session_timeout_ms;
  for (const auto& protocol : protocols) {
    classic.supported_protocols.push_back({protocol.name, protocol.metadata});
  }
  return made;
}

// Returns nullopt if a partition has several owners, which the classic protocol allows.
std::optional<PartitionSet> assigned_partitions(const std::vector<ConsumerMember>& members) {
  PartitionSet owned;
  for (const ConsumerMember& member : members) {
    for (const auto& [topic, partitions] : member.assigned) {
      for (const int32_t partition : partitions | std::views::keys) {
        if (!owned[topic].insert(partition).second) {
          return std::nullopt;
        }
      }
    }
  }
  return owned;
}

// A cooperative assignor leaves a moving partition out of all assignments, while its last owner may
// still read it. That member keeps the partition until it rejoins without it (KAFKA-21684).
void keep_moving_partitions(std::vector<ConsumerMember>& members, PartitionSet taken) {
  for (ConsumerMember& member : members) {
    const OwnedPartitions reported = std::exchange(member.revoking, {});
    for (const auto& [topic, partitions] : reported) {
      for (const auto& [partition, epoch] : partitions) {
        if (taken[topic].insert(partition).second) {
          member.revoking[topic][partition] = epoch;
          member.state = MemberState::UnrevokedPartitions;
        }
      }
    }
  }
}

TargetAssignmentRecord target_as_assigned(const std::string& group_id,
                                          const ConsumerMember& member) {
  TargetAssignmentRecord record{{group_id, member.id}, ConsumerGroupTargetAssignmentMemberValue{}};
  fill_with(record.value->topic_partitions, member.assigned);
  return record;
}

std::vector<const ConsumerMember*> staying(const ConsumerGroup& group,
                                           const std::vector<std::string>& leaving) {
  const std::set<std::string_view> gone(leaving.begin(), leaving.end());
  std::vector<const ConsumerMember*> members;
  for (const auto& [id, member] : group.members()) {
    if (!gone.contains(id)) {
      members.push_back(&member);
    }
  }
  return members;
}

using ClassicProtocols = std::vector<ConsumerGroupMemberMetadataValue::ClassicProtocol>;

const ClassicProtocols& protocols_of(const ConsumerMember& member) {
  return member.metadata.classic_member_metadata->supported_protocols;
}

const ConsumerGroupMemberMetadataValue::ClassicProtocol* find_protocol(const ConsumerMember& member,
                                                                       const std::string& name) {
  const auto found = std::ranges::find(protocols_of(member), name,
                                       &ConsumerGroupMemberMetadataValue::ClassicProtocol::name);
  return found == protocols_of(member).end() ? nullptr : &*found;
}

// Nobody joins without one that all have in common, so only foreign records lead to nullopt.
std::optional<std::string> common_protocol(const std::vector<const ConsumerMember*>& members) {
  for (const auto& protocol : protocols_of(*members.front())) {
    if (std::ranges::all_of(members, [&](const ConsumerMember* member) {
          return find_protocol(*member, protocol.name) != nullptr;
        })) {
      return protocol.name;
    }
  }
  return std::nullopt;
}

}  // namespace

Result<std::vector<GroupRecord>> upgrade(const Group& group, const ConsumerGroupSettings& settings,
                                         const MetadataImage& image) {
  if (!settings.may_upgrade) {
    return must_stay(group, "online upgrade is disabled.");
  }
  if (!group.uses_consumer_protocol()) {
    return must_stay(group, "the group does not use the consumer embedded protocol.");
  }
  if (group.members().size() > static_cast<size_t>(settings.max_size)) {
    return must_stay(group, "the group size exceeds the consumer group maximum size.");
  }
  std::vector<ConsumerMember> members;
  std::set<std::string> topics;
  for (const Member* member : group.members().in_join_order()) {
    auto made = TRY(upgraded(group, *member, image));
    members.push_back(std::move(made));
    const auto& names = members.back().metadata.subscribed_topic_names;
    topics.insert(names.begin(), names.end());
  }
  auto assigned = assigned_partitions(members);
  if (!assigned) {
    return must_stay(group, "its assignor gave one partition to several members.");
  }
  keep_moving_partitions(members, std::move(*assigned));
  std::vector<GroupRecord> records = group.tombstones();
  for (const ConsumerMember& member : members) {
    records.push_back(member.metadata_record(group.id()));
  }
  records.emplace_back(
      GroupEpochRecord{{group.id()}, {{group.generation(), metadata_hash(topics, image)}}});
  for (const ConsumerMember& member : members) {
    records.emplace_back(target_as_assigned(group.id(), member));
  }
  records.emplace_back(TargetEpochRecord{{group.id()}, {{group.generation(), 0}}});
  for (const ConsumerMember& member : members) {
    records.push_back(member.assignment_record(group.id()));
  }
  return records;
}

bool has_unassigned_partition(const ConsumerGroup& group, const MetadataImage& image) {
  const auto is_revoking = [](const auto& entry) { return !entry.second.revoking.empty(); };
  if (std::ranges::any_of(group.members(), is_revoking)) {
    return true;
  }
  for (const std::string& name : group.subscriptions().topics()) {
    const TopicImage* topic = image.topic(name);
    for (int32_t index = 0; topic != nullptr && index < std::ssize(topic->partitions); ++index) {
      if (group.is_free(topic->id, index)) {
        return true;
      }
    }
  }
  return false;
}

bool can_downgrade(const ConsumerGroup& group, const std::vector<std::string>& leaving,
                   const ConsumerGroupSettings& settings) {
  const std::set<std::string_view> gone(leaving.begin(), leaving.end());
  const auto stays = [&](const auto& entry) { return !gone.contains(entry.first); };
  const auto holds_it_back = [&](const auto& entry) {
    return stays(entry) && !entry.second.is_classic();
  };
  return settings.may_downgrade && std::ranges::any_of(group.members(), stays) &&
         std::ranges::none_of(group.members(), holds_it_back) &&
         common_protocol(staying(group, leaving)).has_value();
}

std::vector<GroupRecord> downgrade(const ConsumerGroup& group,
                                   const std::vector<std::string>& leaving, bool must_rebalance,
                                   const MetadataImage& image, int64_t wall_ms) {
  const auto members = staying(group, leaving);
  GroupMetadataValue value;
  value.protocol_type = "consumer";
  value.generation = group.epoch();
  value.protocol = common_protocol(members);
  value.leader = must_rebalance ? std::nullopt : std::optional(members.front()->id);
  value.current_state_timestamp = wall_ms;
  for (const ConsumerMember* member : members) {
    const auto* protocol = find_protocol(*member, *value.protocol);
    auto& stored = value.members.emplace_back();
    stored.member_id = member->id;
    stored.group_instance_id = member->metadata.instance_id;
    stored.client_id = member->metadata.client_id;
    stored.client_host = member->metadata.client_host;
    stored.rebalance_timeout = member->metadata.rebalance_timeout_ms;
    stored.session_timeout = member->session_timeout_ms(0);
    stored.subscription = protocol->metadata;
    stored.assignment = classic_assignment(*member, image);
  }
  std::vector<GroupRecord> records = group.tombstones();
  records.emplace_back(MetadataOfGroup{{group.id()}, std::move(value)});
  return records;
}

}  // namespace kafka
