#include "labs/19_queue/orders.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <sstream>

#include "labs/grader/verdict/check.h"

namespace kraftlab {
namespace {

constexpr uint64_t order_count = 30;

std::string total_line(const std::string& order) {
  std::string name, times;
  int64_t quantity = 0, price = 0;
  std::istringstream(order) >> name >> quantity >> times >> price;
  return fmt::format("{} {} EUR", name, quantity * price);
}

// When the first answer left that confirms each value.
std::map<std::string, int64_t> confirmations(const Model& model, std::string_view topic) {
  std::map<std::string, int64_t> times;
  for (const SentRecord& record : sent_records(model, topic)) {
    const int64_t sent_us = model.exchanges.at(record.frame - 1).sent_time_us;
    if (record.is_stored() && sent_us != 0) {
      int64_t& first = times.try_emplace(record.value.value_or(""), sent_us).first->second;
      first = std::min(first, sent_us);
    }
  }
  return times;
}

// It answers the last delivery that this member had received.
void add_reply(QueuedOrder& order, const Acknowledgement& said) {
  int16_t count = 0;
  for (const Acquisition& delivery : order.deliveries) {
    if (delivery.member == said.member &&
        delivery.exchange->response_time_us <= said.exchange->time_us) {
      count = delivery.delivery_count;
    }
  }
  if (count > 0) {
    order.replies.push_back({said, count});
  }
}

// In one ShareFetch, the acknowledgements come before the acquisitions.
void follow_orders(const Model& model, std::vector<QueuedOrder>& orders) {
  const auto ids = topic_ids(model, "orders");
  const auto for_orders_in = [&](const auto& ranges, auto note) {
    for (const auto& range : ranges) {
      for (QueuedOrder& order : orders) {
        if (ids.contains(range.topic) && range.contains(order.offset)) {
          note(order, range);
        }
      }
    }
  };
  for (const Exchange& exchange : model.exchanges) {
    for_orders_in(acknowledgements_in(exchange), add_reply);
    for_orders_in(acquisitions_in(exchange), [](QueuedOrder& order, const Acquisition& delivery) {
      order.deliveries.push_back(delivery);
    });
  }
}

}  // namespace

// The faults hit the first orders. The last one is paid by card, so that a worker without a fault
// gets the first delivery of at least one such order.
std::vector<std::string> make_queued_orders(uint64_t seed) {
  WordMaker make(seed);
  const std::set<uint64_t> by_card = {make.number(8, 12), make.number(13, 19), order_count - 1};
  const uint64_t poison = make.number(22, 27);
  std::vector<std::string> orders;
  for (uint64_t i = 0; i < order_count; ++i) {
    const std::string name = make.word(6);
    const std::string price = i == poison ? "?" : std::to_string(make.number(11, 99));
    orders.push_back(fmt::format("{}: {} x {} EUR {}", name, make.number(2, 9), price,
                                 by_card.contains(i) ? "card" : "cash"));
  }
  return orders;
}

const WorkerReply* QueuedOrder::first(AcknowledgeType type) const {
  const auto found = std::ranges::find(replies, type, &WorkerReply::type);
  return found == replies.end() ? nullptr : &*found;
}

std::vector<QueuedOrder> queued_orders(const Model& model) {
  const auto done = confirmations(model, "done");
  const auto rejected = confirmations(model, "rejected");
  std::vector<QueuedOrder> orders;
  for (const std::string& line : model.run.list("orders")) {
    QueuedOrder order{.offset = std::ssize(orders), .value = line};
    order.result = order.is_poison() ? line : total_line(line);
    const auto& written = order.is_poison() ? rejected : done;
    if (const auto found = written.find(order.result); found != written.end()) {
      order.written_us = found->second;
    }
    orders.push_back(std::move(order));
  }
  follow_orders(model, orders);
  return orders;
}

}  // namespace kraftlab
