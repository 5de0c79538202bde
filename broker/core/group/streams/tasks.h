// Tasks: what the members of a streams group are assigned. Task 1_3 reads partition 3 of every input
// topic of subtopology 1.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <map>
#include <set>
#include <string>

namespace kafka {

enum class TaskRole : uint8_t {
  Active,   // processes records
  Standby,  // reads the changelogs, to keep a copy of the active task's state
  Warmup,   // a temporary standby: Kafka 4.4 stores them, and assigns none
};

inline constexpr std::array task_roles = {TaskRole::Active, TaskRole::Standby, TaskRole::Warmup};

struct StreamsTask {
  TaskRole role = TaskRole::Active;
  std::string subtopology;
  int32_t partition = 0;

  StreamsTask as(TaskRole other) const { return {other, subtopology, partition}; }
  friend auto operator<=>(const StreamsTask&, const StreamsTask&) = default;
};

using TaskSet = std::set<StreamsTask>;
// With the member epoch in which each active task was assigned; 0 for the other roles.
using OwnedTasks = std::map<StreamsTask, int32_t>;

// Messages and records have one list for each role, of structs with `subtopology_id` and `partitions`.
TaskSet to_task_set(const auto& active, const auto& standby, const auto& warmup) {
  TaskSet tasks;
  const auto add = [&](TaskRole role, const auto& list) {
    for (const auto& entry : list) {
      for (const int32_t partition : entry.partitions) {
        tasks.insert({role, entry.subtopology_id, partition});
      }
    }
  };
  add(TaskRole::Active, active);
  add(TaskRole::Standby, standby);
  add(TaskRole::Warmup, warmup);
  return tasks;
}

// The reverse, for tasks in their order.
template <class List>
void list_tasks(const auto& tasks, List& active, List& standby, List& warmup) {
  for (const StreamsTask& task : tasks) {
    List& list = task.role == TaskRole::Active    ? active
                 : task.role == TaskRole::Standby ? standby
                                                  : warmup;
    if (list.empty() || list.back().subtopology_id != task.subtopology) {
      list.emplace_back().subtopology_id = task.subtopology;
    }
    list.back().partitions.push_back(task.partition);
  }
}

template <class Lists>
Lists task_lists(const auto& tasks) {
  Lists lists;
  list_tasks(tasks, lists.active_tasks, lists.standby_tasks, lists.warmup_tasks);
  return lists;
}

}  // namespace kafka
