// ProducerStates: what a partition remembers of its idempotent producers.
//
// A producer numbers its records per partition. The leader appends a batch only if it continues
// where the producer's last batch ended. So a retry cannot duplicate records or skip lost ones.
//
//    the last batch was 40..49, epoch 3; the next one is     (the last 5 batches are remembered)
//      50..     epoch 3     the next one: appended
//      40..49   epoch 3     a duplicate: answered with the offsets it got the first time
//      60..     epoch 3     a gap: OUT_OF_ORDER_SEQUENCE_NUMBER; so is a duplicate older than 5
//      any      epoch 2     fenced: INVALID_PRODUCER_EPOCH
//      0..      epoch 4     the producer has a new epoch: it starts at 0, else OUT_OF_ORDER...
//      any, unknown id      appended as it is: retention may have deleted the producer's past.
//                           The exception is AppendTerms::must_start_at_zero
//    The sequence after 2^31-1 is 0. Coordinators write without sequences; only the epoch counts.
//
// The first transactional batch of a producer opens a transaction here, and a marker ends it. Until then
// all its batches must be transactional (INVALID_TXN_STATE). Markers are checked, too:
//    of an older producer epoch               INVALID_PRODUCER_EPOCH. With transaction.version 2 each
//                                             marker has a new epoch; only a repeated one may not
//    of an older epoch of the coordinator     TRANSACTION_COORDINATOR_FENCED: another one took over
//
//    00000000000000000098.snapshot: the state after all batches below offset 98
//    | int16 version 1 | uint32 CRC32C of the rest | int32 count | count entries of 46 bytes |
//    entry: | int64 producer id | int16 epoch | int32 last sequence | int64 last offset
//           | int32 offset delta | int64 timestamp | int32 coordinator epoch
//           | int64 first offset of the open transaction |
//    -1 means none. A snapshot keeps only the last batch of each producer. The log learns the other
//    four from its batches (recall()). Apache Kafka does not: after a clean restart it refuses a
//    retry of an older batch as out of order (ProducerStateManager, ProducerStateEntry).
//
// A producer expires when the timestamp of its last batch is producer.id.expiration.ms old. It is
// forgotten at the next check (node/storage/producer_expiry.h), and only then: a backfill's batches
// are that old when they arrive, and their retries must still be recognized. Above producers_max
// the longest idle producers are forgotten first (Apache Kafka has no such limit).
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "broker/base/types.h"
#include "broker/core/log/transaction_index.h"
#include "broker/core/log/unstable_transactions.h"
#include "broker/core/log/verifications.h"
#include "protocol/record_batch.h"

namespace kafka {

struct ProducerInfo {  // a row of DescribeProducers
  int64_t producer_id = no_producer_id;
  int16_t producer_epoch = -1;
  int32_t last_sequence = -1;
  int64_t last_timestamp = no_timestamp;
  int32_t coordinator_epoch = -1;
  int64_t current_transaction_start_offset = no_offset;
};

// What the leader knows about an append, besides the batch itself.
struct AppendTerms {
  int8_t transaction_version = 0;  // of the transaction that a marker ends
  // A coordinator writes in its client's name (offsets that a transaction commits), without sequences.
  // Only the producer's epoch is checked.
  bool by_coordinator = false;
  // A batch that opens a transaction needs the id that Log::begin_verification returned.
  bool verified_only = false;
  uint64_t verification = 0;
  // The producer has used up no sequence of this partition. So a batch with another sequence than 0
  // has overtaken the first one, whose retries would then be refused (KAFKA-15591).
  bool must_start_at_zero = false;
};

// A check for expired producers. Producers that are read from disk later get the same check.
struct ProducerExpiry {
  int64_t checked_ms = 0;             // by the steady clock
  int64_t timestamp_max = INT64_MIN;  // a last batch of this time or older had expired
  int64_t end_offset = 0;             // the check did not see batches from here on
};

class ProducerStates {
 public:
  static constexpr size_t remembered_batches = 5;
  static constexpr size_t producers_max = 100'000;

  struct AppendedBatch {
    int64_t first_offset = no_offset;
    int64_t last_offset = no_offset;
    int64_t timestamp = no_timestamp;
  };

  // Checks a batch before the leader appends it. Returns the original batch if it is a duplicate, an
  // error, or nullopt: append it, then call update(). Batches without producer id are always accepted.
  // `pending`: the verification of this producer, if there is one.
  Result<std::optional<AppendedBatch>> check(
      const BatchView& batch, const AppendTerms& terms = {},
      const Verifications::Verification* pending = nullptr) const;

  // Whether the producer, with this epoch, has a transaction open here.
  // INVALID_PRODUCER_EPOCH if the epoch is over.
  Result<bool> has_open_transaction(int64_t producer_id, int16_t epoch) const;

  // The batch was appended. If it is the marker that aborted a transaction, returns the entry for the
  // transaction index.
  std::optional<AbortedTransaction> update(const BatchView& batch);

  // Transactions that are open, or whose markers the high watermark has not passed.
  UnstableTransactions& unstable() { return unstable_; }

  // Whether a transaction ended here, of a producer that is still known.
  bool know_markers() const;

  // For each producer whose last batch both states know, takes over the earlier batches
  // from `earlier`.
  void recall(const ProducerStates& earlier);

  // False if this state claims a last batch at or above `from` that `earlier`,
  // which was made from the batches since then, lacks: it belongs to another log.
  bool agrees_with(const ProducerStates& earlier, int64_t from) const;

  // A producer with an open transaction never expires.
  void expire(const ProducerExpiry& check);

  std::vector<ProducerInfo> list() const;

  // What a restart must find in the log to recognize the producer: compaction keeps it.
  struct LastBatch {
    int64_t producer_id = no_producer_id;
    int64_t last_offset = no_offset;  // none: the marker with this epoch tells the epoch
    int16_t epoch = -1;
  };
  std::vector<LastBatch> last_batches() const;  // by producer id
  size_t size() const { return producers_.size(); }

  Bytes encode_snapshot() const;
  static Result<ProducerStates> decode_snapshot(std::span<const uint8_t> bytes);

 private:
  struct Batch {
    int32_t last_sequence = -1;
    int32_t offset_delta = 0;
    int64_t last_offset = no_offset;
    int64_t timestamp = no_timestamp;
    int32_t first_sequence() const;
  };
  struct Producer {
    int16_t epoch = -1;
    uint8_t batch_count = 0;
    int32_t coordinator_epoch = -1;
    int64_t last_timestamp = no_timestamp;
    int64_t transaction_start_offset = no_offset;
    std::array<Batch, remembered_batches> batches;  // oldest first

    const Batch& newest() const { return batches[batch_count - 1]; }
    int32_t last_sequence() const { return batch_count == 0 ? -1 : newest().last_sequence; }
    void remember(const Batch& batch);
    std::optional<AppendedBatch> duplicate_of(const BatchView& batch) const;
    Result<> check_sequence(const BatchView& batch) const;
    Result<> check_marker(const BatchView& batch, int8_t transaction_version) const;
  };

  const Producer* find(int64_t producer_id) const;  // null without a known epoch
  Producer& producer_for(int64_t producer_id);
  std::optional<AbortedTransaction> update_by_marker(const BatchView& batch);
  void forget_longest_idle();

  std::map<int64_t, Producer> producers_;  // by id: snapshots list them in this order
  UnstableTransactions unstable_;
};

}  // namespace kafka
