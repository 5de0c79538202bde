// When groups, members and offsets hold more than groups_bytes_max: who gives way.
//
//   1. groups without members and offsets whose client is gone: nobody misses them
//   2. groups of the client that made the most (core/shares.h): first those without members and
//      offsets, then those without members, then those with; the newest of them first, so that a
//      flood takes back itself and not what was there before it
//   3. nobody: the newcomer made the most itself, and is refused
//
// They go with tombstones in the log, like groups that an administrator deletes. Apache Kafka keeps
// whatever it is sent until offsets.retention.minutes are over.
#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "broker/core/group/coordinator.h"
#include "broker/core/group/limits.h"

namespace kafka {

namespace {

constexpr int64_t look_again_ms = 1'000;  // after a look that found nothing left behind
constexpr int32_t with_members = 3;
constexpr size_t live_groups_max = 50;  // that go at a time

}  // namespace

bool GroupLedger::has_room_for(size_t more_bytes) const {
  return bytes.total() + more_bytes <= groups_bytes_max;
}

void GroupShard::count(Entry& entry) {
  const AnyGroup& group = entry.group;
  const size_t bytes = group.is_dead()  // on its way out
                           ? 0
                           : group_bytes + 3 * group.id().size() + group.bytes() +
                                 static_cast<size_t>(entry.offset_bytes);
  if (bytes != entry.counted_bytes) {
    ledger_.bytes.remove(entry.made_by, entry.counted_bytes);
    ledger_.bytes.add(entry.made_by, bytes);
    entry.counted_bytes = bytes;
  }
}

void GroupShard::list_dispensable(const std::optional<ClientKey>& client,
                                  const IsConnected& is_connected,
                                  std::vector<Dispensable>& found) {
  for (const auto& [id, entry] : groups_) {
    const AnyGroup& group = entry.group;
    if (group.is_dead() || is_deciding(id)) {
      continue;
    }
    const bool of_client = client && entry.made_by == *client;
    const bool without_members =
        group.classic() != nullptr ? group.classic()->is(GroupState::Empty) : group.is_empty();
    const bool empty =
        without_members && entry.offset_bytes == 0 && topics_with_share_state(id).empty();
    const bool left_behind = empty && is_connected && !is_connected(entry.made_by.connection_id);
    if (of_client || left_behind) {
      const int32_t alive = without_members ? 2 : with_members;
      const int32_t worth = left_behind ? 0 : empty ? 1 : alive;
      found.push_back({this, &id, worth, group.state_since_ms(), entry.counted_bytes});
    }
  }
}

void GroupShard::evict(const std::vector<std::string>& group_ids, TimeMs now_ms, GroupOutput& out) {
  std::vector<GroupRecord> tombstones;
  for (const std::string& id : group_ids) {
    Entry& evicted = *entry(id);
    GroupEffects effects;
    std::ranges::move(tombstones_of(id), std::back_inserter(tombstones));
    if (Group* classic = evicted.group.classic()) {
      classic->dissolve(now_ms, effects);
    }
    evicted.group.begin_deletion(now_ms);
    settle(evicted, std::move(effects), std::nullopt, out);
  }
  append_tombstones(std::move(tombstones), group_ids, out);
}

void GroupCoordinator::make_room(const ClientKey& newcomer, size_t bytes, TimeMs now_ms,
                                 GroupOutput& out) {
  if (ledger_.has_room_for(bytes)) {
    return;
  }
  const std::optional<ClientKey> client = ledger_.bytes.gives_way_to(newcomer, bytes);
  if (!client && now_ms < next_look_ms_) {
    return;
  }
  std::vector<GroupShard::Dispensable> found;
  for_each_active([&](GroupShard& shard) { shard.list_dispensable(client, is_connected_, found); });
  next_look_ms_ = found.empty() ? now_ms + look_again_ms : 0;
  const size_t count = std::min(found.size(), groups_per_eviction_max);
  std::ranges::partial_sort(found, found.begin() + static_cast<ptrdiff_t>(count), {},
                            [](const GroupShard::Dispensable& one) {
                              return std::tuple(one.worth, -one.since_ms, *one.id);
                            });
  std::map<int32_t, std::vector<std::string>> going;  // by partition
  // Some more than needed, so that the next newcomers find room at once.
  size_t left = bytes + groups_bytes_max / 32;
  for (size_t i = 0; i < count && left > 0; ++i) {
    if (i >= live_groups_max && found[i].worth == with_members) {
      break;
    }
    left -= std::min(left, found[i].bytes);
    going[found[i].shard->partition()].push_back(*found[i].id);
  }
  for (const auto& [partition, ids] : going) {
    shards().at(partition)->evict(ids, now_ms, out);
  }
}

}  // namespace kafka
