// SessionHistory: which heartbeats have reached a coordinator, and the rule that follows from them.
//
//   a member that sends heartbeats stays   a coordinator removes no member whose heartbeats have reached
//                                          it within each session timeout, unless the member leaves
//
// A response proves that its request has arrived between the two times at which the member sent it and
// read the response. That also holds for an error with which the coordinator says that it cannot write.
// A removal is judged when it is appended, because its commit may come much later.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "protocol/result.h"
#include "tests/sim/world.h"

namespace kafka::sim {

class SessionHistory {
 public:
  explicit SessionHistory(World& world) : world_(world) {}

  struct Heartbeat {
    std::string member;
    int32_t broker = -1;
    int64_t sent_us = 0;
  };
  // The response proves that the member is in the group, and that its session has begun again.
  void renewed(const Heartbeat& heartbeat);
  // The response proves at most that the heartbeat has arrived.
  void answered(const Heartbeat& heartbeat, ErrorCode error);
  void leaves(const std::string& member) { sessions_.erase(member); }

  void removed(const std::string& member, int32_t broker);

 private:
  struct Session {
    int32_t broker = -1;
    int64_t heard_us = 0;     // the last heartbeat arrived then, or later
    int64_t accepted_us = 0;  // the same for the last one without an error
  };

  bool is_alive(const Session& session, int32_t broker) const;

  World& world_;
  std::map<std::string, Session> sessions_;  // by member id
};

}  // namespace kafka::sim
