#include "broker/core/group/member_deadlines.h"

#include <algorithm>
#include <utility>

namespace kafka {

void MemberDeadlines::add(const std::string& member_id, int32_t session_timeout_ms,
                          int64_t now_ms) {
  members_[member_id].session_ms = now_ms + session_timeout_ms;
}

void MemberDeadlines::heard_from(std::string_view member_id, int32_t session_timeout_ms,
                                 int64_t now_ms) {
  if (const auto found = members_.find(member_id); found != members_.end()) {
    found->second.session_ms = now_ms + std::max(session_timeout_ms, 1);
    found->second.expired = false;
  }
}

void MemberDeadlines::expect_action(std::string_view member_id, int32_t timeout_ms, bool anew,
                                    int64_t now_ms) {
  const auto found = members_.find(member_id);
  if (found != members_.end() && (anew || found->second.action_ms == INT64_MAX)) {
    found->second.action_ms = now_ms + std::max(timeout_ms, 1);
  }
}

void MemberDeadlines::expect_revocation(std::string_view member_id, int32_t epoch,
                                        int32_t timeout_ms, int64_t now_ms) {
  if (const auto found = members_.find(member_id); found != members_.end()) {
    const bool anew = std::exchange(found->second.revocation_epoch, epoch) != epoch;
    expect_action(member_id, timeout_ms, anew, now_ms);
  }
}

void MemberDeadlines::action_done(std::string_view member_id) {
  if (const auto found = members_.find(member_id); found != members_.end()) {
    found->second.action_ms = INT64_MAX;
  }
}

std::vector<std::string> MemberDeadlines::expire(int32_t retry_ms, int64_t now_ms) {
  std::vector<std::string> late;
  for (auto& [id, member] : members_) {
    if (std::min(member.session_ms, member.action_ms) > now_ms) {
      continue;
    }
    for (int64_t* deadline : {&member.session_ms, &member.action_ms}) {
      *deadline = *deadline <= now_ms ? now_ms + retry_ms : *deadline;
    }
    member.expired = true;
    late.push_back(id);
  }
  return late;
}

bool MemberDeadlines::has_expired(std::string_view member_id) const {
  const auto found = members_.find(member_id);
  return found != members_.end() && found->second.expired;
}

int64_t MemberDeadlines::earliest_ms() const {
  int64_t earliest = INT64_MAX;
  for (const auto& [id, member] : members_) {
    earliest = std::min({earliest, member.session_ms, member.action_ms});
  }
  return earliest;
}

}  // namespace kafka
