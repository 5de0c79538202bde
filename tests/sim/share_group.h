// SimShareGroup: the members of a run's share group (KIP-932). Half of the runs have none.
// Half of the groups have a dead-letter topic.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "tests/sim/consumer_group.h"
#include "tests/sim/dead_letter_admin.h"
#include "tests/sim/share_member.h"

namespace kafka::sim {

class SimShareGroup {
 public:
  SimShareGroup(const SimConsumerGroup::Place& place, const std::string& topic, Checker& checker,
                Random& draw, bool is_replayed);

  void start();
  void stay();
  // Whether every partition has a member, and every record below these ends is finished.
  bool has_finished(const std::map<PartitionId, int64_t>& ends, std::string& why);

 private:
  ShareHistory history_;
  std::vector<std::unique_ptr<SimShareMember>> members_;
  std::unique_ptr<SimDeadLetterAdmin> dead_letter_admin_;  // Null without dead letters.
};

}  // namespace kafka::sim
