// What the membership of share groups (KIP-932) is configured with. Delivery has its own settings:
// core/share/settings.h.
#pragma once

#include <cstdint>
#include <string>

#include "broker/core/group/own_configs.h"

namespace kafka {

struct ShareGroupSettings {
  int32_t session_timeout_ms = 45'000;
  int32_t heartbeat_interval_ms = 5'000;
  int32_t assignment_interval_ms = 1'000;  // the least time between two target assignments
  GroupConfigBounds session_timeout_bounds = {};
  GroupConfigBounds heartbeat_interval_bounds = {};
  GroupConfigBounds assignment_interval_bounds = {};
  int32_t max_size = 200;

  // The same with one group's own configurations on top.
  ShareGroupSettings of_group(const MetadataImage& image, const std::string& group_id) const {
    const OwnConfigs own(image, group_id);
    ShareGroupSettings settings = *this;
    own.take_number("share.session.timeout.ms", session_timeout_bounds,
                    settings.session_timeout_ms);
    own.take_number("share.heartbeat.interval.ms", heartbeat_interval_bounds,
                    settings.heartbeat_interval_ms);
    own.take_number("share.assignment.interval.ms", assignment_interval_bounds,
                    settings.assignment_interval_ms);
    return settings;
  }
};

}  // namespace kafka
