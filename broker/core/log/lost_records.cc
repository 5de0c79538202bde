// Log: records that are missing because files were truncated, replaced or deleted, or because a
// disk reported a write that it had not done.
//
//   offset    0 ........ 41 | (42 .. 97) | 98 ....... 110 | (111 .. 119) | 120
//             segment 0       its file is  segment 98       the file was   the next append:
//                             missing                       cut            no offset is used twice
//
// A leader without other replicas continues after the lost records. If another replica leads,
// it still has them: the follower fetches from the first missing offset (refetch_from).
//
// These prove that an offset was used: the recovery point and the high watermark, both in
// checkpoints; the names of later segments; after a clean stop, the header of a batch that was cut
// in two. After a crash no client has read such a batch: the broker was still writing it. (Apache
// Kafka relies on the files alone: it gives the lost offsets to other records, and logs no gap.)
#include "broker/core/log/epochs.h"
#include "broker/core/log/log.h"
#include "broker/core/log/segment.h"
#include "protocol/record_batch.h"

namespace kafka {

// ---- Finding lost records ----

// A synced segment must begin at the offset in its name, and end where the next segment begins.
Result<> Log::check_end_of(size_t index) {
  Segment& segment = *segments_[index];
  const int64_t next_base = base_after(index);
  const auto first = segment.first_batch();
  auto end = segment.next_offset();
  const bool unreadable = !end && end.error().code == ErrorCode::KafkaStorageError;
  const bool is_another =
      first && first->has_value() && (*first)->base_offset < segment.base_offset();
  int64_t cut_bytes = 0;
  if (!unreadable && (!end || *end > next_base || is_another)) {  // or cut inside of a batch
    cut_bytes = TRY(recover_segment(index, 0, next_base, [](const BatchView&) {}));
    end = log_end_offset_;
  }
  segment.forget_files();
  if (!unreadable) {  // a bad sector is noticed when it is read
    note_gap(*end, base_after(index), cut_bytes > 0);
  }
  return {};
}

// After a compacted segment, offsets may be missing although no record was lost. A cut batch or a
// missing first segment is `certain` to be a loss.
void Log::note_gap(int64_t first, int64_t end, bool certain) {
  if (first < end && (certain || !was_cleaned_below(end))) {
    gaps_.push_back({first, end});
    refetch_from_ = std::min(refetch_from_, first);
  }
}

// Retention and DeleteRecords move the first epoch's start along with the log start. The cleaner
// never renames the first segment.
void Log::note_missing_start(const LogOptions& options) {
  if (!epochs_->empty()) {
    note_gap(std::max(epochs_->entries().front().start_offset, options.log_start_offset),
             segments_.front()->base_offset(), true);
  }
}

// The segments from `first` on are about to be dropped.
void Log::note_used(size_t first) {
  const auto end = segments_.back()->next_offset();
  used_offsets_end_ =
      std::max({used_offsets_end_, segments_.back()->base_offset(), end.value_or(0)});
  for (size_t i = first; i < segments_.size(); ++i) {
    cut_bytes_ += segments_[i]->size();
  }
}

std::optional<int64_t> Log::refetch_from() const {
  return refetch_from_ < log_end_offset_ ? std::optional(refetch_from_) : std::nullopt;
}

// ---- Continuing without them ----

Result<> Log::skip_lost_offsets(int32_t leader_epoch, int64_t now_ms) {
  const int64_t end = used_offsets_end_;
  if (end <= log_end_offset_) {
    return {};
  }
  BatchBuilder nothing({.base_offset = std::max(log_end_offset_, end - INT32_MAX),
                        .partition_leader_epoch = leader_epoch});
  nothing.extend_to(end - 1);
  TRY(append_as_follower(nothing.build(), now_ms));
  return flush();  // makes the recovery point on disk valid again
}

}  // namespace kafka
