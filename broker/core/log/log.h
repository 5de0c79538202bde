// Log: the records of one partition on disk. Topics and __cluster_metadata use the same class.
//
//   offset   0          41 42         97 98        120      log end = next offset to be written
//            |  segment 0  | segment 42 | segment 98 |
//                  ^ log start: records below it may be gone and are not served
//
//   directory orders-3/
//     00000000000000000000.log .index .timeindex      a closed segment
//     00000000000000000042.log .index .timeindex .snapshot
//     00000000000000000098.log .index .timeindex .snapshot   the active one: only it grows
//                          .txnindex                   if transactions were aborted in the segment
//     leader-epoch-checkpoint                          epochs.h
//     partition.metadata                               log_directory.h
//     00000000000000000098.kraftlab-cleaned            if it was compacted: cleaned_mark.cc
//
// Segment files hold only record batches, in the same bytes as on the wire. So an append is one
// write of the bytes that the producer sent, and a fetch is a range of the file. All other files in
// the directory can be rebuilt from the batches.
//
// Invariants:
//   - Offsets grow; the log end is one more than the last offset in the active segment.
//   - first segment's base <= log start <= log end.
//   - recovery point <= log end. Below the recovery point everything is fsynced.
//   - After a successful append the next open finds the records, even after kill -9.
//     After a power loss that holds below the recovery point.
//   - No record ever gets an offset that another record had,
//     whatever happened to the files (lost_records.cc).
//   - A failed write leaves the log unchanged: the file is cut back. If that fails too, if a
//     truncation stopped half way, or if an fsync failed, the log is broken(): it answers
//     KafkaStorageError until it is reopened, and reports that in LogOptions::news. (A full disk
//     does not break the log. Apache Kafka takes the whole log directory offline.)
//
// Costs: after a clean stop, opening reads the directory and the last batch headers. Indexes,
// epochs and producer state are read at first use. The log owns no descriptors: see Files.
//
// Concept note: notes/log_on_disk.md
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "broker/base/env.h"
#include "broker/base/time_ms.h"
#include "broker/base/types.h"
#include "broker/config/log_config.h"
#include "broker/core/log/producer_state.h"  // ProducerInfo
#include "broker/core/log/removed_segments.h"
#include "broker/core/log/unsynced_flag.h"
#include "protocol/result.h"
#include "protocol/uuid.h"
#include "protocol/wire.h"

namespace kafka {

class Cleaning;       // cleaning.h
class DeletionQueue;  // deletion_queue.h
class Epochs;         // epochs.h
class PositionCache;  // position_cache.h
class Segment;        // segment.h
struct BatchSummary;  // segment.h
struct SegmentSize;   // segment_sizes.h

// What the logs report to their directory at the end of an event.
struct LogNews {
  std::optional<Error> failure;  // of the first log that broke
  // A log was truncated below its recovery point. The checkpoint must be lowered before the next
  // write, because recovery does not check what is below it.
  bool recovery_point_fell = false;
};

struct LogOptions {
  std::string directory;  // its parent must exist; without a final slash
  std::shared_ptr<const LogConfig> config;
  // If set: written to partition.metadata if that file is missing, else compared with it
  // (INCONSISTENT_TOPIC_ID). If not set: partition.metadata is not touched.
  std::optional<Uuid> topic_id;
  bool create = false;           // a new partition: creates its directory, reads nothing
  int64_t log_start_offset = 0;  // from log-start-offset-checkpoint
  int64_t recovery_point = 0;    // from recovery-point-offset-checkpoint
  int64_t high_watermark = 0;    // from replication-offset-checkpoint
  int64_t cleaned_to = 0;        // from cleaner-offset-checkpoint
  // .kafka_cleanshutdown existed, and all segments have the sizes that the clean stop recorded.
  bool clean_shutdown = false;
  // The first segment whose size differs from a clean stop's record; INT64_MAX: none known.
  int64_t changed_from = INT64_MAX;
  // Offsets of lost records are used again. Only for the metadata log:
  // raft compares epochs, and its followers accept no empty batches.
  bool reuses_lost_offsets = false;
  int64_t now_ms = 0;
  DeletionQueue* deletions = nullptr;  // delays removals; nullptr: files go at once
  LogNews* news = nullptr;
};

// The offsets from `first` up to, but not including, `end`.
struct OffsetRange {
  int64_t first = 0;
  int64_t end = 0;

