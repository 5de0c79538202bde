// kafka-streams-groups.sh --describe
#pragma once

#include <string>

#include "broker/client/admin/admin_client.h"
#include "broker/tools/common/options.h"
#include "protocol/api/89_streams_group_describe.h"

namespace kafka {

// Always with a topology and its list of subtopologies. GROUP_ID_NOT_FOUND: no such streams group.
using StreamsDescription = StreamsGroupDescribeResponse::DescribedGroup;
[[nodiscard]] ToolResult<StreamsDescription> describe_streams_group(AdminClient& client,
                                                                    const std::string& group,
                                                                    bool with_description = false);

// Returns false if the broker has no description of the topology.
[[nodiscard]] bool print_streams_topology(const StreamsDescription& group);

// The table that --members, --state or --offsets asks for.
[[nodiscard]] ToolResult<> print_streams_group(AdminClient& client, const StreamsDescription& group,
                                               const Options& options);

}  // namespace kafka
