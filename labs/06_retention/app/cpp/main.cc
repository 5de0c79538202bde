// Lab 06. Writes the visits and addresses of one day. The rest is yours: the forecast on day 7, and
// the address book on day 9.
#include <librdkafka/rdkafkacpp.h>

#include <cstdlib>
#include <fstream>
#include <iostream>
#include <map>
#include <memory>
#include <optional>
#include <sstream>
#include <string>

#include "setup.h"  // configuration(), set(), create(), check(), stop_on_error

namespace {

std::ifstream file_of(const std::string& topic, const std::string& day) {
  std::ifstream file(environment("LAB_DATA") + "/" + topic + "-" + day + ".txt");
  if (!file) {
    Caller().fail("cannot open the input file");
  }
  return file;
}

int64_t lines_in(const std::string& topic, const std::string& day) {
  int64_t lines = 0;
  std::ifstream file = file_of(topic, day);
  for (std::string line; std::getline(file, line);) {
    ++lines;
  }
  return lines;
}

class Writer {
 public:
  Writer() {
    auto conf = configuration();
    set(*conf, "enable.idempotence", "true");
    set(*conf, "dr_cb", &stop_on_error);
    producer_ = create<RdKafka::Producer>(*conf);
  }
  ~Writer() { check(producer_->flush(30000)); }

  // Without a value the record is a tombstone.
  void send(const std::string& topic, const std::string& key, std::optional<std::string> value) {
    check(producer_->produce(topic, 0, RdKafka::Producer::RK_MSG_COPY,
                             value ? value->data() : nullptr, value ? value->size() : 0, key.data(),
                             key.size(), 0, nullptr));
    while (producer_->outq_len() >= 10000) {  // the queue is limited
      producer_->poll(100);
    }
  }

 private:
  std::unique_ptr<RdKafka::Producer> producer_;
};

void send_day(Writer& writer, const std::string& day) {
  std::ifstream addresses = file_of("addresses", day);
  for (std::string line; std::getline(addresses, line);) {
    std::istringstream words(line);
    std::string event;
    std::string name;
    std::string address;
    words >> event >> name >> std::ws;
    std::getline(words, address);
    // TODO: three events: "moved NAME ADDRESS", "unknown NAME" and "left NAME".
    // Which values do they need?
    writer.send("addresses", name, address);
  }
  std::ifstream visits = file_of("visits", day);
  for (std::string line; std::getline(visits, line);) {
    writer.send("visits", "", line);
  }
}

void send_forecast(Writer& writer) {
  // TODO 4: calculate these two offsets.
  const int64_t start = 0;  // the first offset of visits on day 9
  const int64_t end = 0;    // the offset that the next record of addresses gets on day 9
  writer.send("forecast", "visits", std::to_string(start));
  writer.send("forecast", "addresses", std::to_string(end));
}

// The current address of each customer.
std::map<std::string, std::string> read_addresses() {
  auto conf = configuration();
  set(*conf, "group.id", "book");
  set(*conf, "enable.partition.eof", "true");
  auto consumer = create<RdKafka::KafkaConsumer>(*conf);
  std::unique_ptr<RdKafka::TopicPartition> begin(
      RdKafka::TopicPartition::create("addresses", 0, RdKafka::Topic::OFFSET_BEGINNING));
  check(consumer->assign({begin.get()}));  // reads this partition without joining a group
  std::map<std::string, std::string> book;
  while (true) {
    std::unique_ptr<RdKafka::Message> message(consumer->consume(1000));
    if (message->err() == RdKafka::ERR__PARTITION_EOF) {  // the end of the partition
      consumer->close();
      return book;
    }
    if (message->err() == RdKafka::ERR__TIMED_OUT) {
      continue;
    }
    check(message->err());
    // TODO 5: what does this record say about its customer?
  }
}

}  // namespace

int main() {
  const std::string day = environment("DAY");
  Writer writer;
  if (day == "9") {
    for (const auto& [name, address] : read_addresses()) {
      writer.send("book", name, address);
    }
    return 0;
  }
  send_day(writer, day);
  if (day == "7") {
    send_forecast(writer);
  }
}
