// How members come and go, in every group protocol. The classic one has a request for each step. In the
// others (KIP-848, KIP-932, KIP-1071) a heartbeat with epoch 0 joins, and one with a negative epoch leaves.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/model/model.h"

namespace kraftlab {

enum class GroupProtocol : uint8_t { Classic, Consumer, Share, Streams };

struct MemberFact : Fact {
  GroupProtocol protocol = GroupProtocol::Classic;
  std::string_view request;  // its name
  std::string group;
  std::string member;  // empty: the coordinator has not given it an id
};

struct Join : MemberFact {
  int32_t session_timeout_ms = 0;    // 0: the broker's own, in all protocols but the classic one
  int32_t rebalance_timeout_ms = 0;  // 0: a share group has none
  // In the group then. The coordinator of a classic group tells it to the leader only, 0 to the others.
  size_t members = 0;
  int32_t generation = -1;  // or the member's epoch
  bool is_static = false;   // Whether the member has a group.instance.id.
};

struct Leave : MemberFact {
  Frame rejoined;  // the next join of the same running program; 0: none
};

// All three are by frame.
std::vector<Join> joins_of(const Model& model);
std::vector<Leave> leaves_of(const Model& model);
// For each member that was removed without leaving: the first answer that tells it so, in `error`.
std::vector<MemberFact> evictions_of(const Model& model);

// Properties of a run's broker. Members of the classic protocol may choose a session timeout of half a
// second or more; members of the consumer protocol cannot choose, and have this one.
std::map<std::string, std::string> with_session_timeout(int32_t session_timeout_ms);
// What that run's members of the consumer protocol have.
int32_t session_timeout_of(const RunData& run);

}  // namespace kraftlab
