// The ledger is written from the delivery reports.
#include <librdkafka/rdkafkacpp.h>

#include <cstdlib>
#include <fstream>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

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

// Called for each order when its fate is known.
class Reports : public RdKafka::DeliveryReportCb {
 public:
  std::vector<std::string> stored;

  void dr_cb(RdKafka::Message& message) override {
    if (message.err() == RdKafka::ERR_NO_ERROR) {
      stored.emplace_back(static_cast<const char*>(message.payload()), message.len());
    } else {
      std::cerr << "not confirmed: " << message.errstr() << "\n";
    }
  }
};

void send(RdKafka::Producer& producer, const std::string& topic, std::string line) {
  check(producer.produce(topic, RdKafka::Topic::PARTITION_UA, RdKafka::Producer::RK_MSG_COPY,
                         line.data(), line.size(), nullptr, 0, 0, nullptr, nullptr));
  while (producer.outq_len() >= 10000) {  // the queue is limited
    producer.poll(100);
  }
}

}  // namespace

int main() {
  Reports reports;
  auto conf = configuration();
  set(*conf, "batch.num.messages", "10");
  set(*conf, "acks", "all");
  set(*conf, "dr_cb", &reports);
  auto orders = create<RdKafka::Producer>(*conf);
  std::ifstream lines(environment("LAB_DATA") + "/orders.txt");
  for (std::string line; std::getline(lines, line);) {
    send(*orders, "orders", line);
  }
  check(orders->flush(30000));

  auto plain = configuration();
  set(*plain, "dr_cb", &stop_on_error);
  auto ledger = create<RdKafka::Producer>(*plain);
  for (const std::string& order : reports.stored) {
    send(*ledger, "ledger", order);
  }
  check(ledger->flush(30000));
}
