// SimDeadLetterAdmin: creates the dead-letter topic, and then names it in the share group's
// configuration. So a broker that knows the configuration also knows the topic.
#pragma once

#include <cstdint>
#include <vector>

#include "tests/sim/client.h"

namespace kafka::sim {

class SimDeadLetterAdmin : public SimClient {
 public:
  SimDeadLetterAdmin(World& world, Wire& wire, Machine machine,
                     const std::vector<int32_t>& brokers);

  void start();

 private:
  void create_topic();
  void configure_group();

  int16_t replicas_;
};

}  // namespace kafka::sim
