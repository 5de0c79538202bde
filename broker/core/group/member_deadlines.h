// MemberDeadlines: when the coordinator removes the members of a HeartbeatGroup (any_group.h).
//
//   session   the member must send its next heartbeat by then
//   action    it must have done what it was told: give up partitions or tasks, or join again
//
// Deadlines are not in the log. After a coordinator has moved, every member has its full timeouts again.
// Only add() adds a member: the other functions ignore unknown ones.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace kafka {

class MemberDeadlines {
 public:
  void add(const std::string& member_id, int32_t session_timeout_ms, int64_t now_ms);
  void remove(const std::string& member_id);

  // The member is alive: its session begins anew.
  void heard_from(std::string_view member_id, int32_t session_timeout_ms, int64_t now_ms);
  // A deadline that is already set stays, unless `anew`.
  void expect_action(std::string_view member_id, int32_t timeout_ms, bool anew, int64_t now_ms);
  // The same, with one deadline for each member epoch.
  void expect_revocation(std::string_view member_id, int32_t epoch, int32_t timeout_ms,
                         int64_t now_ms);
  void action_done(std::string_view member_id);
  // Until now, the coordinator could not store what members did. So each gets its whole time for an
  // action again, unless it had already missed a deadline.
  void resume(int64_t now_ms) { resumed_ms_ = now_ms; }

  // The members that missed a deadline, by id. They are due again after `retry_ms`, in case the
  // coordinator cannot store their removal.
  std::vector<std::string> expire(int32_t retry_ms, int64_t now_ms);
  bool has_expired(std::string_view member_id) const;
  int64_t earliest_ms() const { return queue_.empty() ? INT64_MAX : queue_.begin()->first; }

 private:
  struct OfMember {
    int64_t session_ms = INT64_MAX;
    int64_t action_ms = INT64_MAX;
    int32_t action_timeout_ms = 0;
    int32_t revocation_epoch = -1;
    bool expired = false;

    int64_t due_ms() const { return std::min(session_ms, action_ms); }
  };

  // Every change of a deadline goes through this function, which keeps `queue_` in order.
  void change(std::string_view member_id, auto&& edit);

  std::map<std::string, OfMember, std::less<>> members_;
  std::set<std::pair<int64_t, std::string>> queue_;  // every member, by its due_ms()
  int64_t resumed_ms_ = INT64_MIN;
};

}  // namespace kafka
