// Storage: files that are not as the broker left them, because somebody restored, copied, cut or
// deleted them, or because a disk lied. What it means for one log: core/log/lost_records.cc.
//
// A partition that changed is read like after a crash, and the broker registers as after a crash
// (KIP-966): the controller takes it out of the ISR of its partitions until it has caught up again.
#include <algorithm>

#include "broker/base/loggers.h"
#include "broker/io/log_format.h"
#include "broker/node/storage/storage.h"

namespace kafka {

void Storage::forget_checkpoints(Directory& directory, const TopicPartition& partition) {
  directory.recovery_points.erase(partition);
  directory.high_watermarks.erase(partition);
  directory.log_starts.erase(partition);
  directory.cleaned.erase(partition);
}

// A crash between the removal of a topic and that of its rows in the checkpoints:
// a new topic of that name begins at 0.
void Storage::forget_deleted(Directory& directory, const std::vector<LogDirectoryEntry>& entries) {
  for (const LogDirectoryEntry& entry : entries) {
    const bool is_used = entry.kind == LogDirectoryEntryKind::Partition ||
                         entry.kind == LogDirectoryEntryKind::Future;
    const auto partition =
        is_used ? std::nullopt
                : parse_partition_directory(entry.name.substr(0, entry.name.rfind('.')));
    if (partition && !existing_.contains(*partition)) {
      forget_checkpoints(directory, *partition);
    }
  }
}

Result<> Storage::find_changed_partitions(Directory& directory) {
  if (!directory.clean_shutdown) {
    return {};
  }
  const std::string& path = directory.files->path();
  const auto sizes = TRY(read_segment_sizes(files_, path));
  if (!sizes.has_value()) {  // Apache Kafka's clean stop: each log is looked at once
    for (const auto& [partition, index] : existing_) {
      if (&directories_[index] == &directory) {
        directory.changed.emplace(partition, INT64_MAX);
      }
    }
    return {};
  }
  auto changed = kafka::find_changed(files_, path, *sizes);
  if (!changed) {
    return std::unexpected(changed.error());
  }
  directory.changed = std::move(*changed);
  for (const auto& [partition, from] : directory.changed) {
    log_warn(log_manager_logger,
             "{}/{} changed after the broker was stopped: segment files have other sizes or are "
             "missing. It is checked like after a crash",
             path, to_string(partition));
  }
  if (!directory.changed.empty()) {
    directory.clean_shutdown_epoch = -1;
  }
  return {};
}

Result<> Storage::note_segment_sizes(const Directory& directory, const std::vector<Log*>& logs) {
  SegmentSizes sizes;
  for (const Log* log : logs) {
    const std::string_view path = log->directory();
    const auto partition = parse_partition_directory(path.substr(path.rfind('/') + 1));
    if (!partition) {
      continue;
    }
    std::vector<SegmentSize>& segments = sizes[*partition];
    segments = log->segment_sizes();
    if (const auto missing = log->refetch_from()) {  // no leader has sent it yet: look again then
      segments.push_back({.base_offset = *missing, .bytes = 0});
    }
  }
  return write_segment_sizes(files_, directory.files->path(), sizes);
}

// `used_end`: records had offsets up to here, for sure.
void Storage::report_lost_records(const Log& log, const TopicPartition& name, int64_t used_end) {
  for (const OffsetRange& gap : log.gaps()) {
    log_warn(log_manager_logger,
             "{}: offsets {} to {} are missing. Segment files in {} were deleted or damaged, not "
             "by the broker. Another replica's records take their place, if there is one. "
             "Otherwise consumers continue at offset {}. To get the records back from a copy, stop "
             "the broker, put the files back and start it again",
             to_string(name), gap.first, gap.end - 1, log.directory(), gap.end);
  }
  if (used_end > log.log_end_offset()) {
    log_warn(log_manager_logger,
             "{}: offsets {} to {} are missing: the end of the log in {} is lost. A file was cut, "
             "replaced or deleted, or a power failure took what was not on disk yet. Another "
             "replica's records take their place, if there is one. Otherwise new records start at "
             "offset {}, so that no offset is used twice",
             to_string(name), log.log_end_offset(), used_end - 1, log.directory(), used_end);
  }
}

}  // namespace kafka
