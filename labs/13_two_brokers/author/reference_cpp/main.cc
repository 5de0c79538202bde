// Lab 13. Sends every line of $LAB_DATA/$STEP.txt to the topic `payments`, which two brokers shall
// keep so well that one of them may die.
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

}  // namespace

int main() {
  std::unique_ptr<RdKafka::Conf> conf(RdKafka::Conf::create(RdKafka::Conf::CONF_GLOBAL));
  set(*conf, "bootstrap.servers", environment("BOOTSTRAP"));  // both brokers
  set(*conf, "client.id", environment("CLIENT_ID"));
  set(*conf, "acks", "all");
  set(*conf, "message.timeout.ms", "60000");
  set(*conf, "message.send.max.retries", "10000");
  set(*conf, "dr_cb", &stop_on_error);
  auto producer = create<RdKafka::Producer>(*conf);
  std::ifstream payments(environment("LAB_DATA") + "/" + environment("STEP") + ".txt");
  for (std::string line; std::getline(payments, line);) {
    check(producer->produce("payments", RdKafka::Topic::PARTITION_UA,
                            RdKafka::Producer::RK_MSG_COPY, line.data(), line.size(), nullptr, 0, 0,
                            nullptr, nullptr));
    while (producer->outq_len() >= 10000) {  // the queue is limited
      producer->poll(100);
    }
  }
  check(producer->flush(60000));
}
