// StreamsMember: one stream thread of an application, as its records describe it, and how it moves
// from its current tasks to its target.
//
//   1. It closes the tasks that are not in its target. They stay its own until it confirms that.
//   2. It reaches the target's epoch, and gets the tasks that are free.
//   3. The other tasks follow as their owners close them.
//
// So an active task never has two owners. A task that only changes its role keeps its open state stores:
// an active task becomes a standby in step 1, and a standby runs until it can become active.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "broker/core/group/streams/tasks.h"
#include "protocol/group/streams_records.h"
#include "protocol/result.h"

namespace kafka {

struct StreamsMember {
  enum class State : int8_t {
    Stable = 1,
    UnrevokedTasks = 2,   // it was told to close tasks, and has not confirmed that
    UnreleasedTasks = 3,  // tasks of its target are not free yet
  };

  std::string id;
  StreamsGroupMemberMetadataValue metadata = {
      .instance_id = std::nullopt, .rack_id = std::nullopt, .topology_epoch = -1};
  int32_t epoch = 0;
  int32_t previous_epoch = 0;
  State state = State::Stable;  // a later version of Kafka may store others
  OwnedTasks assigned = {};
  OwnedTasks revoking = {};

  friend bool operator==(const StreamsMember&, const StreamsMember&) = default;

  bool is_reconciled_to(int32_t target_epoch) const {
    return state == State::Stable && epoch == target_epoch;
  }
  void set_assignment(const StreamsGroupCurrentMemberAssignmentValue& value);
  StreamsGroupCurrentMemberAssignmentValue assignment() const;
};

struct TaskReconciliation {
  int32_t target_epoch = 0;
  const TaskSet& target;
  const TaskSet* running = nullptr;  // what the member reports; null: it did not say
  std::function<bool(const StreamsTask&)> is_free;
};

// The member after its next step; unchanged if it has to wait. FENCED_MEMBER_EPOCH: it must rejoin.
Result<StreamsMember> reconcile_tasks(const StreamsMember& member, const TaskReconciliation& how);

}  // namespace kafka
