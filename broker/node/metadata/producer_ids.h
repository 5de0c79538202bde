// ProducerIds: assigns producer ids from the block that the controller gave this broker.
//
// No id is assigned twice, even after a crash. A block belongs to this broker once its record is
// durable, and unused ids are lost when the broker stops. Blocks have 1000 ids, as in Apache Kafka.
#pragma once

#include <cstdint>
#include <functional>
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

 private:
  void request_block();
  void take_block(const Result<AllocateProducerIdsResponse>& answer);
  void serve(const Result<>& outcome);

  Node& node_;
  int64_t next_id_ = 0;
  int64_t end_id_ = 0;
  std::vector<std::function<void()>> waiting_;
};

}  // namespace kafka
