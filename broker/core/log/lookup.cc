// Log: offsets by time and by epoch, and the producers.
#include <algorithm>

#include "broker/core/log/epochs.h"
#include "broker/core/log/log.h"
#include "broker/core/log/producer_state.h"
#include "broker/core/log/segment.h"

namespace kafka {

// Apache Kafka searches only one segment, even if compaction or DeleteRecords has taken the records
// that made it choose that segment. Clients get the same answer here.
Result<std::optional<TimestampAndOffset>> Log::offset_for_timestamp(int64_t timestamp) {
  for (const auto& segment : segments_) {
    const auto newest_ms = TRY(segment->newest_ms());
    if (newest_ms >= timestamp) {
      return segment->find_timestamp(timestamp, log_start_offset_);
    }
  }
  return std::nullopt;
}

// As in Apache Kafka, the record may be below the log start.
Result<std::optional<TimestampAndOffset>> Log::max_timestamp() {
  Segment* latest = segments_.front().get();
  int64_t largest = no_timestamp;
  for (const auto& segment : segments_) {
    const auto time = TRY(segment->largest_timestamp());
    if (time.timestamp > largest) {
      largest = time.timestamp;
      latest = segment.get();
    }
  }
  return latest->find_largest_timestamp();
}

void Log::begin_leader_epoch(int32_t epoch) {
  leader_epoch_ = std::max(leader_epoch_, epoch);
}

Result<OffsetAndEpoch> Log::end_of_epoch(int32_t epoch) {
  auto known = TRY(epochs());
  if (leader_epoch_ <= known->last_epoch()) {
    return known->end_of_epoch(epoch, log_end_offset_);
  }
  Epochs with_begun = *known;  // the epoch that began at the log end and has no batch yet
  with_begun.assign(leader_epoch_, log_end_offset_);
  return with_begun.end_of_epoch(epoch, log_end_offset_);
}

Result<int32_t> Log::last_epoch() {
  auto known = epochs();
  return known ? Result<int32_t>((*known)->last_epoch()) : std::unexpected(known.error());
}

Result<int32_t> Log::epoch_of_offset(int64_t offset) {
  auto known = TRY(epochs());
  return offset >= log_end_offset_ && leader_epoch_ > known->last_epoch()
             ? leader_epoch_
             : known->epoch_of_offset(offset);
}

}  // namespace kafka
