// Sender: the worker that sends the batches of one leader, with up to
// max.in.flight.requests.per.connection requests in flight.
#pragma once

#include <condition_variable>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <vector>

#include "broker/client/metadata.h"
#include "broker/client/producer/accumulator.h"
#include "protocol/record_batch.h"

namespace kafka {

class Sender;

// ProducerState: the state that a producer's threads share. `mutex` guards the members after it.
struct ProducerState {
  ProducerState(ProducerConfig given, std::string topic, OnDelivery on_delivery);
  void wake_senders() const;

  const ProducerConfig config;
  Metadata metadata;
  std::mutex mutex;
  std::condition_variable changed;
  Accumulator accumulator;
  std::map<int32_t, HostPort> brokers;
  std::optional<ToolError> metadata_error;
  std::map<int32_t, std::unique_ptr<Sender>> senders;  // One sender for each leader's broker id.
};

class Sender {
 public:
  Sender(ProducerState& state, int32_t leader);
  Sender(const Sender&) = delete;
  Sender& operator=(const Sender&) = delete;
  ~Sender() { stop(); }

  void wake() const { worker_.wake(); }
  void stop() { worker_.stop(); }

 private:
  struct InFlight {
    BrokerLink::Pending pending;
    std::vector<BatchPointer> batches;
  };

  void step();
  [[nodiscard]] ToolResult<> prepare_link();
  void back_off(const ToolError& error);
  void send_request();
  [[nodiscard]] Records encode_batch(const ProducerBatch& batch);
  void receive_response();
  void drop_link(const Error& error);
  void complete(const std::vector<BatchPointer>& batches,
                const std::function<Accumulator::Outcome(int32_t partition)>& outcome_of);

  ProducerState& state_;
  int32_t leader_;
  Worker worker_;
  Channel channel_;
  BatchBuilder builder_;
  std::deque<InFlight> in_flight_;
  int64_t throttled_until_ms_ = 0;
};

}  // namespace kafka
