// Lab 11. A worker: reads SOURCE, and for each record has an effect, a record in SINK.
// The grader kills it often in each mode, and starts it again.
#include <librdkafka/rdkafkacpp.h>

#include <cstdlib>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "setup.h"  // configuration(), set(), create(), check(), stop_on_error

namespace {

// Reads SOURCE as a group and writes effects into SINK.
class Worker {
 public:
  Worker() {
    auto producer = configuration();
    set(*producer, "linger.ms", "0");
    set(*producer, "dr_cb", &stop_on_error);
    producer_ = create<RdKafka::Producer>(*producer);
    know_sink();

    auto consumer = configuration();
    set(*consumer, "group.id", "workers-" + environment("SOURCE"));
    set(*consumer, "group.instance.id", "worker-1");  // a restart gets its partition at once
    set(*consumer, "auto.offset.reset", "earliest");
    set(*consumer, "enable.auto.commit", "false");
    consumer_ = create<RdKafka::KafkaConsumer>(*consumer);
    check(consumer_->subscribe({environment("SOURCE")}));
  }

  ~Worker() { consumer_->close(); }

  // The next message; the caller owns it.
  std::unique_ptr<RdKafka::Message> next() {
    while (true) {
      std::unique_ptr<RdKafka::Message> message(consumer_->consume(1000));
      if (message->err() != RdKafka::ERR__TIMED_OUT) {
        check(message->err());
        return message;
      }
    }
  }

  // The effect: returns when it is stored.
  void act(const RdKafka::Message& message) {
    check(producer_->produce(environment("SINK"), RdKafka::Topic::PARTITION_UA,
                             RdKafka::Producer::RK_MSG_COPY, message.payload(), message.len(),
                             nullptr, 0, 0, nullptr, nullptr));
    check(producer_->flush(30000));
  }

  // Returns when the broker has answered.
  void commit(RdKafka::Message& message) {
    check(consumer_->commitSync(&message));  // commits the message's offset plus one
  }

  // The group's committed position; 0 if it has none.
  int64_t position() {
    std::unique_ptr<RdKafka::TopicPartition> place(
        RdKafka::TopicPartition::create(environment("SOURCE"), 0));
    std::vector<RdKafka::TopicPartition*> places = {place.get()};
    check(consumer_->committed(places, 30000));
    return place->offset() > 0 ? place->offset() : 0;
  }

 private:
  // Looks up the leader of SINK now. Otherwise the first effect waits a second for librdkafka.
  void know_sink() {
    std::string why;
    std::unique_ptr<RdKafka::Topic> sink(
        RdKafka::Topic::create(producer_.get(), environment("SINK"), nullptr, why));
    RdKafka::Metadata* answer = nullptr;
    producer_->metadata(false, sink.get(), &answer, 10000);
    delete answer;
  }

  std::unique_ptr<RdKafka::Producer> producer_;
  std::unique_ptr<RdKafka::KafkaConsumer> consumer_;
};

}  // namespace

int main() {
  const int64_t count = std::stoll(environment("COUNT"));
  const bool at_least_once = environment("MODE") == "at-least-once";
  Worker worker;
  // After a restart the group may be at the end already: then there is nothing to wait for.
  int64_t next = worker.position();
  while (next < count) {
    auto message = worker.next();
    // TODO: MODE says what must not happen: a lost effect, or a repeated one.
    (void)at_least_once;
    worker.commit(*message);
    worker.act(*message);
    next = message->offset() + 1;
  }
}
