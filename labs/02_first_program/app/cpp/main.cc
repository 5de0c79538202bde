// Lab 02. Send the lines of $LAB_DATA/orders.txt to the topic `orders`. Then read the topic `payments`
// as the group `shop`, send the value of each payment to `shipping`, and commit how far you have read.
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

// flush() only waits. Whether a record is stored, its delivery report says.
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
    // TODO: hand `line` to the producer:
    //   check(producer->produce("orders", RdKafka::Topic::PARTITION_UA, RdKafka::Producer::RK_MSG_COPY,
    //                           line.data(), line.size(), nullptr, 0, 0, nullptr, nullptr));
  }
  // TODO: what has to happen before this function may return?
}

void read_payments() {
  auto plain = configuration();
  set(*plain, "dr_cb", &stop_on_error);
  auto producer = create<RdKafka::Producer>(*plain);
  auto conf = configuration();
  set(*conf, "group.id", "shop");
  set(*conf, "enable.auto.commit", "false");
  set(*conf, "enable.partition.eof", "true");  // consume() says when a partition's end is reached
  // TODO: where does a group start that has never read anything?
  auto consumer = create<RdKafka::KafkaConsumer>(*conf);
  // TODO: subscribe to payments, and consume until ERR__PARTITION_EOF. Send each message's value
  //   (payload() and len()) to shipping. Then commit.
  consumer->close();
}

}  // namespace

int main() {
  send_orders();
  read_payments();
}
