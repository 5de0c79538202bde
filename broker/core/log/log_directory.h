// LogDirectory: one entry of log.dirs, and the files in it that belong to no single partition.
//
//   data/
//     .lock                              held while a broker uses the directory
//     meta.properties                    version, cluster.id, node.id, directory.id
//     .kafka_cleanshutdown               marks a clean stop, until the next start:
//                                        {"version":0,"brokerEpoch":7}
//     kraftlab-segment-sizes             exists as long as that marker: segment_sizes.h
//     recovery-point-offset-checkpoint   below this offset the partition is fsynced
//     replication-offset-checkpoint      high watermarks
//     log-start-offset-checkpoint        only partitions whose start was moved (DeleteRecords)
//     cleaner-offset-checkpoint          how far compacted topics are compacted
//     orders-0/  orders-1/               partitions: log.h
//     orders-2.<32 hex digits>-delete/   a deleted topic's, until its delay is over
//     orders-3.<32 hex digits>-future/   the copy of a replica that moves here from another one
//     orders-4.<32 hex digits>-stray/    never touched
//
// A checkpoint is text: the version (0), the number of rows, then rows "topic partition offset".
// It is replaced by write, fsync and rename, so no reader sees half of one.
//
// Concept note: notes/log_on_disk.md
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "broker/base/env.h"
#include "broker/base/types.h"
#include "protocol/result.h"
#include "protocol/uuid.h"

namespace kafka {

struct MetaProperties {
  std::string cluster_id;
  int32_t node_id = -1;
  Uuid directory_id;  // zero: the file has none

  friend bool operator==(const MetaProperties&, const MetaProperties&) = default;
};

// Parses the text of meta.properties. The error is InvalidConfig, with the key in its message.
Result<MetaProperties> parse_meta_properties(std::string_view text);
std::string format_meta_properties(const MetaProperties& properties);

using OffsetCheckpoint = std::unordered_map<TopicPartition, int64_t>;

enum class CheckpointFile { RecoveryPoint, HighWatermark, LogStartOffset, Cleaner };

enum class LogDirectoryEntryKind {
  Partition,
  Deleted,  // -delete: to be queued for removal
  Future,   // -future: a move to this directory that is under way
  Stray,    // -stray: left alone
};

struct LogDirectoryEntry {
  std::string name;          // of the directory, below LogDirectory::path()
  TopicPartition partition;  // set for kinds Partition and Future
  LogDirectoryEntryKind kind = LogDirectoryEntryKind::Partition;
};

// "orders-3" -> {orders, 3}; nullopt if it is not the name of a partition's directory.
std::optional<TopicPartition> parse_partition_directory(std::string_view name);

// "orders-3" -> "orders-3.<32 hex digits>-delete"; a long topic name is cut to fit 255 characters.
std::string deleted_directory_name(std::string_view name, const Uuid& unique);
// The same with -stray: a log that belongs to no replica of this broker.
std::string stray_directory_name(std::string_view name, const Uuid& unique);
// The same with -future. The next start reads this name again, so the topic is never cut:
// nullopt if the result would be too long for a file name.
std::optional<std::string> future_directory_name(std::string_view name, const Uuid& unique);
// "orders-3.<32 hex digits>-future" -> "orders-3"; other names are returned unchanged.
std::string_view without_future_suffix(std::string_view name);

class LogDirectory {
 public:
  // Locks the directory; creates it if it is missing, but not its parent.
  // Fails if another broker holds the lock.
  static Result<std::unique_ptr<LogDirectory>> open(Files& files, std::string path);
  // An entry with a name only: for a directory that cannot be used.
  static std::unique_ptr<LogDirectory> unopened(Files& files, std::string path);

  const std::string& path() const { return path_; }

  // Fails if the path no longer leads to this directory, or if the directory was emptied: open
  // files would accept writes that nobody will find again. True if names in it changed since the
  // last call: a partition was added, renamed or removed. Costs a few microseconds.
  Result<bool> check_in_place();
  std::string partition_path(const TopicPartition& partition) const;

  // The directories of partitions, __cluster_metadata-0 among them, and their leftovers.
  // Other files and directories are left out.
  Result<std::vector<LogDirectoryEntry>> scan();

  Result<std::optional<MetaProperties>> read_meta_properties();
  Result<> write_meta_properties(const MetaProperties& properties);

  // A missing file counts as an empty checkpoint.
  Result<OffsetCheckpoint> read_checkpoint(CheckpointFile which);
  Result<> write_checkpoint(CheckpointFile which, const OffsetCheckpoint& offsets);

  // The broker epoch in the marker of a clean stop; -1 if the marker has none. nullopt:
  // the stop was not clean.
  Result<std::optional<int64_t>> read_clean_shutdown();
  Result<> write_clean_shutdown(int64_t broker_epoch);
  Result<> remove_clean_shutdown();  // durable before the first append

 private:
  LogDirectory(Files& files, std::string path, std::unique_ptr<FileLock> lock);
  std::string file(std::string_view name) const;

  Files& files_;
  std::string path_;
  std::unique_ptr<FileLock> lock_;
  uint32_t identity_ = 0;     // FileStatus::identity when it was opened
  int64_t modified_ms_ = -1;  // at the last check_in_place()
};

inline constexpr std::string_view partition_metadata_name = "partition.metadata";

// partition.metadata: "version: 0\ntopic_id: <22 characters>", 43 bytes.
Result<std::optional<Uuid>> read_partition_metadata(Files& files, const std::string& directory);
Result<> write_partition_metadata(Files& files, const std::string& directory, const Uuid& topic_id);

}  // namespace kafka
