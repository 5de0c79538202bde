// Members of a consumer group that still speak the classic protocol, as during a rolling upgrade of an
// application. For the group they are members like the others; only their requests differ:
//
//   JoinGroup    says what a heartbeat of the consumer protocol says: the subscription, and what the
//                member owns. The answer never makes it a leader: the coordinator assigns
//   SyncGroup    is answered with the partitions that it may read
//   Heartbeat    tells it to join again (REBALANCE_IN_PROGRESS) whenever there is something to learn
#pragma once

#include <string>
#include <vector>

#include "broker/core/group/consumer/member_change.h"
#include "protocol/api/11_join_group.h"
#include "protocol/api/12_heartbeat.h"
#include "protocol/api/13_leave_group.h"
#include "protocol/api/14_sync_group.h"

namespace kafka {

struct JoinDecision {
  std::vector<GroupRecord> records;
  JoinGroupResponse response;
};

// GROUP_MAX_SIZE_REACHED, INCONSISTENT_GROUP_PROTOCOL
Result<> admit_classic_join(const ConsumerGroup& group, const JoinGroupRequest& request,
                            const ConsumerGroupSettings& settings);

// `request` was admitted, and names the member, also when it has just been given its id.
Result<JoinDecision> decide_classic_join(const ConsumerGroup& group,
                                         const JoinGroupRequest& request, bool is_new,
                                         const std::string& client_id,
                                         const std::string& client_host,
                                         const GroupSurroundings& around);

Result<SyncGroupResponse> answer_classic_sync(const ConsumerGroup& group,
                                              const SyncGroupRequest& request,
                                              const MetadataImage& image);

// What the member may read, in the form that classic members understand.
Bytes classic_assignment(const ConsumerMember& member, const MetadataImage& image);

// Whether a new assignment is due that only a JoinGroup can compute, because no member sends
// ConsumerGroupHeartbeat.
bool awaits_classic_join(const ConsumerGroup& group, const GroupSurroundings& around);

// None, or why the member has to join again. `needs_join`: the group needs some member's JoinGroup.
ErrorCode check_classic_heartbeat(const ConsumerGroup& group, const HeartbeatRequest& request,
                                  bool needs_join);

// The members that a LeaveGroup removes; the response says which it does not.
std::vector<std::string> leaving_members(const ConsumerGroup& group,
                                         const LeaveGroupRequest& request,
                                         LeaveGroupResponse& response);

}  // namespace kafka
