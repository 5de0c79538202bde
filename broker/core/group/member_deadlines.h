// MemberDeadlines: when the coordinator removes the members of a HeartbeatGroup (any_group.h).
//
//   session   the member must send its next heartbeat by then
//   action    it must have done what it was told: give up partitions or tasks, or join again
//
// Deadlines are not in the log. After a coordinator has moved, every member has its full timeouts again.
// Only add() adds a member: the other functions ignore unknown ones.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace kafka {

class MemberDeadlines {
 public:
  void add(const std::string& member_id, int32_t session_timeout_ms, int64_t now_ms);
  void remove(const std::string& member_id) { members_.erase(member_id); }

  // The member is alive: its session begins anew.
  void heard_from(std::string_view member_id, int32_t session_timeout_ms, int64_t now_ms);
  // A deadline that is already set stays, unless `anew`.
  void expect_action(std::string_view member_id, int32_t timeout_ms, bool anew, int64_t now_ms);
  // The same, with one deadline for each member epoch.
  void expect_revocation(std::string_view member_id, int32_t epoch, int32_t timeout_ms,
                         int64_t now_ms);
  void action_done(std::string_view member_id);

  // The members that missed a deadline. They are due again after `retry_ms`, in case the coordinator
  // cannot store their removal.
  std::vector<std::string> expire(int32_t retry_ms, int64_t now_ms);
  bool has_expired(std::string_view member_id) const;
  int64_t earliest_ms() const;

 private:
  struct OfMember {
    int64_t session_ms = INT64_MAX;
    int64_t action_ms = INT64_MAX;
    int32_t revocation_epoch = -1;
    bool expired = false;
  };

  std::map<std::string, OfMember, std::less<>> members_;
};

}  // namespace kafka
