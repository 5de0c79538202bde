#include "broker/core/group/streams/sticky_assignor.h"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "broker/base/check.h"

namespace kafka {

namespace {

// The members that have a task's state, by task and role, with the best first.
std::multimap<StreamsTask, size_t> former_owners_among(const std::vector<TaskCandidate>& members) {
  struct Claim {
    StreamsTask task;
    size_t member;
    std::pair<bool, int64_t> rank;  // whether the task was in its target, and its reported offset
  };
  static const TaskSet no_tasks;
  static const TaskOffsets no_offsets;
  std::vector<Claim> claims;
  for (size_t i = 0; i < members.size(); ++i) {
    const TaskSet& target = members[i].last_target != nullptr ? *members[i].last_target : no_tasks;
    const TaskOffsets& offsets = members[i].offsets ? *members[i].offsets : no_offsets;
    for (const StreamsTask& task : target) {
      const auto reported = offsets.find(task.as(TaskRole::Active));
      claims.push_back({task, i, {true, reported != offsets.end() ? reported->second : 0}});
    }
    for (const auto& [task, offset] : offsets) {
      if (!target.contains(task) && !target.contains(task.as(TaskRole::Standby))) {
        claims.push_back({task.as(TaskRole::Standby), i, {false, offset}});
      }
    }
  }
  std::ranges::stable_sort(claims, std::greater<>{}, &Claim::rank);
  std::multimap<StreamsTask, size_t> owners;
  for (const Claim& claim : claims) {
    owners.emplace(claim.task, claim.member);
  }
  return owners;
}

class StickyAssignor {
 public:
  explicit StickyAssignor(const std::vector<TaskCandidate>& members);

  size_t process_count() const { return processes_.size(); }
  // `tasks` is in order, and holds a task once for each copy that is wanted.
  void assign(std::vector<StreamsTask> tasks, TaskRole role);
  std::vector<TaskSet> take_targets() { return std::move(targets_); }

 private:
  struct Process {
    std::set<std::pair<size_t, size_t>> members;  // number of tasks, index
    TaskSet tasks;                                // of any role, stored as active
  };
  // The tasks of a process's idlest member, its tasks per member, its id.
  using Load = std::tuple<size_t, double, std::string_view>;

  Load load_of(std::string_view process_id) const;
  bool has_copy(std::string_view process_id, const StreamsTask& task) const {
    return processes_.at(process_id).tasks.contains(task.as(TaskRole::Active));
  }
  bool has_room(size_t member) const {
    return targets_[member].size() < share_ + (extras_ > 0 ? 1 : 0);
  }
  bool give_to_former_owner(const StreamsTask& task, TaskRole former_role);
  void give_to_idlest(const StreamsTask& task);
  void give(const StreamsTask& task, size_t member);

  const std::vector<TaskCandidate>& members_;
  std::multimap<StreamsTask, size_t> former_owners_;
  std::map<std::string_view, Process> processes_;
  std::set<Load> loads_;
  std::vector<TaskSet> targets_;
  size_t total_ = 0;
  size_t share_ = 0;      // tasks for every member
  ptrdiff_t extras_ = 0;  // members that may still get one more
};

StickyAssignor::StickyAssignor(const std::vector<TaskCandidate>& members)
    : members_(members), former_owners_(former_owners_among(members)), targets_(members.size()) {
  for (size_t i = 0; i < members.size(); ++i) {
    processes_[members[i].process_id].members.emplace(0, i);
  }
  for (const auto& [id, process] : processes_) {
    loads_.insert(load_of(id));
  }
}

void StickyAssignor::assign(std::vector<StreamsTask> tasks, TaskRole role) {
  total_ += tasks.size();
  share_ = total_ / members_.size();
  extras_ =
      static_cast<ptrdiff_t>(total_ % members_.size()) -
      std::ranges::count_if(targets_, [&](const TaskSet& own) { return own.size() > share_; });
  // By partition, so that a member with too many tasks keeps some of each subtopology.
  std::ranges::stable_sort(tasks, {}, &StreamsTask::partition);
  const TaskRole other = role == TaskRole::Active ? TaskRole::Standby : TaskRole::Active;
  for (const TaskRole former : {role, other}) {
    std::erase_if(tasks,
                  [&](const StreamsTask& task) { return give_to_former_owner(task, former); });
  }
  // By subtopology, so that the tasks of each are spread over the members.
  std::ranges::sort(tasks);
  for (const StreamsTask& task : tasks) {
    give_to_idlest(task);
  }
}

StickyAssignor::Load StickyAssignor::load_of(std::string_view process_id) const {
  const auto& [members, tasks] = processes_.at(process_id);
  return {members.begin()->first,
          static_cast<double>(tasks.size()) / static_cast<double>(members.size()), process_id};
}

bool StickyAssignor::give_to_former_owner(const StreamsTask& task, TaskRole former_role) {
  const auto [begin, end] = former_owners_.equal_range(task.as(former_role));
  const auto owner = std::find_if(begin, end, [&](const auto& former) {
    return has_room(former.second) && !has_copy(members_[former.second].process_id, task);
  });
  if (owner != end) {
    give(task, owner->second);
  }
  return owner != end;
}

void StickyAssignor::give_to_idlest(const StreamsTask& task) {
  const auto idlest = std::ranges::find_if(
      loads_, [&](const Load& load) { return !has_copy(std::get<std::string_view>(load), task); });
  CHECK(idlest != loads_.end(), "every process has task {}_{}", task.subtopology, task.partition);
  give(task, processes_.at(std::get<std::string_view>(*idlest)).members.begin()->second);
}

void StickyAssignor::give(const StreamsTask& task, size_t member) {
  const std::string_view process_id = members_[member].process_id;
  Process& process = processes_.at(process_id);
  const size_t before = targets_[member].size();
  extras_ -= before == share_ ? 1 : 0;
  targets_[member].insert(task);
  loads_.erase(load_of(process_id));
  process.members.erase({before, member});
  process.members.emplace(before + 1, member);
  process.tasks.insert(task.as(TaskRole::Active));
  loads_.insert(load_of(process_id));
}

}  // namespace

std::vector<TaskSet> assign_tasks(const std::vector<TaskCandidate>& members,
                                  const TopologyPlan& plan, int32_t standby_replicas) {
  StickyAssignor assignor(members);
  const size_t copies =
      std::min(static_cast<size_t>(standby_replicas), assignor.process_count() - 1);
  std::vector<StreamsTask> active;
  std::vector<StreamsTask> standby;
  for (const auto& [subtopology, tasks] : plan.tasks) {
    for (int32_t partition = 0; partition < tasks.count; ++partition) {
      active.push_back({TaskRole::Active, subtopology, partition});
      standby.insert(standby.end(), tasks.stateful ? copies : 0,
                     active.back().as(TaskRole::Standby));
    }
  }
  assignor.assign(std::move(active), TaskRole::Active);
  assignor.assign(std::move(standby), TaskRole::Standby);
  return assignor.take_targets();
}

}  // namespace kafka
