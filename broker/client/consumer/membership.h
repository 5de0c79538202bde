// Membership: a consumer's side of one group protocol. The group's worker calls it.
#pragma once

#include <memory>
#include <string>

#include "broker/client/consumer/consumer_state.h"
#include "broker/client/coordinator_channel.h"

namespace kafka {

class GroupWorker;

struct MemberIdentity {
  std::string member_id;
  int32_t epoch = -1;  // the generation in a classic group
};

class Membership {
 public:
  virtual ~Membership() = default;

  // Joins, sends a heartbeat or changes the assignment, whichever is due. Returns when to call it
  // again.
  [[nodiscard]] virtual ToolResult<int64_t> step() = 0;
  // After this, step() joins anew.
  [[nodiscard]] virtual ToolResult<> leave(const std::string& reason) = 0;
  // The coordinator refused a commit because of the identity. True if another attempt may succeed.
  [[nodiscard]] virtual bool refresh_identity() = 0;
  [[nodiscard]] virtual MemberIdentity identity() const = 0;
};

// JoinGroup, SyncGroup and Heartbeat: the group's leader assigns.
[[nodiscard]] std::unique_ptr<Membership> make_classic_membership(GroupWorker& group);
// ConsumerGroupHeartbeat (KIP-848): the coordinator assigns.
[[nodiscard]] std::unique_ptr<Membership> make_consumer_membership(GroupWorker& group);

}  // namespace kafka
