// Segment: one .log file and its indexes. A Log consists of segments. A Segment does not know
// where the next one begins, nor anything about epochs and producers.
//
//    position 0                  4210                8455            size
//    .log     | batch 42..49 | ... | batch 97..99 | ... | batch ..  |
//    .index                        (99 -> 4210)          (...)        offset_index.h
//    .timeindex                    (largest time so far -> 99)        time_index.h
//    .txnindex                     (aborted transactions)             transaction_index.h
//
// Opening a Segment reads nothing. It reads the indexes and the facts about its end (largest
// timestamp, bytes since the last index entry) at first use. It rebuilds an index from the batch
// headers if the index is missing or does not match the file.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "broker/base/env.h"
#include "broker/base/types.h"
#include "broker/core/log/batch_cursor.h"
#include "broker/core/log/offset_index.h"
#include "broker/core/log/time_index.h"
#include "broker/core/log/transaction_index.h"

namespace kafka {

struct LogConfig;

// What a segment has to know about a batch that it stores.
struct BatchSummary {
  int64_t base_offset = 0;
  int64_t last_offset = 0;
  int64_t max_timestamp = no_timestamp;
  int32_t leader_epoch = no_epoch;
  int64_t position = 0;
  int64_t size = 0;

  int64_t end() const { return position + size; }
  static BatchSummary of(const BatchAt& found);
};

class Segment {
 public:
  // `directory` must outlive the segment. `ending` is appended to the names of its files: .cleaned
  // while compaction writes it.
  Segment(Files& files, const std::string& directory, int64_t base_offset, int64_t size,
          int64_t created_ms, std::string_view ending = {});
  ~Segment();

  int64_t base_offset() const { return base_offset_; }
  int64_t size() const { return size_; }
  int64_t created_ms() const { return created_ms_; }
  std::string path(std::string_view suffix) const;

  Result<> create();  // an empty .log file
  Result<File*> file();

  // Appends batches with one write. On failure it cuts the file back, and sets `broken` if that
  // fails, too. Positions in the summaries count from the start of `bytes`.
  Result<> append(std::span<const uint8_t> bytes, std::span<const BatchSummary> batches,
                  int32_t index_interval_bytes, bool& broken);
  // The same for batches that a FileWriter has put at the end of the file.
  Result<> note_appended(std::span<const BatchSummary> batches, int32_t index_interval_bytes);

  // The first batch whose last offset is at least `offset`; nullopt if there is none.
  Result<std::optional<BatchSummary>> find(int64_t offset);
  Result<std::optional<BatchSummary>> first_batch();
  Result<std::optional<BatchSummary>> last_batch();
  Result<std::optional<BatchSummary>> batch_at(int64_t position);
  // Visits the batches from the one that holds `offset`: only the header of a data batch,
  // but all of a control batch.
  Result<> walk(int64_t offset, const std::function<void(const BatchView&)>& visit);
  // One more than the last offset; the base offset if there is no batch.
  Result<int64_t> next_offset();

  // The first record at or above `min_offset` whose timestamp is at least `timestamp`.
  Result<std::optional<TimestampAndOffset>> find_timestamp(int64_t timestamp, int64_t min_offset);
  // The first record with the largest timestamp; nullopt if compaction has emptied its batch.
  Result<std::optional<TimestampAndOffset>> find_largest_timestamp();
  // The largest timestamp of any batch, and the last offset of the first batch that has it.
  struct LargestTimestamp {
    int64_t timestamp = no_timestamp;
    int64_t offset = no_offset;
  };
  Result<LargestTimestamp> largest_timestamp();
  Result<int64_t> first_timestamp();  // segment.ms counts from it; -1: none
  Result<int64_t> modified_ms();      // of the .log file
  // The largest timestamp; modified_ms() if no batch has one. The segment's age counts from it.
  Result<int64_t> newest_ms();

  Result<bool> indexes_full(int64_t index_bytes_max);
  struct IndexBytes {
    int64_t offsets = 0;
    int64_t times = 0;
  };
  Result<IndexBytes> index_bytes();

