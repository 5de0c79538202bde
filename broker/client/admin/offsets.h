// Offsets of partitions, asked of their leaders.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "broker/base/types.h"
#include "broker/client/admin/admin_client.h"
#include "broker/client/timestamps.h"

namespace kafka {

struct FoundOffset {
  int64_t offset = -1;  // -1: there is none (no record at or after that time)
  int64_t timestamp = -1;
  ErrorCode error = ErrorCode::None;
};
using FoundOffsets = std::map<TopicPartition, FoundOffset>;

// Asks the leaders, at the most recent version both sides know. A partition without a leader,
// or that does not exist, has an error of its own.
[[nodiscard]] ToolResult<FoundOffsets> list_offsets(AdminClient& client,
                                                    const std::vector<TopicPartition>& partitions,
                                                    int64_t timestamp);

// Whether a leader's answer says that another try, after a fresh look at the leaders, will do.
[[nodiscard]] inline bool is_leader_changing(ErrorCode code) {
  return code == ErrorCode::NotLeaderOrFollower || code == ErrorCode::OffsetNotAvailable;
}

// The leader of each partition, or -1. Partitions that do not exist are left out.
[[nodiscard]] ToolResult<std::map<TopicPartition, int32_t>> find_leaders(
    AdminClient& client, const std::vector<TopicPartition>& partitions);

}  // namespace kafka
