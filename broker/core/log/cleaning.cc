#include "broker/core/log/cleaning.h"

#include <algorithm>
#include <utility>

#include "broker/core/log/file_names.h"
#include "broker/core/log/log.h"
#include "broker/core/log/position_cache.h"
#include "broker/core/log/segment.h"
#include "protocol/saturating.h"

namespace kafka {

Cleaning::Cleaning(Log& log, const DirtyPart& part, const CleaningSettings& settings,
                   std::vector<AbortedTransaction> aborted, int64_t wall_ms)
    : log_(log),
      part_(part),
      settings_(settings),
      aborted_(std::move(aborted)),
      wall_ms_(wall_ms),
      scan_(std::make_shared<CleaningWork::Scan>(
          KeyMap(part.end - part.first_dirty, settings.key_map_bytes_max,
                 settings.key_map_load_factor, settings.seed),
          part.first_dirty, aborted_)) {}

Cleaning::~Cleaning() = default;

Result<> Cleaning::begin(Log& log, const DirtyPart& part, const CleaningSettings& settings,
                         TimeMs now_ms) {
  log.stop_cleaning();
  TRY(log.secure_epochs());
  auto aborted = TRY(log.aborted_transactions(log.log_start_offset(), part.end));
  std::unique_ptr<Cleaning> cleaning(
      new Cleaning(log, part, settings, std::move(aborted), now_ms.wall));
  cleaning->segment_ = log.segment_of(part.first_dirty);
  const auto first = TRY(log.segments_[cleaning->segment_]->find(part.first_dirty));
  cleaning->position_ =
      first.has_value() ? first->position : log.segments_[cleaning->segment_]->size();
  log.cleaning_ = std::move(cleaning);
  return {};
}

void Cleaning::finish(Log& log) {
  log.cleaned_to_ = log.cleaning_->scan_->key_scan.end();
  log.cleaning_.reset();
}

void Log::stop_cleaning() {
  if (const std::unique_ptr<Cleaning> stopped = std::exchange(cleaning_, nullptr)) {
    stopped->remove_files();
  }
}

// What cannot be removed now is removed by the next start.
void Cleaning::remove_files() {
  if (cleaned_ != nullptr && !log_.broken()) {
    cleaned_->forget_files();
    for (const std::string_view suffix :
         {log_suffix, index_suffix, time_index_suffix, transaction_index_suffix}) {
      const std::string path = cleaned_->path(suffix);
      if (const auto there = log_.files_.status(path); there && there->has_value()) {
        (void)log_.files_.remove(path);
      }
    }
  }
}

Cleaning::NextWork Cleaning::next(int64_t now_ms) {
  TRY(log_.fit_for_appending());
  if (!copying_) {
    auto work = next_to_scan();
    if (!work || *work) {
      return work;
    }
    TRY(start_copying());
  }
  return next_to_copy(now_ms);
}

Cleaning::NextWork Cleaning::piece_of(Segment& segment) {
  const int64_t left = std::min<int64_t>(segment.size() - position_, INT32_MAX);
  auto file = TRY(segment.file());
  auto records = TRY(file->slice(position_, static_cast<int32_t>(left)));
  auto work = std::make_shared<CleaningWork>();
  work->scan = scan_;
  work->records = std::move(records);
  work->piece_bytes = settings_.piece_bytes;
  work->portion_bytes = settings_.portion_bytes;
  return work;
}

// ---- 1. The last offset of each key ----

Cleaning::NextWork Cleaning::next_to_scan() {
  while (!map_is_full_ && log_.segments_[segment_]->base_offset() < part_.end) {
    Segment& segment = *log_.segments_[segment_];
    if (position_ < segment.size()) {
      return piece_of(segment);
    }
    scan_->key_scan.reached(log_.segments_[++segment_]->base_offset());
    position_ = 0;
  }
  return nullptr;
}

// ---- 2. The survivors ----

Result<> Cleaning::start_copying() {
  const int64_t end = scan_->key_scan.end();
  const auto producers = TRY(log_.producer_states());
  scan_->survivors.emplace(
      scan_->keys,
      Survivors::Rules{.scanned_to = end,
                       .wall_ms = wall_ms_,
                       .delete_retention_ms = log_.config().delete_retention_ms,
                       .scanned_from = part_.first_dirty,
                       .high_watermark = log_.high_watermark_,
                       .surplus_batches = surplus_batches_},
      producers->last_batches(), aborted_);
  copying_ = true;
  group_ = 0;
  return begin_group();
}

bool Cleaning::all_copied() const {
  return log_.segments_[group_]->base_offset() >= scan_->key_scan.end();
}

// Small segments become one, as far as it is no larger than a segment may be: in bytes, in index
// entries, and because its indexes count offsets from its base.
Result<size_t> Cleaning::end_of_group() const {
  const LogConfig& config = log_.config();
  const auto& segments = log_.segments_;
  int64_t bytes = 0;
  Segment::IndexBytes indexes;
  size_t end = group_;
  for (; segments[end]->base_offset() < scan_->key_scan.end(); ++end) {
    const auto own = TRY(segments[end]->index_bytes());
    bytes += segments[end]->size();
    indexes = {indexes.offsets + own.offsets, indexes.times + own.times};
    const int64_t last_offset = segments[end + 1]->base_offset() - 1;
    const bool offsets_fit =
        segments[end]->size() == 0 || last_offset - segments[group_]->base_offset() <= INT32_MAX;
    const bool fits = offsets_fit && bytes <= config.segment_bytes &&
                      std::max(indexes.offsets, indexes.times) <= config.segment_index_bytes;
    if (!fits && end > group_) {
      break;
    }
  }
  return end;
}

Result<> Cleaning::begin_group() {
  if (all_copied()) {
    return {};
  }
  const auto end = TRY(end_of_group());
  group_end_ = end;
  segment_ = group_;
  position_ = 0;
  synced_ = false;
  cleaned_ =
      std::make_unique<Segment>(log_.files_, log_.directory_, log_.segments_[group_]->base_offset(),
                                0, log_.segments_[group_end_ - 1]->created_ms(), cleaned_suffix);
  TRY(log_.files_.open(cleaned_->path(log_suffix), OpenMode::CreateEmpty));
  return cleaned_->create();
}

Cleaning::NextWork Cleaning::next_to_copy(int64_t now_ms) {
  while (!all_copied()) {
    for (; segment_ < group_end_; ++segment_, position_ = 0) {
      Segment& segment = *log_.segments_[segment_];
      if (position_ < segment.size()) {
        return piece_to_copy(segment);
      }
    }
    if (!synced_) {
      return sync_group();
    }
    TRY(replace_group(now_ms));
    ++group_;
    TRY(begin_group());
  }
  return nullptr;
}

Cleaning::NextWork Cleaning::piece_to_copy(Segment& segment) {
  auto work = TRY(piece_of(segment));
  auto file = TRY(cleaned_->file());
  work->writer = TRY(file->prepare_writes());
  work->write_position = cleaned_->size();
  return work;
}

Result<> Cleaning::take(const CleaningWork& work) {
  TRY(work.outcome);
  if (work.is_sync()) {
    synced_ = true;
    return {};
  }
  map_is_full_ = map_is_full_ || work.map_is_full;
  position_ += work.read_bytes;
  return work.written.empty() ? Result<>{} : index(work);
}

Result<> Cleaning::index(const CleaningWork& work) {
  TRY(cleaned_->note_appended(work.written, log_.config().index_interval_bytes));
  for (const AbortedTransaction& aborted : scan_->survivors->transactions().take_left()) {
    TRY(cleaned_->aborted_transactions().add(aborted));
  }
  return {};
}

// ---- 3. The new segment takes the place of the old ones ----

Cleaning::NextWork Cleaning::sync_group() {
  TRY(cleaned_->finish_indexes());
  auto work = std::make_shared<CleaningWork>();
  work->scan = scan_;
  TRY(cleaned_->prepare_syncs(true, work->syncs));
  return work;
}

Result<> Cleaning::replace_group(int64_t now_ms) {
  // A segment without batches has no other date, and retention needs one.
  const auto modified_ms = TRY(log_.segments_[group_end_ - 1]->modified_ms());
  TRY(log_.files_.set_modified(cleaned_->path(log_suffix), modified_ms));
  TRY(log_.raise_cleaned_mark(log_.segments_[group_end_]->base_offset()));
  for (size_t i = group_; i < group_end_; ++i) {
    bytes_before_ += log_.segments_[i]->size();
  }
  bytes_after_ += cleaned_->size();
  const Result<> replaced = put_in_place(now_ms);
  if (!replaced) {
    log_.break_down(replaced.error());  // the next start sorts out the names
  }
  return replaced;
}

// From the first name on the new segment is valid: recovery finishes what a crash interrupts.
Result<> Cleaning::put_in_place(int64_t now_ms) {
  TRY(cleaned_->rename_files(swap_suffix));
  const int64_t due_ms = add_sat(now_ms, log_.config().file_delete_delay_ms);
  TRY(log_.remove_segments(group_, group_end_, due_ms));
  TRY(cleaned_->rename_files({}));
  log_.segments_.insert(log_.segments_.begin() + static_cast<ptrdiff_t>(group_),
                        std::move(cleaned_));
  log_.positions_.reset();
  log_.changed_ = true;
  log_.directory_unsynced_.set();
  return {};
}

}  // namespace kafka
