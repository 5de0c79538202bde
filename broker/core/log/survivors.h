// Which records compaction keeps. Two walks over the log decide it:
//
//   1. KeyScan: over the part that is not compacted yet. It notes each key's last offset.
//   2. Survivors: over everything from the log's start on. A record stays if
//        - it is the last one of its key, and
//        - it has a value, or is a tombstone whose delete horizon is not over
//
//   offset        0    1    2    3    4    5               | active segment
//   key=value     a=1  b=1  a=2  c=1  b=null  a=3          | a=4
//   first time                   c=1  b=null  a=3          | a=4    b's horizon: now +
//   after it                     c=1          a=3          | a=4           delete.retention.ms
//
// Besides, the header of a batch stays without its records if
//   - it is the last batch of a producer: a new leader learns the producer's sequence from it
//   - it ends at the high watermark: no later batch takes readers and followers there
// These are Apache Kafka's rules, and no other header may stay. Some clients never get past a
// response that has only empty batches, and others raise an error at an empty marker.
//
// Pure functions of batches: they run on the background thread.
#pragma once

#include <cstdint>
#include <optional>
#include <unordered_map>
#include <vector>

#include "broker/core/log/key_map.h"
#include "broker/core/log/passed_transactions.h"
#include "broker/core/log/producer_state.h"
#include "protocol/reduced_batch.h"
#include "protocol/result.h"

namespace kafka {

class KeyScan {
 public:
  KeyScan(KeyMap& keys, int64_t first_dirty, std::vector<AbortedTransaction> aborted)
      : keys_(keys),
        first_dirty_(first_dirty),
        end_(first_dirty),
        transactions_(std::move(aborted)) {}

  // False if the map is full: the log is compacted up to end() this time.
  Result<bool> add(const BatchView& batch);
  // All records below this offset are in the map. It may be inside a batch.
  int64_t end() const { return end_; }
  void reached(int64_t offset) { end_ = std::max(end_, offset); }

 private:
  KeyMap& keys_;
  int64_t first_dirty_;
  int64_t end_;
  PassedTransactions transactions_;
  RecordReader reader_;
};

// The last batch of each producer that the log knows.
class LastBatches {
 public:
  explicit LastBatches(const std::vector<ProducerStates::LastBatch>& producers);
  bool contains(const BatchView& batch) const;

 private:
  std::unordered_map<int64_t, ProducerStates::LastBatch> producers_;
};

class Survivors {
 public:
  struct Rules {
    int64_t scanned_to = 0;  // KeyScan::end()
    int64_t wall_ms = 0;
    int64_t delete_retention_ms = 0;
    int64_t scanned_from = 0;
    int64_t high_watermark = 0;
    // If there are any, only the batches with these base offsets go (surplus_batches.cc). Sorted.
    std::vector<int64_t> surplus_batches;
  };

  Survivors(const KeyMap& keys, Rules rules,
            const std::vector<ProducerStates::LastBatch>& producers,
            std::vector<AbortedTransaction> aborted);

  // Appends the surviving part of the batch to `output`.
  Result<> add(const BatchView& batch, Bytes& output);
  // True if the scan showed that no record of the batch stays. Then add() needs only its header.
  bool is_superseded(const BatchView& header);

  PassedTransactions& transactions() { return transactions_; }

 private:
  void add_unless_surplus(const BatchView& batch, Bytes& output);
  bool pass(const BatchView& batch);
  std::optional<int64_t> new_horizon() const;
  bool horizon_is_over(const BatchView& batch) const;
  bool stays(const BatchView& batch, const RecordView& record) const;
  Result<> collect(const BatchView& batch);

  const KeyMap& keys_;
  Rules rules_;
  LastBatches last_batches_;
  PassedTransactions transactions_;
  RecordReader reader_;
  std::vector<RecordView> kept_;  // of the current batch
  // The scanned offsets in equal ranges: whether a range has the last record of any key.
  std::vector<bool> has_last_;
  BatchReducer reducer_;
};

}  // namespace kafka
