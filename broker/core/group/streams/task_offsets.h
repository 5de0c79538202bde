// Task offsets: how much of each task's state a member has on its disk, as the sum of its changelog
// offsets. Members report them in heartbeats. They are not in the log, so a new coordinator has none.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "broker/core/group/limits.h"
#include "broker/core/group/streams/tasks.h"

namespace kafka {

using TaskOffsets = std::map<StreamsTask, int64_t>;  // Each task has the role Active here.

// A pointer is null until the member reports that list. A heartbeat that omits a list shares the last one.
struct ReportedOffsets {
  std::string member_id;
  std::shared_ptr<const TaskOffsets> offsets = {};
  std::shared_ptr<const TaskOffsets> end_offsets = {};

  size_t bytes() const {
    size_t sum = 0;
    for (const TaskOffsets* list : {offsets.get(), end_offsets.get()}) {
      if (list != nullptr) {
        for (const auto& [task, offset] : *list) {
          sum += task_offset_bytes + task.subtopology.size();
        }
      }
    }
    return sum;
  }
};

// `list` has structs with `subtopology_id`, `partition` and `offset`.
TaskOffsets to_task_offsets(const auto& list) {
  TaskOffsets offsets;
  for (const auto& entry : list) {
    offsets[{TaskRole::Active, entry.subtopology_id, entry.partition}] = entry.offset;
  }
  return offsets;
}

}  // namespace kafka
