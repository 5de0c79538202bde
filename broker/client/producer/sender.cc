#include "broker/client/producer/sender.h"

#include <algorithm>

#include "protocol/api/22_init_producer_id.h"

namespace kafka {

namespace {

// With version 12 a transactional producer would have to follow KIP-890; 13 names topics by id.
constexpr int16_t produce_version_max = 11;

std::optional<BytesView> view_of_field(const std::optional<std::string>& field) {
  return field ? std::optional(bytes_of(*field)) : std::nullopt;
}

Accumulator::Outcome failed_outcome(const Error& error) {
  return {.error_code = std::to_underlying(error.code), .error_message = error.message};
}

}  // namespace

ProducerState::ProducerState(ProducerConfig given, std::string topic, OnDelivery on_delivery)
    : config(std::move(given)),
      metadata(config.network),
      accumulator(config, std::move(topic), std::move(on_delivery)) {}

void ProducerState::wake_senders() const {
  for (const auto& [id, sender] : senders) {
    sender->wake();
  }
}

Sender::Sender(ProducerState& state, int32_t leader)
    : state_(state), leader_(leader), channel_(state.config.network, worker_, state.metadata) {
  worker_.start([this] { step(); });
}

void Sender::step() {
  std::unique_lock lock(state_.mutex);
  int64_t due_ms = std::max(state_.accumulator.due_ms(leader_), throttled_until_ms_);
  lock.unlock();
  if (in_flight_.empty()) {
    if (due_ms > steady_clock_ms()) {
      channel_.close_if_stale();
      worker_.wait_until(due_ms);
    } else if (const auto prepared = prepare_link(); !prepared) {
      back_off(prepared.error());
    } else {
      send_request();
    }
    return;
  }
  const BrokerLink& link = *channel_.link();
  if (std::ssize(in_flight_) >= state_.config.in_flight_max || link.is_stale()) {
    due_ms = INT64_MAX;
  }
  const int64_t deadline_ms = in_flight_.front().pending.deadline_ms;
  if (link.connection().wait_for_input(std::min(due_ms, deadline_ms), worker_.wake_descriptor()) ||
      steady_clock_ms() >= deadline_ms) {
    receive_response();
  } else if (due_ms <= steady_clock_ms()) {
    send_request();
  }
}

ToolResult<> Sender::prepare_link() {
  std::unique_lock lock(state_.mutex);
  const HostPort address = state_.brokers.at(leader_);
  const bool needs_identity = state_.accumulator.needs_identity();
  lock.unlock();
  TRY(channel_.connect(address));
  if (!needs_identity) {
    return {};
  }
  InitProducerIdRequest request;
  request.transactional_id.reset();
  request.transaction_timeout_ms = INT32_MAX;
  const auto response = TRY(channel_.ask<InitProducerIdResponse>(address, request));
  if (response.error_code != 0) {
    return std::unexpected(server_error(response.error_code));
  }
  lock.lock();
  if (state_.accumulator.needs_identity()) {  // another sender may have been faster
    state_.accumulator.set_identity({response.producer_id, response.producer_epoch});
  }
  return {};
}

// Handles a failure to prepare the link. No batch was sent, so this does not count as a retry.
void Sender::back_off(const ToolError& error) {
  if (!is_retriable(error)) {
    const std::scoped_lock lock(state_.mutex);
    state_.accumulator.fail_all(error);
    state_.changed.notify_all();
  } else if (channel_.link() != nullptr) {
    worker_.pause(state_.config.network.retry_backoff.first_ms);
  } else {
    state_.metadata.request_update();
  }
}

void Sender::send_request() {
  const ProducerConfig& config = state_.config;
  std::unique_lock lock(state_.mutex);
  const auto batches = state_.accumulator.drain(leader_, steady_clock_ms());
  const bool needs_identity = state_.accumulator.needs_identity();
  lock.unlock();
  if (batches.empty()) {
    if (needs_identity && !in_flight_.empty()) {
      receive_response();  // prepare_link() needs an idle link
    }
    return;
  }
  ProduceRequest request{config.transactional_id,
                         config.acks,
                         config.network.request_timeout_ms,
                         {{state_.accumulator.topic(), {}, {}}}};
  for (const BatchPointer& batch : batches) {
    request.topic_data.front().partition_data.push_back({batch->partition, encode_batch(*batch)});
  }
  const auto pending =
      channel_.link()->send(request, config.network.request_timeout_ms, produce_version_max);
  if (pending && config.acks == 0) {
    complete(batches, [](int32_t) { return Accumulator::Outcome{.base_offset = no_offset}; });
    return;
  }
  in_flight_.push_back({pending.value_or(BrokerLink::Pending{}), batches});
  if (!pending) {
    drop_link(pending.error());
  }
}

Records Sender::encode_batch(const ProducerBatch& batch) {
  builder_.fields() = {.codec = state_.config.codec,
                       .level = state_.config.compression_level,
                       .transactional = state_.config.transactional_id.has_value(),
                       .producer_id = batch.producer.id,
                       .producer_epoch = batch.producer.epoch,
                       .base_sequence = batch.base_sequence};
  std::vector<RecordHeader> headers;
  for (const ProducerRecord& record : batch.records) {
    headers.clear();
    for (const auto& [name, value] : record.headers) {
      headers.push_back({name, view_of_field(value)});
    }
    builder_.add(record.timestamp_ms, view_of_field(record.key), view_of_field(record.value),
                 headers);
  }
  return Records::of(builder_.build());
}

void Sender::receive_response() {
  const auto response = channel_.link()->receive<ProduceResponse>(in_flight_.front().pending);
  if (!response) {
    drop_link(response.error());
    return;
  }
  throttled_until_ms_ = steady_clock_ms() + response->throttle_time_ms;
  complete(in_flight_.front().batches, [&](int32_t partition) {
    for (const auto& topic : response->responses) {
      const auto& outcomes = topic.partition_responses;
      const auto found = std::ranges::find(outcomes, partition, &Accumulator::Outcome::index);
      if (found != outcomes.end()) {
        return *found;
      }
    }
    return failed_outcome({ErrorCode::UnknownServerError, "The response lacks this partition."});
  });
  in_flight_.pop_front();
}

void Sender::drop_link(const Error& error) {
  channel_.close();
  for (const InFlight& request : std::exchange(in_flight_, {})) {
    complete(request.batches, [&](int32_t) { return failed_outcome(error); });
  }
}

void Sender::complete(const std::vector<BatchPointer>& batches,
                      const std::function<Accumulator::Outcome(int32_t partition)>& outcome_of) {
  const std::scoped_lock lock(state_.mutex);
  for (const BatchPointer& batch : batches) {
    const Accumulator::Outcome outcome = outcome_of(batch->partition);
    state_.accumulator.complete(batch, outcome, steady_clock_ms());
    if (is_retriable(static_cast<ErrorCode>(outcome.error_code))) {
      state_.metadata.request_update();
    }
    if (state_.accumulator.leader_of(batch->partition) != leader_) {
      state_.wake_senders();
    }
  }
  state_.changed.notify_all();
}

}  // namespace kafka
