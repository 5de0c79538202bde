// Members of streams groups (KIP-1071): what the coordinator and its shard do around streams/heartbeat.h.
#include <utility>

#include "broker/core/group/coordinator.h"
#include "broker/core/group/limits.h"
#include "broker/core/group/streams/heartbeat.h"

namespace kafka {

GroupOutput GroupCoordinator::streams_heartbeat(const StreamsGroupHeartbeatRequest& request,
                                                const GroupClient& client, const ReplyTo& reply_to,
                                                TimeMs now_ms) {
  GroupOutput out;
  const auto valid = check_streams_heartbeat(request);
  const auto shard = valid ? shard_for_members(request.group_id) : std::unexpected(valid.error());
  if (!shard) {
    out.reply(GroupReply{reply_to, response_with<StreamsGroupHeartbeatResponse>(shard.error())});
    return out;
  }
  if (request.member_epoch == joining_epoch) {
    make_room(member_bytes, now_ms, out);
  }
  (*shard)->streams_heartbeat(
      request, {reply_to, client.client_id, client.host, {}, client.may_use}, now_ms, out);
  return out;
}

void GroupShard::streams_heartbeat(const StreamsGroupHeartbeatRequest& request,
                                   const Joiner& joiner, TimeMs now_ms, GroupOutput& out) {
  const std::string& id = request.group_id;
  if (is_deciding(id)) {
    return postpone_heartbeat<StreamsGroupHeartbeatResponse>(&GroupShard::streams_heartbeat,
                                                             request, joiner, now_ms, out);
  }
  auto decided = decide_streams(request, joiner, now_ms);
  if (decided && decided->added_bytes > decided->freed_bytes &&
      !has_room(id, joiner.client(), decided->added_bytes - decided->freed_bytes)) {
    decided =
        fail(ErrorCode::CoordinatorNotAvailable, "The coordinator has no room for the group.");
  }
  if (!decided) {
    return out.reply(
        GroupReply{joiner.reply_to, response_with<StreamsGroupHeartbeatResponse>(decided.error())});
  }
  for (auto& topic : decided->topics_to_create) {
    out.topics_to_create.push_back({id, std::move(topic), joiner.reply_to});
  }
  const bool stays_away = request.member_epoch == static_leaving_epoch;  // Its session runs on.
  if (StreamsGroup* group = group_as<StreamsGroup>(id); group != nullptr && !stays_away) {
    begin_session(*group, request.member_id, now_ms);
  }
  Decision decision{.records = std::move(decided->records),
                    .reply = GroupReply{joiner.reply_to, std::move(decided->response)}};
  decision.purpose.from = joiner.client();
  decision.purpose.decided_by = stays_away ? "" : request.member_id;
  decision.purpose.streams_memory = std::move(decided->memory);
  decision.purpose.reported_offsets = std::move(decided->reported);
  if (decision.records.empty()) {  // otherwise stored() does it
    remember_heartbeat(id, decision.purpose);
  }
  decide_for(id, std::move(decision), out);
}

void GroupShard::remember_heartbeat(const std::string& group_id, const GroupPurpose& purpose) {
  StreamsGroup& group = *group_as<StreamsGroup>(group_id);
  group.remember(*purpose.streams_memory);
  if (purpose.reported_offsets) {
    group.remember(*purpose.reported_offsets);
    count(*entry(group_id));
  }
}

// A classic group without members becomes a streams group, and keeps its offsets.
Result<StreamsDecision> GroupShard::decide_streams(const StreamsGroupHeartbeatRequest& request,
                                                   const Joiner& joiner, TimeMs now_ms) const {
  const std::string& id = request.group_id;
  const AnyGroup* known = find(id);
  const bool converts =
      known != nullptr && known->classic() != nullptr && known->classic()->is(GroupState::Empty);
  const Admission asked{StreamsGroup::type_name, request.member_epoch, joiner.client(),
                        member_bytes, converts};
  TRY(admit_heartbeat(id, asked));
  const MetadataImage& image = settings_.image();
  const StreamsSurroundings around{image,
                                   ledger_.topics_version,
                                   settings_.streams.of_group(image, id),
                                   joiner.client_id,
                                   joiner.client_host,
                                   now_ms,
                                   joiner.may_use,
                                   joiner.reply_to.api_version};
  if (known != nullptr && !converts) {
    return decide_streams_heartbeat(*known->as<StreamsGroup>(), request, around);
  }
  auto decided = decide_streams_heartbeat({id, settings_.streams, now_ms}, request, around);
  if (decided && converts) {
    decided->records.insert(decided->records.begin(), group_tombstone(id));
  }
  return decided;
}

void GroupShard::remove_from(const StreamsGroup& group, const std::vector<std::string>& members,
                             std::optional<GroupReply> reply, TimeMs /*now_ms*/, GroupOutput& out) {
  decide_for(group.id(), {.records = group.removal_of(members), .reply = std::move(reply)}, out);
}

// If the group is not here, its next heartbeat asks for the topic again.
void GroupCoordinator::topic_creation_failed(const std::string& group_id, const std::string& topic,
                                             const std::string& why, int64_t now_ms) {
  if (const auto shard = shard_for(group_id)) {
    (*shard)->topic_creation_failed(group_id, topic, why, now_ms);
  }
}

// Within two heartbeat intervals every member has heard of it.
void GroupShard::topic_creation_failed(const std::string& group_id, const std::string& topic,
                                       const std::string& why, int64_t now_ms) {
  if (StreamsGroup* group = group_as<StreamsGroup>(group_id)) {
    const int64_t interval_ms =
        settings_.streams.of_group(settings_.image(), group_id).heartbeat_interval_ms;
    group->creation_failed(topic, why, now_ms + 2 * interval_ms);
    count(*entry(group_id));
  }
}

}  // namespace kafka
