// SimConsumerGroup: the members of a run's consumer group (KIP-848), beside those of the classic group.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "tests/sim/consumer_member.h"
#include "tests/sim/plan.h"

namespace kafka::sim {

class SimConsumerGroup {
 public:
  struct Place {
    World& world;
    Wire& wire;
    std::vector<int32_t> brokers;
    std::function<Machine()> next_machine;  // for each member
    SessionHistory& sessions;
  };
  SimConsumerGroup(const Place& place, std::string topic, int32_t partitions, Random& draw,
                   bool is_replayed);

  static constexpr const char* name = "consumers";
  OwnershipHistory& history() { return history_; }
  void start();
  void stay();  // nobody leaves any more
  // Whether every partition has a member that has committed since then.
  bool works_since(int64_t us, std::string& why) const;

 private:
  int32_t partitions_;
  OwnershipHistory history_;
  std::vector<std::unique_ptr<SimConsumerMember>> members_;
};

}  // namespace kafka::sim
