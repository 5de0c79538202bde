// Whether this broker serves streams groups (KIP-1071).
#pragma once

#include <algorithm>

#include "broker/config/broker_config.h"
#include "broker/core/controller/image.h"
#include "broker/node/node.h"

namespace kafka {

inline bool streams_protocol_enabled(const Node& node) {
  const auto& protocols = node.config().group_coordinator_rebalance_protocols;
  return std::ranges::find(protocols, "streams") != protocols.end() &&
         node.image().feature_level("streams.version") >= 1;
}

}  // namespace kafka
