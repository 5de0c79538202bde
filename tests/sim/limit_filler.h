// SimLimitFiller: fills the coordinators up to their limits, in the runs in which these are small.
//
// It commits offsets for new groups, sets start offsets for new share groups, and initializes new
// transactional ids. A coordinator may refuse them, but must keep those that it has accepted. After a
// failover, one broker has the state of two. When the faults end, the filler deletes its groups, so
// that the other clients have room again.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "tests/sim/admin.h"
#include "tests/sim/client.h"

namespace kafka::sim {

class SimLimitFiller final : public SimClient {
 public:
  SimLimitFiller(World& world, Wire& wire, Machine machine, std::vector<int32_t> brokers,
                 std::vector<TopicPlan> plans);

  void start();
  // Deletes its groups, and tries again until they are gone.
  void stop();
  const std::set<std::string>& groups() const { return groups_; }  // that may exist

 private:
  void fill();
  void commit_offsets(const std::string& group);
  void alter_share_offsets(const std::string& group);
  void init_producer_id(const std::string& transactional_id);
  void continue_after(const std::string& id, bool is_accepted);
  void delete_groups();

  std::vector<TopicPlan> plans_;
  std::set<std::string> groups_;
  std::set<std::string> accepted_;  // ids of all kinds
  // Offsets use up the room for groups before the share groups have filled their own coordinator.
  bool commits_offsets_ = !world_.one_in(3);
  bool is_stopped_ = false;
};

}  // namespace kafka::sim
