// Log: opens an existing directory.
//
//                          clean stop                         kill -9, power loss, other files
//   log end                newest index entry and a few       checks every batch after the recovery
//                          headers; must be the recovery      point; the log ends at the first one
//                          point                              that is not whole
//   indexes                unchanged                          rebuilt for what was read; the
//                                                             transaction index, too
//   epochs, producers      files, at first use                same, then replayed from the batches
//   .deleted, .cleaned     removed                            removed
//   .swap                  renamed to .log                    renamed to .log
//
// Apache Kafka's own directories open in the same way: index files may be missing,
// or have 10 MiB of zeros. Missing records are noted: lost_records.cc.
#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "broker/base/check.h"
#include "broker/core/log/checkpoint_text.h"
#include "broker/core/log/epochs.h"
#include "broker/core/log/file_names.h"
#include "broker/core/log/leftovers.h"
#include "broker/core/log/log.h"
#include "broker/core/log/log_directory.h"
#include "broker/core/log/position_cache.h"
#include "broker/core/log/producer_state.h"
#include "broker/core/log/segment.h"

namespace kafka {

Result<> Log::load(const LogOptions& options) {
  TRY(find_files(options));
  if (segments_.empty()) {
    segments_.push_back(
        std::make_unique<Segment>(files_, directory_, options.log_start_offset, 0, options.now_ms));
    TRY(segments_.back()->create());
    directory_unsynced_.set();
  }
  const auto trusted = TRY(options.clean_shutdown ? trust(options) : Result<bool>(false));
  int64_t changed_from = options.changed_from;
  if (!trusted) {
    if (options.clean_shutdown) {
      changed_from = std::min(changed_from, segments_.back()->base_offset());
    }
    TRY(recover(options, changed_from));
  }
  const int64_t used_end =
      std::max({used_offsets_end_, options.recovery_point, options.high_watermark});
  recovery_point_ = options.recovery_point;
  cleaned_to_ = options.cleaned_to;
  lower_recovery_point(log_end_offset_);
  log_start_offset_ = std::max(options.log_start_offset, segments_.front()->base_offset());
  recovery_point_ = std::max(recovery_point_, log_start_offset_);
  TRY(lower_cleaned_mark(log_end_offset_));
  TRY(remove_snapshots_above(std::min(log_end_offset_, changed_from)));
  // Apache Kafka drops a snapshot at or below the log start, and so forgets the producers of deleted
  // records. After a crash it goes back to the snapshot at the active segment's base. That one is
  // gone if DeleteRecords has moved the start beyond it, or if an earlier start has dropped it.
  const bool starts_inside = log_start_offset_ > segments_.front()->base_offset();
  const bool is_gone = starts_inside || !std::ranges::binary_search(snapshots_, log_start_offset_);
  const int64_t snapshots_end = !trusted && is_gone ? active_segment_base() : log_end_offset_;
  if (log_start_offset_ > 0 && snapshots_end <= log_start_offset_) {
    TRY(remove_snapshots_above(no_offset));
  }
  // The first use may need it in place of a snapshot beyond the high watermark (first_use.cc).
  if (!snapshots_.empty() && snapshots_.back() > log_start_offset_ &&
      snapshots_.back() <= options.high_watermark) {
    TRY(remove_snapshot(log_start_offset_));
  }
  if (log_start_offset_ > log_end_offset_) {
    TRY(truncate_fully_and_start_at(log_start_offset_));
  }
  used_offsets_end_ = options.reuses_lost_offsets ? 0 : used_end;
  const auto fit = trusted ? Result<bool>(true) : epochs_fit();
  if (fit && !*fit) {
    epochs_.reset();  // they are learned from the batches at the first use
  } else if (epochs_) {
    epochs_->truncate_from_start(log_start_offset_);  // recovery read the deleted records, too
  }
  return fit ? Result<>{} : std::unexpected(fit.error());
}

Result<> Log::check_topic_id(const Uuid& topic_id, bool has_file) {
  if (!has_file) {
    return write_partition_metadata(files_, directory_, topic_id);
  }
  const auto written = TRY(read_partition_metadata(files_, directory_));
  if (!written.has_value()) {
    return write_partition_metadata(files_, directory_, topic_id);
  }
  if (*written != topic_id) {
    return fail(ErrorCode::InconsistentTopicId,
                fmt::format("{} belongs to topic id {}, not {}", directory_, written->to_string(),
                            topic_id.to_string()));
  }
  return {};
}

Result<> Log::find_files(const LogOptions& options) {
  auto found = TRY(tidy_directory(files_, directory_));
  if (options.topic_id) {
    TRY(check_topic_id(*options.topic_id, found.has_partition_metadata));
  }
  snapshots_ = std::move(found.snapshots);
  cleaned_mark_ = found.cleaned_mark;
  segments_.reserve(found.logs.size());
  for (const int64_t base_offset : found.logs) {
    const auto status =
        TRY(files_.status(directory_ + "/" + segment_file_name(base_offset, log_suffix)));
    segments_.push_back(std::make_unique<Segment>(
        files_, directory_, base_offset, status.has_value() ? status->size : 0, options.now_ms));
  }
  for (const int64_t base_offset : found.swapped) {
    changed_ = true;
    directory_unsynced_.set();
    TRY(drop_what_was_cleaned_into(base_offset));
  }
  return {};
}

// A cleaned segment was put in place. It replaces the other segments whose offsets it covers.
Result<> Log::drop_what_was_cleaned_into(int64_t base_offset) {
  const size_t index = segment_of(base_offset);
  if (segments_.empty() || segments_[index]->base_offset() != base_offset) {
    return {};  // an index alone
  }
  const auto next = TRY(segments_[index]->next_offset());
  size_t last = index + 1;
  while (last < segments_.size() && segments_[last]->base_offset() < next) {
    ++last;
  }
  return drop_segments(index + 1, last, -1);
}

// ---- After a clean stop ----

// After a clean stop the log ends at the recovery point, and the last batch headers confirm that.
// If the file was replaced, it ends elsewhere, and is recovered as after a crash.
Result<bool> Log::trust(const LogOptions& options) {
  Segment& active = *segments_.back();
  const auto next = active.next_offset();
  active.forget_files();
  if (!next && next.error().code == ErrorCode::KafkaStorageError) {
    return std::unexpected(next.error());
  }
  log_end_offset_ = next.value_or(no_offset);
  return log_end_offset_ == options.recovery_point;
}

// ---- After an unclean stop ----

Result<> Log::recover(const LogOptions& options, int64_t changed_from) {
  const auto known = TRY(load_epochs());
  int64_t from = std::min(options.recovery_point, changed_from);
  if (!known) {  // they must be rebuilt from all batches
    epochs_ = std::make_unique<Epochs>();
    from = 0;
  }
  note_missing_start(options);
  was_closed_ = changed_from != INT64_MAX;
  refetch_from_ = std::min(refetch_from_, changed_from);
  const Epochs before = *epochs_;
  std::optional<int64_t> walked_to;
  bool has_markers = false;
  const auto learn = [&](const BatchView& batch) {
    has_markers = has_markers || (batch.is_control() && batch.is_transactional());
    if (!walked_to) {  // the file is not trusted for the part that was not synced
      epochs_->truncate_from_end(batch.base_offset());
    }
    const EpochStart found{batch.partition_leader_epoch(), batch.base_offset()};
    if (found.epoch >= 0) {
      epochs_->assign_in_gap(before, walked_to.value_or(found.start_offset), found);
      epochs_->assign(found.epoch, found.start_offset);
    }
    walked_to = batch.next_offset();
  };
  TRY(recover_segments(from, options.recovery_point, learn));
  TRY(rebuild_transaction_indexes(std::min(from, log_end_offset_), has_markers));
  if (has_markers && from < options.recovery_point) {  // no flush looks below that point
    TRY(sync_transaction_indexes(from, options.recovery_point));
  }
  epochs_->truncate_from_end(log_end_offset_);
  return epochs_->entries() == before.entries() ? Result<>{} : write_epochs();
}

// After the recovery point, only compaction may leave a gap between two segments. Any other gap
// means that the first segment lost its end. If it broke off between two batches, the gap is the
// only sign, and the later segments no longer continue the log. Below the recovery point the log
// was once complete, so whatever remains of it is kept.
Result<> Log::recover_segments(int64_t from, int64_t synced_to,
                               const std::function<void(const BatchView&)>& visit) {
  for (size_t i = 0; i < segments_.size(); ++i) {
    if (base_after(i) <= from) {
      TRY(check_end_of(i));
      continue;
    }
    changed_ = changed_ || segments_[i]->size() > 0;
    const auto cut_bytes = TRY(recover_segment(i, from, synced_to, visit));
    const int64_t next_base = base_after(i);
    if (next_base <= synced_to) {
      note_gap(log_end_offset_, next_base, cut_bytes > 0);
      continue;
    }
    const bool active = i + 1 == segments_.size();
    const bool is_gap = !active && next_base > std::max(log_end_offset_, synced_to) &&
                        !was_cleaned_below(next_base);
    if (!active && (cut_bytes > 0 || next_base < log_end_offset_ || is_gap)) {
      note_used(i + 1);
      TRY(drop_segments(i + 1, segments_.size(), -1));
    }
  }
  return {};
}

// Returns how many bytes had to be cut; the log ends after the remaining batches.
Result<int64_t> Log::recover_segment(size_t index, int64_t from, int64_t synced_to,
                                     const std::function<void(const BatchView&)>& visit) {
  const int64_t next_base = base_after(index);
  auto recovery =
      TRY(segments_[index]->recover({.from = from,
                                     .synced_to = synced_to,
                                     .end_max = next_base <= synced_to ? next_base : INT64_MAX},
                                    config_->index_interval_bytes, visit));
  recovered_bytes_ += recovery.scanned_bytes;
  cut_bytes_ += recovery.cut_bytes;
  log_end_offset_ = recovery.next_offset;
  if (was_closed_) {  // else the process died while writing that batch, and no client read it
    used_offsets_end_ = std::max(used_offsets_end_, recovery.torn_end);
  }
  if (recovery.rest) {
    segments_.insert(segments_.begin() + static_cast<ptrdiff_t>(index) + 1,
                     std::move(recovery.rest));
  }
  return recovery.cut_bytes;
}

int64_t Log::base_after(size_t segment) const {
  return segment + 1 == segments_.size() ? INT64_MAX : segments_[segment + 1]->base_offset();
}

}  // namespace kafka
