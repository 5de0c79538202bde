// Lab 27. An idempotent producer waits for all in-sync replicas, and its retries keep the order.
#include <fstream>
#include <string>

#include "setup.h"  // configuration(), set(), create(), check(), stop_on_error

int main() {
  auto settings = configuration();
  set(*settings, "enable.idempotence", "true");
  set(*settings, "dr_cb", &stop_on_error);
  auto producer = create<RdKafka::Producer>(*settings);
  std::ifstream file(environment("LAB_DATA") + "/input-" + environment("STAGE") + ".txt");
  for (std::string meter, reading; std::getline(file, meter, ',') && std::getline(file, reading);) {
    check(producer->produce("readings", RdKafka::Topic::PARTITION_UA,
                            RdKafka::Producer::RK_MSG_COPY, reading.data(), reading.size(),
                            meter.data(), meter.size(), 0, nullptr));
    producer->poll(0);
    while (producer->outq_len() >= 10000) {  // the queue is limited
      producer->poll(100);
    }
  }
  check(producer->flush(-1));
  if (!file.eof()) {
    Caller().fail("the input file cannot be read");
  }
}
