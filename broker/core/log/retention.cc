// Log: decides which old segments are removed: always the oldest, always whole ones,
// and never at or above the high watermark.
//
//   time    the segment's largest timestamp is older than retention.ms
//   size    without the segment, the log still has retention.bytes
//   start   the segment ends at or below the log start offset (DeleteRecords)
//
// With only cleanup.policy=compact, retention keeps every segment that is not below the log start.
// Compaction is in cleaning.h.
#include <algorithm>
#include <utility>

#include "broker/core/log/log.h"
#include "broker/core/log/producer_state.h"
#include "broker/core/log/segment.h"
#include "protocol/saturating.h"

namespace kafka {

// Whether the oldest remaining segment must be deleted. `excess` is how far the log still exceeds
// retention.bytes.
Result<RemovalReason> Log::why_expired(size_t index, int64_t excess_bytes, int64_t wall_ms) {
  Segment& segment = *segments_[index];
  if (index + 1 < segments_.size() && segments_[index + 1]->base_offset() <= log_start_offset_) {
    return RemovalReason::Start;
  }
  if (!config_->delete_old) {
    return RemovalReason::None;
  }
  if (config_->retention_bytes >= 0 && excess_bytes >= segment.size()) {
    return RemovalReason::Size;
  }
  if (config_->retention_ms < 0) {
    return RemovalReason::None;
  }
  const auto newest_ms = TRY(segment.newest_ms());
  return wall_ms - newest_ms > config_->retention_ms ? RemovalReason::Time : RemovalReason::None;
}

Result<RemovedSegments> Log::apply_retention(TimeMs now_ms, int64_t high_watermark) {
  TRY(fit_for_appending());
  int64_t excess_bytes = sub_sat(size_bytes(), config_->retention_bytes);
  size_t expired = 0;
  RemovedSegments removed;
  while (expired < segments_.size()) {
    Segment& segment = *segments_[expired];
    const bool active = expired + 1 == segments_.size();
    const int64_t end = active ? log_end_offset_ : segments_[expired + 1]->base_offset();
    if (end > high_watermark || (active && segment.size() == 0)) {
      break;
    }
    const auto reason = TRY(why_expired(expired, excess_bytes, now_ms.wall));
    if (reason == RemovalReason::None) {
      const bool expires = config_->delete_old && config_->retention_ms >= 0;
      const int64_t newest_ms = TRY(expires ? segment.newest_ms() : Result<int64_t>(0));
      if (newest_ms > now_ms.wall &&
          std::exchange(reported_future_timestamp_, newest_ms) != newest_ms) {
        removed.future_timestamp = newest_ms;
      }
      break;
    }
    removed.add(reason);
    if (const auto newest = segment.largest_timestamp()) {  // for the log line: space comes first
      removed.newest_timestamp = std::max(removed.newest_timestamp, newest->timestamp);
    }
    excess_bytes -= segment.size();
    ++expired;
  }
  if (expired == 0) {
    return removed;
  }
  if (expired == segments_.size()) {  // there is always an active segment
    TRY(roll_at(log_end_offset_, now_ms));
  }
  // The log start moves first: a crash in between leaves files, not a log that starts with a hole.
  TRY(delete_records_before(segments_[expired]->base_offset(), high_watermark));
  changed_ = true;
  directory_unsynced_.set();
  TRY(drop_segments(0, expired, add_sat(now_ms, config_->file_delete_delay_ms)));
  return removed;
}

}  // namespace kafka
