#include "broker/core/group/consumer/heartbeat.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/base/text.h"
#include "broker/core/group/heartbeat_sender.h"
#include "broker/core/group/limits.h"

namespace kafka {

namespace {

Result<> invalid(std::string message) {
  return fail(ErrorCode::InvalidRequest, std::move(message));
}

Result<> check_first_heartbeat(const ConsumerGroupHeartbeatRequest& request) {
  if (request.rebalance_timeout_ms == -1) {
    return invalid("RebalanceTimeoutMs must be provided in first request.");
  }
  if (!request.topic_partitions || !request.topic_partitions->empty()) {
    return invalid("TopicPartitions must be empty when (re-)joining.");
  }
  if (!request.subscribed_topic_names && !request.subscribed_topic_regex) {
    return invalid(
        "Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.");
  }
  return {};
}

// Names go into keys with 16-bit lengths.
bool names_fit(const ConsumerGroupHeartbeatRequest& request) {
  const auto fits = [](const std::string& name) { return name.size() <= name_bytes_max; };
  return fits(request.member_id) && fits(request.instance_id.value_or("")) &&
         fits(request.rack_id.value_or("")) && fits(request.subscribed_topic_regex.value_or("")) &&
         std::ranges::all_of(request.subscribed_topic_names.value_or(std::vector<std::string>()),
                             fits);
}

Result<> check_epoch(const ConsumerMember& member, const ConsumerGroupHeartbeatRequest& request,
                     const PartitionSet* owned) {
  if (request.member_epoch == joining_epoch || request.member_epoch == member.epoch) {
    return {};
  }
  const auto still_owns_it = [&] {
    return owned != nullptr && std::ranges::all_of(*owned, [&](const auto& topic) {
             return std::ranges::all_of(topic.second, [&](int32_t partition) {
               return epoch_of(member.assigned, topic.first, partition).has_value();
             });
           });
  };
  // The answer that told it of its new epoch may have been lost.
  if (request.member_epoch == member.previous_epoch && request.member_epoch < member.epoch &&
      still_owns_it()) {
    return {};
  }
  return fail(ErrorCode::FencedMemberEpoch,
              fmt::format("The consumer group member has a {} member epoch ({}) than the one known "
                          "by the group coordinator ({}). The member must abandon all its "
                          "partitions and rejoin.",
                          request.member_epoch > member.epoch ? "greater" : "smaller",
                          request.member_epoch, member.epoch));
}

// Null fields did not change since the member's last heartbeat.
MemberMetadata updated(MemberMetadata metadata, const ConsumerGroupHeartbeatRequest& request,
                       const std::string& client_id, const std::string& client_host) {
  const auto take = [](auto& field, const auto& news) { field = news ? *news : field; };
  take(metadata.instance_id, request.instance_id);
  take(metadata.rack_id, request.rack_id);
  take(metadata.server_assignor, request.server_assignor);
  take(metadata.subscribed_topic_names, request.subscribed_topic_names);
  take(metadata.subscribed_topic_regex, request.subscribed_topic_regex);
  if (request.rebalance_timeout_ms != -1) {
    metadata.rebalance_timeout_ms = request.rebalance_timeout_ms;
  }
  metadata.client_id = client_id;
  metadata.client_host = client_host;
  metadata.classic_member_metadata.reset();
  return metadata;
}

Result<HeartbeatDecision> decide_leave(const ConsumerGroup& group,
                                       const ConsumerGroupHeartbeatRequest& request) {
  auto sender = TRY(find_sender(group, request));
  HeartbeatDecision decision;
  decision.response.member_id = request.member_id;
  decision.response.member_epoch = request.member_epoch;
  if (request.member_epoch != static_leaving_epoch) {
    decision.leaving = {request.member_id};
    return decision;
  }
  ConsumerMember& leaving = sender.member;  // Its partitions wait for it.
  leaving.epoch = static_leaving_epoch;
  leaving.revoking.clear();
  for (auto& [topic, partitions] : leaving.assigned) {
    for (auto& [partition, since] : partitions) {
      since = 0;  // whoever comes back has another member id
    }
  }
  decision.records.push_back(leaving.assignment_record(group.id()));
  return decision;
}

}  // namespace

Result<> check_heartbeat(const ConsumerGroupHeartbeatRequest& request, int16_t version,
                         const ConsumerGroupSettings& settings) {
  const bool names_member =
      version >= 1 || request.member_epoch > 0 || request.member_epoch == leaving_epoch;
  if (names_member && trim(request.member_id).empty()) {
    return invalid("MemberId can't be empty.");
  }
  if (trim(request.group_id).empty()) {
    return invalid("GroupId can't be empty.");
  }
  if (request.instance_id && trim(*request.instance_id).empty()) {
    return invalid("InstanceId can't be empty.");
  }
  if (request.rack_id && trim(*request.rack_id).empty()) {
    return invalid("RackId can't be empty.");
  }
  if (request.member_epoch == joining_epoch) {
    TRY(check_first_heartbeat(request));
  } else if (request.member_epoch == static_leaving_epoch && !request.instance_id) {
    return invalid("InstanceId can't be null.");
  } else if (request.member_epoch < static_leaving_epoch) {
    return invalid("MemberEpoch is invalid.");
  }
  const auto& assignor = request.server_assignor;
  if (assignor && std::ranges::find(settings.assignors, *assignor) == settings.assignors.end()) {
    return fail(ErrorCode::UnsupportedAssignor,
                fmt::format("ServerAssignor {} is not supported. Supported assignors: {}.",
                            *assignor, join_with(", ", settings.assignors)));
  }
  return names_fit(request) ? Result<>() : invalid("A name is too long.");
}

Result<HeartbeatDecision> decide_heartbeat(const ConsumerGroup& group,
                                           const ConsumerGroupHeartbeatRequest& request,
                                           const std::string& client_id,
                                           const std::string& client_host,
                                           const GroupSurroundings& around) {
  if (request.member_epoch < 0) {
    return decide_leave(group, request);
  }
  if (group.is_full_for(request.member_id, request.instance_id)) {
    return fail(ErrorCode::GroupMaxSizeReached,
                fmt::format("The consumer group has reached its maximum capacity of {} members.",
                            around.settings.max_size));
  }
  std::optional<PartitionSet> owned;
  if (request.topic_partitions) {
    owned = to_partition_set(*request.topic_partitions);
  }
  const PartitionSet* said = owned ? &*owned : nullptr;
  auto sender = TRY(find_sender(group, request));
  TRY(check_epoch(sender.member, request, said));

  MemberChange change(group, around, std::move(sender.member), sender.replaced);
  TRY(change.update(updated(change.member().metadata, request, client_id, client_host)));
  change.retarget();
  TRY(change.reconcile(said));

  const ConsumerMember& member = change.member();
  HeartbeatDecision decision;
  decision.response.member_id = member.id;
  decision.response.member_epoch = member.epoch;
  decision.response.heartbeat_interval_ms = around.settings.heartbeat_interval_ms;
  // A member that says everything about itself has lost its state, and is told everything.
  const bool says_everything = request.rebalance_timeout_ms != -1 && said != nullptr &&
                               (request.subscribed_topic_names || request.subscribed_topic_regex);
  if (request.member_epoch == joining_epoch || says_everything || change.assignment_changed()) {
    fill_with(decision.response.assignment.emplace().topic_partitions, member.assigned);
  }
  decision.records = change.take_records();
  return decision;
}

}  // namespace kafka
