// What streams groups (KIP-1071) are configured with: group.streams.* of the broker, and streams.* of
// one group.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/core/group/own_configs.h"

namespace kafka {

struct StreamsGroupSettings {
  int32_t session_timeout_ms = 45'000;
  int32_t heartbeat_interval_ms = 5'000;
  int32_t assignment_interval_ms = 1'000;  // the least time between two target assignments
  int32_t initial_rebalance_delay_ms = 3'000;
  int32_t standby_replicas = 0;
  int32_t task_offset_interval_ms = 60'000;
  int64_t acceptable_recovery_lag = 10'000;
  std::vector<std::string> required_tags = {};  // rack.aware.assignment.tags
  GroupConfigBounds session_timeout_bounds = {};
  GroupConfigBounds heartbeat_interval_bounds = {};
  GroupConfigBounds assignment_interval_bounds = {};
  GroupConfigBounds standby_replicas_bounds = {};
  GroupConfigBounds task_offset_interval_bounds = {};
  int32_t max_size = INT32_MAX;

  // The same for one group, with its own configurations on top.
  StreamsGroupSettings of_group(const MetadataImage& image, const std::string& group_id) const {
    StreamsGroupSettings result = *this;
    const OwnConfigs own(image, group_id);
    own.take_number("streams.session.timeout.ms", session_timeout_bounds,
                    result.session_timeout_ms);
    own.take_number("streams.heartbeat.interval.ms", heartbeat_interval_bounds,
                    result.heartbeat_interval_ms);
    own.take_number("streams.assignment.interval.ms", assignment_interval_bounds,
                    result.assignment_interval_ms);
    own.take_number("streams.initial.rebalance.delay.ms", {}, result.initial_rebalance_delay_ms);
    own.take_number("streams.num.standby.replicas", standby_replicas_bounds,
                    result.standby_replicas);
    own.take_number("streams.task.offset.interval.ms", task_offset_interval_bounds,
                    result.task_offset_interval_ms);
    own.take_number("streams.acceptable.recovery.lag", result.acceptable_recovery_lag);
    own.take_list("streams.rack.aware.assignment.tags", result.required_tags);
    return result;
  }
};

}  // namespace kafka