  friend bool operator==(const OffsetRange&, const OffsetRange&) = default;
};

struct AppendInfo {
  int64_t first_offset = no_offset;
  int64_t last_offset = no_offset;
  int64_t log_append_time_ms = no_timestamp;  // set with LogAppendTime only
  int64_t log_start_offset = no_offset;
  int32_t leader_epoch = no_epoch;  // of the last batch
  // An idempotent producer sent these records again: the offsets above are the original ones,
  // and nothing was written.
  bool duplicate = false;
};

struct LogRead {
  FileSlice records;  // length 0: nothing to read between the offset and the bound
  int64_t segment_base = no_offset;
  // What this segment has from the offset up to the bound, whatever max_bytes is.
  int64_t available_bytes = 0;
  bool bound_is_in_later_segment = false;
};

// An fsync that must finish before the recovery point may move: call run() on any thread,
// then pass the job to Log::finish_flush on the core thread. Appends may continue meanwhile.
struct FlushJob {
  std::weak_ptr<class Log> log =
      {};  // empty once that log is gone: no other log may take the result
  int64_t end_offset = 0;
  int64_t begun_ms = 0;      // when, if it counts for flush.ms
  uint32_t truncations = 0;  // of the log before it: a job from before a truncation proves nothing
  uint32_t number = 0;       // of its log's flushes
  std::vector<std::unique_ptr<PendingSync>> syncs;
  Result<> run();
};

class Log {
 public:
  static Result<std::unique_ptr<Log>> open(Files& files, LogOptions options);
  ~Log();
  Log(const Log&) = delete;
  Log& operator=(const Log&) = delete;

  const std::string& directory() const { return directory_; }
  const LogConfig& config() const { return *config_; }
  bool broken() const { return broken_; }
  // The disk failed: the log writes nothing more.
  void break_down(const Error& why);
  // Checks those invariants that need no file, in constant time. They hold between two calls.
  void check_invariants() const;

  int64_t log_start_offset() const { return log_start_offset_; }
  int64_t log_end_offset() const { return log_end_offset_; }
  int64_t recovery_point() const { return recovery_point_; }
  int64_t active_segment_base() const;
  size_t segment_count() const { return segments_.size(); }
  int64_t size_bytes() const;                                   // of all segments (DescribeLogDirs)
  std::vector<SegmentSize> segment_sizes() const;               // of each
  int64_t recovered_bytes() const { return recovered_bytes_; }  // scanned by open
  int64_t cut_bytes() const { return cut_bytes_; }              // of a torn tail, removed by open
  uint32_t truncations() const { return truncations_; }         // since open

  // -- What may happen to it now (activities.cc) -------------------------------------------------

  bool may_be_cleaned() const;
  bool may_apply_retention() const;
  // Each of these ends a cleaning that it contradicts.
  void set_config(std::shared_ptr<const LogConfig> config);
  void set_moving(bool moving);  // it is being copied to another log directory
  void mark_uncleanable();       // its cleaning failed, and would fail again

  // -- Records that open found missing (lost_records.cc) -----------------------------------------

  // Ranges of missing offsets between existing records. Readers skip them.
  const std::vector<OffsetRange>& gaps() const { return gaps_; }
  // Records had offsets up to here. If this is above the log end, the end of the log is lost.
  int64_t used_offsets_end() const { return std::max(used_offsets_end_, log_end_offset_); }
  // If a leader's log lost its end, the leader continues after the lost offsets. An empty batch
  // covers them, so that readers and followers can continue. append_as_leader does the same.
  Result<> skip_lost_offsets(int32_t leader_epoch, int64_t now_ms);
  // The offset from which a follower must fetch again: records are missing below the log end,
  // or a file was replaced. nullopt: the log is whole, as far as it is known.
  std::optional<int64_t> refetch_from() const;
  // This replica leads now: its log is the reference for the others.
  void accept_gaps() { refetch_from_ = INT64_MAX; }

  // -- Appending (append.cc) ---------------------------------------------------------------------

  // Appends one or more whole, validated batches. It sets their offsets from log_end_offset() on
  // and `leader_epoch` in place (and the time, with LogAppendTime), then writes them with one
  // call. It first checks idempotent producers: OUT_OF_ORDER_SEQUENCE_NUMBER (a gap, or a
  // duplicate older than the last 5 batches), INVALID_PRODUCER_EPOCH, or info.duplicate. It
  // appends all batches or none; RECORD_LIST_TOO_LARGE if they exceed the maximum segment size.
  // The caller must check the timestamps.
  Result<AppendInfo> append_as_leader(std::span<uint8_t> batches, int32_t leader_epoch,
                                      TimeMs now_ms, const AppendTerms& terms = {});

