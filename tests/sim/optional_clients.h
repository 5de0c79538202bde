// OptionalClients: the coordinators' clients that only some runs have, and what must hold for them in the
// end: the members of a group that migrates, administrators of groups, and a filler of small limits.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "tests/sim/admin.h"
#include "tests/sim/checker.h"
#include "tests/sim/consumer_group.h"
#include "tests/sim/group_admin.h"
#include "tests/sim/limit_filler.h"
#include "tests/sim/mixed_member.h"
#include "tests/sim/plan.h"

namespace kafka::sim {

class OptionalClients {
 public:
  // The groups read the first of `topics`.
  OptionalClients(const SimConsumerGroup::Place& place, const ClusterSettings& settings,
                  const std::vector<TopicPlan>& topics, Checker& checker, Random& draw);

  void start();
  void heal();
  // Whether exactly one member of the migrating group has each partition.
  bool has_one_owner_each(std::string& why) const;

 private:
  Checker& checker_;
  MixedGroup mixed_;
  std::vector<std::unique_ptr<SimMixedMember>> members_;
  std::unique_ptr<SimGroupAdmin> admin_;
  std::unique_ptr<SimLimitFiller> filler_;
};

}  // namespace kafka::sim
