// GroupCoordinator: all groups that this broker coordinates, by partition of __consumer_offsets.
//
// The door of core/group: it checks what holds for every request (a group id, bounds on names),
// finds the shard and passes the request on. Loading, appending and answering are the same for all
// coordinators: core/coordinator/runtime.h.
//
// coordinator.cc        the checks                  coordinator_api.cc   one function per request
// room.cc               what happens when groups hold too much
//
// Note: notes/groups.md
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/base/env.h"
#include "broker/core/coordinator/runtime.h"
#include "broker/core/group/shard.h"
#include "protocol/api/15_describe_groups.h"
#include "protocol/api/42_delete_groups.h"

namespace kafka {

// Who sends a request, as far as groups care.
struct GroupClient {
  std::string client_id;
  std::string host;  // "/127.0.0.1"
  TopicFilter may_use = {};  // empty: it may use every topic
};

class GroupCoordinator : public CoordinatorRuntime<GroupShard> {
 public:
  GroupCoordinator(const GroupSettings& settings, Random& random);

  void set_connected(IsConnected is_connected) { is_connected_ = std::move(is_connected); }

  // ---- requests
  GroupOutput join(JoinGroupRequest request, const GroupClient& client, const ReplyTo& reply_to,
                   TimeMs now_ms);
  GroupOutput sync(const SyncGroupRequest& request, const ReplyTo& reply_to, TimeMs now_ms);
  ErrorCode heartbeat(const HeartbeatRequest& request, TimeMs now_ms);
  GroupOutput leave(LeaveGroupRequest request, const ReplyTo& reply_to, TimeMs now_ms);
  // A member of a streams group (KIP-1071) joins, is alive or leaves (shard_streams.cc).
  GroupOutput streams_heartbeat(const StreamsGroupHeartbeatRequest& request,
                                const GroupClient& client, const ReplyTo& reply_to, TimeMs now_ms);
  // The controller refused one of GroupOutput::topics_to_create.
  void topic_creation_failed(const std::string& group_id, const std::string& topic,
                             const std::string& why, int64_t now_ms);
  // A member of a consumer group (KIP-848) joins, is alive or leaves.
  GroupOutput consumer_heartbeat(ConsumerGroupHeartbeatRequest request, const GroupClient& client,
                                 const ReplyTo& reply_to, TimeMs now_ms);
  // `request` names only partitions that exist; `response` holds the answers for the others.
  GroupOutput commit_offsets(const OffsetCommitRequest& request, OffsetCommitResponse response,
                             const OffsetCommitter& by, TimeMs now_ms);
  GroupOutput delete_offsets(const OffsetDeleteRequest& request, OffsetDeleteResponse response,
                             const ReplyTo& reply_to);
  // None, or why it stays.
  ErrorCode may_delete(const std::string& group_id) const;
  GroupOutput delete_groups(const std::vector<std::string>& group_ids,
                            DeleteGroupsResponse response, const ReplyTo& reply_to, TimeMs now_ms);
  OffsetFetchResponse::OffsetFetchResponseGroup fetch_offsets(
      const OffsetFetchRequest::OffsetFetchRequestGroup& request, bool require_stable) const;
  DescribeGroupsResponse::DescribedGroup describe(const std::string& group_id,
                                                  int16_t version) const;
  template <HeartbeatGroup Kind>
  typename Kind::Description describe_as(const std::string& group_id) const {
    const auto shard = shard_for(group_id, ShardAccess::Read);
    const auto group =
        shard ? (*shard)->template find_as<Kind>(group_id) : std::unexpected(shard.error());
    auto described = group ? (*group)->describe(settings_.image())
                           : response_with<typename Kind::Description>(group.error());
    described.group_id = group_id;
    return described;
  }
  ListGroupsResponse list(const ListGroupsRequest& request) const;
  // Null: there is none, or another broker coordinates it.
  const AnyGroup* find(const std::string& group_id) const;

  // ---- share groups (coordinator_share_groups.cc)
  GroupOutput share_heartbeat(const ShareGroupHeartbeatRequest& request, const GroupClient& client,
                              const ReplyTo& reply_to, TimeMs now_ms);
  GroupOutput alter_share_offsets(const AlterShareGroupOffsetsRequest& request,
                                  const GroupClient& client, const ReplyTo& reply_to,
                                  TimeMs now_ms);
  GroupOutput delete_share_offsets(const DeleteShareGroupOffsetsRequest& request,
                                   const ReplyTo& reply_to, TimeMs now_ms,
                                   TopicFilter may_use = {});
  // None, if there is no share group of this name.
  Result<StatefulPartitions> share_partitions(const std::string& group_id) const;
  // The node sends these to the share coordinators, and reports each with share_change_over().
  bool has_share_changes() const { return !ledger_.share_changes.empty(); }
  auto take_share_changes() { return std::exchange(ledger_.share_changes, {}); }
  GroupOutput share_change_over(ShareStateChange& change, TimeMs now_ms);

  // ---- changes around the groups
  // group.*.assignment.interval.ms may change while the broker runs.
  void set_assignment_intervals(int32_t consumer_ms, int32_t streams_ms, int32_t share_ms) {
    settings_.consumer.assignment_interval_ms = consumer_ms;
    settings_.streams.assignment_interval_ms = streams_ms;
    settings_.share.assignment_interval_ms = share_ms;
  }
  // Partitions changed: consumer groups look at their topics again. If topics came or went, they also
  // look for those that match their patterns.
  void topics_changed(bool came_or_went = true) {
    ledger_.topics_version += 1;
    ledger_.topic_names_version =
        came_or_went ? ledger_.topics_version : ledger_.topic_names_version;
  }

  // Every stable group begins anew (a lab's planned fault).
  GroupOutput rebalance_all(TimeMs now_ms);

  const GroupLedger& ledger() const { return ledger_; }

 private:
  // The shard that answers for a group, or why there is none.
  Result<GroupShard*> shard_for(std::string_view group_id,
                                ShardAccess access = ShardAccess::Write) const;
  Result<GroupShard*> shard_for_members(std::string_view group_id) const;
  // room.cc: removes abandoned groups if a request that adds so many bytes would pass the limit.
  void make_room(size_t bytes, TimeMs now_ms, GroupOutput& out);
  std::string new_member_id(const JoinGroupRequest& request, const GroupClient& client);

  GroupSettings settings_;
  Random& random_;
  GroupLedger ledger_;
  IsConnected is_connected_;
  int64_t next_look_ms_ = 0;  // for groups that were left behind
};

}  // namespace kafka