  // An offset above those of all batches that begin before `position`.
  Result<int64_t> offset_behind(int64_t position);
  TransactionIndex& aborted_transactions() { return loaded().aborted; }

  // Truncates the file at a batch boundary, and the indexes with it.
  Result<> truncate(int64_t position, int64_t offset);

  // After an unclean stop: checks the batches after `from`, cuts the file at the first damage,
  // and indexes the rest. Calls visit(header) for each checked batch.
  struct Suspect {
    int64_t from = 0;  // an index entry below it is trusted, if its batch exists
    // Everything below was fsynced: a wrong checksum there is bit rot,
    // and no reason to cut the batches that follow.
    int64_t synced_to = 0;
    int64_t end_max = INT64_MAX;  // the next segment has the offsets after it
  };
  struct Recovery {
    int64_t next_offset = 0;
    int64_t scanned_bytes = 0;
    int64_t cut_bytes = 0;
    int64_t torn_end = 0;  // one past the last offset of a batch that was not whole; 0: unknown
    std::unique_ptr<Segment> rest;  // the intact batches after the damage, as a new segment
  };
  Result<Recovery> recover(const Suspect& suspect, int32_t index_interval_bytes,
                           const std::function<void(const BatchView&)>& visit);

  Result<> write_indexes();   // what is pending
  Result<> finish_indexes();  // and the last time entry: the segment is closed
  Result<> prepare_syncs(bool with_indexes, std::vector<std::unique_ptr<PendingSync>>& syncs);
  // Gives all files another ending (a constant of file_names.h); returns the new paths.
  Result<std::vector<std::string>> rename_files(std::string_view ending);
  void forget_files() { loaded_.reset(); }  // closes them; the next use opens them again

 private:
  struct Loaded {  // files, indexes and the facts about the tail
    Loaded(OffsetIndex offset_index, TimeIndex time_index, TransactionIndex transaction_index)
        : offsets(std::move(offset_index)),
          times(std::move(time_index)),
          aborted(std::move(transaction_index)) {}
    std::shared_ptr<File> file;
    OffsetIndex offsets;
    TimeIndex times;
    TransactionIndex aborted;
    bool tail_known = false;
    LargestTimestamp largest;
    int64_t bytes_since_index_entry = 0;
    std::optional<int64_t> first_timestamp;
  };
  Loaded& loaded();
  Result<> load_indexes();
  Result<> rebuild_indexes(int32_t index_interval_bytes);
  Result<> load_tail();
  Result<int64_t> position_before(int64_t offset);
  Result<> prepare_appending();
  Result<> index_appended(std::span<const BatchSummary> batches, int32_t index_interval_bytes);
  Result<> index_batch(const BatchSummary& batch, int32_t index_interval_bytes);
  Result<Bytes> read_batch(int64_t position, int64_t size);
  Result<std::optional<TimestampAndOffset>> find_in_batch(const BatchSummary& found,
                                                          int64_t timestamp, int64_t min_offset);
  Result<bool> indexes_fit();
  Result<bool> newest_time_fits();
  // The position of a batch that `trusted` confirms; 0 if no index entry can be trusted.
  Result<int64_t> trusted_position(int64_t trusted);
  // Reads from `position` on, and indexes every whole batch.
  Result<Recovery> scan(int64_t position, const Suspect& suspect, int32_t index_interval_bytes,
                        const std::function<void(const BatchView&)>& visit);
  int64_t torn_end_at(int64_t position, int64_t next_offset);
  // segment_damage.cc
  Result<std::optional<BatchSummary>> find_behind_damage(int64_t position, int64_t next_offset,
                                                         int64_t offset_max);
  Result<std::unique_ptr<Segment>> move_rest(const BatchSummary& first);
  // False if the rest of the time index describes other batches.
  Result<bool> keep_indexes_below(int64_t position);
  Result<> cut_file(int64_t position);

  Files& files_;
  const std::string& directory_;
  int64_t base_offset_;
  int64_t size_;
  int64_t created_ms_;
  std::string_view ending_;
  std::unique_ptr<Loaded> loaded_;
};

}  // namespace kafka
