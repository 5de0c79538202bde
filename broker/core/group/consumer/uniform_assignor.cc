// The uniform assignor, for members that all subscribe to the same topics:
//
//   1. each member's share is partitions / members, and some have one more: who has one more already,
//      or else the last ones
//   2. each keeps what it has, up to its share
//   3. who has less than its share takes from what nobody has
//
// Groups in which subscriptions differ: mixed_assignor.cc.
#include <algorithm>
#include <utility>

#include "broker/base/check.h"
#include "broker/core/group/consumer/assignor.h"
#include "broker/core/group/consumer/mixed_assignor.h"

namespace kafka {

namespace {

using PartitionList = std::vector<std::pair<Uuid, int32_t>>;

// What each member keeps of its last target, and what is left for anybody. Stored targets may be
// outdated or overlap, so a partition counts only if it exists, and only for its first owner.
struct LastTargets {
  std::vector<PartitionList> of_member;
  PartitionList free;
};

LastTargets last_targets(const AssignorInput& input) {
  std::map<Uuid, std::vector<bool>> taken;
  for (const auto& [topic, count] : input.partition_count) {
    taken.emplace(topic, std::vector<bool>(static_cast<size_t>(count)));
  }
  LastTargets last;
  static const PartitionSet none;
  for (const AssignorMember& member : input.members) {
    PartitionList& own = last.of_member.emplace_back();
    for (const auto& [topic, partitions] : member.assigned ? *member.assigned : none) {
      const auto of_topic = taken.find(topic);
      for (const int32_t partition : partitions) {
        const auto index = static_cast<size_t>(partition);
        if (of_topic != taken.end() && index < of_topic->second.size() &&
            !of_topic->second[index]) {
          of_topic->second[index] = true;
          own.emplace_back(topic, partition);
        }
      }
    }
  }
  for (const auto& [topic, partitions] : taken) {
    for (size_t i = 0; i < partitions.size(); ++i) {
      if (!partitions[i]) {
        last.free.emplace_back(topic, static_cast<int32_t>(i));
      }
    }
  }
  return last;
}

// Returns how many more the member may have. What it has beyond its share becomes free.
size_t keep_share(const PartitionList& own, size_t share, PartitionSet& kept, PartitionList& free) {
  for (const auto& [topic, partition] : own) {
    if (share > 0) {
      share -= 1;
      kept[topic].insert(partition);
    } else {
      free.emplace_back(topic, partition);
    }
  }
  return share;
}

TargetAssignments assign_equal_shares(const AssignorInput& input) {
  size_t total = 0;
  for (const auto& [topic, count] : input.partition_count) {
    total += static_cast<size_t>(count);
  }
  const size_t members = input.members.size();
  auto [of_member, free] = last_targets(input);
  TargetAssignments targets(members);
  std::vector<size_t> missing(members);
  size_t with_one_more = total % members;
  for (size_t i = 0; i < members; ++i) {
    size_t one_more = with_one_more > 0 ? 1 : 0;
    const size_t share = total / members + one_more;
    missing[i] = keep_share(of_member[i], share, targets[i], free);
    if (missing[i] > 0 && one_more > 0 && members - i > with_one_more) {
      missing[i] -= 1;  // it moves less if a later member has it
      one_more = 0;
    }
    with_one_more -= one_more;
  }
  auto next = free.begin();
  for (size_t i = 0; i < members; ++i) {
    for (; missing[i] > 0 && next != free.end(); --missing[i], ++next) {
      targets[i][next->first].insert(next->second);
    }
  }
  CHECK(next == free.end(), "{} partitions were left over", free.end() - next);
  return targets;
}

}  // namespace

bool AssignorInput::homogeneous() const {
  return std::ranges::all_of(members, [&](const AssignorMember& member) {
    return member.topics == members.front().topics || *member.topics == *members.front().topics;
  });
}

TargetAssignments assign_uniformly(const AssignorInput& input) {
  if (input.members.empty()) {
    return {};
  }
  return input.homogeneous() ? assign_equal_shares(input) : assign_mixed(input);
}

Assignor find_assignor(std::string_view name) {
  return name == "uniform" ? assign_uniformly : name == "range" ? assign_ranges : nullptr;
}

}  // namespace kafka
