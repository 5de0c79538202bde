// The groups and committed offsets that a correct broker has, and the checks of their answers.
//
// The broker may handle requests of different connections in either order, and it has its own clock.
// So a change is allowed from its earliest possible moment on, and demanded only well after its latest.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "labs/18_own_broker/answer.h"

namespace kraftlab::own_broker {

class Groups {
 public:
  void take_request(const Request& request);
  void note_restart();

  void check_join(Answer& answer);
  void check_sync(Answer& answer);
  void check_heartbeat(Answer& answer);
  void check_leave(Answer& answer);
  void check_commit(Answer& answer);
  void check_offset_fetch(Answer& answer) const;

  // Whether a JoinGroup or a SyncGroup still lacks another member's request.
  bool may_wait(const Request& request, int64_t now_us) const;

  struct Stable {
    int32_t generation = 0;
    std::vector<std::string> members;
  };
  // If each member has its assignment, has sent a heartbeat since, and no rebalance has begun.
  std::optional<Stable> stable(const std::string& group) const;

  // What the last successful JoinGroup on a connection was told.
  struct Joined {
    int32_t generation = 0;
    std::string member = {};
    bool is_leader = false;
  };
  Joined joined_on(uint64_t connection) const;
  // A member has been told so, and not all have joined again.
  bool is_rebalancing(const std::string& group) const;

 private:
  struct Member {
    int64_t session_us = 0;
    int64_t asked_us = 0;  // its last request that counts as a sign of life
    int64_t answered_us = 0;
    Field protocols = {};
    int64_t waits_since_us = 0;  // its JoinGroup or SyncGroup; 0: it has sent none
    bool is_held = false;        // the broker had that request before the session was over
    bool is_leaving = false;
    bool is_syncing = false;
    bool has_heartbeat = false;
  };
  struct Group {
    int64_t generation = 0;
    std::string leader;
    std::string protocol;
    std::map<std::string, Member> members;
    std::set<std::string> former_ids;
    std::map<uint64_t, Request> joins;            // that have no answer yet, by frame
    std::set<uint64_t> joins_of_generation;       // those that this generation may include
    std::optional<std::set<std::string>> listed;  // the members in the leader's answer
    std::optional<std::map<std::string, std::string>> assignments;
    std::optional<Request> cause;  // the JoinGroup or LeaveGroup that began a rebalance
    int64_t told_us = 0;           // when a member first heard of that one; 0: none has
    int64_t released_us = 0;       // of the last request that ended the others' wait

    const Request* join_of(const std::string& id) const;
    bool may_have_expired(const std::string& id, int64_t now_us) const;
    bool may_rebalance(int64_t now_us) const;
    void remove(const std::string& id);
  };
  struct Commit {
    int64_t offset = -1;
    uint64_t answered_at = UINT64_MAX;  // the last frame before its answer
  };
  using OffsetKey = std::pair<std::string, Partition>;

  Group& group_of(const Answer& answer) { return groups_[answer.request().body["group_id"].text]; }
  static bool check_membership(Answer& answer, Group& group, const Field& error);
  static void begin_generation(Answer& answer, Group& group);
  static void check_member_list(Answer& answer, Group& group);
  static void check_rebalance_is_told(Answer& answer, const Group& group);

  std::map<std::string, Group> groups_;
  std::map<OffsetKey, std::map<uint64_t, Commit>> commits_;  // by frame; without the rejected
  std::map<uint64_t, Joined> joined_;                        // by connection
  uint64_t last_frame_ = 0;
  uint64_t last_frame_before_restart_ = 0;
};

}  // namespace kraftlab::own_broker
