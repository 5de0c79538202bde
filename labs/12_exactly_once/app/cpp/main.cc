// Lab 12. Reads SOURCE and writes one record to SINK for each record that it reads.
// The producer is idempotent. Is that exactly-once?
#include <librdkafka/rdkafkacpp.h>

#include <cstdlib>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "setup.h"  // configuration(), set(), create(), check(), stop_on_error

namespace {

class Worker {
 public:
  Worker() {
    auto conf = configuration();
    set(*conf, "linger.ms", "0");
    set(*conf, "enable.idempotence", "true");
    set(*conf, "dr_cb", &stop_on_error);
    producer_ = create<RdKafka::Producer>(*conf);
    // TODO 2: prepare the transactions once, here. Each output needs a transaction.

    auto consumer = configuration();
    set(*consumer, "group.id", environment("WORKER"));
    set(*consumer, "group.instance.id", environment("WORKER"));  // a restart takes over at once
    set(*consumer, "auto.offset.reset", "earliest");
    set(*consumer, "enable.auto.commit", "false");
    // TODO 4: which records may this consumer get?
    set(*consumer, "isolation.level", "read_uncommitted");
    consumer_ = create<RdKafka::KafkaConsumer>(*consumer);
    check(consumer_->subscribe({environment("SOURCE")}));
  }

  // The next record of SOURCE, or nullptr if there is none yet.
  std::unique_ptr<RdKafka::Message> next() {
    std::unique_ptr<RdKafka::Message> message(consumer_->consume(1000));
    if (message->err() == RdKafka::ERR__TIMED_OUT) {
      return nullptr;
    }
    check(message->err());
    return message;
  }

  void handle(RdKafka::Message& message) {
    const std::string input(static_cast<const char*>(message.payload()), message.len());
    std::string output = environment("WORKER") + ": " + input;
    check(producer_->produce(environment("SINK"), RdKafka::Topic::PARTITION_UA,
                             RdKafka::Producer::RK_MSG_COPY, output.data(), output.size(), nullptr,
                             0, 0, nullptr, nullptr));
    // TODO 3: add the offset to the transaction here, before its commit.
    check(producer_->flush(30000));
    check(consumer_->commitSync(&message));
  }

 private:
  std::unique_ptr<RdKafka::Producer> producer_;
  std::unique_ptr<RdKafka::KafkaConsumer> consumer_;
};

}  // namespace

int main() {
  Worker worker;
  while (true) {  // the grader stops the program
    if (auto message = worker.next()) {
      worker.handle(*message);
    }
  }
}
