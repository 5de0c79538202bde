#include "labs/console/cluster/order_consumer.h"

#include <chrono>

namespace kraftlab::console {
namespace {

constexpr std::chrono::milliseconds processing_time{50};
constexpr std::chrono::milliseconds slow_processing_time{250};
constexpr int empty_polls_before_kill = 10;  // This many empty polls take about a second.

}  // namespace

// The session and the heartbeats are shorter than Java's 45 s and 3 s, to keep the rounds short.
OrderConsumer::OrderConsumer(Plan plan, const ClusterAccess& cluster) : plan_(std::move(plan)) {
  const std::string client_id = "consumer-" + plan_.name;
  const auto reading = cluster.config<kafka::ConsumerConfig>({{"client.id", client_id},
                                                              {"group.id", plan_.group},
                                                              {"auto.offset.reset", "earliest"},
                                                              {"allow.auto.create.topics", "false"},
                                                              {"max.poll.records", "1"},
                                                              {"session.timeout.ms", "10000"},
                                                              {"heartbeat.interval.ms", "1000"}});
  const auto writing = cluster.config<kafka::ProducerConfig>({{"client.id", client_id},
                                                              {"linger.ms", "500"},
                                                              {"max.block.ms", "5000"},
                                                              {"request.timeout.ms", "5000"},
                                                              {"delivery.timeout.ms", "20000"}});
  thread_ = std::jthread(
      [this, reading, writing](const std::stop_token& stop) { run(reading, writing, stop); });
}

json OrderConsumer::state() const {
  const std::scoped_lock lock(mutex_);
  json processed = json::array();
  for (const auto& [partition, from, to] : processed_) {
    processed.push_back({{"partition", partition}, {"from", from}, {"to", to}});
  }
  return {{"name", plan_.name},
          {"group", plan_.group},
          {"state", state_},
          {"slow", is_slow_.load()},
          {"assigned_ms", assigned_ms_.load()},
          {"exited_ms", exited_ms_.load()},
          {"processed", processed},
          {"problem", problem_}};
}

void OrderConsumer::run(const kafka::ConsumerConfig& reading, const kafka::ProducerConfig& writing,
                        const std::stop_token& stop) {
  kafka::Producer receipts(writing, plan_.receipts,
                           [this](const kafka::ProducerRecord&, const kafka::Delivery& delivery) {
                             if (delivery.error) {
                               report(*delivery.error);
                             }
                           });
  std::string exit_state;
  {
    kafka::Consumer consumer(reading, {.topic = plan_.topic},
                             [this](bool is_assigned, const kafka::PartitionSet&) {
                               if (is_assigned) {
                                 assigned_ms_ = kafka::wall_clock_ms();
                               }
                             });
    exit_state = poll_until_exit(consumer, receipts, stop);
    exited_ms_ = kafka::wall_clock_ms();
    if (exit_state != "killed") {
      consumer.close();
    }
  }
  receipts.flush();
  const std::scoped_lock lock(mutex_);
  state_ = exit_state;
}

const char* OrderConsumer::poll_until_exit(kafka::Consumer& consumer, kafka::Producer& receipts,
                                           const std::stop_token& stop) {
  for (int empty_polls = 0; !stop.stop_requested();) {
    const auto orders = consumer.poll(1);
    if (!orders) {
      report(orders.error());
      return "failed";
    }
    for (const kafka::ConsumedRecord& order : *orders) {
      process(order, receipts);
    }
    if (is_killed_ && (!orders->empty() || ++empty_polls == empty_polls_before_kill)) {
      return "killed";
    }
  }
  return "stopped";
}

void OrderConsumer::process(const kafka::ConsumedRecord& order, kafka::Producer& receipts) {
  std::this_thread::sleep_for(is_slow_ ? slow_processing_time : processing_time);
  const json receipt = {{"group", plan_.group},
                        {"consumer", plan_.name},
                        {"partition", order.partition},
                        {"offset", order.offset}};
  receipts.send({.value = receipt.dump()});
  const std::scoped_lock lock(mutex_);
  for (OffsetRange& range : processed_) {
    if (range.partition == order.partition && range.to == order.offset) {
      ++range.to;
      return;
    }
  }
  processed_.push_back({order.partition, order.offset, order.offset + 1});
}

void OrderConsumer::report(const kafka::ToolError& error) {
  const std::scoped_lock lock(mutex_);
  problem_ = error.message;
}

}  // namespace kraftlab::console
