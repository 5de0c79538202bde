// Lab 29. The output is also the state. Each balance and its transfer's offset are one transaction.
#include <map>
#include <sstream>
#include <string>
#include <vector>

#include "setup.h"  // configuration(), set(), create(), check(), stop_on_error

using Sums = std::map<std::string, int64_t>;

Sums read_all(const std::string& topic);
std::unique_ptr<RdKafka::KafkaConsumer> new_consumer(bool reports_end);
void look_up_topics(RdKafka::Handle& client);

// A record may have no key.
std::string key_of(const RdKafka::Message& record) {
  return record.key() != nullptr ? *record.key() : "";
}

int64_t number_in(const RdKafka::Message& record) {
  std::istringstream value(std::string(static_cast<const char*>(record.payload()), record.len()));
  int64_t number = 0;
  if (!(value >> number)) {
    Caller().fail("no number at offset " + std::to_string(record.offset()));
  }
  return number;
}

int main() {
  auto conf = configuration();
  set(*conf, "linger.ms", "0");
  set(*conf, "dr_cb", &stop_on_error);
  set(*conf, "transactional.id", "balances");
  auto producer = create<RdKafka::Producer>(*conf);
  check(producer->init_transactions(-1));  // first: it ends what an earlier start left open
  look_up_topics(*producer);
  Sums sums = read_all("balances");
  auto consumer = new_consumer(false);
  check(consumer->subscribe({"transfers"}));
  while (true) {  // the grader stops the program; an error ends it, too
    const std::unique_ptr<RdKafka::Message> transfer(consumer->consume(-1));
    check(transfer->err());
    check(producer->begin_transaction());
    const std::string key = key_of(*transfer);
    std::string sum = std::to_string(sums[key] += number_in(*transfer));
    check(producer->produce("balances", RdKafka::Topic::PARTITION_UA,
                            RdKafka::Producer::RK_MSG_COPY, sum.data(), sum.size(), key.data(),
                            key.size(), 0, nullptr));
    std::vector offsets = {RdKafka::TopicPartition::create("transfers", 0, transfer->offset() + 1)};
    const std::unique_ptr<RdKafka::ConsumerGroupMetadata> group(consumer->groupMetadata());
    check(producer->send_offsets_to_transaction(offsets, group.get(), -1));
    check(producer->commit_transaction(-1));
    RdKafka::TopicPartition::destroy(offsets);
  }
}

std::unique_ptr<RdKafka::KafkaConsumer> new_consumer(bool reports_end) {
  auto conf = configuration();
  set(*conf, "group.id", "balances");
  set(*conf, "auto.offset.reset", "earliest");
  set(*conf, "enable.auto.commit", "false");
  set(*conf, "enable.partition.eof", reports_end ? "true" : "false");
  set(*conf, "fetch.wait.max.ms", reports_end ? "10" : "500");
  return create<RdKafka::KafkaConsumer>(*conf);
}

// Otherwise a client's first request can wait a second for the metadata.
void look_up_topics(RdKafka::Handle& client) {
  RdKafka::Metadata* metadata = nullptr;
  check(client.metadata(true, nullptr, &metadata, -1));
  delete metadata;
}

// The last committed value of each key.
Sums read_all(const std::string& topic) {
  auto reader = new_consumer(true);
  look_up_topics(*reader);
  std::vector partitions = {RdKafka::TopicPartition::create(topic, 0, 0)};
  check(reader->assign(partitions));
  RdKafka::TopicPartition::destroy(partitions);
  for (Sums values;;) {
    const std::unique_ptr<RdKafka::Message> record(reader->consume(-1));
    if (record->err() == RdKafka::ERR__PARTITION_EOF) {
      check(reader->close());
      return values;
    }
    check(record->err());
    values[key_of(*record)] = number_in(*record);
  }
}
