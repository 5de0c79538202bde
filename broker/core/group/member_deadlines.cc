#include "broker/core/group/member_deadlines.h"

#include <algorithm>
#include <utility>

namespace kafka {

void MemberDeadlines::change(std::string_view member_id, auto&& edit) {
  const auto found = members_.find(member_id);
  if (found == members_.end()) {
    return;
  }
  auto& [id, member] = *found;
  const int64_t before_ms = member.due_ms();
  edit(member);
  if (member.due_ms() != before_ms) {
    queue_.erase({before_ms, id});
    queue_.emplace(member.due_ms(), id);
  }
}

void MemberDeadlines::add(const std::string& member_id, int32_t session_timeout_ms,
                          int64_t now_ms) {
  members_.try_emplace(member_id);
  change(member_id, [&](OfMember& member) { member.session_ms = now_ms + session_timeout_ms; });
}

void MemberDeadlines::remove(const std::string& member_id) {
  if (const auto removed = members_.extract(member_id)) {
    queue_.erase({removed.mapped().due_ms(), member_id});
  }
}

void MemberDeadlines::heard_from(std::string_view member_id, int32_t session_timeout_ms,
                                 int64_t now_ms) {
  change(member_id, [&](OfMember& member) {
    member.session_ms = now_ms + std::max(session_timeout_ms, 1);
    member.expired = false;
  });
}

void MemberDeadlines::expect_action(std::string_view member_id, int32_t timeout_ms, bool anew,
                                    int64_t now_ms) {
  change(member_id, [&](OfMember& member) {
    if (anew || member.action_ms == INT64_MAX) {
      member.action_timeout_ms = std::max(timeout_ms, 1);
      member.action_ms = now_ms + member.action_timeout_ms;
    }
  });
}

void MemberDeadlines::expect_revocation(std::string_view member_id, int32_t epoch,
                                        int32_t timeout_ms, int64_t now_ms) {
  if (const auto found = members_.find(member_id); found != members_.end()) {
    const bool anew = std::exchange(found->second.revocation_epoch, epoch) != epoch;
    expect_action(member_id, timeout_ms, anew, now_ms);
  }
}

void MemberDeadlines::action_done(std::string_view member_id) {
  change(member_id, [](OfMember& member) { member.action_ms = INT64_MAX; });
}

std::vector<std::string> MemberDeadlines::expire(int32_t retry_ms, int64_t now_ms) {
  std::vector<std::string> late;
  for (auto due = queue_.begin(); due != queue_.end() && due->first <= now_ms; ++due) {
    late.push_back(due->second);
  }
  std::ranges::sort(late);
  std::erase_if(late, [&](const std::string& id) {
    bool has_more_time = false;
    change(id, [&](OfMember& member) {
      if (!member.expired) {
        member.action_ms = std::max(member.action_ms, resumed_ms_ + member.action_timeout_ms);
      }
      has_more_time = member.due_ms() > now_ms;
      for (int64_t* deadline : {&member.session_ms, &member.action_ms}) {
        *deadline = *deadline <= now_ms ? now_ms + retry_ms : *deadline;
      }
      member.expired = !has_more_time;
    });
    return has_more_time;
  });
  return late;
}

bool MemberDeadlines::has_expired(std::string_view member_id) const {
  const auto found = members_.find(member_id);
  return found != members_.end() && found->second.expired;
}

}  // namespace kafka