  // Appends batches that already have offsets and epochs (fetched from a leader). Their offsets
  // must grow and start at or after the log end: otherwise OFFSET_OUT_OF_RANGE. The leader's
  // epochs tell which of them began where compaction left no batch.
  Result<AppendInfo> append_as_follower(std::span<const uint8_t> batches, int64_t now_ms,
                                        const Epochs* leader_epochs = nullptr);

  // -- Reading (read.cc) -------------------------------------------------------------------------

  // The batches from the one that holds `offset`, as a range of one segment file. The range has at
  // most max_bytes (so it may end inside a batch) and ends below `max_offset` (a high watermark or
  // log end). With min_one_batch the first batch is whole even if it is larger than max_bytes.
  // OFFSET_OUT_OF_RANGE below the log start or above the log end.
  Result<LogRead> read(int64_t offset, int32_t max_bytes, int64_t max_offset, bool min_one_batch);

  // The same range copied to memory, without a batch that max_bytes would cut; the first batch is
  // always whole. Empty at max_offset. For readers inside the broker (offsets, metadata).
  Result<Bytes> read_bytes(int64_t offset, int32_t max_bytes, int64_t max_offset);

  // The size of the batches from the one that holds `first` up to `end`.
  Result<int64_t> bytes_between(int64_t first, int64_t end);

  // -- Transactions (transactions.cc) ------------------------------------------------------------

  // Where readers of committed data stop: at the first record of the oldest transaction that is
  // open, or whose marker is not below the high watermark.
  Result<int64_t> last_stable_offset(int64_t high_watermark);
  void on_high_watermark(int64_t high_watermark);
  // The aborted transactions that have offsets in [first, end), by the offsets of their markers.
  Result<std::vector<AbortedTransaction>> aborted_transactions(int64_t first, int64_t end);
  // The same for what was read from `offset` on, up to the next index entry.
  Result<std::vector<AbortedTransaction>> aborted_in(const LogRead& read, int64_t offset);
  // Before a transactional batch is appended: the id for AppendTerms, once the coordinator has
  // confirmed the partition. 0: the transaction is already open here, and needs no verification.
  Result<uint64_t> begin_verification(int64_t producer_id,
                                      const Verifications::Verification& first);

  // -- Looking up offsets (lookup.cc) ------------------------------------------------------------

  // The first record whose timestamp is at least `timestamp`; nullopt if none is found.
  Result<std::optional<TimestampAndOffset>> offset_for_timestamp(int64_t timestamp);
  // The record with the largest timestamp (ListOffsets -3); nullopt for an empty log.
  Result<std::optional<TimestampAndOffset>> max_timestamp();
  // Where `epoch` ended in this log: {epoch or the largest one below it, first offset after it}.
  // Offset and epoch are -1 if this log does not know (OffsetForLeaderEpoch).
  Result<OffsetAndEpoch> end_of_epoch(int32_t epoch);
  Result<int32_t> last_epoch();                     // -1: no batch, no epoch
  Result<int32_t> epoch_of_offset(int64_t offset);  // -1: unknown
  // A new leader's epoch starts at the log end. Nothing is written before the first append.
  void begin_leader_epoch(int32_t epoch);

  // -- Producers (first_use.cc) ------------------------------------------------------------------

  Result<std::vector<ProducerInfo>> producers();
  // Forgets the producers that are idle for producer.id.expiration.ms. Reads no file.
  void expire_producers(TimeMs now_ms);
  int64_t producers_checked_ms() const { return producer_expiry_.checked_ms; }

  // -- Cutting and rolling (cut.cc, retention.cc) ------------------------------------------------

  // Removes every record at or above `offset`; true if there was one.
  Result<bool> truncate_to(int64_t offset);
  // Removes everything; the log is then empty, and starts and ends at `offset`.
  Result<> truncate_fully_and_start_at(int64_t offset);
  // DeleteRecords: moves the log start up (OFFSET_OUT_OF_RANGE above `high_watermark`).
  // The next apply_retention removes segments that are wholly below it.
  Result<> delete_records_before(int64_t offset, int64_t high_watermark);
  // Starts a new active segment at the log end; does nothing if the active one is empty.
  Result<> roll(int64_t now_ms);
  // Removes the oldest segments that exceed retention.ms or retention.bytes or are below the log
  // start, but nothing at or above the high watermark. Without `delete` in cleanup.policy it
  // removes only segments below the log start.
  Result<RemovedSegments> apply_retention(TimeMs now_ms, int64_t high_watermark);

