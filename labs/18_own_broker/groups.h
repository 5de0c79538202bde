// Groups: the groups and committed offsets that a correct broker has, and the checks of the
// responses about them.
//
// The broker may handle requests of different connections in either order, and it has its own
// clock. So a change is allowed from its earliest possible moment on, and demanded only well after
// its latest.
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

  // Whether the broker may still hold this JoinGroup or SyncGroup, because it needs another
  // member's request.
  bool may_wait(const Request& request, int64_t now_us) const;

  struct Stable {
    int32_t generation = 0;
    std::vector<std::string> members;
  };
  // Returns the group's state if each member has sent a heartbeat in this generation, and no
  // rebalance has begun.
  std::optional<Stable> stable(const std::string& group) const;

  // The content of the last successful JoinGroup response on a connection.
  struct Joined {
    int32_t generation = 0;
    std::string member = {};
    bool is_leader = false;
  };
  Joined joined_on(uint64_t connection) const;
  // Whether a heartbeat has got REBALANCE_IN_PROGRESS, and not all members have joined again.
  bool is_rebalancing(const std::string& group) const;

 private:
  struct Member {
    int64_t session_us = 0;
    // The earliest time at which the broker can have renewed the member's session.
    int64_t asked_us = 0;
    int64_t answered_us = 0;
    Field protocols = {};
    // When the member sent the JoinGroup or SyncGroup that still waits. It is 0 if none does.
    int64_t waits_since_us = 0;
    // Whether the broker got that waiting request in time, so that the session cannot expire.
    bool is_held = false;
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
    std::map<uint64_t, Request> joins;  // The JoinGroup requests without a response, by frame.
    // The frames of the waiting JoinGroup requests that the current generation may include.
    std::set<uint64_t> joins_of_generation;
    // The member ids in the leader's JoinGroup response.
    std::optional<std::set<std::string>> listed;
    std::optional<std::map<std::string, std::string>> assignments;
    std::optional<Request> cause;  // The request that began the pending rebalance.
    // When a heartbeat first got REBALANCE_IN_PROGRESS in this rebalance. It is 0 until then.
    int64_t told_us = 0;
    // The time of the last request that the members' JoinGroup or SyncGroup had to wait for.
    int64_t released_us = 0;

    const Request* join_of(const std::string& id) const;
    bool may_have_expired(const std::string& id, int64_t now_us) const;
    bool may_rebalance(int64_t now_us) const;
    void remove(const std::string& id);
  };
  struct Commit {
    int64_t offset = -1;
    // The number of the last request that arrived before the response to this commit.
    uint64_t answered_at = UINT64_MAX;
  };
  using OffsetKey = std::pair<std::string, Partition>;

  Group& group_of(const Answer& answer) { return groups_[answer.request().body["group_id"].text]; }
  static bool check_membership(Answer& answer, Group& group, const Field& error);
  static void begin_generation(Answer& answer, Group& group);
  static void check_member_list(Answer& answer, Group& group);
  static void check_rebalance_is_told(Answer& answer, const Group& group);

  std::map<std::string, Group> groups_;
  // The commits for each group and partition, by frame. Rejected commits are removed.
  std::map<OffsetKey, std::map<uint64_t, Commit>> commits_;
  std::map<uint64_t, Joined> joined_;  // The key is the connection's number.
  uint64_t last_frame_ = 0;
  uint64_t last_frame_before_restart_ = 0;
};

}  // namespace kraftlab::own_broker
