// A batch waits a quarter of a second for company, and is compressed as one piece.
#include <librdkafka/rdkafkacpp.h>

#include <chrono>
#include <cstdlib>
#include <fstream>
#include <iostream>
#include <memory>
#include <string>
#include <thread>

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

// Asks who leads the topic. Otherwise the first reading may wait a second for librdkafka's timer.
void know_topic(RdKafka::Producer& producer) {
  std::string why;
  std::unique_ptr<RdKafka::Topic> topic(
      RdKafka::Topic::create(&producer, "readings", nullptr, why));
  RdKafka::Metadata* answer = nullptr;
  producer.metadata(false, topic.get(), &answer, 10000);
  delete answer;
}

}  // namespace

int main() {
  std::unique_ptr<RdKafka::Conf> conf(RdKafka::Conf::create(RdKafka::Conf::CONF_GLOBAL));
  set(*conf, "bootstrap.servers", environment("BOOTSTRAP"));
  set(*conf, "linger.ms", "250");
  set(*conf, "compression.type", "lz4");
  set(*conf, "dr_cb", &stop_on_error);
  auto producer = create<RdKafka::Producer>(*conf);
  know_topic(*producer);

  const auto gap = std::chrono::milliseconds(std::stoi(environment("GAP_MS")));
  std::ifstream readings(environment("LAB_DATA") + "/readings.txt");
  for (std::string line; std::getline(readings, line); std::this_thread::sleep_for(gap)) {
    check(producer->produce("readings", RdKafka::Topic::PARTITION_UA,
                            RdKafka::Producer::RK_MSG_COPY, line.data(), line.size(), nullptr, 0, 0,
                            nullptr, nullptr));
    while (producer->outq_len() >= 10000) {  // the queue is limited
      producer->poll(100);
    }
  }
  check(producer->flush(30000));
}
