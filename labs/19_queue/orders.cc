#include "labs/19_queue/orders.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <sstream>

#include "labs/grader/verdict/check.h"

namespace kraftlab {
namespace {

constexpr uint64_t order_count = 30;
constexpr uint64_t later_count = 8;

std::string total_line(const std::string& order) {
  std::string name, times;
  int64_t quantity = 0, price = 0;
  std::istringstream(order) >> name >> quantity >> times >> price;
  return fmt::format("{} {} EUR", name, quantity * price);
}

// When the first answer left that confirms each value.
std::map<std::string, int64_t> confirmations(const Model& model, std::string_view topic) {
  std::map<std::string, int64_t> times;
  for (const Record& record : model.output(topic)) {
    const Fact& last = record.transaction < 0
                           ? static_cast<const Fact&>(record)
                           : model.transactions.at(static_cast<size_t>(record.transaction)).ended;
    if (last.is_acknowledged()) {
      const int64_t sent_us = last.answered_us;
      int64_t& first = times.try_emplace(record.value.value_or(""), sent_us).first->second;
      first = std::min(first, sent_us);
    }
  }
  return times;
}

// It answers the last delivery that this member had received.
void add_reply(QueuedOrder& order, const AcknowledgedRange& said) {
  const AcquiredRange* last = nullptr;
  for (const AcquiredRange& delivery : order.deliveries) {
    if (delivery.member == said.member && delivery.frame < said.frame &&
        delivery.handled_us <= said.arrived_us) {
      last = &delivery;
    }
  }
  if (last != nullptr) {
    const bool is_locked = said.arrived_us < last->handled_us + last->lock_ms * int64_t{1000};
    order.replies.push_back(
        {said, last->delivery_count, said.error == 0 || (said.error == no_answer && is_locked)});
  }
}

void follow_orders(const Model& model, std::vector<QueuedOrder>& orders) {
  const auto for_orders_in = [&](const auto& ranges, auto note) {
    for (const auto& range : ranges) {
      for (QueuedOrder& order : orders) {
        if (range.contains(order.offset) && range.topic == "orders") {
          note(order, range);
        }
      }
    }
  };
  auto acquisitions = acquisitions_of(model);
  std::ranges::stable_sort(acquisitions, {}, &AcquiredRange::handled_us);  // a fetch may wait
  for_orders_in(acquisitions, [](QueuedOrder& order, const AcquiredRange& delivery) {
    order.deliveries.push_back(delivery);
  });
  for_orders_in(acknowledgements_of(model), add_reply);
}

}  // namespace

// A crash can take the first delivery of any card order among the first ones. The later orders come
// when those crashes are over.
std::map<std::string, std::vector<std::string>> make_queued_orders(uint64_t seed) {
  WordMaker make(seed);
  const std::set<uint64_t> by_card = {make.number(8, 12), make.number(13, 19), order_count - 1,
                                      order_count + 1, order_count + later_count - 1};
  const uint64_t poison = make.number(22, 27);
  std::map<std::string, std::vector<std::string>> lists;
  for (uint64_t i = 0; i < order_count + later_count; ++i) {
    const std::string name = make.word(6);
    // The write of the first meets the crashes, and that of the second a rejection.
    const bool is_poison = i == poison || i == order_count;
    const std::string price = is_poison ? "?" : std::to_string(make.number(11, 99));
    lists[i < order_count ? "orders" : ".later"].push_back(
        fmt::format("{}: {} x {} EUR {}", name, make.number(2, 9), price,
                    by_card.contains(i) ? "card" : "cash"));
  }
  return lists;
}

const WorkerReply* QueuedOrder::settlement() const {
  const auto found = std::ranges::find_if(replies, [&](const WorkerReply& reply) {
    return (reply.type == AcknowledgeType::Accept || reply.type == AcknowledgeType::Reject) &&
           reply.is_in_time && reply.took_effect() && reply.member == deliveries.back().member;
  });
  return found == replies.end() ? nullptr : &*found;
}

const WorkerReply* QueuedOrder::first(AcknowledgeType type) const {
  const auto found = std::ranges::find(replies, type, &WorkerReply::type);
  return found == replies.end() ? nullptr : &*found;
}

std::vector<QueuedOrder> queued_orders(const Model& model) {
  const auto done = confirmations(model, "done");
  const auto rejected = confirmations(model, "rejected");
  std::vector<QueuedOrder> orders;
  std::vector<std::string> lines = model.run.list("orders");
  std::ranges::copy(model.run.list(".later"), std::back_inserter(lines));
  for (const std::string& line : lines) {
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

ExpectedTopic expected_results(const std::vector<QueuedOrder>& orders, const std::string& topic) {
  ExpectedTopic wanted{.topic = topic, .times = Times::AtLeastOnce, .ordering = Ordering::Any};
  for (const QueuedOrder& order : orders) {
    if (order.is_poison() == (topic == "rejected")) {
      wanted.records.push_back({order.result});
    }
  }
  return wanted;
}

}  // namespace kraftlab
