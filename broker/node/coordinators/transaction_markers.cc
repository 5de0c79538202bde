#include "broker/node/coordinators/transaction_markers.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "broker/config/broker_config.h"
#include "broker/core/controller/image.h"
#include "broker/io/log_format.h"
#include "broker/node/node.h"
#include "broker/node/rpc/ask_broker.h"

namespace kafka {

namespace {

constexpr std::string_view markers_logger =
    "kafka.coordinator.transaction.TransactionMarkerChannelManager";

}  // namespace

TransactionMarkers::TransactionMarkers(Node& node, TransactionCoordinator& coordinator,
                                       Timers& timers, const TimeMs& now_ms)
    : node_(node),
      coordinator_(coordinator),
      queue_({.leader_of = [this](const std::string& topic,
                                  int32_t partition) { return leader_of(topic, partition); },
              .life_of = [this](int32_t leader) { return life_of(leader); },
              .is_pending =
                  [this](const DecidedTransaction& decided) {
                    return coordinator_.is_pending(decided);
                  }}),
      timers_(timers),
      now_ms_(now_ms) {}

int32_t TransactionMarkers::leader_of(const std::string& topic, int32_t partition) const {
  const PartitionImage* image = node_.image().partition(topic, partition);
  return image == nullptr ? MarkerQueue::no_partition : image->leader;
}

int64_t TransactionMarkers::life_of(int32_t broker) const {
  const BrokerImage* image = node_.image().broker(broker);
  return image == nullptr || image->fenced ? no_broker_epoch : image->epoch;
}

std::optional<PeerAddress> TransactionMarkers::address_of(int32_t broker) const {
  const BrokerImage* image = node_.image().broker(broker);
  const Endpoint* endpoint =
      image == nullptr ? nullptr : image->endpoint(node_.config().inter_broker_listener_name);
  return endpoint == nullptr
             ? std::nullopt
             : std::optional(PeerAddress{endpoint->host, endpoint->port, "transaction-markers"});
}

// The requests to a leader that will not answer fail with their connection. This broker itself answers.
void TransactionMarkers::on_metadata() {
  for (const int32_t leader : queue_.leaders_moved(now_ms_)) {
    if (const auto asked = asked_.find(leader); asked != asked_.end()) {
      node_.peers().forget(asked->second);
    }
  }
}

// A marker for a partition of this broker may be committed at once, so that its transaction is complete.
void TransactionMarkers::finish_event() {
  if (stopped_ || (queue_.empty() && !coordinator_.has_decided())) {
    return;
  }
  for (DecidedTransaction& decided : coordinator_.take_decided()) {
    queue_.add(std::move(decided), now_ms_);
  }
  for (const MarkerQueue::Outgoing& outgoing : queue_.next(now_ms_)) {
    send(outgoing);
  }
  for (const DecidedTransaction& decided : queue_.take_complete()) {
    node_.run(coordinator_.complete(decided, now_ms_));
  }
  arm();
}

void TransactionMarkers::send(const MarkerQueue::Outgoing& outgoing) {
  const auto done = std::bind_front(&TransactionMarkers::on_answer, this, outgoing.leader);
  if (outgoing.leader == node_.broker_id()) {
    return ask_self<WriteTxnMarkersRequest, WriteTxnMarkersResponse>(node_, outgoing.request, done);
  }
  const auto address = address_of(outgoing.leader);
  if (!address) {
    return queue_.failed(outgoing.leader, now_ms_);
  }
  asked_.insert_or_assign(outgoing.leader, *address);
  node_.peers().send<WriteTxnMarkersRequest, WriteTxnMarkersResponse>(
      *address, outgoing.request, node_.config().request_timeout_ms, done);
}

void TransactionMarkers::on_answer(int32_t leader, const Result<WriteTxnMarkersResponse>& answer) {
  if (!answer) {
    if (failing_.insert(leader).second) {
      log_info(markers_logger, "Broker {} did not write the markers of transactions, retrying: {}",
               leader, answer.error().message);
    }
    return queue_.failed(leader, now_ms_);
  }
  failing_.erase(leader);
  for (const std::string& id : queue_.answered(leader, *answer, now_ms_)) {
    log_warn(markers_logger,
             "Another broker now coordinates transactional id {}: it writes the markers", id);
  }
}

// Answers and timers are events: finish_event() comes after them.
void TransactionMarkers::arm() {
  const int64_t next = queue_.next_deadline_ms();
  if (next >= timer_ms_) {
    return;
  }
  timer_ms_ = std::max(next, now_ms_ + 1);
  timers_.run_at(timer_ms_, now_ms_, [this] { timer_ms_ = INT64_MAX; });
}

}  // namespace kafka
