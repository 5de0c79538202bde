// Lab 02. Send the lines of $LAB_DATA/orders.txt to the topic `orders`. Then read the topic `payments`
// as the group `shop`, send the value of each payment to `shipping`, and commit how far you have read.
#include <librdkafka/rdkafkacpp.h>

#include <cstdlib>
#include <fstream>
#include <iostream>
#include <memory>
#include <set>
#include <string>

#include "setup.h"  // configuration(), set(), create(), check(), stop_on_error

namespace {

void send_orders() {
  auto conf = configuration();
  set(*conf, "dr_cb", &stop_on_error);
  auto producer = create<RdKafka::Producer>(*conf);
  std::ifstream orders(environment("LAB_DATA") + "/orders.txt");
  if (!orders) {
    Caller().fail("cannot open the input file");
  }
  for (std::string line; std::getline(orders, line);) {
    // TODO: hand `line` to the producer:
    //   check(producer->produce("orders", RdKafka::Topic::PARTITION_UA, RdKafka::Producer::RK_MSG_COPY,
    //                           line.data(), line.size(), nullptr, 0, 0, nullptr, nullptr));
    while (producer->outq_len() >= 10000) {  // the queue is limited
      producer->poll(100);
    }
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
  //   (payload() and len()) to shipping.
  //   consume() returns a message that you must delete, or the program hangs at its end. Write:
  //   std::unique_ptr<RdKafka::Message> message(consumer->consume(1000));

  // TODO 4: commit, once the payments are stored in shipping.
  consumer->close();
}

}  // namespace

int main() {
  send_orders();
  read_payments();
}
