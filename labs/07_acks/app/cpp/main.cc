// Lab 07. Send the lines of $LAB_DATA/orders.txt to `orders`, and write into `ledger` those that
// are stored. This program writes all of them.
#include <librdkafka/rdkafkacpp.h>

#include <cstdlib>
#include <fstream>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "setup.h"  // configuration(), set(), create(), check(), stop_on_error

namespace {

void send(RdKafka::Producer& producer, const std::string& topic, std::string line) {
  check(producer.produce(topic, RdKafka::Topic::PARTITION_UA, RdKafka::Producer::RK_MSG_COPY,
                         line.data(), line.size(), nullptr, 0, 0, nullptr, nullptr));
  while (producer.outq_len() >= 10000) {  // the queue is limited
    producer.poll(100);
  }
}

// TODO: librdkafka calls a DeliveryReportCb for each message when the result is known:
//   class Reports : public RdKafka::DeliveryReportCb {
//     void dr_cb(RdKafka::Message& message) override { ... message.err(), message.payload() ... }
//   };
// and a Conf takes it: set(*conf, "dr_cb", &reports).

}  // namespace

int main() {
  auto conf = configuration();
  set(*conf, "batch.num.messages", "10");
  set(*conf, "acks", "1");  // TODO: which replicas must have the record?
  auto orders = create<RdKafka::Producer>(*conf);
  std::vector<std::string> sent;
  std::ifstream lines(environment("LAB_DATA") + "/orders.txt");
  if (!lines) {
    Caller().fail("cannot open the input file");
  }
  for (std::string line; std::getline(lines, line);) {
    send(*orders, "orders", line);
    sent.push_back(line);
  }
  check(orders->flush(30000));

  auto plain = configuration();
  set(*plain, "dr_cb", &stop_on_error);
  auto ledger = create<RdKafka::Producer>(*plain);
  for (const std::string& order : sent) {
    send(*ledger, "ledger", order);
  }
  check(ledger->flush(30000));
}
