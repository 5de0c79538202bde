#include "broker/core/group/coordinator.h"

#include <fmt/format.h>

#include <memory>

#include "broker/core/group/limits.h"

namespace kafka {

GroupCoordinator::GroupCoordinator(const GroupSettings& settings, Random& random)
    : CoordinatorRuntime(settings.bytes_max,
                         [this] { return std::make_unique<GroupShard>(settings_, ledger_); }),
      settings_(settings),
      random_(random) {}

Result<GroupShard*> GroupCoordinator::shard_for(std::string_view group_id,
                                                ShardAccess access) const {
  if (group_id.size() > name_bytes_max) {
    return fail(ErrorCode::InvalidGroupId, "the group id is too long");
  }
  return CoordinatorRuntime::shard_for(group_id, access);
}

// The empty group id is good for offsets, as ever, but it has no members.
Result<GroupShard*> GroupCoordinator::shard_for_members(std::string_view group_id) const {
  if (group_id.empty()) {
    return fail(ErrorCode::InvalidGroupId, "the group id is empty");
  }
  return shard_for(group_id);
}

// "console-consumer-" and a random UUID (version 4), as Apache Kafka names members.
std::string GroupCoordinator::new_member_id(const JoinGroupRequest& request,
                                            const GroupClient& client) {
  const uint64_t high = (random_.next() & ~0xF000ULL) | 0x4000ULL;
  const uint64_t low = (random_.next() & ~(3ULL << 62)) | (2ULL << 62);
  return fmt::format("{}-{:08x}-{:04x}-{:04x}-{:04x}-{:012x}",
                     request.group_instance_id.value_or(client.client_id), high >> 32,
                     high >> 16 & 0xFFFF, high & 0xFFFF, low >> 48, low & 0xFFFF'FFFF'FFFFULL);
}

GroupOutput GroupCoordinator::rebalance_all(TimeMs now_ms) {
  GroupOutput out;
  for_each_active([&](GroupShard& shard) { shard.rebalance_all(now_ms, out); });
  return out;
}

}  // namespace kafka
