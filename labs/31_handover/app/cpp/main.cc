// Lab 31. Writes each customer's running total, but keeps the totals only in its memory.
#include <charconv>
#include <iostream>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "setup.h"  // configuration(), set(), create(), check(), stop_on_error

using Record = std::unique_ptr<RdKafka::Message>;

struct Entry {
  int64_t offset = -1;  // The offset of the last order that the total includes.
  int64_t total = 0;
};

const std::set<int32_t> all_partitions = {0, 1, 2, 3};
std::map<std::string, Entry> state;
std::map<std::string, std::string> tiers;

// Calls `visit` with each record of these partitions, from the beginning to the end.
template <class Visit>
void read_all(const std::string& topic, std::set<int32_t> partitions, Visit visit);
std::string key_of(const Record& record);
std::string value_of(const Record& record);
Entry entry_in(const Record& record);  // Parses a record of totals.

// Loads the customers of these partitions into `state`.
void restore([[maybe_unused]] const std::set<int32_t>& partitions) {
  // TODO 1: read these partitions of totals.
}

// The consumer calls this inside consume(), before it returns any order of these partitions.
void on_assign(const std::set<int32_t>& partitions) {
  std::cerr << "assigned: " << partitions.size() << " partitions\n";
  // TODO 2: another instance may have changed their totals.
}

// Loads each customer's tier into `tiers`.
void load_tiers() {
  // TODO 3: read customers.
}

// Otherwise a client's first request can wait a second for the metadata.
void look_up_topics(RdKafka::Handle& client) {
  RdKafka::Metadata* metadata = nullptr;
  check(client.metadata(true, nullptr, &metadata, -1));
  delete metadata;
}

template <class Visit>
void read_all(const std::string& topic, std::set<int32_t> partitions, Visit visit) {
  auto conf = configuration();
  set(*conf, "group.id", "unused");
  set(*conf, "enable.auto.commit", false);
  set(*conf, "enable.partition.eof", true);
  set(*conf, "fetch.wait.max.ms", 10);
  auto reader = create<RdKafka::KafkaConsumer>(*conf);
  look_up_topics(*reader);
  std::vector<RdKafka::TopicPartition*> starts;
  for (const int32_t partition : partitions) {
    starts.push_back(
        RdKafka::TopicPartition::create(topic, partition, RdKafka::Topic::OFFSET_BEGINNING));
  }
  check(reader->assign(starts));
  RdKafka::TopicPartition::destroy(starts);
  while (!partitions.empty()) {
    const Record record(reader->consume(-1));
    if (record->err() == RdKafka::ERR__PARTITION_EOF) {
      partitions.erase(record->partition());
    } else {
      check(record->err());
      visit(record);
    }
  }
  check(reader->close());
}

std::string key_of(const Record& record) {
  return record->key() != nullptr ? *record->key() : "";
}

std::string value_of(const Record& record) {
  const auto* bytes = static_cast<const char*>(record->payload());
  return bytes != nullptr ? std::string(bytes, record->len()) : "";
}

// Returns the number with which the text begins.
int64_t number_in(const std::string& text) {
  int64_t number = 0;
  if (std::from_chars(text.data(), text.data() + text.size(), number).ec != std::errc()) {
    Caller().fail("not a number: " + text);
  }
  return number;
}

Entry entry_in(const Record& record) {
  if (record->headers() == nullptr) {
    Caller().fail("a total has no headers");
  }
  const RdKafka::Headers::Header offset = record->headers()->get_last("offset");
  check(offset.err());
  return {number_in({offset.value_string(), offset.value_size()}), number_in(value_of(record))};
}

// A rebalance callback must change the assignment itself.
struct Rebalance : RdKafka::RebalanceCb {
  void rebalance_cb(RdKafka::KafkaConsumer* consumer, RdKafka::ErrorCode event,
                    std::vector<RdKafka::TopicPartition*>& moved) override {
    const bool is_cooperative = consumer->rebalance_protocol() == "COOPERATIVE";
    if (event != RdKafka::ERR__ASSIGN_PARTITIONS) {
      is_cooperative ? check(consumer->incremental_unassign(moved)) : check(consumer->unassign());
      return;
    }
    std::set<int32_t> partitions;
    for (const RdKafka::TopicPartition* one : moved) {
      partitions.insert(one->partition());
    }
    on_assign(partitions);
    is_cooperative ? check(consumer->incremental_assign(moved)) : check(consumer->assign(moved));
  }
};

void count(const Record& order, RdKafka::Producer& producer) {
  const std::string customer = key_of(order);
  const Entry old = state[customer];
  if (order->offset() <= old.offset) {
    return;  // The total already includes this order, whose commit was lost.
  }
  const int64_t total = old.total + number_in(value_of(order));
  std::string value = std::to_string(total);
  if (tiers.contains(customer)) {
    value += " " + tiers[customer];
  }
  RdKafka::Headers* headers = RdKafka::Headers::create();  // produce() takes them over.
  check(headers->add("offset", std::to_string(order->offset())));
  check(producer.produce("totals", order->partition(), RdKafka::Producer::RK_MSG_COPY, value.data(),
                         value.size(), customer.data(), customer.size(), 0, headers, nullptr));
  check(producer.flush(-1));
  state[customer] = {order->offset(), total};
}

int main() {
  auto writing = configuration();
  set(*writing, "enable.idempotence", true);
  set(*writing, "dr_cb", &stop_on_error);
  auto producer = create<RdKafka::Producer>(*writing);
  look_up_topics(*producer);
  Rebalance rebalance;
  auto reading = configuration();
  set(*reading, "group.id", "totals");
  set(*reading, "auto.offset.reset", "earliest");
  set(*reading, "enable.auto.commit", false);
  set(*reading, "rebalance_cb", &rebalance);
  auto consumer = create<RdKafka::KafkaConsumer>(*reading);
  load_tiers();
  restore(all_partitions);
  check(consumer->subscribe({"orders"}));
  while (true) {  // The grader stops the program. An error ends it, too.
    const Record order(consumer->consume(1000));
    if (order->err() == RdKafka::ERR__TIMED_OUT) {
      continue;
    }
    check(order->err());
    count(order, *producer);
    check(consumer->commitSync(order.get()));
  }
}
