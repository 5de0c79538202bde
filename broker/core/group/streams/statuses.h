// The details of those statuses of a heartbeat's response that depend on the member.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/core/group/streams/heartbeat.h"

namespace kafka {

// Explains why no task can run. Adds the missing topics that the broker may create now to `to_create`.
std::string obstacle_detail(const StreamsGroup& group, const TopologyPlan& plan,
                            const StreamsSurroundings& around,
                            std::vector<CreateTopicsRequest::CreatableTopic>& to_create);

// Returns nullopt if the member has all required tags, or its version lacks that status.
std::optional<std::string> missing_tags_detail(const StreamsMember& member,
                                               const StreamsSurroundings& around);

}  // namespace kafka
