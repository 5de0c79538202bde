// librdkafka: send, flush, hand on everything up to the end of the partition, commit.
#include <librdkafka/rdkafkacpp.h>

#include <cstdlib>
#include <fstream>
#include <iostream>
#include <memory>
#include <string>

namespace {

std::string environment(const char* name) {
  const char* value = std::getenv(name);
  return value != nullptr ? value : "";
}

void set(RdKafka::Conf& conf, const std::string& name, const auto& value) {
  std::string why;
  if (conf.set(name, value, why) != RdKafka::Conf::CONF_OK) {
    std::cerr << why << "\n";
    std::exit(1);
  }
}

void check(RdKafka::ErrorCode error) {
  if (error != RdKafka::ERR_NO_ERROR) {
    std::cerr << RdKafka::err2str(error) << "\n";
    std::_Exit(1);
  }
}

// flush() only waits. The delivery report says whether the broker confirmed a record.
struct StopOnError : RdKafka::DeliveryReportCb {
  void dr_cb(RdKafka::Message& message) override { check(message.err()); }
} stop_on_error;

template <class Client>
std::unique_ptr<Client> create(RdKafka::Conf& conf) {
  std::string why;
  std::unique_ptr<Client> client(Client::create(&conf, why));
  if (!client) {
    std::cerr << why << "\n";
    std::exit(1);
  }
  return client;
}

std::unique_ptr<RdKafka::Conf> configuration() {
  std::unique_ptr<RdKafka::Conf> conf(RdKafka::Conf::create(RdKafka::Conf::CONF_GLOBAL));
  set(*conf, "bootstrap.servers", environment("BOOTSTRAP"));
  return conf;
}

void send_orders() {
  auto conf = configuration();
  set(*conf, "dr_cb", &stop_on_error);
  auto producer = create<RdKafka::Producer>(*conf);
  std::ifstream orders(environment("LAB_DATA") + "/orders.txt");
  for (std::string line; std::getline(orders, line);) {
    check(producer->produce("orders", RdKafka::Topic::PARTITION_UA, RdKafka::Producer::RK_MSG_COPY,
                            line.data(), line.size(), nullptr, 0, 0, nullptr, nullptr));
    while (producer->outq_len() >= 10000) {  // the queue is limited
      producer->poll(100);
    }
  }
  check(producer->flush(30000));
}

void read_payments() {
  auto plain = configuration();
  set(*plain, "dr_cb", &stop_on_error);
  auto producer = create<RdKafka::Producer>(*plain);
  auto conf = configuration();
  set(*conf, "group.id", "shop");
  set(*conf, "auto.offset.reset", "earliest");
  set(*conf, "enable.auto.commit", "false");
  set(*conf, "enable.partition.eof", "true");
  auto consumer = create<RdKafka::KafkaConsumer>(*conf);
  check(consumer->subscribe({"payments"}));
  for (bool at_end = false; !at_end;) {
    std::unique_ptr<RdKafka::Message> message(consumer->consume(1000));
    if (message->err() == RdKafka::ERR__PARTITION_EOF) {
      at_end = true;
    } else if (message->err() != RdKafka::ERR__TIMED_OUT) {
      check(message->err());
      check(producer->produce("shipping", RdKafka::Topic::PARTITION_UA,
                              RdKafka::Producer::RK_MSG_COPY, message->payload(), message->len(),
                              nullptr, 0, 0, nullptr, nullptr));
      while (producer->outq_len() >= 10000) {  // the queue is limited
        producer->poll(100);
      }
    }
  }
  check(producer->flush(30000));
  check(consumer->commitSync());  // for each partition, the offset after the last message
  consumer->close();
}

}  // namespace

int main() {
  send_orders();
  read_payments();
}
