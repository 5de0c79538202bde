// The sticky task assignor. A task that moves has to restore its state from the changelogs, so a task
// goes to the first of these that has room for it:
//
//   1. the member that had it in the same role
//   2. a member that had it in the other role, and so has its state. A member that only reports the
//      task's offsets, as after a restart, counts as a standby. The highest offsets come first
//   3. the member with the fewest tasks
//
// The members' numbers of active tasks differ by at most one. No process gets a task twice: with too few
// processes there are fewer standbys. Apache Kafka has the same goals, and may break ties differently.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "broker/core/group/streams/task_offsets.h"
#include "broker/core/group/streams/tasks.h"
#include "broker/core/group/streams/topology.h"

namespace kafka {

struct TaskCandidate {
  std::string_view process_id;
  const TaskSet* last_target = nullptr;  // null: it is new
  std::shared_ptr<const TaskOffsets> offsets = {};
};

// The target of each member, in the same order. There is at least one member.
std::vector<TaskSet> assign_tasks(const std::vector<TaskCandidate>& members,
                                  const TopologyPlan& plan, int32_t standby_replicas);

}  // namespace kafka
