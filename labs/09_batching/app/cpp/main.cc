// Lab 09. A sensor: one line of $LAB_DATA/readings.txt every GAP_MS milliseconds.
#include <librdkafka/rdkafkacpp.h>

#include <chrono>
#include <cstdlib>
#include <fstream>
#include <iostream>
#include <memory>
#include <string>
#include <thread>

#include "setup.h"  // configuration(), set(), create(), check(), stop_on_error

int main() {
  auto conf = configuration();
  // TODO: how long may a reading wait for others, and who compresses?
  set(*conf, "dr_cb", &stop_on_error);
  auto producer = create<RdKafka::Producer>(*conf);

  const auto gap = std::chrono::milliseconds(std::stoi(environment("GAP_MS")));
  std::ifstream readings(environment("LAB_DATA") + "/readings.txt");
  if (!readings) {
    Caller().fail("cannot open the input file");
  }
  for (std::string line; std::getline(readings, line); std::this_thread::sleep_for(gap)) {
    check(producer->produce("readings", RdKafka::Topic::PARTITION_UA,
                            RdKafka::Producer::RK_MSG_COPY, line.data(), line.size(), nullptr, 0, 0,
                            nullptr, nullptr));
    producer->poll(0);              // handles delivery reports, which frees the queue
    check(producer->flush(30000));  // "so that it is sent at once"
  }
  check(producer->flush(30000));
}
