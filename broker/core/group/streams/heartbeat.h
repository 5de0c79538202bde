// StreamsGroupHeartbeat: what one request of a member does to its streams group.
//
//   1. The member's description is stored, and the topology if the member is the first.
//   2. The topology is compared with the topics. If they or the member changed, the group epoch grows.
//   3. If the group epoch is ahead of the assignment epoch, the assignor makes a new target.
//   4. The member takes a step toward its target (member.h).
//
// heartbeat_checks.cc  requests that no group accepts       heartbeat.cc  the steps
// member_metadata.h    what step 1 stores                   statuses.h    what the response explains
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "broker/core/group/streams/streams_group.h"

namespace kafka {

// What a decision looks at besides the group and the request.
struct StreamsSurroundings {
  const MetadataImage& image;
  uint64_t topics_version = 0;
  StreamsGroupSettings settings;  // of this group
  const std::string& client_id;
  const std::string& client_host;
  TimeMs now_ms;
  std::function<bool(std::string_view topic)> may_create = {};  // If empty, it may create all.
  int16_t api_version = 0;
};

struct StreamsDecision {
  std::vector<GroupRecord> records;
  StreamsMemory memory;  // the group's, once the records are stored
  std::optional<ReportedOffsets> reported;  // the member's, if the heartbeat has any
  StreamsGroupHeartbeatResponse response;
  std::vector<CreateTopicsRequest::CreatableTopic> topics_to_create;
  size_t added_bytes = 0;  // to the group's memory, by the records
  size_t freed_bytes = 0;
};

// INVALID_REQUEST, STREAMS_INVALID_TOPOLOGY
Result<> check_streams_heartbeat(const StreamsGroupHeartbeatRequest& request);

// `request` has passed that check.
Result<StreamsDecision> decide_streams_heartbeat(const StreamsGroup& group,
                                                 const StreamsGroupHeartbeatRequest& request,
                                                 const StreamsSurroundings& around);

}  // namespace kafka
