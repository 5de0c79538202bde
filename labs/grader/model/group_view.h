// How clients join their groups, as the requests tell. With the classic protocol they send JoinGroup. With
// the consumer protocol (KIP-848) the first ConsumerGroupHeartbeat of a member joins.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/model/model.h"

namespace kraftlab {

struct Join {
  uint64_t frame = 0;
  std::string client;
  std::string group;
  std::string_view request;        // its name
  int32_t session_timeout_ms = 0;  // 0: the broker's own (KIP-848)
  int32_t rebalance_timeout_ms = 0;
  // In the group then. The coordinator of a classic group tells it to the leader only, 0 to the others.
  size_t members = 0;
  int32_t generation = -1;  // or the member's epoch
  int16_t error = -1;       // -1: not answered
};

// By frame.
std::vector<Join> joins_of(const History& history);

// Properties of a run's broker. Members of the classic protocol may choose a session timeout of half a
// second or more; members of the consumer protocol cannot choose, and have this one.
std::map<std::string, std::string> with_session_timeout(int32_t session_timeout_ms);
// What that run's members of the consumer protocol have.
int32_t session_timeout_of(const RunData& run);

}  // namespace kraftlab
