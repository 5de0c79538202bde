// Lab 01. Create the topic `cities` and write each line of $LAB_DATA/cities.txt to it. Then read the
// 12 cities of the topic `more-cities`, and write them to `cities`, too.
#include <librdkafka/rdkafka.h>

#include <array>
#include <fstream>
#include <string>

#include "setup.h"  // configuration(), set(), create(), check(), stop_on_error

void create_topic(RdKafka::Handle& client, const char* name, int partitions,
                  int replication_factor);

// Puts the record in a queue. The producer sends it in the background.
void send(RdKafka::Producer& producer, const std::string& topic, std::string value) {
  check(producer.produce(topic, RdKafka::Topic::PARTITION_UA, RdKafka::Producer::RK_MSG_COPY,
                         value.data(), value.size(), nullptr, 0, 0, nullptr));
  while (producer.outq_len() >= 10000) {  // the queue is limited
    producer.poll(100);
  }
}

int main() {
  auto writing = configuration();
  set(*writing, "dr_cb", &stop_on_error);
  auto producer = create<RdKafka::Producer>(*writing);
  // TODO 1: create the topic with create_topic(*producer, ...).

  std::ifstream cities(environment("LAB_DATA") + "/cities.txt");
  if (!cities) {
    Caller().fail("cannot open the input file");
  }
  for (std::string city; std::getline(cities, city);) {
    // TODO 2: send the city with send(*producer, ...).
  }

  auto reading = configuration();
  set(*reading, "group.id", "readers");
  // TODO: where does a consumer start that has never read anything?
  auto consumer = create<RdKafka::KafkaConsumer>(*reading);
  // TODO 3: check(consumer->subscribe({...})). Then read 12 records, each like this:
  //   std::unique_ptr<RdKafka::Message> record(consumer->consume(-1));  // -1: no timeout
  //   check(record->err());
  //   std::string city(static_cast<const char*>(record->payload()), record->len());
  //   The unique_ptr deletes the record. Without that, the program hangs at its end.
  // TODO 4: send each of these cities, too.
  check(producer->flush(-1));  // waits for the broker's responses
  check(consumer->close());
}

// librdkafka has its administrative calls only in C. You do not have to change this function.
void create_topic(RdKafka::Handle& client, const char* name, int partitions,
                  int replication_factor) {
  std::array<char, 256> why{};
  auto* topic = rd_kafka_NewTopic_new(name, partitions, replication_factor, why.data(), why.size());
  if (topic == nullptr) {
    Caller().fail(why.data());
  }
  rd_kafka_queue_t* queue = rd_kafka_queue_new(client.c_ptr());
  rd_kafka_CreateTopics(client.c_ptr(), &topic, 1, nullptr, queue);
  rd_kafka_event_t* response = rd_kafka_queue_poll(queue, -1);
  check(static_cast<RdKafka::ErrorCode>(rd_kafka_event_error(response)));
  size_t count = 0;
  const auto* result = *rd_kafka_CreateTopics_result_topics(response, &count);
  check(static_cast<RdKafka::ErrorCode>(rd_kafka_topic_result_error(result)));
  rd_kafka_event_destroy(response);
  rd_kafka_queue_destroy(queue);
  rd_kafka_NewTopic_destroy(topic);
}
