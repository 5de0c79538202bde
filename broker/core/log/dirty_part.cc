// What there is to compact in a log, and whether to do it now.
//
//   | compacted before | dirty: counts | too young for min.compaction.lag.ms | active |
//                      ^ first_dirty   ^ end
#include <algorithm>

#include "broker/core/log/cleaning.h"
#include "broker/core/log/log.h"
#include "broker/core/log/segment.h"
#include "protocol/saturating.h"

namespace kafka {

double DirtyPart::ratio() const {
  const int64_t bytes = clean_bytes + dirty_bytes;
  return bytes == 0 ? 0 : static_cast<double>(dirty_bytes) / static_cast<double>(bytes);
}

bool DirtyPart::is_due(double min_cleanable_dirty_ratio) const {
  return dirty_bytes > 0 && (is_overdue || ratio() > min_cleanable_dirty_ratio);
}

// Whole segments are compacted, and the active one never is.
Result<DirtyPart> Cleaning::find_dirty_part(Log& log, int64_t stable_offset, int64_t wall_ms) {
  const LogConfig& config = log.config();
  const auto& segments = log.segments_;
  DirtyPart part{.first_dirty = std::max(log.cleaned_to_, log.log_start_offset_)};
  const size_t first = log.segment_of(part.first_dirty);
  const size_t end_max = std::min(log.segment_of(stable_offset), segments.size() - 1);
  size_t end = first;
  for (; end < end_max; ++end) {
    if (config.min_compaction_lag_ms > 0) {
      const auto newest_ms = TRY(segments[end]->newest_ms());
      if (newest_ms > sub_sat(wall_ms, config.min_compaction_lag_ms)) {
        break;
      }
    }
    part.dirty_bytes += segments[end]->size();
  }
  const int64_t overdue_before_ms = sub_sat(wall_ms, config.max_compaction_lag_ms);
  for (size_t i = first; i + 1 < segments.size() && overdue_before_ms > 0; ++i) {
    const auto oldest = TRY(segments[i]->first_timestamp());
    part.is_overdue = part.is_overdue || (oldest > 0 && oldest < overdue_before_ms);
  }
  part.end = std::max(segments[end]->base_offset(), part.first_dirty);
  for (const auto& segment : segments) {
    part.clean_bytes += segment->base_offset() < part.first_dirty ? segment->size() : 0;
  }
  return part;
}

}  // namespace kafka
