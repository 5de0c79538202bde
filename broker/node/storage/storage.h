// Storage: the log directories of this node, and the maintenance of the logs in them.
//
// It opens the log of each partition that the metadata assigns to this broker, and regularly:
//
//   every 5 s, if something changed   writes high watermarks to replication-offset-checkpoint
//   every 60 s, if something changed  fsync, then recovery-point and log-start checkpoints
//   every 5 min                       retention, except in compacted logs (log_cleaner.h)
//   when a segment or topic went      removes its files, after a delay (deletion_queue.h)
//   at a clean stop                   all of it, and writes .kafka_cleanshutdown
//
// fsync runs on the disk thread. After any disk failure in a directory, that directory is offline
// (KIP-112): its partitions answer KAFKA_STORAGE_ERROR, and nothing is written there any more. A
// full disk is only noted (failed_directories.cc). A directory that is removed, renamed or unmounted while in
// use also goes offline: open files would accept writes that nobody could ever read.
//
// A directory that cannot be used at start is offline, too, and the broker serves the others.
//
// storage.cc  logs, maintenance    storage_{directories,moves}.cc  the directories
// storage_leftovers.cc             storage_lost_records.cc         files that were changed or lost
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "broker/base/env.h"
#include "broker/config/broker_config.h"
#include "broker/core/log/deletion_queue.h"
#include "broker/core/log/log_directory.h"
#include "broker/core/log/segment_sizes.h"
#include "broker/core/replica/replica_table.h"
#include "broker/io/disk_thread.h"
#include "protocol/result.h"

namespace kafka {

class MetadataImage;

class Storage {
 public:
  struct Directory {
    std::unique_ptr<LogDirectory> files;
    MetaProperties properties;
    bool offline = false;
    bool cordoned = false;  // it gets no new partitions (KIP-1066)
    bool is_new = false;    // no broker had served from it before this start
    LogNews news;
    std::optional<Error> refusal;       // of a write, for lack of space; until take_full()
    bool clean_shutdown = false;        // how it was left
    int64_t clean_shutdown_epoch = -1;  // the broker epoch in its marker
    ChangedPartitions changed;          // since the clean stop
    // As read at the start; emptied when all logs are open.
    OffsetCheckpoint recovery_points;
    OffsetCheckpoint high_watermarks;
    OffsetCheckpoint log_starts;
    OffsetCheckpoint cleaned;
    // What is on disk now.
    OffsetCheckpoint written_high_watermarks;
    OffsetCheckpoint written_recovery_points;
    OffsetCheckpoint written_log_starts;
    OffsetCheckpoint written_cleaned;
  };

  Storage(Files& files, Random& random, DiskThread& disk, ReplicaTable& replicas)
      : files_(files), random_(random), disk_(disk), replicas_(replicas) {}
  ~Storage() { files_.on_failure(nullptr); }
  Storage(const Storage&) = delete;
  Storage& operator=(const Storage&) = delete;

  // Locks and reads the directories. Refuses those that are not formatted, with the command to run.
  Result<> open(const BrokerConfig& config);

  const std::string& cluster_id() const { return cluster_id_; }
  const std::vector<Directory>& directories() const { return directories_; }
  std::vector<Uuid> directory_ids() const;          // of those that are served
  std::vector<Uuid> offline_directory_ids() const;  // as far as they are known
  std::vector<Uuid> cordoned_directory_ids() const;
  void set_cordoned(const BrokerConfig& config);
  bool all_offline() const;
  Uuid metadata_directory_id() const { return metadata_directory_id_; }
  // The epoch of a clean stop, -1 if not all directories were left that way.
  int64_t previous_broker_epoch() const;
  // From now on a crash is seen as one.
  Result<> remove_clean_shutdown_markers();

  // Before the logs are opened: fails when two directories hold a partition that the metadata gives
  // this broker, and names both. A copy of a topic that is gone is set aside.
  Result<> settle_copies(const MetadataImage& image);
  // Opens (or makes) the log of a partition. `directory_id` is what the metadata says; a reserved
  // or unknown one means the directory with the fewest partitions, unless one has it already.
  // Null when the log is in a directory that is offline or, of a replica that was in sync, not in
  // log.dirs: it is not made anew in another one, unless a new directory has replaced that one.
  Result<Partition*> open_partition(TopicReplicas& topic, int32_t index, const Uuid& directory_id,
                                    bool in_sync, TimeMs now_ms);
  bool is_out_of_reach(const TopicPartition& partition) const {
    return out_of_reach_.contains(partition);
  }
  // All partitions of the start are open: what is in the directories and has no replica here is
  // set aside as <name>.<unique>-stray.
  void finish_opening();
  void remove_partition(Partition& partition, TimeMs now_ms);

  const Directory* directory_of(const Log& log) const;
  Directory* directory_of(const Log& log) {
    return const_cast<Directory*>(std::as_const(*this).directory_of(log));
  }
  const Directory* directory_of(const Partition& partition) const {
    return directory_of(partition.log());
  }
  // By the path that DescribeLogDirs answers; null when it is not one of log.dirs.
  Directory* find_directory(std::string_view absolute_path);

  // A replica moves to another directory (storage_moves.cc): its future replica is made, given up,
  // or takes its place. For that it has to have everything.
  Result<> begin_move(Partition& partition, Directory& to, TimeMs now_ms);
  void cancel_move(Partition& partition, TimeMs now_ms);
  Result<> finish_move(Partition& partition, TimeMs now_ms);
  // Where the log of a partition is to be made that this broker does not have yet.
  void prefer_directory(const TopicPartition& partition, const Directory& directory);

