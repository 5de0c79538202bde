// What the shard does for every HeartbeatGroup (any_group.h).
//
// One decision at a time for each group: it looks at what was applied, and must not miss the decision
// before it. Requests that come while records are on their way to the log wait for these.
#include <fmt/format.h>

#include <cctype>
#include <utility>

#include "broker/core/group/epochs.h"
#include "broker/core/group/limits.h"
#include "broker/core/group/shard.h"

namespace kafka {

// ---- one decision at a time

void GroupShard::postpone(const std::string& group_id, PostponedRequest request, GroupOutput& out) {
  std::deque<PostponedRequest>& waiting = deciding_.find(group_id)->second;
  const bool is_overdue = overdue_.contains(group_id);
  if (is_overdue || waiting.size() >= postponed_per_group_max) {
    set_error(request.refusal.response, is_overdue ? ErrorCode::CoordinatorNotAvailable
                                                   : ErrorCode::CoordinatorLoadInProgress);
    return out.reply(std::move(request.refusal));
  }
  waiting.push_back(std::move(request));
}

void GroupShard::decide_for(const std::string& group_id, Decision decision, GroupOutput& out) {
  if (!decision.records.empty()) {
    decision.purpose.decided_for = group_id;
    deciding_.try_emplace(group_id);
  } else if (Entry* group = entry(group_id)) {
    queue_wake(*group);  // with a lower session timeout, a heartbeat brings its deadline forward
  }
  append(std::move(decision), out);
}

void refuse(std::deque<PostponedRequest> waiting, ErrorCode error, GroupOutput& out) {
  for (PostponedRequest& request : waiting) {
    GroupShard::set_error(request.refusal.response, error);
    out.reply(std::move(request.refusal));
  }
}

void GroupShard::decision_over(const std::string& group_id, bool stored, TimeMs now_ms,
                               GroupOutput& out) {
  std::deque<PostponedRequest> waiting = std::move(deciding_.extract(group_id).mapped());
  if (overdue_.erase(group_id) > 0) {
    resume_deadlines(group_id, now_ms);
  }
  if (!stored) {  // the next decision would fail like this one: clients ask again later
    refuse(std::exchange(waiting, {}), ErrorCode::CoordinatorNotAvailable, out);
  }
  while (!waiting.empty() && !is_deciding(group_id)) {
    PostponedRequest next = std::move(waiting.front());
    waiting.pop_front();
    next.run(now_ms, out);
  }
  if (!waiting.empty()) {  // The request that ran last may have put its own next step there.
    std::deque<PostponedRequest>& queue = deciding_.find(group_id)->second;
    waiting.insert(waiting.begin(), queue.begin(), queue.end());
    queue = std::move(waiting);
  }
  if (Entry* group = entry(group_id)) {
    queue_wake(*group);  // a time limit may have passed in the meantime
  }
}

// ---- members

void GroupShard::renew_session(std::string_view group_id, const std::string& member_id,
                               int64_t now_ms) {
  Entry* known = entry(group_id);
  if (known == nullptr) {
    return;
  }
  if (Group* classic = known->group.classic()) {
    classic->renew_session(member_id, now_ms);
  }
  known->group.if_kind([&](HeartbeatGroup auto& group) {
    if (group.members().contains(member_id)) {
      begin_session(group, member_id, now_ms);
    }
  });
}

void GroupShard::resume_deadlines(std::string_view group_id, int64_t now_ms) {
  if (Entry* known = entry(group_id)) {
    known->group.if_kind([&](HeartbeatGroup auto& group) { group.deadlines().resume(now_ms); });
  }
}

Error GroupShard::not_found(std::string_view group_id, std::string_view type_name) const {
  return {ErrorCode::GroupIdNotFound,
          find(group_id) == nullptr
              ? fmt::format("Group {} not found.", group_id)
              : fmt::format("Group {} is not a {} group.", group_id, type_name)};
}

Result<> GroupShard::admit_heartbeat(const std::string& group_id, const Admission& asked) const {
  const AnyGroup* group = find(group_id);
  const bool joins = asked.member_epoch == joining_epoch;
  if (group == nullptr && asked.member_epoch > joining_epoch) {
    std::string message = fmt::format("{} group {} not found.", asked.type_name, group_id);
    message.front() = static_cast<char>(std::toupper(message.front()));
    return fail(ErrorCode::GroupIdNotFound, std::move(message));
  }
  if (group != nullptr && group->is_dead()) {
    return fail(ErrorCode::CoordinatorNotAvailable, "The group is being deleted.");
  }
  const bool exists = group != nullptr && group->type_name() == asked.type_name;
  if (!exists && !(joins && (group == nullptr || asked.may_convert))) {
    return std::unexpected(not_found(group_id, asked.type_name));
  }
  if (joins && !has_room(group_id, asked.from, asked.bytes)) {
    return fail(ErrorCode::CoordinatorNotAvailable, "The coordinator has no room for a member.");
  }
  return {};
}

// Members that were not heard from for too long, or did not do in time what they were told.
void GroupShard::remove_silent_members(Entry& due, TimeMs now_ms, GroupOutput& out) {
  due.group.if_kind([&](HeartbeatGroup auto& group) {
    const auto silent = group.deadlines().expire(removal_retry_ms, now_ms);
    if (!silent.empty() && !group.is_dead()) {  // a new epoch would bring a deleted group back
      remove_from(group, silent, std::nullopt, now_ms, out);
    } else {
      queue_wake(due);
    }
  });
}

}  // namespace kafka
