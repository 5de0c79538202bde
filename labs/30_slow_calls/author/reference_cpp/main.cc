// Lab 30. A worker: reads orders, charges each at a slow bank, and writes the receipts to paid.
#include <librdkafka/rdkafkacpp.h>

#include <algorithm>
#include <atomic>
#include <csignal>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "setup.h"  // configuration(), set(), create(), check()

namespace {

constexpr size_t orders_max = 500;

// A record that the worker has read but not yet committed.
struct Order {
  std::string key;
  std::string value;
  int32_t partition = 0;
  int64_t offset = 0;
  std::optional<int64_t> call = {};  // the number of the order's call, once it has begun
  bool is_paid = false;              // whether the receipt is stored in paid
};
using Orders = std::deque<Order>;  // oldest first
using Consumer = std::unique_ptr<RdKafka::KafkaConsumer>;

Consumer new_consumer(const std::string& group) {
  const auto conf = configuration();
  set(*conf, "client.id", environment("CLIENT_ID"));
  set(*conf, "group.id", group);
  set(*conf, "auto.offset.reset", "earliest");
  set(*conf, "enable.auto.commit", false);
  return create<RdKafka::KafkaConsumer>(*conf);
}

// Waits up to 50 ms, and returns up to 100 messages.
std::vector<std::unique_ptr<RdKafka::Message>> poll(const Consumer& consumer) {
  std::vector<std::unique_ptr<RdKafka::Message>> messages;
  while (messages.size() < 100) {
    std::unique_ptr<RdKafka::Message> message(consumer->consume(messages.empty() ? 50 : 0));
    if (message->err() == RdKafka::ERR__TIMED_OUT) {
      break;
    }
    check(message->err());
    messages.push_back(std::move(message));
  }
  return messages;
}

std::string key_of(const RdKafka::Message& message) {
  return message.key() != nullptr ? *message.key() : "";
}

std::string value_of(const RdKafka::Message& message) {
  return {static_cast<const char*>(message.payload()), message.len()};
}

class Writer : RdKafka::DeliveryReportCb {
 public:
  // Looks up the topic now. Otherwise the first write can wait a second for librdkafka.
  explicit Writer(const std::string& topic) {
    const auto conf = configuration();
    set(*conf, "client.id", environment("CLIENT_ID"));
    set(*conf, "linger.ms", 0);
    set(*conf, "enable.idempotence", true);
    set(*conf, "dr_cb", static_cast<RdKafka::DeliveryReportCb*>(this));
    producer_ = create<RdKafka::Producer>(*conf);
    std::string why;
    topic_.reset(RdKafka::Topic::create(producer_.get(), topic, nullptr, why));
    if (topic_ == nullptr) {
      Caller().fail(why);
    }
    RdKafka::Metadata* metadata = nullptr;
    check(producer_->metadata(false, topic_.get(), &metadata, 60000));
    delete metadata;
  }

  // Returns the record's offset when it is stored.
  int64_t write(const std::string& key, std::string value) {
    check(producer_->produce(topic_.get(), RdKafka::Topic::PARTITION_UA,
                             RdKafka::Producer::RK_MSG_COPY, value.data(), value.size(), &key,
                             nullptr));
    check(producer_->flush(-1));
    return offset_;
  }

 private:
  void dr_cb(RdKafka::Message& message) override {
    check(message.err());
    offset_ = message.offset();
  }

  std::unique_ptr<RdKafka::Producer> producer_;
  std::unique_ptr<RdKafka::Topic> topic_;
  int64_t offset_ = -1;
};

// The bank's client. It can have many open calls. You do not have to change it.
class Bank {
 public:
  Bank() {
    const std::unique_ptr<RdKafka::TopicPartition> start(
        RdKafka::TopicPartition::create("answers", 0, 0));
    check(answers_->assign({start.get()}));
  }

  // Begins a call, and returns its number. It does not wait for the answer.
  int64_t begin(const std::string& order) { return charges_.write("", order); }

  // Waits up to 50 ms. Returns the receipts that have arrived, by the numbers of their calls.
  std::map<int64_t, std::string> answers() {
    std::map<int64_t, std::string> receipts;
    for (const auto& answer : poll(answers_)) {
      receipts[std::stoll(key_of(*answer))] = value_of(*answer);
    }
    return receipts;
  }

 private:
  Consumer answers_ = new_consumer("unused");
  Writer charges_{"charges"};
};

// Commits the offset after the order. Returns when the broker has answered.
void commit(const Consumer& consumer, const Order& order) {
  const std::unique_ptr<RdKafka::TopicPartition> place(
      RdKafka::TopicPartition::create("orders", order.partition, order.offset + 1));
  std::vector<RdKafka::TopicPartition*> places = {place.get()};
  check(consumer->commitSync(places));
}

// Polls for new orders. A paused consumer gets none, but stays in its group.
void take_orders(Orders& orders, const Consumer& consumer) {
  static bool is_paused = false;
  if (const bool is_full = orders.size() >= orders_max; is_full || is_paused) {
    std::vector<RdKafka::TopicPartition*> partitions;
    check(consumer->assignment(partitions));
    check(is_full ? consumer->pause(partitions) : consumer->resume(partitions));
    RdKafka::TopicPartition::destroy(partitions);
    is_paused = is_full;
  }
  for (const auto& message : poll(consumer)) {
    orders.push_back(
        {key_of(*message), value_of(*message), message->partition(), message->offset()});
  }
}

void begin_calls(Orders& orders, Bank& bank, int calls_max) {
  auto open_calls = std::ranges::count_if(
      orders, [](const Order& order) { return order.call && !order.is_paid; });
  std::set<std::string> customers;  // those with an earlier unpaid order
  for (Order& order : orders) {
    const bool is_next = !order.is_paid && customers.insert(order.key).second;
    if (is_next && !order.call && open_calls < calls_max) {
      order.call = bank.begin(order.value);
      ++open_calls;
    }
  }
}

void finish_calls(Orders& orders, Bank& bank, Writer& paid) {
  const auto receipts = bank.answers();
  for (Order& order : orders) {
    if (order.call && receipts.contains(*order.call)) {
      paid.write(order.key, receipts.at(*order.call));
      order.is_paid = true;
    }
  }
}

void commit_orders(Orders& orders, const Consumer& consumer) {
  while (!orders.empty() && orders.front().is_paid) {
    commit(consumer, orders.front());
    orders.pop_front();
  }
}

}  // namespace

int main() {
  const int calls_max = std::stoi(environment("CALLS"));
  Bank bank;
  Writer paid("paid");
  Orders orders;
  const auto consumer = new_consumer(environment("GROUP"));
  check(consumer->subscribe({"orders"}));
  static std::atomic<bool> stopping;
  std::signal(SIGTERM, [](int) { stopping = true; });
  while (!orders.empty() || !stopping) {
    if (!stopping) {
      take_orders(orders, consumer);
    }
    begin_calls(orders, bank, calls_max);
    finish_calls(orders, bank, paid);
    commit_orders(orders, consumer);
  }
  check(consumer->close());
}
