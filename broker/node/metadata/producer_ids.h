// ProducerIds: assigns producer ids from the block that the controller gave this broker.
//
// No id is assigned twice, even after a crash. A block belongs to this broker once its record is
// durable, and unused ids are lost when the broker stops. Blocks have 1000 ids, as in Apache Kafka.
//
// It also knows whether a producer is new to a topic's empty partitions. A producer keeps counting
// if its topic is created again, if the cluster's data is deleted, and with some clients after a
// refused batch. For librdkafka, kafka-python and aiokafka, an error for that sequence is fatal.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "protocol/result.h"

namespace kafka {

class Node;
struct AllocateProducerIdsResponse;

class ProducerIds {
 public:
  explicit ProducerIds(Node& node) : node_(node) {}

  // An unused id. no_producer_id: the block is used up, and the next one is being asked for.
  int64_t take();
  // `done` runs when take() has an id, or when the controller has given none: now or later.
  void when_ready(std::function<void()> done);

  // Whether the producer cannot have used up a sequence of an empty partition of this topic: its id
  // was assigned since watch_from_now(), and no batch of the topic has been lost since.
  bool is_new_to(const std::string& topic, int64_t producer_id) const;
  void watch_from_now();
  // The topic was deleted, or one of its batches was refused for good.
  void note_lost_batches(const std::string& topic);

 private:
  static constexpr size_t topics_with_lost_batches_max = 10'000;

  void request_block();
  void take_block(const Result<AllocateProducerIdsResponse>& answer);
  void serve(const Result<>& outcome);

  Node& node_;
  int64_t next_id_ = 0;
  int64_t end_id_ = 0;
  std::vector<std::function<void()>> waiting_;
  int64_t first_watched_id_ = 0;
  std::set<std::string> topics_with_lost_batches_;
};

}  // namespace kafka
