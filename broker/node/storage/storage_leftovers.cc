// Storage: logs that go. Those of deleted topics and of replicas that moved away, and those that
// were found on disk and belong to nobody: they are set aside, not deleted, because the only other
// explanation is that this broker's metadata is wrong.
#include "broker/base/loggers.h"
#include "broker/io/log_format.h"
#include "broker/node/storage/storage.h"

namespace kafka {

Result<bool> Storage::is_of_topic(const TopicPartition& partition, const Uuid& topic_id) {
  const auto there = existing_.find(partition);
  if (there == existing_.end()) {
    return false;
  }
  Directory& directory = directories_[there->second];
  const auto id = TRY(read_partition_metadata(files_, directory.files->partition_path(partition)));
  if (!id.has_value() || *id == topic_id) {
    return id.has_value();
  }
  TRY(set_aside(directory, partition));
  forget_checkpoints(directory, partition);
  --partitions_in_[there->second];
  existing_.erase(there);
  return false;
}

Result<> Storage::set_aside(const Directory& directory, const TopicPartition& partition) {
  const Uuid unique{random_.next(), random_.next()};
  const std::string from = directory.files->partition_path(partition);
  const std::string to =
      directory.files->path() + "/" + stray_directory_name(to_string(partition), unique);
  log_warn(log_manager_logger, "{} belongs to no replica of this broker; it is set aside as {}",
           from, to);
  return files_.rename(from, to);
}

void Storage::finish_opening() {
  all_open_ = true;
  for (const auto& [partition, directory] : existing_) {
    if (directories_[directory].news.failure) {
      continue;  // nobody knows what is there
    }
    if (const Result<> aside = set_aside(directories_[directory], partition); !aside) {
      log_error(log_manager_logger, "{}", aside.error().message);
    }
    --partitions_in_[directory];
  }
  existing_.clear();
  remove_other_futures();
  for (Directory& directory : directories_) {
    directory.recovery_points.clear();
    directory.high_watermarks.clear();
    directory.log_starts.clear();
    directory.cleaned.clear();
    directory.changed.clear();
    directory.clean_shutdown = false;  // what is opened from now on is new
  }
}

// The copy goes first: alone it would look like a replica that has moved.
void Storage::remove_partition(Partition& partition, TimeMs now_ms) {
  cancel_move(partition, now_ms);
  remove_log(partition.log(), now_ms);
}

void Storage::remove_log(Log& log, TimeMs now_ms) {
  if (Directory* directory = directory_of(log)) {
    --partitions_in(*directory);
    logs_removed_ = true;
  }
  const std::string& path = log.directory();
  if (const auto there = files_.status(path); there && !there->has_value()) {
    log_warn(log_manager_logger, "{} was already removed by another process", path);
    return;
  }
  const Uuid unique{random_.next(), random_.next()};
  if (const Result<> removed = log.remove(unique, now_ms); !removed) {
    log_error(log_manager_logger, "Cannot remove {}: {}", log.directory(), removed.error().message);
  }
}

}  // namespace kafka