  // -- Compaction (cleaning.h) -------------------------------------------------------------------

  // Below this offset the log is compacted.
  int64_t cleaned_to() const { return cleaned_to_; }
  // The cleaning in progress; null: none. Removing or renaming segments cancels it.
  Cleaning* cleaning() const { return cleaning_.get(); }
  void stop_cleaning();

  // -- Durability (flush.cc) ---------------------------------------------------------------------

  Result<FlushJob> prepare_flush();
  Result<> finish_flush(const FlushJob& job, const Result<>& outcome);
  Result<> flush();  // the three steps at once, on this thread; moves the recovery point
  // Whether flush.ms has passed since the last flush. (flush.messages: every append checks it,
  // and is answered after the fsync, as in UnifiedLog.append.)
  bool flush_is_due(int64_t now_ms) const { return now_ms - last_flush_ms_ >= config_->flush_ms; }
  // Whether the latest appends are still in the file that the next start will read. A deleted file
  // accepts writes while it is open. If the file is gone, the log is broken from then on.
  Result<> check_tail();
  // Writes pending index entries and a producer snapshot at the log end, without
  // fsync. They make a recovery after kill -9 short. The caller must flush next, then
  // write recovery-point-offset-checkpoint.
  Result<> checkpoint();
  // Clean stop: writes everything and makes it durable.
  // Costs nothing for a log that has not changed.
  Result<> close();
  // The same for many logs of one directory, with one sync of the file system if that is cheaper.
  // After a failure it closes the rest, then returns the first failure.
  static Result<> close_all(Files& files, const std::string& log_directory,
                            std::span<Log* const> logs);

  // -- The directory's name (rename.cc) ----------------------------------------------------------

  // The topic was deleted: renames the directory to -delete, and queues its deletion.
  Result<> remove(const Uuid& unique, int64_t now_ms);
  // Renames the directory within its parent; the log continues to work.
  Result<> rename_directory(const std::string& name);
  // This log is about to replace `original`, which has the same records. Takes over what the
  // records do not tell (producers, epochs), also on disk.
  Result<> take_over(Log& original);

 private:
  friend class Cleaning;  // it replaces segments

  Log(Files& files, const LogOptions& options);

  // recovery.cc
  Result<> create(const LogOptions& options);
  Result<> load(const LogOptions& options);
  Result<> check_topic_id(const Uuid& topic_id, bool has_file);
  Result<> find_files(const LogOptions& options);
  Result<> drop_what_was_cleaned_into(int64_t base_offset);
  Result<bool> trust(const LogOptions& options);
  Result<> recover(const LogOptions& options, int64_t changed_from);
  Result<> recover_segments(int64_t from, int64_t synced_to,
                            const std::function<void(const BatchView&)>& visit);
  Result<int64_t> recover_segment(size_t index, int64_t from, int64_t synced_to,
                                  const std::function<void(const BatchView&)>& visit);
  int64_t base_after(size_t segment) const;  // INT64_MAX after the active one

  // lost_records.cc
  Result<> check_end_of(size_t segment);
  void note_gap(int64_t first, int64_t end, bool certain);
  void note_missing_start(const LogOptions& options);
  void note_used(size_t first_segment);

  // cleaned_mark.cc
  Result<> move_cleaned_mark(int64_t offset);
  Result<> raise_cleaned_mark(int64_t offset);
  Result<> lower_cleaned_mark(int64_t offset);
  bool may_be_compacted() const { return config_->compact || cleaned_to_ > 0 || cleaned_mark_ > 0; }
  bool was_cleaned_below(int64_t offset) const;
  Result<> secure_epochs();

  // first_use.cc
  Result<> replay(int64_t offset, const std::function<void(const BatchView&)>& visit);
  Result<bool> load_epochs();
  Result<bool> epochs_fit();
  Result<Epochs*> epochs();
  Result<ProducerStates*> producer_states();
  Result<int64_t> load_snapshot(int64_t offset_max, ProducerStates& states);
  Result<bool> replay_producers(int64_t from, int64_t covered, ProducerStates& states);

  // transactions.cc
  Result<> note_aborted(const AbortedTransaction& aborted);
  Result<> rebuild_transaction_indexes(int64_t from, bool markers_follow);
  Result<> sync_transaction_indexes(int64_t from, int64_t end);

