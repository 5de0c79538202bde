#include "broker/node/storage/storage.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/base/check.h"
#include "broker/base/loggers.h"
#include "broker/core/controller/format.h"
#include "broker/core/controller/partition_change.h"
#include "broker/core/controller/topic_name.h"
#include "broker/core/log/cleaning.h"
#include "broker/io/log_format.h"

namespace kafka {

namespace {

// If this fails, the log is whole, and most clients can read it.
void migrate_compacted_log(Log& log, TimeMs now_ms) {
  const auto removed = Cleaning::remove_surplus_batches(log, now_ms);
  if (!removed) {
    log_warn(log_manager_logger,
             "Cannot remove the empty batches that an earlier version may have left in {}: {}. "
             "Some clients stop at such a batch. The next start tries again",
             log.directory(), removed.error().message);
  } else if (*removed > 0) {
    log_info(log_manager_logger, "Removed {} empty batches that compaction had left in {}",
             *removed, log.directory());
  }
}

}  // namespace

// --- opening

Result<> Storage::open(const BrokerConfig& config) {
  std::map<std::string, Error> unusable;
  auto properties = load_meta_properties(files_, config, &unusable);
  if (!properties) {
    return std::unexpected(properties.error());
  }
  for (auto& [path, meta] : *properties) {
    TRY(add_directory_id(path, meta));
    cluster_id_ = meta.cluster_id;
    if (path == config.metadata_log_dir) {
      metadata_directory_id_ = meta.directory_id;
    }
  }
  files_.on_failure(std::bind_front(&Storage::note_failure, this));
  for (const std::string& path : config.log_dirs) {
    Directory& directory = directories_.emplace_back();
    partitions_in_.push_back(0);
    directory.files = LogDirectory::unopened(files_, path);
    if (const auto bad = unusable.find(path); bad != unusable.end()) {
      directory.news.failure = bad->second;
    } else {
      directory.properties = properties->at(path);
      if (const Result<> opened = open_directory(directory, config);
          !opened && !directory.news.failure) {
        return opened;
      }
    }
  }
  set_cordoned(config);
  set_deletion_delay(config);
  const Result<> opened = open_metadata_directory(config);
  return opened ? leave_out_unusable(config) : opened;
}

Result<> Storage::open_directory(Directory& directory, const BrokerConfig& config) {
  auto locked = TRY(LogDirectory::open(files_, directory.files->path()));
  directory.files = std::move(locked);
  if (!config.is_broker) {
    return {};
  }
  const auto marker = TRY(directory.files->read_clean_shutdown());
  directory.clean_shutdown = marker.has_value();
  directory.clean_shutdown_epoch = marker.value_or(-1);
  TRY(read_checkpoints(directory));
  directory.is_new = !directory.clean_shutdown && directory.high_watermarks.empty();
  return note_existing_partitions(directory, 0);
}

Result<> Storage::read_checkpoints(Directory& directory) {
  struct Row {
    CheckpointFile file;
    OffsetCheckpoint* offsets;
  };
  for (const Row& row : {Row{CheckpointFile::RecoveryPoint, &directory.recovery_points},
                         Row{CheckpointFile::HighWatermark, &directory.high_watermarks},
                         Row{CheckpointFile::LogStartOffset, &directory.log_starts}}) {
    auto offsets = TRY(directory.files->read_checkpoint(row.file));
    *row.offsets = std::move(offsets);
  }
  // Whatever is wrong with this file, it costs no more than another cleaning.
  directory.cleaned =
      directory.files->read_checkpoint(CheckpointFile::Cleaner).value_or(OffsetCheckpoint{});
  directory.written_high_watermarks = directory.high_watermarks;
  directory.written_recovery_points = directory.recovery_points;
  directory.written_log_starts = directory.log_starts;
  directory.written_cleaned = directory.cleaned;
  return {};
}

Result<> Storage::note_existing_partitions(Directory& directory, int64_t now_ms) {
  const auto entries = TRY(directory.files->scan());
  for (const LogDirectoryEntry& entry : entries) {
    if (entry.kind == LogDirectoryEntryKind::Deleted) {
      deletions_.add(directory.files->path() + "/" + entry.name, true, now_ms);
    } else if (entry.kind == LogDirectoryEntryKind::Partition &&
               entry.partition.topic != metadata_topic) {
      const size_t here = directories_.size() - 1;
      if (!existing_.emplace(entry.partition, here).second) {
        copies_.push_back({entry.partition, here});
      }
      ++partitions_in_[here];
    } else if (entry.kind == LogDirectoryEntryKind::Future) {
      futures_.push_back({entry.partition, entry.name, directories_.size() - 1});
      ++partitions_in_[directories_.size() - 1];
    }
  }
  forget_deleted(directory, entries);
  return find_changed_partitions(directory);
}

Result<> Storage::remove_clean_shutdown_markers() {
  for (const Directory& directory : directories_) {
    if (directory.clean_shutdown) {
      if (const Result<> removed = directory.files->remove_clean_shutdown();
          !removed && !directory.news.failure) {
        return removed;
      }
    }
  }
  return {};
}

Result<Storage::Directory*> Storage::choose_directory(const TopicPartition& partition,
                                                      const Uuid& directory_id) {
  if (const auto there = existing_.find(partition); there != existing_.end()) {
    return &directories_[there->second];
  }
  if (Directory* preferred = take_preferred_directory(partition)) {
    return preferred;
  }
  Directory* emptiest = nullptr;
  for (Directory& directory : directories_) {
    if (directory.news.failure) {
      continue;
    }
    if (directory.properties.directory_id == directory_id) {
      return &directory;
    }
    const auto rank = [this](const Directory& one) {
      return std::pair(one.cordoned, partitions_in(one));
    };
    if (emptiest == nullptr || rank(directory) < rank(*emptiest)) {
      emptiest = &directory;
    }
  }
  if (emptiest == nullptr) {
    return fail(ErrorCode::KafkaStorageError,
                fmt::format("no log directory is left for {}", to_string(partition)));
  }
  return emptiest;
}

// What a log in that directory needs to know; its checkpoints are those of the start.
LogOptions Storage::log_options(const TopicReplicas& topic, int32_t index, Directory& directory,
                                std::string path, TimeMs now_ms) {
  const auto offset_in = [&](const OffsetCheckpoint& checkpoint) {
    const auto found = checkpoint.find({topic.name, index});
    return found == checkpoint.end() ? int64_t{0} : found->second;
  };
  LogOptions options;
  options.directory = std::move(path);
  options.config = topic.log_config;
  options.topic_id = topic.id;
  options.log_start_offset = offset_in(directory.log_starts);
  options.recovery_point = offset_in(directory.recovery_points);
  options.high_watermark = offset_in(directory.high_watermarks);
  options.cleaned_to = offset_in(directory.cleaned);
  const auto changed = directory.changed.find({topic.name, index});
  options.clean_shutdown = directory.clean_shutdown && changed == directory.changed.end();
  options.changed_from = changed == directory.changed.end() ? INT64_MAX : changed->second;
  options.now_ms = now_ms;
  options.deletions = &deletions_;
  options.news = &directory.news;
  return options;
}

Result<Partition*> Storage::open_partition(TopicReplicas& topic, int32_t index,
                                           const Uuid& directory_id, bool in_sync, TimeMs now_ms) {
  if (logs_removed_) {
    lower_checkpoints();  // they may name a removed log of the same name
  }
  const TopicPartition name{topic.name, index};
  const auto out_of_reach = [&]() -> Partition* {
    out_of_reach_.insert(name);
    return nullptr;
  };
  const auto there = existing_.find(name);
  const Directory* holder = there == existing_.end() ? nullptr : &directories_[there->second];
  const Result<bool> same = is_of_topic(name, topic.id);
  if (holder != nullptr && holder->news.failure) {
    return out_of_reach();
  }
  if (!same) {
    return std::unexpected(same.error());
  }
  TRY(finish_interrupted_move(topic, name, directory_id));
  const auto chosen = TRY(choose_directory(name, directory_id));
  Directory& directory = *chosen;
  const bool is_new = !existing_.contains(name);
  if (is_new && may_be_elsewhere(directory_id, in_sync)) {
    return out_of_reach();
  }
  existing_.erase(name);
  if (is_new) {
    ++partitions_in(directory);
  }
  LogOptions options =
      log_options(topic, index, directory, directory.files->partition_path(name), now_ms);
  options.create = is_new;
  if (is_new && std::exchange(options.cleaned_to, 0) > 0) {  // that was the log that is gone
    directory.news.recovery_point_fell = true;
  }
  if (*same) {
    options.topic_id.reset();  // partition.metadata was read a moment ago
  }
  const int64_t high_watermark = options.high_watermark;
  const int64_t used_end = std::max(options.recovery_point, high_watermark);
  Result<std::unique_ptr<Log>> log = Log::open(files_, std::move(options));
  if (log) {
    migrate_compacted_log(**log, now_ms);
  }
  if (directory.news.failure) {
    return out_of_reach();  // the disk failed, not the log
  }
  if (!log) {
    partitions_in(directory) -= is_new ? 1 : 0;
    return std::unexpected(log.error());
  }
  if (is_new && in_sync && !is_reserved_directory(directory_id) && !directory_with(directory_id)) {
    log_warn(log_manager_logger,
             "{} begins anew in {}: its directory, with directory.id={}, was replaced. Its records "
             "are lost unless another replica has them",
             to_string(name), directory.files->path(), directory_id.to_string());
  }
  if ((*log)->cut_bytes() > 0) {
    log_warn(log_manager_logger, "Cut {} bytes of a torn tail from {}; {} bytes were read again",
             (*log)->cut_bytes(), (*log)->directory(), (*log)->recovered_bytes());
  }
  out_of_reach_.erase(name);
  report_lost_records(**log, name, used_end);
  (*log)->expire_producers(now_ms);
  Partition& partition = replicas_.add(topic, index, std::move(*log), high_watermark);
  resume_move(partition, now_ms);
  return &partition;
}

const Storage::Directory* Storage::directory_of(const Log& log) const {
  const std::string_view path = log.directory();
  for (const Directory& directory : directories_) {
    const std::string& parent = directory.files->path();
    if (path.starts_with(parent) && path.find('/', parent.size() + 1) == path.npos) {
      return &directory;
    }
  }
  return nullptr;
}

// Recovery believes what is below the recovery point, and a new topic of the same name would take
// over what the checkpoints say of the old one.
void Storage::lower_checkpoints(bool removals_go_on) {
  const auto has_fallen = [](const Directory& directory) {
    return directory.news.recovery_point_fell && !directory.offline;
  };
  const bool after_removals = logs_removed_ && !removals_go_on;
  if (!after_removals && std::ranges::none_of(directories_, has_fallen)) {
    return;
  }
  Result<> written = write_recovery_points();
  if (written) {
    written = write_high_watermarks();
  }
  if (written) {
    written = write_cleaner_offsets();
  }
  const bool failed_before = std::exchange(lowering_failed_, !written);
  if (written) {
    logs_removed_ = false;
    for (Directory& directory : directories_) {
      directory.news.recovery_point_fell = false;
    }
  } else if (!failed_before) {
    log_error(log_manager_logger, "Cannot write the checkpoints after a truncation, retrying: {}",
              written.error().message);
  }
}

// --- upkeep

// Collects value(partition, log) by directory; nullopt leaves a log out. A replica that moves has
// two of them. A directory whose offsets are those on disk is not written. The first failure is
// returned after the others were written.
template <class Value>
Result<> Storage::write_if_changed(CheckpointFile which, OffsetCheckpoint Directory::* written,
                                   Value&& value) {
  std::vector<OffsetCheckpoint> offsets(directories_.size());
  const auto add = [&](const Partition& partition, const Log& log) {
    const std::optional<int64_t> offset = value(partition, log);
    const Directory* directory = offset ? directory_of(log) : nullptr;
    if (directory != nullptr) {
      offsets[static_cast<size_t>(directory - directories_.data())].emplace(partition.name(),
                                                                            *offset);
    }
  };
  replicas_.for_each([&](const Partition& partition) {
    add(partition, partition.log());
    if (partition.future() != nullptr) {
      add(partition, partition.future()->log());
    }
  });
  Result<> outcome;
  for (size_t i = 0; i < directories_.size(); ++i) {
    OffsetCheckpoint& on_disk = directories_[i].*written;
    if (offsets[i] == on_disk || directories_[i].offline) {
      continue;
    }
    if (Result<> done = directories_[i].files->write_checkpoint(which, offsets[i]); done) {
      on_disk = std::move(offsets[i]);
    } else if (outcome) {
      outcome = std::move(done);
    }
  }
  return outcome;
}

Result<> Storage::write_high_watermarks() {
  return write_if_changed(
      CheckpointFile::HighWatermark, &Directory::written_high_watermarks,
      [](const Partition& partition, const Log& log) {
        return std::optional(std::min(partition.high_watermark(), log.log_end_offset()));
      });
}

Result<> Storage::write_recovery_points() {
  const Result<> points = write_if_changed(
      CheckpointFile::RecoveryPoint, &Directory::written_recovery_points,
      [](const Partition&, const Log& log) { return std::optional(log.recovery_point()); });
  return points ? write_log_starts() : points;
}

Result<> Storage::write_log_starts() {
  return write_if_changed(CheckpointFile::LogStartOffset, &Directory::written_log_starts,
                          [](const Partition&, const Log& log) -> std::optional<int64_t> {
                            // Missing first records are still missing after a restart.
                            const int64_t start = std::min(log.log_start_offset(),
                                                           log.refetch_from().value_or(INT64_MAX));
                            return start > 0 ? std::optional(start) : std::nullopt;
                          });
}

Result<> Storage::write_cleaner_offsets() {
  return write_if_changed(
      CheckpointFile::Cleaner, &Directory::written_cleaned, [](const Partition&, const Log& log) {
        return log.cleaned_to() > 0 ? std::optional(log.cleaned_to()) : std::nullopt;
      });
}

void Storage::flush_changed(TimeMs now_ms, Flushed which) {
  if (flushing_) {
    return;
  }
  struct Flush {
    FlushJob job;
    Result<> outcome;
  };
  auto flushes = std::make_shared<std::vector<Flush>>();
  replicas_.for_each([&](Partition& partition) {
    Log& log = partition.log();
    if (log.broken() || log.recovery_point() == log.log_end_offset() ||
        (which == Flushed::Due && !log.flush_is_due(now_ms))) {
      return;
    }
    const Result<> written = log.checkpoint();
    Result<FlushJob> job = written ? log.prepare_flush() : std::unexpected(written.error());
    if (job) {
      job->begun_ms = now_ms;
      flushes->push_back({std::move(*job), {}});
    } else {
      log_error(log_manager_logger, "Cannot flush {}: {}", log.directory(), job.error().message);
    }
  });
  flushing_ = true;
  const auto run = [flushes] {
    for (Flush& flush : *flushes) {
      flush.outcome = flush.job.run();
    }
  };
  const auto finish = [this, flushes] {
    flushing_ = false;
    for (Flush& flush : *flushes) {
      const std::shared_ptr<Log> log = flush.job.log.lock();
      if (const Result<> done = log ? log->finish_flush(flush.job, flush.outcome) : Result<>{};
          !done) {
        log_error(log_manager_logger, "Cannot flush {}: {}", log->directory(),
                  done.error().message);
      }
    }
    if (const Result<> written = write_recovery_points(); !written) {
      log_error(log_manager_logger, "Cannot write the recovery points: {}",
                written.error().message);
    }
  };
  flushes->empty() ? finish() : disk_.run(run, finish);
}

void Storage::apply_retention(TimeMs now_ms, Retained which) {
  replicas_.for_each([&](Partition& partition) {
    if (partition.log().config().compact == (which == Retained::Compacted)) {
      apply_retention(partition, now_ms);
    }
  });
}

void Storage::apply_retention(Partition& partition, TimeMs now_ms) {
  if (!partition.log().may_apply_retention()) {
    return;
  }
  const auto removed = partition.log().apply_retention(now_ms, partition.high_watermark());
  if (!removed) {
    log_error(log_manager_logger, "Retention of {} failed: {}", partition.log().directory(),
              removed.error().message);
  } else if (removed->count() > 0) {
    log_info(log_manager_logger,
             "Removed the oldest segments of {}, which starts at offset {} now: {}.",
             to_string(partition.name()), partition.log().log_start_offset(),
             why_removed(*removed, partition.log().config(), now_ms.wall));
    partition.note_moved();
  }
  if (removed && removed->future_timestamp) {
    log_warn("LogFutureTimestampLogger",
             "The oldest segment of {} contains future timestamp(s), making it ineligible to be "
             "deleted until retention.ms after {}. Check the producer's clock, or set "
             "message.timestamp.after.max.ms",
             to_string(partition.name()),
             describe_timestamp(*removed->future_timestamp, now_ms.wall));
  }
}

void Storage::set_deletion_delay(const BrokerConfig& config) {
  deletions_.set_log_delay(resolve_topic_config({}, config).file_delete_delay_ms);
}

void Storage::run_deletions(TimeMs now_ms) {
  if (const Result<> done = deletions_.run(files_, now_ms); !done) {
    log_error(log_manager_logger, "Cannot remove old files: {}", done.error().message);
  }
}

int64_t Storage::next_deletion_ms() const {
  return deletions_.next_due_ms().value_or(INT64_MAX);
}

Result<> Storage::close(int64_t broker_epoch) {
  Result<> outcome;
  std::vector<std::vector<Log*>> logs(directories_.size());
  const auto add = [&](Log& log) {
    if (const Directory* directory = directory_of(log)) {
      logs[static_cast<size_t>(directory - directories_.data())].push_back(&log);
    }
  };
  replicas_.for_each([&](Partition& partition) {
    add(partition.log());
    if (partition.future() != nullptr) {
      add(partition.future()->log());
    }
  });
  for (size_t i = 0; i < directories_.size(); ++i) {
    if (directories_[i].offline) {
      continue;
    }
    Result<> closed = Log::close_all(files_, directories_[i].files->path(), logs[i]);
    if (!closed && outcome) {
      outcome = std::move(closed);
    }
  }
  for (const Result<>& written :
       {write_high_watermarks(), write_recovery_points(), write_cleaner_offsets()}) {
    if (!written && outcome) {
      outcome = written;
    }
  }
  if (!outcome) {
    return outcome;  // without the marker the next start checks what is there
  }
  for (const Directory& directory : directories_) {
    if (directory.offline) {
      continue;
    }
    const auto index = static_cast<size_t>(&directory - directories_.data());
    TRY(note_segment_sizes(directory, logs[index]));
    TRY(directory.files->write_clean_shutdown(broker_epoch));
  }
  return {};
}

}  // namespace kafka
