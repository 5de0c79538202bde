#include "broker/core/group/streams/member.h"

#include <ranges>
#include <vector>

namespace kafka {

namespace {

using StoredTasks = std::vector<StreamsGroupCurrentMemberAssignmentValue::TaskIds>;

// Records of Kafka 4.1 have no epochs of tasks: the member's epoch counts for them.
OwnedTasks read_tasks(const StoredTasks& active, const StoredTasks& standby,
                      const StoredTasks& warmup, int32_t member_epoch) {
  OwnedTasks owned;
  for (const auto& [subtopology, partitions, epochs] : active) {
    const bool has_epochs = epochs && epochs->size() == partitions.size();
    for (size_t i = 0; i < partitions.size(); ++i) {
      owned[{TaskRole::Active, subtopology, partitions[i]}] =
          has_epochs ? (*epochs)[i] : member_epoch;
    }
  }
  for (const StreamsTask& task : to_task_set(StoredTasks(), standby, warmup)) {
    owned[task] = 0;
  }
  return owned;
}

void write_tasks(const OwnedTasks& owned, StoredTasks& active, StoredTasks& standby,
                 StoredTasks& warmup) {
  list_tasks(owned | std::views::keys, active, standby, warmup);
  for (auto& [subtopology, partitions, epochs] : active) {
    for (const int32_t partition : partitions) {
      epochs->push_back(owned.at({TaskRole::Active, subtopology, partition}));
    }
  }
}

// A member that missed a promotion still runs the task in its earlier role, so every role counts.
bool has_closed_revoked(const StreamsMember& member, const TaskSet* running) {
  for (const auto& [task, since] : member.revoking) {
    for (const TaskRole role : task_roles) {
      const StreamsTask copy = task.as(role);
      if (running == nullptr || (running->contains(copy) && !member.assigned.contains(copy))) {
        return false;
      }
    }
  }
  return true;
}

// `waiting_epoch`: the member's epoch if it has to close tasks first.
StreamsMember next_step(const StreamsMember& member, int32_t waiting_epoch,
                        const TaskReconciliation& how) {
  StreamsMember next{.id = member.id, .metadata = member.metadata, .previous_epoch = member.epoch};
  for (const auto& [task, since] : member.assigned) {
    const bool stays = how.target.contains(task) || how.target.contains(task.as(TaskRole::Active));
    (stays ? next.assigned : next.revoking).emplace(task, since);
    const StreamsTask standby = task.as(TaskRole::Standby);
    if (task.role == TaskRole::Active && how.target.contains(standby) && how.is_free(standby)) {
      next.assigned.emplace(standby, 0);
    }
  }
  if (!has_closed_revoked(next, how.running)) {
    next.state = StreamsMember::State::UnrevokedTasks;
    next.epoch = waiting_epoch;
    return next;
  }
  next.revoking.clear();
  next.epoch = how.target_epoch;
  for (const StreamsTask& task : how.target) {
    if (next.assigned.contains(task)) {
      continue;
    }
    if (!how.is_free(task)) {
      next.state = StreamsMember::State::UnreleasedTasks;
      continue;
    }
    for (const TaskRole role : task_roles) {
      next.assigned.erase(task.as(role));
    }
    next.assigned.emplace(task, task.role == TaskRole::Active ? next.epoch : 0);
  }
  return next;
}

}  // namespace

void StreamsMember::set_assignment(const StreamsGroupCurrentMemberAssignmentValue& value) {
  epoch = value.member_epoch;
  previous_epoch = value.previous_member_epoch;
  state = static_cast<State>(value.state);
  assigned = read_tasks(value.active_tasks, value.standby_tasks, value.warmup_tasks, epoch);
  revoking =
      read_tasks(value.active_tasks_pending_revocation, value.standby_tasks_pending_revocation,
                 value.warmup_tasks_pending_revocation, epoch);
}

StreamsGroupCurrentMemberAssignmentValue StreamsMember::assignment() const {
  StreamsGroupCurrentMemberAssignmentValue value;
  value.member_epoch = epoch;
  value.previous_member_epoch = previous_epoch;
  value.state = static_cast<int8_t>(state);
  write_tasks(assigned, value.active_tasks, value.standby_tasks, value.warmup_tasks);
  write_tasks(revoking, value.active_tasks_pending_revocation,
              value.standby_tasks_pending_revocation, value.warmup_tasks_pending_revocation);
  return value;
}

Result<StreamsMember> reconcile_tasks(const StreamsMember& member, const TaskReconciliation& how) {
  switch (member.state) {
    case StreamsMember::State::Stable:
    case StreamsMember::State::UnreleasedTasks:
      return member.is_reconciled_to(how.target_epoch) ? member
                                                       : next_step(member, member.epoch, how);
    case StreamsMember::State::UnrevokedTasks:
      return has_closed_revoked(member, how.running) ? next_step(member, member.epoch + 1, how)
                                                     : member;
  }
  if (how.running == nullptr || !how.running->empty()) {
    return fail(ErrorCode::FencedMemberEpoch,
                "The streams group member is in a unknown state. The member must abandon all its "
                "tasks and rejoin.");
  }
  return next_step(member, how.target_epoch, how);
}

}  // namespace kafka
