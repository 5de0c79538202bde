// SimMixedMember: a member of a group that migrates between the classic and the consumer protocol.
//
// Every few seconds it leaves or dies, and returns with either protocol, sometimes as a static member.
// While faults last, a classic leader often gives an arbitrary assignment, as a custom assignor may.
// The member has one request under way at a time, and commits nothing.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/api/11_join_group.h"
#include "protocol/api/68_consumer_group_heartbeat.h"
#include "tests/sim/client.h"
#include "tests/sim/session_history.h"

namespace kafka::sim {

// What the members of the group have in common.
struct MixedGroup {
  static constexpr const char* id = "migrating";

  std::string topic;
  int32_t partitions = 0;
  bool has_arbitrary_assignment = false;  // from the last classic leader that has synced
};

class SimMixedMember final : public SimClient {
 public:
  SimMixedMember(World& world, Wire& wire, Machine machine, int number,
                 std::vector<int32_t> brokers, MixedGroup& group, SessionHistory& sessions);

  void start() { begin_life(); }
  void stay() { is_restless_ = false; }  // it no longer leaves, and assigns each partition once
  const std::set<int32_t>& owned() const { return life_.owned; }
  std::string state() const;

 private:
  // One process of the client.
  struct Incarnation {
    bool is_classic = false;
    std::optional<std::string> instance_id = {};
    int64_t ends_us = 0;
    std::string member_id = {};
    int32_t epoch = 0;  // or generation
    bool must_join = true;
    bool may_have_assigned_arbitrarily = false;
    Uuid topic_id = {};
    std::set<int32_t> owned = {};
  };

  void begin_life();
  void continue_after(int64_t ms);
  void find_coordinator();
  ConsumerGroupHeartbeatRequest heartbeat_request(int32_t epoch) const;
  void consumer_heartbeat();
  void join();
  void sync(const JoinGroupResponse& joined);
  Bytes assignment_for(size_t member, size_t members, bool is_arbitrary);
  void take(const Bytes& assignment);
  void classic_heartbeat();
  void leave();
  SessionHistory::Heartbeat heartbeat_now() const;
  void note_renewed(const SessionHistory::Heartbeat& heartbeat);
  void failed(std::string_view what, ErrorCode error);

  MixedGroup& group_;
  SessionHistory& sessions_;
  Incarnation life_;
  int lives_ = 0;
  int32_t coordinator_ = -1;
  bool is_restless_ = true;
  std::string last_failure_ = "none";
};

}  // namespace kafka::sim
