// Lab 07. Send the lines of $LAB_DATA/orders.txt to `orders`, and write into `ledger` those that are
// stored. This program writes all of them.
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

}  // namespace

int main() {
  std::vector<std::string> sent;
  auto conf = configuration();
  set(*conf, "batch.num.messages", "10");
  set(*conf, "acks", "1");  // TODO 2: which replicas must have the record?
  // TODO 3: only its delivery report says whether an order is stored.
  auto producer = create<RdKafka::Producer>(*conf);
  std::ifstream lines(environment("LAB_DATA") + "/orders.txt");
  if (!lines) {
    Caller().fail("cannot open the input file");
  }
  for (std::string line; std::getline(lines, line);) {
    send(*producer, "orders", line);
    sent.push_back(line);
  }
  check(producer->flush(30000));

  auto plain = configuration();
  set(*plain, "dr_cb", &stop_on_error);
  auto ledger = create<RdKafka::Producer>(*plain);
  for (const std::string& order : sent) {
    send(*ledger, "ledger", order);
  }
  check(ledger->flush(30000));
}
