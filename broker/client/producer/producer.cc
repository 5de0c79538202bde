#include "broker/client/producer/producer.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "broker/client/common/stop_signal.h"
#include "protocol/api/22_init_producer_id.h"
#include "protocol/api/24_add_partitions_to_txn.h"
#include "protocol/api/26_end_txn.h"

namespace kafka {

namespace {

// A waiting producer checks for a stop signal at this interval.
constexpr std::chrono::milliseconds signal_delay{100};
// The largest combined size of a batch header and a record header.
constexpr int64_t record_overhead_bytes_max = 82;

// The versions before KIP-890, in which the producer adds partitions itself and keeps its epoch.
constexpr int16_t add_partitions_version_max = 3;
constexpr int16_t end_txn_version_max = 4;

std::unexpected<ToolError> producer_failure(ErrorCode code, std::string message) {
  return std::unexpected(client_error({code, std::move(message)}));
}

}  // namespace

Producer::Producer(ProducerConfig config, std::string topic, OnDelivery on_delivery)
    : state_(std::move(config), std::move(topic), std::move(on_delivery)),
      coordinator_(state_.config.network, expiry_, state_.metadata, CoordinatorType::Transaction,
                   state_.config.transactional_id.value_or("")) {
  expiry_.start([this] { expire_batches(); });
}

Producer::~Producer() {
  state_.metadata.stop();  // Stop the metadata thread first, because it adds senders.
  expiry_.stop();
  for (const auto& [id, sender] : state_.senders) {
    sender->stop();
  }
}

void Producer::update_leaders(const ToolResult<ClusterView>& view) {
  const std::scoped_lock lock(state_.mutex);
  state_.changed.notify_all();
  const std::string& topic = state_.accumulator.topic();
  const auto usable = view ? view->check_access(topic) : std::unexpected(view.error());
  state_.metadata_error = usable ? std::nullopt : std::optional(usable.error());
  if (!usable || !view->topics.contains(topic)) {
    return;
  }
  const auto& leaders = view->topics.at(topic).leaders;
  state_.accumulator.set_leaders(leaders);
  for (const PartitionLeader& leader : leaders) {
    if (leader.id < 0) {
      continue;
    }
    state_.brokers[leader.id] = view->brokers.at(leader.id);
    if (!state_.senders.contains(leader.id)) {
      state_.senders[leader.id] = std::make_unique<Sender>(state_, leader.id);
    }
  }
  state_.wake_senders();
}

void Producer::expire_batches() {
  Lock lock(state_.mutex);
  const int64_t before = state_.accumulator.buffered_records();
  const int64_t next_ms = state_.accumulator.expire(steady_clock_ms());
  if (state_.accumulator.buffered_records() != before) {
    state_.changed.notify_all();
    state_.wake_senders();
  }
  lock.unlock();
  expiry_.wait_until(std::max(next_ms, steady_clock_ms() + 1));
}

// --- sending -------------------------------------------------------------------------------------

bool Producer::send(ProducerRecord record) {
  record.sent_ms = steady_clock_ms();
  if (record.timestamp_ms == no_timestamp) {
    record.timestamp_ms = wall_clock_ms();
  }
  Lock lock(state_.mutex);
  const auto partition = admit(record, lock);
  if (!partition) {
    state_.accumulator.reject(record, {.error = partition.error()});
    return false;
  }
  if (state_.accumulator.append(*partition, std::move(record), steady_clock_ms())) {
    if (const int32_t leader = state_.accumulator.leader_of(*partition); leader >= 0) {
      state_.senders.at(leader)->wake();
    }
  }
  return true;
}

ToolResult<int32_t> Producer::admit(const ProducerRecord& record, Lock& lock) {
  const ProducerConfig& config = state_.config;
  const int64_t deadline_ms = add_sat(record.sent_ms, config.block_ms_max);
  TRY(wait_for_topic(deadline_ms, lock));
  const int64_t bytes = record.payload_bytes() + record_overhead_bytes_max;
  if (bytes > config.request_bytes_max || bytes > config.buffer_bytes) {
    return producer_failure(
        ErrorCode::MessageTooLarge,
        fmt::format("The message is {} bytes when serialized which is larger than {}, which is the "
                    "value of the {} configuration.",
                    bytes, std::min(config.request_bytes_max, config.buffer_bytes),
                    config.request_bytes_max <= config.buffer_bytes ? "max.request.size"
                                                                    : "buffer.memory"));
  }
  TRY(wait_for_room(bytes, deadline_ms, lock));
  const int32_t partition = state_.accumulator.choose_partition(record);
  if (config.transactional_id && !in_transaction_.contains(partition)) {
    lock.unlock();
    const auto added = add_to_transaction(partition);
    lock.lock();
    TRY(added);
  }
  return partition;
}

ToolResult<> Producer::wait_for_topic(int64_t deadline_ms, Lock& lock) {
  const std::string& topic = state_.accumulator.topic();
  // Request metadata only at the first record, so that an unused producer creates no topic.
  if (!std::exchange(watches_topic_, true)) {
    state_.metadata.start(topic, true, [this](const auto& view) { update_leaders(view); });
  }
  // After a stop signal, wait until this time, so that lines that were already read are still sent.
  const int64_t stop_ms = steady_clock_ms() + impatience_ms;
  while (!state_.accumulator.knows_partitions()) {
    if (state_.metadata_error) {
      return std::unexpected(*state_.metadata_error);
    }
    if (stop_signal() != 0 && steady_clock_ms() >= stop_ms) {
      return tool_failure(kafka_exception, "Producer closed while send in progress");
    }
    if (steady_clock_ms() >= deadline_ms) {
      return producer_failure(ErrorCode::RequestTimedOut,
                              fmt::format("Topic {} not present in metadata after {} ms.", topic,
                                          state_.config.block_ms_max));
    }
    state_.changed.wait_for(lock, signal_delay);
  }
  return {};
}

ToolResult<> Producer::wait_for_room(int64_t bytes, int64_t deadline_ms, Lock& lock) {
  const auto has_room = [&] {
    return state_.accumulator.buffered_bytes() + bytes <= state_.config.buffer_bytes;
  };
  if (has_room()) {
    return {};
  }
  state_.accumulator.set_flushing(true);
  state_.wake_senders();
  while (!has_room() && steady_clock_ms() < deadline_ms) {
    state_.changed.wait_for(lock, signal_delay);
  }
  state_.accumulator.set_flushing(false);
  if (has_room()) {
    return {};
  }
  return tool_failure("org.apache.kafka.clients.producer.BufferExhaustedException",
                      fmt::format("Failed to allocate {} bytes within the configured max blocking "
                                  "time {} ms. Total memory: {} bytes.",
                                  bytes, state_.config.block_ms_max, state_.config.buffer_bytes));
}

void Producer::flush() {
  Lock lock(state_.mutex);
  state_.accumulator.set_flushing(true);
  state_.wake_senders();
  const int64_t warning_ms = steady_clock_ms() + impatience_ms;
  while (state_.accumulator.buffered_records() > 0) {
    if (stop_signal() != 0 && steady_clock_ms() >= warning_ms &&
        !std::exchange(warned_of_wait_, true)) {
      tool_log(Severity::Warning,
               fmt::format("{} records are not acknowledged yet. Waiting for them; Ctrl-C again "
                           "exits without waiting.",
                           state_.accumulator.buffered_records()),
               "org.apache.kafka.clients.producer.KafkaProducer");
    }
    state_.changed.wait_for(lock, signal_delay);
  }
  state_.accumulator.set_flushing(false);
}

// --- transactions --------------------------------------------------------------------------------

ToolResult<> Producer::init_transactions() {
  InitProducerIdRequest request;
  request.transactional_id = state_.config.transactional_id;
  request.transaction_timeout_ms = state_.config.transaction_timeout_ms;
  const auto init = [&]() -> ToolResult<> {
    const auto response = TRY(coordinator_.ask<InitProducerIdResponse>(request));
    identity_ = {response.producer_id, response.producer_epoch};
    return coordinator_.check(response.error_code);
  };
  TRY(ask_until_done(init));
  const std::scoped_lock lock(state_.mutex);
  state_.accumulator.set_identity(identity_);
  return {};
}

ToolResult<> Producer::add_to_transaction(int32_t partition) {
  const AddPartitionsToTxnRequest request{{},
                                          state_.config.transactional_id.value_or(""),
                                          identity_.id,
                                          identity_.epoch,
                                          {{state_.accumulator.topic(), {partition}}}};
  const auto add = [&]() -> ToolResult<> {
    const auto response =
        TRY(coordinator_.ask<AddPartitionsToTxnResponse>(request, add_partitions_version_max));
    for (const auto& topic : response.results_by_topic_v3_and_below) {
      for (const auto& result : topic.results_by_partition) {
        TRY(coordinator_.check(result.partition_error_code));
      }
    }
    return {};
  };
  TRY(ask_until_done(add));
  in_transaction_.insert(partition);
  return {};
}

ToolResult<> Producer::commit_transaction() {
  flush();
  Lock lock(state_.mutex);
  const std::optional<ToolError> error = state_.accumulator.first_error();
  lock.unlock();
  const EndTxnRequest request{state_.config.transactional_id.value_or(""), identity_.id,
                              identity_.epoch, !error};
  const auto end = [&]() -> ToolResult<> {
    const auto response = TRY(coordinator_.ask<EndTxnResponse>(request, end_txn_version_max));
    return coordinator_.check(response.error_code);
  };
  const auto ended = std::exchange(in_transaction_, {}).empty() ? ToolResult<>()  //
                                                                : ask_until_done(end);
  return error ? std::unexpected(*error) : ended;
}

ToolResult<> Producer::ask_until_done(const std::function<ToolResult<>()>& attempt) {
  // The pause while the coordinator writes the previous transaction's markers.
  constexpr int64_t markers_ms = 20;
  const int64_t deadline_ms = add_sat(steady_clock_ms(), state_.config.block_ms_max);
  for (;;) {
    auto done = attempt();
    const bool is_busy = !done && done.error().code == ErrorCode::ConcurrentTransactions;
    if (done || !(is_busy || is_retriable(done.error()))) {
      return done;
    }
    if (steady_clock_ms() >= deadline_ms) {
      return producer_failure(
          ErrorCode::RequestTimedOut,
          fmt::format("Timeout expired after {} ms while awaiting the transaction coordinator: {}",
                      state_.config.block_ms_max, done.error().message));
    }
    expiry_.pause(is_busy ? markers_ms : state_.config.network.retry_backoff.first_ms);
  }
}

ToolResult<> refuse_transactions(const ProducerConfig& config) {
  if (config.transactional_id) {
    return tool_failure(config_exception,
                        "This tool does not use transactions. Remove transactional.id, or use "
                        "kafka-producer-perf-test.sh.");
  }
  return {};
}

}  // namespace kafka
