// Membership: a consumer's side of one group protocol. GroupWorker calls it.
#pragma once

#include <memory>
#include <string>

#include "broker/client/consumer/consumer_state.h"
#include "broker/client/coordinator_channel.h"

namespace kafka {

class GroupWorker;

struct MemberIdentity {
  std::string member_id;
  int32_t epoch = -1;  // The member epoch, or the generation in a classic group.
};

class Membership {
 public:
  virtual ~Membership() = default;

  // Joins, sends a heartbeat or changes the assignment, whichever is due. Returns when to call it
  // again.
  [[nodiscard]] virtual ToolResult<int64_t> step() = 0;
  // Leaves the group. A later step() joins it again.
  [[nodiscard]] virtual ToolResult<> leave(const std::string& reason) = 0;
  // Called when the coordinator has refused a commit because of the member's id or epoch. Returns
  // true if another attempt may succeed.
  [[nodiscard]] virtual bool refresh_identity() = 0;
  [[nodiscard]] virtual MemberIdentity identity() const = 0;
};

// The classic protocol uses JoinGroup, SyncGroup and Heartbeat. The group's leader assigns.
[[nodiscard]] std::unique_ptr<Membership> make_classic_membership(GroupWorker& group);
// The consumer protocol (KIP-848) uses ConsumerGroupHeartbeat. The coordinator assigns.
[[nodiscard]] std::unique_ptr<Membership> make_consumer_membership(GroupWorker& group);

}  // namespace kafka
