// Keys, and the hash that Java producers use.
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

// A line of orders.txt: CUSTOMER<TAB>ORDER.
struct Order {
  std::string customer;
  std::string text;
};

std::vector<Order> read_orders() {
  std::vector<Order> orders;
  std::ifstream lines(environment("LAB_DATA") + "/orders.txt");
  for (std::string line; std::getline(lines, line);) {
    const size_t tab = line.find('\t');
    orders.push_back({line.substr(0, tab), line.substr(tab + 1)});
  }
  return orders;
}

struct Receipt {
  std::string customer;
  std::string place;
};

// Writes down where each order stands.
class Reports : public RdKafka::DeliveryReportCb {
 public:
  std::vector<Receipt> receipts;

  void dr_cb(RdKafka::Message& message) override {
    check(message.err());
    receipts.push_back(
        {message.key() != nullptr ? *message.key() : "",
         std::to_string(message.partition()) + "/" + std::to_string(message.offset())});
  }
};

void send(RdKafka::Producer& producer, const std::string& topic, int32_t partition,
          const std::string& key, std::string value) {
  check(producer.produce(topic, partition, RdKafka::Producer::RK_MSG_COPY, value.data(),
                         value.size(), key.empty() ? nullptr : key.data(), key.size(), 0, nullptr,
                         nullptr));
  while (producer.outq_len() >= 10000) {  // the queue is limited
    producer.poll(100);
  }
}

}  // namespace

int main() {
  Reports reports;
  auto conf = configuration();
  set(*conf, "partitioner", "murmur2_random");
  set(*conf, "dr_cb", &reports);
  auto producer = create<RdKafka::Producer>(*conf);
  for (const Order& order : read_orders()) {
    send(*producer, "orders", RdKafka::Topic::PARTITION_UA, order.customer, order.text);
  }
  check(producer->flush(30000));

  auto plain = configuration();
  set(*plain, "dr_cb", &stop_on_error);
  auto desk = create<RdKafka::Producer>(*plain);
  for (const Receipt& receipt : reports.receipts) {
    send(*desk, "receipts", RdKafka::Topic::PARTITION_UA, receipt.customer, receipt.place);
  }
  check(desk->flush(30000));
}
