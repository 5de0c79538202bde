// Lab 28. An offset is committed after the broker has confirmed its copy.
#include <string>

#include "setup.h"  // configuration(), set(), create(), check(), stop_on_error

std::string topic_of(const std::string& value) {
  const std::string kind = value.substr(0, value.find(' '));
  const bool has_number =
      value.size() > kind.size() + 1 &&
      value.find_first_not_of("0123456789", kind.size() + 1) == std::string::npos;
  return has_number && (kind == "click" || kind == "purchase") ? kind + "s" : "dead-letters";
}

int main() {
  auto writing = configuration();
  set(*writing, "dr_cb", &stop_on_error);
  auto producer = create<RdKafka::Producer>(*writing);
  auto reading = configuration();
  set(*reading, "group.id", "router");
  set(*reading, "auto.offset.reset", "earliest");
  set(*reading, "enable.auto.commit", "false");
  auto consumer = create<RdKafka::KafkaConsumer>(*reading);
  check(consumer->subscribe({"events"}));
  while (true) {  // an error ends the program, and its next start continues at the last commit
    const std::unique_ptr<RdKafka::Message> event(consumer->consume(-1));
    check(event->err());
    const auto* bytes = static_cast<const char*>(event->payload());
    check(producer->produce(topic_of({bytes, bytes + event->len()}), RdKafka::Topic::PARTITION_UA,
                            RdKafka::Producer::RK_MSG_COPY, event->payload(), event->len(),
                            event->key_pointer(), event->key_len(), 0, nullptr));
    check(producer->flush(-1));
    check(consumer->commitSync(event.get()));
  }
}
