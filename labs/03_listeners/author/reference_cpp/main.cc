// Lab 03. Sends every line of $LAB_DATA/$PLACE.txt to the topic `orders`. It is started twice at
// the same time: once inside the container network and once outside. The program is right; what it
// is told about the network may not be.
#include <librdkafka/rdkafkacpp.h>

#include <algorithm>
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
  const std::string place = environment("PLACE");  // "inside" or "outside"
  std::unique_ptr<RdKafka::Conf> conf(RdKafka::Conf::create(RdKafka::Conf::CONF_GLOBAL));
  set(*conf, "client.id", environment("CLIENT_ID"));
  std::ifstream properties(place + ".properties");
  for (std::string line; std::getline(properties, line);) {
    // The settings are ASCII. An editor on Windows may add a byte order mark, CR, or UTF-16's NULs.
    const auto is_added = [](char c) { return c < ' ' || c > '~'; };
    line.erase(std::remove_if(line.begin(), line.end(), is_added), line.end());
    if (const size_t mark = line.find('='); mark != std::string::npos && line[0] != '#') {
      set(*conf, line.substr(0, mark), line.substr(mark + 1));
    }
  }
  set(*conf, "dr_cb", &stop_on_error);
  auto producer = create<RdKafka::Producer>(*conf);
  std::ifstream orders(environment("LAB_DATA") + "/" + place + ".txt");
  for (std::string line; std::getline(orders, line);) {
    check(producer->produce("orders", RdKafka::Topic::PARTITION_UA, RdKafka::Producer::RK_MSG_COPY,
                            line.data(), line.size(), nullptr, 0, 0, nullptr, nullptr));
    while (producer->outq_len() >= 10000) {  // the queue is limited
      producer->poll(100);
    }
  }
  check(producer->flush(15000));
}
