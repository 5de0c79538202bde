// Log: truncation (a follower that diverged), DeleteRecords, and the small files that have to
// follow: leader-epoch-checkpoint and producer snapshots.
#include <algorithm>

#include "broker/base/check.h"
#include "broker/core/log/deletion_queue.h"
#include "broker/core/log/epochs.h"
#include "broker/core/log/file_names.h"
#include "broker/core/log/log.h"
#include "broker/core/log/position_cache.h"
#include "broker/core/log/producer_state.h"
#include "broker/core/log/segment.h"

namespace kafka {

Result<bool> Log::truncate_to(int64_t offset) {
  TRY(fit_for_appending());
  if (offset >= log_end_offset_) {
    // An append that the disk refused may have left an epoch without records.
    auto known = TRY(epochs());
    TRY(known->truncate_from_end(log_end_offset_) ? write_epochs() : Result<>{});
    return false;
  }
  if (offset < segments_.front()->base_offset()) {
    auto restarted = truncate_fully_and_start_at(offset);
    return restarted ? Result<bool>(true) : std::unexpected(restarted.error());
  }
  auto known = TRY(epochs());
  if (auto cut = cut_files(offset); !cut) {
    break_down(cut.error());  // some of it is gone, and nobody knows how much
    return std::unexpected(cut.error());
  }
  known->truncate_from_end(offset);
  auto written = write_epochs();
  return written ? Result<bool>(true) : std::unexpected(written.error());
}

// `offset` becomes where the log was really cut: at the start of a batch.
Result<> Log::cut_files(int64_t& offset) {
  const size_t last = segment_of(offset);
  TRY(drop_segments(last + 1, segments_.size(), -1));
  const auto batch = TRY(segments_.back()->find(offset));
  if (batch.has_value()) {
    const int64_t cut = std::min(offset, batch->base_offset);
    TRY(segments_.back()->truncate(batch->position, cut));
    offset = cut;
  }
  log_end_offset_ = offset;
  log_start_offset_ = std::min(log_start_offset_, offset);
  lower_recovery_point(offset);
  forget_cut_state();
  TRY(lower_cleaned_mark(offset));
  return remove_snapshots_above(offset);
}

Result<> Log::truncate_fully_and_start_at(int64_t offset) {
  TRY(fit_for_appending());
  if (auto started = start_again_at(offset); !started) {
    break_down(started.error());
    return started;
  }
  producers_ = std::make_unique<ProducerStates>();
  epochs_ = std::make_unique<Epochs>();
  return write_epochs();
}

Result<> Log::start_again_at(int64_t offset) {
  auto dropped = drop_segments(0, segments_.size(), -1);
  segments_.push_back(std::make_unique<Segment>(files_, directory_, offset, 0, 0));
  if (!dropped) {
    return dropped;
  }
  TRY(segments_.back()->create());
  log_start_offset_ = log_end_offset_ = offset;
  lower_recovery_point(offset);
  recovery_point_ = offset;
  forget_cut_state();
  TRY(lower_cleaned_mark(offset));
  return remove_snapshots_above(-1);
}

Result<> Log::delete_records_before(int64_t offset, int64_t high_watermark) {
  if (offset > high_watermark) {
    return fail(ErrorCode::OffsetOutOfRange,
                fmt::format("{}: cannot delete up to {}, the high watermark is {}", directory_,
                            offset, high_watermark));
  }
  if (offset <= log_start_offset_) {
    return {};
  }
  auto known = TRY(epochs());
  log_start_offset_ = offset;
  changed_ = true;
  return known->truncate_from_start(offset) ? write_epochs() : Result<>{};
}

void Log::lower_recovery_point(int64_t offset) {
  if (offset < recovery_point_ || offset < cleaned_to_) {
    recovery_point_ = std::min(recovery_point_, offset);
    cleaned_to_ = std::min(cleaned_to_, offset);
    if (news_ != nullptr) {
      news_->recovery_point_fell = true;
    }
  }
}

// What was read or remembered of the part that is gone.
void Log::forget_cut_state() {
  ++truncations_;
  used_offsets_end_ = 0;
  refetch_from_ = INT64_MAX;
  gaps_.clear();
  changed_ = true;
  directory_unsynced_.set();
  positions_.reset();
  producers_.reset();
  leader_epoch_ = no_epoch;
}

Result<> Log::drop_segments(size_t first, size_t last, int64_t due_ms) {
  if (first == last) {
    return {};
  }
  stop_cleaning();
  return remove_segments(first, last, due_ms);
}

// A crash in between must leave no hole, because recovery drops everything behind one. So a prefix
// goes from its oldest segment on, and an end from its newest.
Result<> Log::remove_segments(size_t first, size_t last, int64_t due_ms) {
  const bool is_prefix = first == 0 && last < segments_.size();
  for (; last > first; --last) {
    const size_t index = is_prefix ? 0 : last - 1;
    Segment& segment = *segments_[index];
    const auto paths = TRY(segment.rename_files(deleted_suffix));
    for (const std::string& path : paths) {
      if (deletions_ != nullptr && due_ms >= 0) {
        deletions_->add(path, false, due_ms);
      } else if (auto removed = files_.remove(path); !removed) {
        return removed;
      }
    }
    TRY(remove_snapshot(segment.base_offset()));
    segments_.erase(segments_.begin() + static_cast<ptrdiff_t>(index));
  }
  // A history that was cut must not come back by a power loss.
  return due_ms < 0 ? files_.sync_directory(directory_) : Result<>{};
}

// ---- Small files ----

// What cannot be written now is written with the next epoch, flush or stop: after a clean stop, and
// below the recovery point, the checkpoint is believed.
Result<> Log::write_epochs(Durable when) {
  const bool syncs = when == Durable::AtOnce || cleaned_mark_ > 0;  // see secure_epochs()
  auto written = write_file_atomically(
      files_, directory_ + "/" + std::string(epoch_checkpoint_name), epochs_->format(), syncs);
  if (syncs && written) {
    epochs_unsynced_.clear_new_change();
  } else {
    epochs_unsynced_.set();
  }
  directory_unsynced_.set();
  changed_ = true;
  epochs_unwritten_ = !written;
  return written;
}

Result<> Log::write_missing_epochs() {
  return epochs_unwritten_ ? write_epochs() : Result<>{};
}

// A torn snapshot shows by its checksum and is skipped: neither fsync nor rename is needed.
Result<> Log::write_snapshot(int64_t offset) {
  auto states = TRY(producer_states());
  const Bytes bytes = states->encode_snapshot();
  const std::string path = directory_ + "/" + segment_file_name(offset, snapshot_suffix);
  TRY(write_file(files_, path, text_of(bytes)));
  // Between segment bases only the newest one is kept.
  if (!snapshots_.empty() && snapshots_.back() != offset) {
    const int64_t previous = snapshots_.back();
    if (segments_[segment_of(previous)]->base_offset() != previous) {
      TRY(remove_snapshot(previous));
    }
  }
  if (snapshots_.empty() || snapshots_.back() != offset) {
    snapshots_.push_back(offset);
  }
  return {};
}

Result<> Log::remove_snapshot(int64_t offset) {
  const auto found = std::ranges::lower_bound(snapshots_, offset);
  if (found == snapshots_.end() || *found != offset) {
    return {};
  }
  snapshots_.erase(found);
  return files_.remove(directory_ + "/" + segment_file_name(offset, snapshot_suffix));
}

Result<> Log::remove_snapshots_above(int64_t offset) {
  while (!snapshots_.empty() && snapshots_.back() > offset) {
    TRY(remove_snapshot(snapshots_.back()));
  }
  return {};
}

}  // namespace kafka
