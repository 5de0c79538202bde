// The records that a controller decides for a broker's heartbeat.
#pragma once

#include <cstdint>

#include "broker/core/controller/controller.h"

namespace kafka {

inline RecordBatches heartbeat_records(const Controller& controller, int32_t id, bool stops) {
  BrokerHeartbeatRequest request;
  request.broker_id = id;
  request.broker_epoch = controller.state().broker(id)->epoch;
  request.current_metadata_offset = INT64_MAX;
  request.want_shut_down = stops;
  request.cordoned_log_dirs.emplace();
  return controller.decide_heartbeat(request).value().batches;
}

inline RecordBatches unfencing_of(const Controller& controller, int32_t id) {
  return heartbeat_records(controller, id, false);
}

inline RecordBatches stopping_of(const Controller& controller, int32_t id) {
  return heartbeat_records(controller, id, true);
}

}  // namespace kafka
