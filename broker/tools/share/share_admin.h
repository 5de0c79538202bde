// What kafka-share-groups.sh asks a cluster about share groups.
#pragma once

#include <map>
#include <set>
#include <string>

#include "broker/tools/groups/group_report.h"
#include "protocol/api/92_delete_share_group_offsets.h"

namespace kafka {

// -1: not known yet.
struct StartOffset {
  int64_t offset = -1;
  int32_t leader_epoch = -1;
  int64_t lag = -1;
};
using StartOffsets = std::map<TopicPartition, StartOffset>;

// GROUP_ID_NOT_FOUND for a group of another type, too.
[[nodiscard]] ToolResult<GroupDescription> describe_share_group(AdminClient& client,
                                                                const std::string& group);

// A partition with an error is left out, with a warning.
[[nodiscard]] ToolResult<StartOffsets> start_offsets(AdminClient& client, const std::string& group);

[[nodiscard]] ToolResult<> alter_start_offsets(AdminClient& client, const std::string& group,
                                               const NewOffsets& offsets);

// Fails with the error of the group. The errors of topics are in the response.
[[nodiscard]] ToolResult<DeleteShareGroupOffsetsResponse> delete_start_offsets(
    AdminClient& client, const std::string& group, const std::set<std::string>& topics);

}  // namespace kafka
