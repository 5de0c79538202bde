// Lab 10. A packer: reads parcels, packs each (which takes as long as it says), and writes it into
// `packed`. Three of these run at the same time, and should share the work.
#include <librdkafka/rdkafkacpp.h>

#include <chrono>
#include <csignal>
#include <cstdlib>
#include <iostream>
#include <memory>
#include <string>
#include <thread>

#include "setup.h"  // configuration(), set(), create(), check(), stop_on_error

namespace {

volatile std::sig_atomic_t stopping = 0;

std::unique_ptr<RdKafka::Conf> named_configuration() {
  auto conf = configuration();
  set(*conf, "client.id", environment("CLIENT_ID"));  // packer-1, packer-2, packer-3
  return conf;
}

std::unique_ptr<RdKafka::KafkaConsumer> make_consumer() {
  auto conf = named_configuration();
  // TODO: who gets which parcels?
  set(*conf, "group.id", environment("CLIENT_ID"));
  set(*conf, "session.timeout.ms", "3000");  // how long it takes to notice a dead packer
  set(*conf, "heartbeat.interval.ms", "250");
  set(*conf, "max.poll.interval.ms", "3000");
  set(*conf, "auto.offset.reset", "earliest");
  set(*conf, "enable.auto.commit", "false");
  auto consumer = create<RdKafka::KafkaConsumer>(*conf);
  check(consumer->subscribe({"parcels"}));
  return consumer;
}

// "parcel xyz takes 20 ms": the work itself.
void pack(const std::string& parcel) {
  const size_t takes = parcel.find(" takes ");
  if (takes != std::string::npos) {
    std::this_thread::sleep_for(std::chrono::milliseconds(std::stoi(parcel.substr(takes + 7))));
  }
}

}  // namespace

int main() {
  std::signal(SIGTERM, [](int) { stopping = 1; });
  auto conf = named_configuration();
  set(*conf, "linger.ms", "0");  // send each record at once, and do not wait for more
  set(*conf, "dr_cb", &stop_on_error);
  auto producer = create<RdKafka::Producer>(*conf);
  auto consumer = make_consumer();
  while (stopping == 0) {
    std::unique_ptr<RdKafka::Message> message(consumer->consume(100));
    if (message->err() != RdKafka::ERR_NO_ERROR) {
      if (message->err() != RdKafka::ERR__TIMED_OUT) {
        std::cerr << message->errstr() << "\n";
      }
      continue;
    }
    const std::string parcel(static_cast<const char*>(message->payload()), message->len());
    pack(parcel);
    check(producer->produce("packed", RdKafka::Topic::PARTITION_UA, RdKafka::Producer::RK_MSG_COPY,
                            const_cast<char*>(parcel.data()), parcel.size(), nullptr, 0, 0, nullptr,
                            nullptr));
    check(producer->flush(30000));
    if (const auto refused =
            consumer->commitSync(message.get())) {  // the group rebalances: the parcel comes again
      std::cerr << RdKafka::err2str(refused) << "\n";
    }
  }
  consumer->close();
}
