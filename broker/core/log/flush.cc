// Log: making it durable, and leaving it.
//
//   prepare_flush (core thread) -> FlushJob::run (any thread) -> finish_flush (core thread)
//
// Files are created and renamed without fsync; the first flush after that syncs the directory, and
// the epochs: recovery does not read the batches below the recovery point again to learn them. An
// fsync that failed is never tried again: the kernel may have dropped what it could not write, so
// only the data in memory and the replicas know the truth. The log is broken from then.
#include <algorithm>
#include <utility>

#include "broker/base/check.h"
#include "broker/core/log/file_names.h"
#include "broker/core/log/log.h"
#include "broker/core/log/producer_state.h"
#include "broker/core/log/segment.h"

namespace kafka {

Result<> FlushJob::run() {
  for (const auto& sync : syncs) {
    TRY(sync->run());
  }
  return {};
}

Result<FlushJob> Log::prepare_flush() {
  return prepare_flush(false);
}

Result<FlushJob> Log::prepare_flush(bool with_active_indexes) {
  TRY(fit_for_appending());
  FlushJob job{.log = self_,
               .end_offset = log_end_offset_,
               .truncations = truncations_,
               .number = ++flushes_,
               .syncs = {}};
  for (size_t i = 0; i < segments_.size(); ++i) {
    const bool active = i + 1 == segments_.size();
    const int64_t end = active ? log_end_offset_ : segments_[i + 1]->base_offset();
    if (end <= recovery_point_ || segments_[i]->size() == 0) {
      continue;
    }
    TRY(segments_[i]->prepare_syncs(!active || with_active_indexes, job.syncs));
  }
  TRY(write_missing_epochs());
  if (epochs_unsynced_.begin_flush()) {
    auto file =
        files_.open(directory_ + "/" + std::string(epoch_checkpoint_name), OpenMode::Existing);
    auto sync = TRY(file ? (*file)->prepare_sync()
                         : Result<std::unique_ptr<PendingSync>>(std::unexpected(file.error())));
    job.syncs.push_back(std::move(sync));
  }
  if (directory_unsynced_.begin_flush()) {
    TRY(sync_names(directory_, job));
  }
  if (parent_unsynced_.begin_flush()) {
    TRY(sync_names(directory_.substr(0, directory_.rfind('/')), job));
  }
  return job;
}

Result<> Log::sync_names(const std::string& directory, FlushJob& job) {
  auto sync = TRY(files_.prepare_directory_sync(directory));
  job.syncs.push_back(std::move(sync));
  return {};
}

Result<> Log::finish_flush(const FlushJob& job, const Result<>& outcome) {
  if (!outcome) {
    break_down(outcome.error());
    return outcome;
  }
  last_flush_ms_ = std::max(last_flush_ms_, job.begun_ms);
  if (job.number == flushes_) {
    epochs_unsynced_.finish_flush();
    directory_unsynced_.finish_flush();
    parent_unsynced_.finish_flush();
  }
  if (job.truncations == truncations_) {
    recovery_point_ = std::max(recovery_point_, job.end_offset);
  }
  return {};
}

Result<> Log::flush() {
  auto job = prepare_flush();
  return job ? finish_flush(*job, job->run()) : Result<>(std::unexpected(job.error()));
}

Result<> Log::check_tail() {
  if (broken_ || checked_end_ == log_end_offset_) {
    return {};
  }
  const std::string path = segments_.back()->path(log_suffix);
  const auto status = TRY(files_.status(path));
  if (!status.has_value()) {
    Error lost{ErrorCode::KafkaStorageError,
               fmt::format("{} was removed under the running broker", path)};
    break_down(lost);
    return std::unexpected(std::move(lost));
  }
  checked_end_ = log_end_offset_;
  return {};
}

Result<> Log::checkpoint() {
  if (!changed_) {
    return {};
  }
  TRY(segments_.back()->write_indexes());
  if (!snapshots_.empty() && snapshots_.back() == log_end_offset_) {
    return {};
  }
  return log_end_offset_ > segments_.front()->base_offset() ? write_snapshot(log_end_offset_)
                                                            : Result<>{};
}

// Everything that a clean open wants to find, without fsync.
Result<> Log::write_out() {
  stop_cleaning();
  if (auto fit = fit_for_appending(); !fit || !changed_) {
    return fit;
  }
  TRY(segments_.back()->finish_indexes());
  TRY(write_missing_epochs());
  return checkpoint();
}

Result<> Log::close() {
  if (auto written = write_out(); !written || !needs_close()) {
    return written;
  }
  auto job = TRY(prepare_flush(true));
  auto done = finish_flush(job, job.run());
  changed_ = changed_ && !done;
  return done;
}

Result<> Log::close_all(Files& files, const std::string& log_directory,
                        std::span<Log* const> logs) {
  constexpr size_t few = 32;  // an fsync each is cheaper up to about here
  size_t unsynced_segments = 0;
  for (const Log* log : logs) {
    if (log->needs_close()) {
      unsynced_segments += log->segments_.size() - log->segment_of(log->recovery_point_);
    }
  }
  const bool many = unsynced_segments > few;
  Result<> outcome;
  const auto note = [&outcome](const Result<>& done) {
    if (!done && outcome) {
      outcome = done;
    }
  };
  for (Log* log : logs) {
    note(many ? log->write_out() : log->close());
  }
  if (!many) {
    return outcome;
  }
  const Result<> synced = files.sync_file_system(log_directory);
  note(synced);
  for (Log* log : logs) {
    if (!log->broken_) {
      note(log->finish_flush(
          {.end_offset = log->log_end_offset_, .truncations = log->truncations_, .syncs = {}},
          synced));
    }
    log->changed_ = log->changed_ && !synced;
  }
  return outcome;
}

}  // namespace kafka
