// RemovedSegments: which segments a retention check removed, and why, for the log message.
// Users often ask why records vanished. The answer is a configuration, or a wrong timestamp
// from the producer.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "broker/config/log_config.h"

namespace kafka {

enum class RemovalReason {
  None,   // it stays
  Time,   // retention.ms
  Size,   // retention.bytes
  Start,  // below the log start offset: DeleteRecords
};

struct RemovedSegments {
  int by_time = 0;
  int by_size = 0;
  int by_start = 0;
  int64_t newest_timestamp = -1;  // of all their records; -1: they have none
  // Of the oldest segment that stays, if it is in the future and no earlier check has named it.
  std::optional<int64_t> future_timestamp = {};

  int count() const { return by_time + by_size + by_start; }
  void add(RemovalReason reason);
};

// "2 older than retention.ms=604800000. Their newest record has the timestamp 1795262400000 (...)"
std::string why_removed(const RemovedSegments& removed, const LogConfig& config, int64_t wall_ms);

// "the timestamp 1795262400000 (2026-11-21 12:00:00 UTC)", with advice if its unit looks wrong.
std::string describe_timestamp(int64_t timestamp, int64_t wall_ms);

}  // namespace kafka
