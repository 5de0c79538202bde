#include "broker/core/group/consumer/classic_members.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <utility>

#include "broker/base/check.h"
#include "protocol/consumer_protocol.h"

namespace kafka {

namespace {

Result<const ConsumerMember*> find_classic(const ConsumerGroup& group, const std::string& member_id,
                                           const std::optional<std::string>& instance_id) {
  const ConsumerMember* member =
      instance_id ? group.static_member(instance_id) : group.member(member_id);
  if (member == nullptr) {
    return fail(ErrorCode::UnknownMemberId);
  }
  if (member->id != member_id) {
    return fail(ErrorCode::FencedInstanceId);
  }
  return member->is_classic() ? Result<const ConsumerMember*>(member)
                              : fail(ErrorCode::UnknownMemberId);
}

// Some assignor that all classic members know: with it they can go on as a classic group.
bool shares_a_protocol(const ConsumerGroup& group, const JoinGroupRequest& request) {
  std::map<std::string, size_t> support;
  size_t others = 0;
  for (const ConsumerMember& member : group.members() | std::views::values) {
    if (member.is_classic() && member.id != request.member_id) {
      others += 1;
      for (const auto& protocol : member.metadata.classic_member_metadata->supported_protocols) {
        support[protocol.name] += 1;
      }
    }
  }
  return request.protocol_type == "consumer" &&
         std::ranges::any_of(request.protocols, [&](const auto& protocol) {
           return others == 0 || support[protocol.name] == others;
         });
}

PartitionSet owned_in(const ConsumerProtocolSubscription& subscription,
                      const MetadataImage& image) {
  PartitionSet owned;
  for (const auto& topic : subscription.owned_partitions) {
    if (const TopicImage* known = image.topic(topic.topic)) {
      owned[known->id].insert(topic.partitions.begin(), topic.partitions.end());
    }
  }
  return owned;
}

MemberMetadata classic_metadata(MemberMetadata metadata, const JoinGroupRequest& request,
                                const ConsumerProtocolSubscription& subscription) {
  metadata.instance_id =
      request.group_instance_id ? request.group_instance_id : metadata.instance_id;
  metadata.rack_id = subscription.rack_id ? subscription.rack_id : metadata.rack_id;
  metadata.rebalance_timeout_ms = request.rebalance_timeout_ms;
  metadata.subscribed_topic_names = subscription.topics;
  metadata.subscribed_topic_regex = "";
  auto& classic = metadata.classic_member_metadata.emplace(
      ConsumerGroupMemberMetadataValue::ClassicMemberMetadata{});
  classic.session_timeout_ms = request.session_timeout_ms;
  for (const auto& protocol : request.protocols) {
    classic.supported_protocols.push_back({protocol.name, protocol.metadata});
  }
  return metadata;
}

// Is there anything of its target that it could have now?
bool waits_for_others(const ConsumerGroup& group, const ConsumerMember& member) {
  const PartitionSet* target = group.target_of(member.id);
  for (const auto& [topic, partitions] : target ? *target : PartitionSet{}) {
    for (const int32_t partition : partitions) {
      if (!epoch_of(member.assigned, topic, partition) && !group.is_free(topic, partition)) {
        return true;
      }
    }
  }
  return false;
}

}  // namespace

Result<> admit_classic_join(const ConsumerGroup& group, const JoinGroupRequest& request,
                            const ConsumerGroupSettings& settings) {
  if (!settings.may_upgrade && !settings.may_downgrade) {  // The group would stay mixed for good.
    return fail(ErrorCode::InconsistentGroupProtocol);
  }
  if (group.is_full_for(request.member_id, request.group_instance_id)) {
    return fail(ErrorCode::GroupMaxSizeReached);
  }
  return shares_a_protocol(group, request) ? Result<>()
                                           : fail(ErrorCode::InconsistentGroupProtocol);
}

Result<JoinDecision> decide_classic_join(const ConsumerGroup& group,
                                         const JoinGroupRequest& request, bool is_new,
                                         const std::string& client_id,
                                         const std::string& client_host,
                                         const GroupSurroundings& around) {
  const auto subscription = decode_subscription(request.protocols.front().metadata);
  if (!subscription) {
    return fail(ErrorCode::InconsistentGroupProtocol);
  }
  const ConsumerMember* holder = group.static_member(request.group_instance_id);
  if (holder == nullptr && !is_new && request.group_instance_id) {
    return fail(ErrorCode::UnknownMemberId);
  }
  if (holder != nullptr && !is_new && holder->id != request.member_id) {
    return fail(ErrorCode::FencedInstanceId);
  }
  const ConsumerMember* known = holder != nullptr ? holder : group.member(request.member_id);
  ConsumerMember member = known != nullptr ? *known : ConsumerMember(request.member_id);
  const bool takes_a_place = holder != nullptr && is_new;
  if (takes_a_place) {
    member.id = request.member_id;
    member.epoch = member.previous_epoch = joining_epoch;
  }
  MemberChange change(group, around, std::move(member), takes_a_place ? holder : nullptr);
  MemberMetadata metadata = classic_metadata(change.member().metadata, request, *subscription);
  metadata.client_id = client_id;
  metadata.client_host = client_host;
  TRY(change.update(std::move(metadata)));
  change.retarget();
  const PartitionSet owned = owned_in(*subscription, around.image);
  TRY(change.reconcile(&owned));

  JoinDecision decision;
  decision.response.member_id = change.member().id;
  decision.response.generation_id = change.member().epoch;
  decision.response.protocol_type = "consumer";
  decision.response.protocol_name = request.protocols.front().name;
  decision.records = change.take_records();
  return decision;
}

Result<SyncGroupResponse> answer_classic_sync(const ConsumerGroup& group,
                                              const SyncGroupRequest& request,
                                              const MetadataImage& image) {
  const ConsumerMember* member =
      TRY(find_classic(group, request.member_id, request.group_instance_id));
  if (member->epoch != request.generation_id) {
    return fail(ErrorCode::IllegalGeneration);
  }
  const auto& protocols = member->metadata.classic_member_metadata->supported_protocols;
  if (request.protocol_type.value_or("consumer") != "consumer" || protocols.empty() ||
      request.protocol_name.value_or(protocols.front().name) != protocols.front().name) {
    return fail(ErrorCode::InconsistentGroupProtocol);
  }
  if (group.assignment_epoch() > member->epoch &&
      member->state != MemberState::UnrevokedPartitions) {
    return fail(ErrorCode::RebalanceInProgress);
  }
  SyncGroupResponse response;
  response.protocol_type = request.protocol_type;
  response.protocol_name = request.protocol_name;
  response.assignment = classic_assignment(*member, image);
  return response;
}

Bytes classic_assignment(const ConsumerMember& member, const MetadataImage& image) {
  ConsumerProtocolAssignment assignment;
  for (const auto& [topic, partitions] : member.assigned) {
    if (const TopicImage* known = image.topic(topic)) {
      auto& listed = assignment.assigned_partitions.emplace_back();
      listed.topic = known->name;
      std::ranges::copy(partitions | std::views::keys, std::back_inserter(listed.partitions));
    }
  }
  // The assignment has the version of the subscription, which its first two bytes state.
  Reader subscription(
      member.metadata.classic_member_metadata->supported_protocols.front().metadata);
  auto bytes = encode_assignment(
      assignment,
      std::clamp<int16_t>(subscription.int16(), 0, ConsumerProtocolAssignment::max_version));
  CHECK(bytes.has_value(), "an assignment does not encode: {}", bytes.error().message);
  return std::move(*bytes);
}

bool awaits_classic_join(const ConsumerGroup& group, const GroupSurroundings& around) {
  const auto sends_no_heartbeat = [](const auto& entry) {
    return entry.second.is_classic() || entry.second.epoch == static_leaving_epoch;
  };
  return (group.epoch() > group.assignment_epoch() || has_new_topic_metadata(group, around)) &&
         assignment_interval_is_over(group.assignment_timestamp(),
                                     around.settings.assignment_interval_ms, around.now_ms.wall) &&
         std::ranges::all_of(group.members(), sends_no_heartbeat);
}

ErrorCode check_classic_heartbeat(const ConsumerGroup& group, const HeartbeatRequest& request,
                                  bool needs_join) {
  const auto found = find_classic(group, request.member_id, request.group_instance_id);
  if (!found) {
    return found.error().code;
  }
  const ConsumerMember& member = **found;
  if (member.epoch != request.generation_id) {
    return ErrorCode::IllegalGeneration;
  }
  const bool has_news =
      needs_join || member.epoch < group.assignment_epoch() ||
      member.state == MemberState::UnrevokedPartitions ||
      (member.state == MemberState::UnreleasedPartitions && !waits_for_others(group, member));
  return has_news ? ErrorCode::RebalanceInProgress : ErrorCode::None;
}

std::vector<std::string> leaving_members(const ConsumerGroup& group,
                                         const LeaveGroupRequest& request,
                                         LeaveGroupResponse& response) {
  std::vector<std::string> leaving;
  for (const auto& who : request.members) {
    const ConsumerMember* member = who.group_instance_id
                                       ? group.static_member(who.group_instance_id)
                                       : group.member(who.member_id);
    ErrorCode error = member == nullptr ? ErrorCode::UnknownMemberId : ErrorCode::None;
    // An administrator names an instance without its member id.
    if (member != nullptr && !who.member_id.empty() && who.member_id != member->id) {
      error = ErrorCode::FencedInstanceId;
    }
    if (error == ErrorCode::None && std::ranges::count(leaving, member->id) == 0) {
      leaving.push_back(member->id);
    }
    response.members.push_back({who.member_id, who.group_instance_id, static_cast<int16_t>(error)});
  }
  return leaving;
}

}  // namespace kafka
