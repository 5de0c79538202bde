// Accumulator: the batches of one topic, from send() until each record is delivered or given up.
// Pure: the time is an argument, and the caller holds the lock.
//
// Invariants for each partition:
// - Batches leave in order, and those in flight go to one leader. A retry waits until none of the
//   later batches is in flight.
// - An idempotent batch keeps its sequence across retries, so the broker detects duplicates.
// - A failed batch leaves a gap in the sequences. The partition then starts again at sequence 0
//   with a higher epoch, but only when none of its queued batches can be in the log (KIP-360).
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/client/metadata.h"
#include "broker/client/producer/producer_config.h"
#include "protocol/api/00_produce.h"

namespace kafka {

struct ProducerRecord {
  std::optional<std::string> key;
  std::optional<std::string> value;
  std::vector<std::pair<std::string, std::optional<std::string>>> headers;
  // If this is no_timestamp, send() sets it to the current time.
  int64_t timestamp_ms = no_timestamp;
  int64_t sent_ms = 0;  // send() sets this to steady_clock_ms().

  // Returns the encoded size of the key, the value and the headers, including their length fields.
  [[nodiscard]] int64_t payload_bytes() const;
  friend bool operator==(const ProducerRecord&, const ProducerRecord&) = default;
};

struct Delivery {
  int32_t partition = -1;
  int64_t offset = no_offset;
  std::optional<ToolError> error;
};
using OnDelivery = std::function<void(const ProducerRecord&, const Delivery&)>;

struct ProducerIdAndEpoch {
  int64_t id = no_producer_id;
  int16_t epoch = -1;
};

struct ProducerBatch {
  int32_t partition = 0;
  std::vector<ProducerRecord> records;  // The records do not change once the batch is closed.
  int64_t bytes = 0;
  int64_t created_ms = 0;
  int64_t retry_ms = 0;  // The batch is not sent again before this time.
  int64_t failures = 0;
  ProducerIdAndEpoch producer;
  int32_t base_sequence = -1;
  bool is_closed = false;
  bool is_in_flight = false;
  bool is_done = false;
};
using BatchPointer = std::shared_ptr<ProducerBatch>;

class Accumulator {
 public:
  using Outcome = ProduceResponse::PartitionProduceResponse;

  Accumulator(const ProducerConfig& config, std::string topic, OnDelivery on_delivery);

  [[nodiscard]] const std::string& topic() const { return topic_; }
  void set_leaders(const std::vector<PartitionLeader>& leaders);
  [[nodiscard]] bool knows_partitions() const { return !queues_.empty(); }
  [[nodiscard]] int32_t leader_of(int32_t partition) const;
  [[nodiscard]] bool needs_identity() const;
  void set_identity(ProducerIdAndEpoch identity) { identity_ = identity; }
  // While the accumulator is flushing, no batch waits for linger.ms.
  void set_flushing(bool flushing) { is_flushing_ = flushing; }

  [[nodiscard]] int32_t choose_partition(const ProducerRecord& record);
  // Adds a record. Returns true if a batch was opened or closed, in which case the caller must wake
  // the partition's sender.
  bool append(int32_t partition, ProducerRecord record, int64_t now_ms);
  [[nodiscard]] int64_t buffered_bytes() const { return buffered_bytes_; }
  [[nodiscard]] int64_t buffered_records() const { return buffered_records_; }

  // Returns when drain() will have a batch for this leader, or INT64_MAX if it has none to wait
  // for.
  [[nodiscard]] int64_t due_ms(int32_t leader) const;
  // Returns the batches for one Produce request, at most one for each partition.
  [[nodiscard]] std::vector<BatchPointer> drain(int32_t leader, int64_t now_ms);
  void complete(const BatchPointer& batch, const Outcome& outcome, int64_t now_ms);

  // Gives up the batches that are older than delivery.timeout.ms. Returns when to call it again.
  int64_t expire(int64_t now_ms);
  void fail_all(const ToolError& error);
  void reject(const ProducerRecord& record, const Delivery& delivery);
  [[nodiscard]] const std::optional<ToolError>& first_error() const { return first_error_; }

 private:
  struct Queue {
    std::deque<BatchPointer> batches;
    int32_t leader = -1;
    int32_t in_flight_leader = -1;
    size_t in_flight = 0;
    ProducerIdAndEpoch producer;
    int32_t next_sequence = 0;
    bool has_gap = false;
    // Whether the broker has acknowledged a batch in this producer epoch.
    bool is_acknowledged = false;
  };

  [[nodiscard]] BatchPointer next_batch(const Queue& queue) const;
  void assign_sequence(Queue& queue, ProducerBatch& batch);
  void retry(const BatchPointer& batch, const Outcome& outcome, int64_t now_ms);
  void split(const BatchPointer& batch);
  void finish(const BatchPointer& batch, const std::function<Delivery(size_t)>& delivery_of);
  void fail(const BatchPointer& batch, const ToolError& error);
  void fail(const BatchPointer& batch, const Outcome& outcome);
  [[nodiscard]] Queue& queue_of(const ProducerBatch& batch);

  const ProducerConfig& config_;
  std::string topic_;
  OnDelivery on_delivery_;
  Partitioner partitioner_;
  std::vector<Queue> queues_;
  std::vector<PartitionLoad> loads_;
  ProducerIdAndEpoch identity_;
  int64_t buffered_bytes_ = 0;
  int64_t buffered_records_ = 0;
  size_t drain_turn_ = 0;
  bool is_flushing_ = false;
  std::optional<ToolError> first_error_;
};

}  // namespace kafka
