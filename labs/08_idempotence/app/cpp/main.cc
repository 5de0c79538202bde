// Lab 08. Sends every line of $LAB_DATA/payments.txt to the topic `payments`, in order.
// The broker's answer to one request gets lost, and the client sends that request again.
#include <librdkafka/rdkafkacpp.h>

#include <cstdlib>
#include <fstream>
#include <iostream>
#include <memory>
#include <string>

#include "setup.h"  // configuration(), set(), create(), check(), stop_on_error

namespace {

// Called for each message when the broker has stored it, or the client gives up.
class Reports : public RdKafka::DeliveryReportCb {
 public:
  int failed = 0;

  void dr_cb(RdKafka::Message& message) override {
    if (message.err() != RdKafka::ERR_NO_ERROR) {
      ++failed;
      std::cerr << "not confirmed: " << message.errstr() << "\n";
    }
  }
};

}  // namespace

int main() {
  Reports reports;
  auto conf = configuration();
  set(*conf, "batch.num.messages", "10");  // small batches: a payment does not wait for many others
  // TODO: which setting makes a retry harmless?
  set(*conf, "dr_cb", &reports);
  auto producer = create<RdKafka::Producer>(*conf);

  std::ifstream payments(environment("LAB_DATA") + "/payments.txt");
  if (!payments) {
    Caller().fail("cannot open the input file");
  }
  for (std::string line; std::getline(payments, line);) {
    check(producer->produce("payments", RdKafka::Topic::PARTITION_UA,
                            RdKafka::Producer::RK_MSG_COPY, line.data(), line.size(), nullptr, 0, 0,
                            nullptr, nullptr));
    producer->poll(0);
    while (producer->outq_len() >= 10000) {  // the queue is limited
      producer->poll(100);
    }
  }
  check(producer->flush(30000));
  return reports.failed == 0 ? 0 : 1;
}