  // append.cc
  Result<> fit_for_appending() const;
  bool stamps_time() const { return config_->timestamp_type == TimestampType::LogAppendTime; }
  Result<AppendInfo> append_checked(std::span<uint8_t> batches, AppendInfo info, TimeMs now_ms);
  Result<> make_room(int64_t bytes, int64_t max_timestamp, int64_t last_offset, int64_t now_ms);
  Result<> write_batches(std::span<const uint8_t> batches);
  Result<> roll_at(int64_t offset, int64_t now_ms);
  Result<> assign_epoch(int32_t epoch, int64_t offset);
  Result<> assign_fetched_epochs(const Epochs* leader_epochs);

  // read.cc
  size_t segment_of(int64_t offset) const;
  Result<std::optional<int64_t>> position_of(size_t segment, int64_t offset);
  Result<LogRead> read_segment(size_t segment, int64_t position, int32_t max_bytes,
                               int64_t max_offset, bool min_one_batch);

  // cut.cc
  Result<> cut_files(int64_t& offset);
  Result<> start_again_at(int64_t offset);
  void lower_recovery_point(int64_t offset);
  enum class Durable { WithNextFlush, AtOnce };
  Result<> write_epochs(Durable when = Durable::WithNextFlush);
  Result<> write_missing_epochs();  // those that could not be written before
  Result<> write_snapshot(int64_t offset);
  Result<> remove_snapshot(int64_t offset);
  Result<> remove_snapshots_above(int64_t offset);
  // Removes segments from the log; with a negative due_ms their files go at once.
  Result<> drop_segments(size_t first, size_t last, int64_t due_ms);
  Result<> remove_segments(size_t first, size_t last, int64_t due_ms);
  void forget_cut_state();

  // retention.cc
  Result<RemovalReason> why_expired(size_t segment, int64_t excess_bytes, int64_t wall_ms);

  // flush.cc
  bool needs_close() const { return changed_ || recovery_point_ < log_end_offset_; }
  Result<> write_out();
  Result<FlushJob> prepare_flush(bool with_active_indexes);
  Result<> sync_names(const std::string& directory, FlushJob& job);

  const std::shared_ptr<Log> self_{this, [](Log*) {}};  // owns nothing: it is for FlushJob::log
  Files& files_;
  std::string directory_;
  std::shared_ptr<const LogConfig> config_;
  DeletionQueue* deletions_;
  LogNews* news_;
  std::vector<std::unique_ptr<Segment>> segments_;  // by base offset; the last one is active
  std::vector<int64_t> snapshots_;                  // offsets of .snapshot files, sorted
  std::vector<BatchSummary> appending_;             // of the current append; reuses its memory
  std::unique_ptr<Epochs> epochs_;                  // loaded at first use, like the next two
  std::unique_ptr<ProducerStates> producers_;
  std::unique_ptr<PositionCache> positions_;
  Verifications verifications_;
  ProducerExpiry producer_expiry_;  // the last check
  std::unique_ptr<Cleaning> cleaning_;
  int64_t cleaned_to_ = 0;
  int64_t cleaned_mark_ = no_offset;
  int64_t log_start_offset_ = 0;
  int64_t log_end_offset_ = 0;
  int64_t recovery_point_ = 0;
  int64_t high_watermark_ = 0;    // as far as the partition told: which markers may still be lost
  int64_t used_offsets_end_ = 0;  // of records that existed before open
  bool was_closed_ = false;       // but its files changed since: a torn batch was once whole
  int64_t refetch_from_ = INT64_MAX;
  std::vector<OffsetRange> gaps_;
  int64_t last_flush_ms_ = 0;  // of those that say when (FlushJob)
  int64_t recovered_bytes_ = 0;
  int64_t cut_bytes_ = 0;
  int64_t reported_future_timestamp_ = no_timestamp;
  uint32_t truncations_ = 0;
  int32_t leader_epoch_ = no_epoch;  // begun, but nothing appended in it yet
  bool broken_ = false;
  bool moving_ = false;
  bool uncleanable_ = false;
  bool changed_ = false;  // since open: close has something to write
  UnsyncedFlag directory_unsynced_;
  UnsyncedFlag parent_unsynced_;
  UnsyncedFlag epochs_unsynced_;
  uint32_t flushes_ = 0;
  bool epochs_unwritten_ = false;  // the checkpoint is not what epochs_ holds: a write failed
  int64_t checked_end_ = 0;        // the log end at the last check_tail()
};

}  // namespace kafka
