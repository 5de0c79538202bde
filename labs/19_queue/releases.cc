#include "labs/19_queue/releases.h"

#include <algorithm>
#include <optional>

#include "labs/19_queue/orders.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab {
namespace {

// Says what a worker did with the order's first delivery instead of releasing it. Empty if it did
// nothing.
Message misuse_of_first_delivery(const Model& model, const QueuedOrder& order) {
  for (const WorkerReply& reply : order.replies) {
    const bool accepts = reply.type == AcknowledgeType::Accept;
    if (reply.delivery_count == 1 && (accepts || reply.type == AcknowledgeType::Reject)) {
      return msg("frame {}: {} sends {} for the first delivery of {}", reply.frame, reply.client_id,
                 accepts ? "ACCEPT" : "REJECT", shown(order.value));
    }
  }
  const auto second = std::ranges::find_if(
      order.deliveries, [](const AcquiredRange& one) { return one.delivery_count > 1; });
  for (const Record& record : model.records) {
    if (record.by_program() && (record.value == order.result || record.value == order.value) &&
        (second == order.deliveries.end() || record.arrived_us < second->handled_us)) {
      return msg("frame {}: {} writes to {} at the first delivery of {}", record.frame,
                 record.client_id, record.topic, shown(order.value));
    }
  }
  return {};
}

// Whether the lock has expired or its worker has exited, and no planned fault kept the worker from
// releasing the order.
bool had_time_to_release(const Model& model, const AcquiredRange& delivery) {
  const Exchange* delayed = model.fault(0);
  const bool was_slow = delayed != nullptr &&
                        model.fact_of(*delayed).incarnation == delivery.incarnation &&
                        (delayed->sent_time_us == 0 || delivery.handled_us < delayed->sent_time_us);
  const int64_t expiry_us = delivery.handled_us + (delivery.lock_ms * int64_t{1000});
  const bool is_gone = find_program(model, delivery.program, ProgramState::Is::Ended) != nullptr;
  return !was_slow && delivery.answered_us != 0 &&
         (is_gone || model.requests.back().arrived_us > expiry_us) &&
         model.fault_of(delivery.incarnation) == nullptr;
}

// Fails if the workers release more than half of the orders without a reason. A client may release
// a few by itself, such as those that it acquired ahead of a poll.
std::optional<Finding> needless_releases(const std::vector<QueuedOrder>& orders) {
  std::vector<const QueuedOrder*> released;
  for (const QueuedOrder& order : orders) {
    if (!order.is_by_card() && !order.is_poison() &&
        order.first(AcknowledgeType::Release) != nullptr) {
      released.push_back(&order);
    }
  }
  if (released.size() <= orders.size() / 2) {
    return std::nullopt;
  }
  const WorkerReply& reply = *released[0]->first(AcknowledgeType::Release);
  return fail_with({msg("a worker releases an order only when the bank is busy"),
                    msg("frame {}: {} releases {}; cash orders released: {}", reply.frame,
                        reply.client_id, shown(released[0]->value), released.size()),
                    msg("each RELEASE costs one of the order's deliveries. Call charge first, and "
                        "release only if the bank is busy")},
                   true);
}

}  // namespace

Finding failed_orders_are_released(const Model& model) {
  const Message expected = msg("when the bank is busy, the worker releases the order");
  std::vector<WorkerReply> released;
  Message kept;
  // A late release fails only if no release was in time, because a busy machine can delay one.
  Message late;
  const std::vector<QueuedOrder> orders = queued_orders(model);
  if (auto needless = needless_releases(orders)) {
    return *needless;
  }
  for (const QueuedOrder& order : orders) {
    if (!order.is_by_card() || order.deliveries.empty()) {
      continue;
    }
    if (const Message misuse = misuse_of_first_delivery(model, order); !misuse.empty()) {
      return fail_with(
          {expected, misuse,
           msg("the bank is busy, and the second delivery would succeed. Write nothing, and "
               "acknowledge with RELEASE. A client may accept by default")},
          true);
    }
    const WorkerReply* reply = order.first(AcknowledgeType::Release);
    const AcquiredRange& first = order.deliveries.front();
    if (reply != nullptr && reply->is_in_time) {
      released.push_back(*reply);
    } else if (had_time_to_release(model, first)) {
      (reply != nullptr ? late : kept) =
          msg("frame {}: {} acquires {}, and does not release it in time", first.frame,
              first.client_id, shown(order.value));
    }
  }
  if (!kept.empty() || (!late.empty() && released.empty())) {
    return fail_with({expected, kept.empty() ? late : kept,
                      msg("do not wait for the bank or for the lock to expire. Acknowledge with "
                          "RELEASE, and continue with the next order")});
  }
  return pass_with(expected, msg("card orders released: {}", released.size()), released);
}

}  // namespace kraftlab