  // Before an event, and costs nothing most times. True when a directory is not in its place.
  bool notice_lost_directories(TimeMs now_ms);
  // At the end of an event: takes directories offline whose disk failed, and rewrites checkpoints
  // that promise more than there is, after a truncation or a removal.
  std::vector<const Directory*> take_failed_offline();
  // A directory that has refused a write since the last call; null if there is none.
  std::pair<Directory*, Error> take_full();
  // `removals_go_on`: after removals alone they are rewritten once, at the end.
  void lower_checkpoints(bool removals_go_on = false);

  Result<> write_high_watermarks();
  Result<> write_log_starts();
  Result<> write_cleaner_offsets();  // how far each log is compacted
  // Flushes on the disk thread what changed since, or of that only what flush.ms asks for, then
  // writes the checkpoints.
  enum class Flushed { All, Due };
  void flush_changed(TimeMs now_ms, Flushed which = Flushed::All);
  // The log cleaner does it for compacted logs.
  enum class Retained { Compacted, NotCompacted };
  void apply_retention(TimeMs now_ms, Retained which);
  static void apply_retention(Partition& partition, TimeMs now_ms);
  void set_deletion_delay(const BrokerConfig& config);  // of whole logs
  void run_deletions(TimeMs now_ms);
  int64_t next_deletion_ms() const;

  // Blocks. Nothing may be appended afterwards.
  Result<> close(int64_t broker_epoch);

 private:
  Result<> open_directory(Directory& directory, const BrokerConfig& config);
  Result<> read_checkpoints(Directory& directory);
  Result<> add_directory_id(const std::string& path, MetaProperties& properties);
  Result<> open_metadata_directory(const BrokerConfig& config);
  Result<> leave_out_unusable(const BrokerConfig& config);
  Result<bool> check(const Directory& directory);
  void note_failure(const std::string& path, const Error& error, Files::Cause cause);
  void for_each_directory(auto&& visit) {
    std::ranges::for_each(directories_, visit);
    if (metadata_alone_) {
      visit(*metadata_alone_);
    }
  }
  const Directory* directory_with(const Uuid& directory_id) const;
  bool may_be_elsewhere(const Uuid& directory_id, bool in_sync) const;
  struct Copy {
    TopicPartition partition;
    size_t directory = 0;
  };
  std::string path_of(const Copy& copy) const {
    return directories_[copy.directory].files->partition_path(copy.partition);
  }
  Result<int64_t> record_bytes(const Copy& copy);
  Result<bool> holds_records_of(const Copy& copy, const Uuid& topic_id);
  std::string describe(const Copy& copy);
  Result<> note_existing_partitions(Directory& directory, int64_t now_ms);
  // storage_lost_records.cc
  void forget_checkpoints(Directory& directory, const TopicPartition& partition);
  void forget_deleted(Directory& directory, const std::vector<LogDirectoryEntry>& entries);
  Result<> find_changed_partitions(Directory& directory);
  Result<> note_segment_sizes(const Directory& directory, const std::vector<Log*>& logs);
  static void report_lost_records(const Log& log, const TopicPartition& name, int64_t used_end);
  // Whether a log on disk names this topic id. Sets aside the log of an earlier topic of that name.
  Result<bool> is_of_topic(const TopicPartition& partition, const Uuid& topic_id);
  Result<> set_aside(const Directory& directory, const TopicPartition& partition);
  Result<Directory*> choose_directory(const TopicPartition& partition, const Uuid& directory_id);
  int64_t& partitions_in(const Directory& directory) {
    return partitions_in_[static_cast<size_t>(&directory - directories_.data())];
  }
  Directory* take_preferred_directory(const TopicPartition& partition);
  LogOptions log_options(const TopicReplicas& topic, int32_t index, Directory& directory,
                         std::string path, TimeMs now_ms);
  void remove_log(Log& log, TimeMs now_ms);
  Result<> finish_interrupted_move(const TopicReplicas& topic, const TopicPartition& name,
                                   const Uuid& directory_id);
  void resume_move(Partition& partition, TimeMs now_ms);
  void remove_other_futures();
  Result<> write_recovery_points();
  template <class Value>
  Result<> write_if_changed(CheckpointFile which, OffsetCheckpoint Directory::* written,
                            Value&& value);

  Files& files_;
  Random& random_;
  DiskThread& disk_;
  ReplicaTable& replicas_;
  std::string cluster_id_;
  Uuid metadata_directory_id_;
  std::vector<Directory> directories_;       // all of them from open() on: logs point into them
  std::optional<Directory> metadata_alone_;  // when the metadata log has a directory of its own
  std::unordered_map<TopicPartition, size_t> existing_;  // found on disk, not opened yet
  std::vector<Copy> copies_;                             // found after those of existing_
  std::unordered_set<TopicPartition> out_of_reach_;      // what open_partition() gave null for
  struct FutureLog {
    TopicPartition partition;
    std::string name;  // of its directory
    size_t directory = 0;
  };
  std::vector<FutureLog> futures_;      // found on disk, not opened yet
  std::vector<int64_t> partitions_in_;  // how many, by directory
  std::deque<std::pair<TopicPartition, size_t>> preferred_;
  int64_t looked_ms_ = 0;  // for lost directories
  DeletionQueue deletions_;
  bool all_open_ = false;  // of the start
  bool flushing_ = false;
  bool logs_removed_ = false;     // the checkpoints still name them
  bool lowering_failed_ = false;  // said once, and tried again
};

}  // namespace kafka
