#include "broker/core/log/log.h"

#include <algorithm>

#include "broker/base/check.h"
#include "broker/core/log/cleaning.h"
#include "broker/core/log/epochs.h"
#include "broker/core/log/file_names.h"
#include "broker/core/log/log_directory.h"
#include "broker/core/log/position_cache.h"
#include "broker/core/log/segment.h"
#include "broker/core/log/segment_sizes.h"

namespace kafka {

Log::Log(Files& files, const LogOptions& options)
    : files_(files),
      directory_(options.directory),
      config_(options.config),
      deletions_(options.deletions),
      news_(options.news),
      high_watermark_(options.high_watermark) {
  CHECK(config_ != nullptr, "{} without a configuration", directory_);
}

Log::~Log() = default;

Result<std::unique_ptr<Log>> Log::open(Files& files, LogOptions options) {
  std::unique_ptr<Log> log(new Log(files, options));
  if (!options.create) {
    TRY(log->load(options));
    return log;
  }
  TRY(files.make_directory(options.directory));
  if (const Result<> created = log->create(options); !created) {
    log.reset();
    TRY(remove_tree(files, options.directory));  // so that another try can succeed
    return std::unexpected(created.error());
  }
  return log;
}

Result<> Log::create(const LogOptions& options) {
  if (options.topic_id) {
    TRY(write_partition_metadata(files_, directory_, *options.topic_id));
  }
  epochs_ = std::make_unique<Epochs>();
  producers_ = std::make_unique<ProducerStates>();
  log_start_offset_ = log_end_offset_ = options.log_start_offset;
  recovery_point_ = std::max(options.recovery_point, log_end_offset_);
  cleaned_to_ = options.cleaned_to;
  if (recovery_point_ > log_end_offset_) {  // the checkpoints describe a directory that is gone
    lower_recovery_point(log_end_offset_);
  }
  segments_.push_back(
      std::make_unique<Segment>(files_, directory_, options.log_start_offset, 0, options.now_ms));
  // Given when the directory of a partition that was there is gone.
  used_offsets_end_ =
      options.reuses_lost_offsets ? 0 : std::max(options.recovery_point, options.high_watermark);
  directory_unsynced_.set();
  parent_unsynced_.set();
  TRY(segments_.back()->create());
  epochs_unsynced_.set();
  return write_file(files_, directory_ + "/" + std::string(epoch_checkpoint_name),
                    epochs_->format());
}

void Log::break_down(const Error& why) {
  broken_ = true;
  if (news_ != nullptr && !news_->failure) {
    news_->failure = why;
  }
}

void Log::check_invariants() const {
  if (broken_) {
    return;  // it stopped in the middle of a change
  }
  CHECK(!segments_.empty(), "{} has no active segment", directory_);
  const int64_t first_base = segments_.front()->base_offset();
  CHECK(first_base <= log_start_offset_ && log_start_offset_ <= log_end_offset_,
        "{}: first segment {}, log start {}, log end {}", directory_, first_base, log_start_offset_,
        log_end_offset_);
  const Segment& active = *segments_.back();
  CHECK(active.base_offset() + (active.size() > 0 ? 1 : 0) <= log_end_offset_,
        "{}: active segment {} with {} bytes, log end {}", directory_, active.base_offset(),
        active.size(), log_end_offset_);
  CHECK(segments_.size() == 1 || segments_[segments_.size() - 2]->base_offset() < active.base_offset(),
        "{}: the active segment {} is not the last one", directory_, active.base_offset());
  CHECK(recovery_point_ <= log_end_offset_ && cleaned_to_ <= log_end_offset_,
        "{}: recovery point {}, cleaned to {}, log end {}", directory_, recovery_point_,
        cleaned_to_, log_end_offset_);
  CHECK(snapshots_.empty() || snapshots_.back() <= log_end_offset_,
        "{}: producer snapshot {}, log end {}", directory_, snapshots_.back(), log_end_offset_);
}

int64_t Log::active_segment_base() const {
  return segments_.back()->base_offset();
}

std::vector<SegmentSize> Log::segment_sizes() const {
  std::vector<SegmentSize> sizes;
  sizes.reserve(segments_.size());
  for (const auto& segment : segments_) {
    sizes.push_back({segment->base_offset(), segment->size()});
  }
  return sizes;
}

int64_t Log::size_bytes() const {
  int64_t bytes = 0;
  for (const auto& segment : segments_) {
    bytes += segment->size();
  }
  return bytes;
}

}  // namespace kafka
