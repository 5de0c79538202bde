#include "broker/client/producer/accumulator.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>

#include "protocol/record_batch.h"

namespace kafka {

namespace {

constexpr int64_t batch_header_bytes = batch::header_bytes;

int64_t varint_bytes(size_t value) {
  // Zigzag encoding needs one more bit for the sign.
  return (static_cast<int64_t>(std::bit_width(value)) + 7) / 7;
}

int64_t field_bytes(const std::optional<std::string>& field) {
  return field ? varint_bytes(field->size()) + std::ssize(*field) : 1;
}

// Estimates a record's size in a batch: its payload, its length field, its attributes, and two
// bytes each for the timestamp delta and the offset delta.
int64_t bytes_in_batch(const ProducerRecord& record) {
  const int64_t body = record.payload_bytes() + 5;
  return varint_bytes(static_cast<size_t>(body)) + body;
}

int32_t sequence_after(int32_t sequence, size_t count) {
  return static_cast<int32_t>((static_cast<size_t>(sequence) + count) & INT32_MAX);
}

}  // namespace

int64_t ProducerRecord::payload_bytes() const {
  int64_t bytes = field_bytes(key) + field_bytes(value) + varint_bytes(headers.size());
  for (const auto& [name, text] : headers) {
    bytes += varint_bytes(name.size()) + std::ssize(name) + field_bytes(text);
  }
  return bytes;
}

Accumulator::Accumulator(const ProducerConfig& config, std::string topic, OnDelivery on_delivery)
    : config_(config),
      topic_(std::move(topic)),
      on_delivery_(std::move(on_delivery)),
      partitioner_(config.partitioner, std::random_device{}()) {}

void Accumulator::set_leaders(const std::vector<PartitionLeader>& leaders) {
  queues_.resize(std::max(queues_.size(), leaders.size()));
  if (!leaders.empty()) {
    loads_.resize(leaders.size());  // The count may shrink if the topic was created again.
  }
  for (size_t i = 0; i < queues_.size(); ++i) {
    queues_[i].leader = i < leaders.size() ? leaders[i].id : -1;
  }
}

int32_t Accumulator::leader_of(int32_t partition) const {
  return queues_[static_cast<size_t>(partition)].leader;
}

bool Accumulator::needs_identity() const {
  return config_.is_idempotent && identity_.id == no_producer_id;
}

// --- filling -------------------------------------------------------------------------------------

int32_t Accumulator::choose_partition(const ProducerRecord& record) {
  for (size_t i = 0; i < loads_.size(); ++i) {
    const auto& batches = queues_[i].batches;
    const int64_t age_ms = batches.empty() ? 0 : record.sent_ms - batches.front()->created_ms;
    loads_[i] = {queues_[i].leader >= 0, std::ssize(batches), age_ms - config_.linger_ms};
  }
  return static_cast<int32_t>(partitioner_.choose(record.key, bytes_in_batch(record), loads_));
}

bool Accumulator::append(int32_t partition, ProducerRecord record, int64_t now_ms) {
  auto& batches = queues_[static_cast<size_t>(partition)].batches;
  const int64_t bytes = bytes_in_batch(record);
  const int64_t bytes_max = std::min(config_.batch_bytes, config_.request_bytes_max);
  if (!batches.empty() && batches.back()->bytes + bytes > bytes_max) {
    batches.back()->is_closed = true;
  }
  const bool opens = batches.empty() || batches.back()->is_closed;
  if (opens) {
    batches.push_back(std::make_shared<ProducerBatch>(
        ProducerBatch{.partition = partition, .bytes = batch_header_bytes, .created_ms = now_ms}));
  }
  ProducerBatch& batch = *batches.back();
  batch.records.push_back(std::move(record));
  batch.bytes += bytes;
  batch.is_closed =
      batch.bytes >= bytes_max || std::ssize(batch.records) >= config_.batch_records_max;
  buffered_bytes_ += bytes;
  ++buffered_records_;
  return opens || batch.is_closed;
}

// --- sending -------------------------------------------------------------------------------------

BatchPointer Accumulator::next_batch(const Queue& queue) const {
  const auto first = queue.batches.begin();
  if (queue.in_flight == 0) {
    return queue.batches.empty() ? nullptr : *first;
  }
  // A broker that does not know the producer takes any sequence: the first batch must go alone.
  const bool goes_alone = config_.is_idempotent && (queue.has_gap || !queue.is_acknowledged);
  if (goes_alone || queue.leader != queue.in_flight_leader ||
      queue.in_flight >= queue.batches.size()) {
    return nullptr;
  }
  const auto next = first + static_cast<ptrdiff_t>(queue.in_flight);
  return std::all_of(first, next, [](const auto& batch) { return batch->is_in_flight; }) ? *next
                                                                                         : nullptr;
}

int64_t Accumulator::due_ms(int32_t leader) const {
  int64_t due = INT64_MAX;
  for (const Queue& queue : queues_) {
    if (const BatchPointer batch = queue.leader == leader ? next_batch(queue) : nullptr) {
      const bool lingers = !batch->is_closed && !is_flushing_;
      due =
          std::min(due, lingers ? add_sat(batch->created_ms, config_.linger_ms) : batch->retry_ms);
    }
  }
  return due;
}

std::vector<BatchPointer> Accumulator::drain(int32_t leader, int64_t now_ms) {
  std::vector<BatchPointer> drained;
  int64_t bytes = 0;
  ++drain_turn_;  // Rotate the start, so that full requests do not always omit the same partitions.
  for (size_t i = 0; i < queues_.size() && !needs_identity(); ++i) {
    Queue& queue = queues_[(drain_turn_ + i) % queues_.size()];
    const BatchPointer batch = queue.leader == leader ? next_batch(queue) : nullptr;
    if (batch == nullptr || batch->retry_ms > now_ms ||
        (!drained.empty() && bytes + batch->bytes > config_.request_bytes_max)) {
      continue;
    }
    if (config_.is_idempotent && batch->base_sequence < 0) {
      assign_sequence(queue, *batch);
    }
    batch->is_closed = true;
    batch->is_in_flight = true;
    ++queue.in_flight;
    queue.in_flight_leader = leader;
    bytes += batch->bytes;
    drained.push_back(batch);
  }
  return drained;
}

void Accumulator::assign_sequence(Queue& queue, ProducerBatch& batch) {
  if (queue.producer.id == no_producer_id || queue.has_gap) {
    const bool bumps = queue.producer.id == identity_.id;
    queue.producer = {identity_.id,
                      static_cast<int16_t>(bumps ? queue.producer.epoch + 1 : identity_.epoch)};
    queue.next_sequence = 0;
    queue.has_gap = false;
    queue.is_acknowledged = false;
    if (queue.producer.epoch == INT16_MAX - 1 && !config_.transactional_id) {
      identity_ = {};  // The epochs are used up, so the next gap needs a new producer id.
    }
  }
  batch.producer = queue.producer;
  batch.base_sequence = queue.next_sequence;
  queue.next_sequence = sequence_after(queue.next_sequence, batch.records.size());
}

// --- responses -----------------------------------------------------------------------------------

void Accumulator::complete(const BatchPointer& batch, const Outcome& outcome, int64_t now_ms) {
  Queue& queue = queue_of(*batch);
  batch->is_in_flight = false;
  --queue.in_flight;
  if (batch->is_done) {
    return;  // The batch expired while it was in flight.
  }
  const auto code = static_cast<ErrorCode>(outcome.error_code);
  const bool is_out_of_order =
      config_.is_idempotent &&
      (code == ErrorCode::OutOfOrderSequenceNumber || code == ErrorCode::UnknownProducerId);
  if (code == ErrorCode::None || code == ErrorCode::DuplicateSequenceNumber) {
    queue.is_acknowledged = true;
    const int64_t base = code == ErrorCode::None ? outcome.base_offset : no_offset;
    finish(batch, [&](size_t i) {
      return Delivery{batch->partition, base < 0 ? no_offset : base + static_cast<int64_t>(i), {}};
    });
  } else if (is_out_of_order && batch != queue.batches.front()) {
    return;  // This batch is sent again after the earlier batch's retry.
  } else if (is_out_of_order && !config_.transactional_id &&
             (queue.has_gap || batch->failures++ < config_.retries)) {
    queue.has_gap = true;  // neither this batch nor a later one is in the log
    for (const BatchPointer& queued : queue.batches) {
      queued->base_sequence = -1;
    }
  } else if (code == ErrorCode::MessageTooLarge && batch->records.size() > 1) {
    split(batch);
  } else if (is_retriable(code) && batch->failures < config_.retries) {
    retry(batch, outcome, now_ms);
  } else {
    fail(batch, outcome);
  }
}

void Accumulator::retry(const BatchPointer& batch, const Outcome& outcome, int64_t now_ms) {
  batch->retry_ms = add_sat(now_ms, config_.network.retry_backoff.after(batch->failures++));
  if (!config_.network.warns) {
    return;
  }
  log_from_worker(
      Severity::Warning,
      fmt::format("Got error produce response on topic-partition {}-{}, retrying ({} attempts "
                  "left). Error: {}{}",
                  topic_, batch->partition, config_.retries - batch->failures,
                  name(static_cast<ErrorCode>(outcome.error_code)),
                  outcome.error_message ? ". Error Message: " + *outcome.error_message : ""),
      "org.apache.kafka.clients.producer.internals.Sender");
}

// Splits a batch that is too large. Its records keep their sequence numbers, so the later batches
// stay in order.
void Accumulator::split(const BatchPointer& batch) {
  const size_t kept = batch->records.size() / 2;
  const auto second = std::make_shared<ProducerBatch>(*batch);
  second->records.erase(second->records.begin(),
                        second->records.begin() + static_cast<ptrdiff_t>(kept));
  batch->records.resize(kept);
  second->bytes = batch_header_bytes;
  for (const ProducerRecord& record : second->records) {
    second->bytes += bytes_in_batch(record);
  }
  batch->bytes -= second->bytes - batch_header_bytes;
  if (batch->base_sequence >= 0) {
    second->base_sequence = sequence_after(batch->base_sequence, kept);
  }
  auto& batches = queue_of(*batch).batches;
  batches.insert(std::ranges::find(batches, batch) + 1, second);
}

void Accumulator::finish(const BatchPointer& batch,
                         const std::function<Delivery(size_t)>& delivery_of) {
  for (size_t i = 0; i < batch->records.size(); ++i) {
    const Delivery delivery = delivery_of(i);
    delivery.error ? reject(batch->records[i], delivery)
                   : on_delivery_(batch->records[i], delivery);
  }
  buffered_bytes_ -= batch->bytes - batch_header_bytes;
  buffered_records_ -= std::ssize(batch->records);
  batch->is_done = true;
  auto& batches = queue_of(*batch).batches;
  batches.erase(std::ranges::find(batches, batch));
}

void Accumulator::reject(const ProducerRecord& record, const Delivery& delivery) {
  if (!first_error_) {
    first_error_ = delivery.error;
  }
  on_delivery_(record, delivery);
}

void Accumulator::fail(const BatchPointer& batch, const ToolError& error) {
  queue_of(*batch).has_gap |= batch->base_sequence >= 0 && !config_.transactional_id;
  finish(batch, [&](size_t) { return Delivery{batch->partition, no_offset, error}; });
}

// The broker names the records that it refused, each with a reason of its own (KIP-467).
void Accumulator::fail(const BatchPointer& batch, const Outcome& outcome) {
  const auto& culprits = outcome.record_errors;
  if (culprits.empty()) {
    fail(batch, topic_error(outcome.error_code, topic_, outcome.error_message));
    return;
  }
  const int16_t code =
      culprits.size() == 1 ? outcome.error_code : std::to_underlying(ErrorCode::InvalidRecord);
  std::map<size_t, ToolError> errors;
  for (const auto& [index, message] : culprits) {
    errors[static_cast<size_t>(index)] =
        server_error(code, message ? message : outcome.error_message);
  }
  const ToolError beside{std::string(kafka_exception),
                         "Failed to append record because it was part of a batch which had one "
                         "or more invalid records",
                         {}};
  queue_of(*batch).has_gap |= batch->base_sequence >= 0 && !config_.transactional_id;
  finish(batch, [&](size_t i) {
    return Delivery{batch->partition, no_offset, errors.contains(i) ? errors.at(i) : beside};
  });
}

int64_t Accumulator::expire(int64_t now_ms) {
  int64_t next_ms = add_sat(now_ms, config_.delivery_timeout_ms);
  for (Queue& queue : queues_) {
    while (!queue.batches.empty()) {
      const BatchPointer oldest = queue.batches.front();
      const int64_t age_ms = now_ms - oldest->created_ms;
      if (age_ms < config_.delivery_timeout_ms) {
        next_ms = std::min(next_ms, add_sat(oldest->created_ms, config_.delivery_timeout_ms));
        break;
      }
      fail(oldest,
           client_error({ErrorCode::RequestTimedOut,
                         fmt::format("Expiring {} record(s) for {}-{}:{} ms has passed "
                                     "since batch creation",
                                     oldest->records.size(), topic_, oldest->partition, age_ms)}));
    }
  }
  return next_ms;
}

void Accumulator::fail_all(const ToolError& error) {
  for (Queue& queue : queues_) {
    while (!queue.batches.empty()) {
      fail(BatchPointer(queue.batches.front()), error);
    }
  }
}

Accumulator::Queue& Accumulator::queue_of(const ProducerBatch& batch) {
  return queues_[static_cast<size_t>(batch.partition)];
}

}  // namespace kafka
