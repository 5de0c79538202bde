// Lab 17. The billing service, as it is in production: for each record of usage it writes the
// customer's total to bills.
#include <librdkafka/rdkafkacpp.h>

#include <cstdlib>
#include <iostream>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "setup.h"  // configuration(), set(), create(), check(), stop_on_error

namespace {

std::unique_ptr<RdKafka::Conf> named_configuration() {
  auto conf = configuration();
  set(*conf, "client.id", "billing");
  return conf;
}

std::unique_ptr<RdKafka::KafkaConsumer> make_consumer(int fetch_wait_ms = 500) {
  auto conf = named_configuration();
  set(*conf, "group.id", environment("GROUP"));
  set(*conf, "auto.offset.reset", "earliest");
  set(*conf, "enable.auto.commit", "false");
  set(*conf, "fetch.wait.max.ms", std::to_string(fetch_wait_ms));
  return create<RdKafka::KafkaConsumer>(*conf);
}

// A record may have no key.
std::string key_of(const RdKafka::Message& record) {
  return record.key() != nullptr ? *record.key() : "";
}

// "used 7 MB" gives 7. Returns nullopt if there is no number.
std::optional<long> megabytes_in(const RdKafka::Message& message) {
  const std::string text(static_cast<const char*>(message.payload()), message.len());
  if (!text.starts_with("used ")) {
    return std::nullopt;
  }
  const char* number = text.c_str() + std::string("used ").size();
  char* end = nullptr;
  const long megabytes = std::strtol(number, &end, 10);
  return end == number ? std::nullopt : std::optional(megabytes);
}

class Billing {
 public:
  Billing() {
    auto producer = named_configuration();
    set(*producer, "linger.ms", "0");
    set(*producer, "dr_cb", &stop_on_error);
    producer_ = create<RdKafka::Producer>(*producer);
    check(consumer_->subscribe({"usage"}));
  }

  void handle_next() {
    std::unique_ptr<RdKafka::Message> message(consumer_->consume(1000));
    if (message->err() == RdKafka::ERR__TIMED_OUT) {
      return;
    }
    check(message->err());
    const std::string customer = key_of(*message);
    std::optional<long> total = total_until(*message);
    while (!total) {
      total = total_until(*message);
    }
    write("bills", customer, customer + ": " + std::to_string(*total) + " MB");
    check(consumer_->commitSync(message.get()));
  }

 private:
  // The total of the message's customer, this message included.
  std::optional<long> total_until(const RdKafka::Message& until) {
    std::unique_ptr<RdKafka::TopicPartition> start(
        RdKafka::TopicPartition::create(until.topic_name(), until.partition(), 0));
    check(history_->assign({start.get()}));
    long total = 0;
    while (true) {
      std::unique_ptr<RdKafka::Message> message(history_->consume(1000));
      if (message->err() == RdKafka::ERR__TIMED_OUT) {
        continue;
      }
      check(message->err());
      const bool is_last = message->offset() == until.offset();
      if (key_of(*message) == key_of(until)) {
        const std::optional<long> megabytes = megabytes_in(*message);
        if (!megabytes && is_last) {
          return std::nullopt;
        }
        total += megabytes.value_or(0);
      }
      if (is_last) {
        return total;
      }
    }
  }

  void write(const std::string& topic, const std::string& key, std::string value) {
    check(producer_->produce(topic, RdKafka::Topic::PARTITION_UA, RdKafka::Producer::RK_MSG_COPY,
                             value.data(), value.size(), key.data(), key.size(), 0, nullptr,
                             nullptr));
    check(producer_->flush(30000));
  }

  std::unique_ptr<RdKafka::Producer> producer_;
  std::unique_ptr<RdKafka::KafkaConsumer> consumer_ = make_consumer();
  std::unique_ptr<RdKafka::KafkaConsumer> history_ = make_consumer(30);
};

}  // namespace

int main() {
  Billing billing;
  while (true) {  // the grader stops the program
    billing.handle_next();
  }
}
