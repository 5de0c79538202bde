// What consumer groups (KIP-848) are configured with. A group may have configurations of its own:
// kafka-configs.sh --entity-type groups.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/group/own_configs.h"

namespace kafka {

struct ConsumerGroupSettings {
  int32_t session_timeout_ms = 45'000;
  int32_t heartbeat_interval_ms = 5'000;
  int32_t assignment_interval_ms = 1'000;  // the least time between two target assignments
  GroupConfigBounds session_timeout_bounds = {};
  GroupConfigBounds heartbeat_interval_bounds = {};
  GroupConfigBounds assignment_interval_bounds = {};
  int32_t max_size = INT32_MAX;
  std::vector<std::string> assignors = {"uniform", "range"};  // the first one is the default
  // May a group with members turn from classic to consumer protocol, and back?
  bool may_upgrade = true;
  bool may_downgrade = true;

  // The same for one group, with its own configurations on top.
  ConsumerGroupSettings of_group(const MetadataImage& image, const std::string& group_id) const;
};

}  // namespace kafka
