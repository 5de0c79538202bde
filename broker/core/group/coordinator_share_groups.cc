// The requests about share groups (KIP-932): what holds for all of them, then the shard.
#include "broker/core/group/coordinator.h"
#include "broker/core/group/epochs.h"
#include "broker/core/group/limits.h"
#include "broker/core/group/share/share_heartbeat.h"

namespace kafka {

namespace {

Result<> check_share_offsets_count(size_t count) {
  if (count > offsets_per_commit_max) {
    return fail(ErrorCode::InvalidRequest, "The request names too many topics or partitions.");
  }
  return {};
}

template <class Response>
void pass_to(const Result<GroupShard*>& shard, const Result<>& valid, auto rule,
             const auto& request, const Joiner& asker, TimeMs now_ms, GroupOutput& out) {
  if (valid && shard) {
    ((*shard)->*rule)(request, asker, now_ms, out);
  } else {
    out.reply(
        GroupReply{asker.reply_to, response_with<Response>(valid ? shard.error() : valid.error())});
  }
}

}  // namespace

GroupOutput GroupCoordinator::share_heartbeat(const ShareGroupHeartbeatRequest& request,
                                              const GroupClient& client, const ReplyTo& reply_to,
                                              TimeMs now_ms) {
  GroupOutput out;
  const auto shard = shard_for_members(request.group_id);
  const auto valid = check_heartbeat(request);
  if (shard && valid && request.member_epoch == joining_epoch) {
    make_room(member_bytes, now_ms, out);
  }
  pass_to<ShareGroupHeartbeatResponse>(shard, valid, &GroupShard::share_heartbeat, request,
                                       {reply_to, client.client_id, client.host, {}}, now_ms, out);
  return out;
}

GroupOutput GroupCoordinator::alter_share_offsets(const AlterShareGroupOffsetsRequest& request,
                                                  const GroupClient& client,
                                                  const ReplyTo& reply_to, TimeMs now_ms) {
  size_t count = request.topics.size();
  for (const auto& topic : request.topics) {
    count += topic.partitions.size();
  }
  GroupOutput out;
  pass_to<AlterShareGroupOffsetsResponse>(
      shard_for_members(request.group_id), check_share_offsets_count(count),
      &GroupShard::alter_share_offsets, request,
      {reply_to, client.client_id, client.host, {}, client.may_use}, now_ms, out);
  return out;
}

GroupOutput GroupCoordinator::delete_share_offsets(const DeleteShareGroupOffsetsRequest& request,
                                                   const ReplyTo& reply_to, TimeMs now_ms,
                                                   TopicFilter may_use) {
  GroupOutput out;
  pass_to<DeleteShareGroupOffsetsResponse>(
      shard_for_members(request.group_id), check_share_offsets_count(request.topics.size()),
      &GroupShard::delete_share_offsets, request,
      {.reply_to = reply_to, .may_use = std::move(may_use)}, now_ms, out);
  return out;
}

Result<StatefulPartitions> GroupCoordinator::share_partitions(const std::string& group_id) const {
  const GroupShard* shard = TRY(shard_for(group_id, ShardAccess::Read));
  const auto group = shard->find_as<ShareGroup>(group_id);
  return group ? (*group)->stateful() : StatefulPartitions();
}

GroupOutput GroupCoordinator::share_change_over(ShareStateChange& change, TimeMs now_ms) {
  change.is_over = true;
  GroupOutput out;
  if (const auto shard = shard_for(change.group_id)) {
    (*shard)->share_change_over(change, now_ms, out);
  }
  return out;
}

}  // namespace kafka
