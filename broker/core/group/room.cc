// What groups count for in the coordinator's limit (core/coordinator/state_limit.h), and the early
// removal of abandoned groups when that limit is reached.
//
// A group is abandoned if it has no members, no offsets and no share state, and the connection that
// created it is closed. The periodic check for expired offsets would remove it anyway.
#include <algorithm>
#include <iterator>
#include <utility>

#include "broker/core/group/coordinator.h"
#include "broker/core/group/limits.h"

namespace kafka {

namespace {

constexpr int64_t look_again_ms = 1'000;

}  // namespace

void GroupShard::count(Entry& entry) {
  const AnyGroup& group = entry.group;
  const size_t bytes = group.is_dead()  // on its way out
                           ? 0
                           : group_bytes + 3 * group.id().size() + group.bytes() +
                                 static_cast<size_t>(entry.offset_bytes);
  resize(entry.charge, bytes);
}

bool GroupShard::has_room(std::string_view group_id, const ClientKey& from, size_t bytes) const {
  const auto known = groups_.find(group_id);
  return known == groups_.end() ? limit().admits(from, nullptr, group_bytes + bytes)
                                : limit().admits(from, &known->second.charge, bytes);
}

void GroupShard::remove_abandoned(const IsConnected& is_connected, TimeMs now_ms,
                                  GroupOutput& out) {
  std::vector<GroupRecord> tombstones;
  std::vector<std::string> deleting;
  for (auto& [id, entry] : groups_) {
    AnyGroup& group = entry.group;
    const bool has_no_members =
        group.classic() != nullptr ? group.classic()->is(GroupState::Empty) : group.is_empty();
    if (has_no_members && entry.offset_bytes == 0 && !is_deciding(id) &&
        !is_connected(entry.charge.creator.connection_id) && topics_with_share_state(id).empty() &&
        !is_committing(id)) {
      std::ranges::move(group.tombstones(), std::back_inserter(tombstones));
      group.begin_deletion(now_ms);
      count(entry);
      deleting.push_back(id);
    }
  }
  append_tombstones(std::move(tombstones), std::move(deleting), out);
}

void GroupCoordinator::make_room(size_t bytes, TimeMs now_ms, GroupOutput& out) {
  if (!limit().is_exceeded_by(group_bytes + bytes) || !is_connected_ || now_ms < next_look_ms_) {
    return;
  }
  next_look_ms_ = now_ms + look_again_ms;
  for_each_active([&](GroupShard& shard) { shard.remove_abandoned(is_connected_, now_ms, out); });
}

}  // namespace kafka
