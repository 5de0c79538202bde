// What each member of a classic group or a consumer group has asked for, and was told.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "labs/grader/model/group_view.h"

namespace kraftlab {

struct Member {
  Join join;   // its latest
  Fact heard;  // its latest request
  std::vector<std::string> topics;
  std::string pattern;                       // to which it subscribed, in the consumer protocol
  bool has_subscription = false;             // `topics` and `pattern` are known
  std::vector<std::string> replaced_topics;  // of an earlier subscription
  int64_t partitions = -1;                   // that it was assigned; -1: not known
  std::set<std::pair<std::string, int32_t>> assignment;
  int64_t assigned_us = 0;
  std::string assignor;     // of a classic group
  bool is_consumer = true;  // Kafka Connect, for example, divides other work
  bool is_static = false;
  int joins = 0;                // that succeeded
  Fact last_known;              // its latest request that the coordinator took for a member's
  std::optional<Fact> evicted;  // the first request after the coordinator had removed it
  int64_t removed_us = 0;       // when the recording first shows that removal
  std::optional<Fact> left;
  std::string reason;  // for leaving, if the client gave one

  // In the consumer protocol, a member that has left comes back with the same id.
  bool has_left() const { return left && left->frame > join.frame; }
  bool is_removed() const { return removed_us > join.arrived_us && !has_left(); }
  bool is_joining() const { return join.frame != 0 && join.error == no_answer; }
  bool is_classic() const { return join.protocol == GroupProtocol::Classic; }
  bool is_current(const Join& rebalance) const {
    return join.frame != 0 && !has_left() && !is_removed() &&
           (!is_classic() || join.generation == rebalance.generation);
  }
};
using Members = std::map<std::string, Member>;  // by member id

// Returns the join that ended the group's latest rebalance.
const Join& latest_rebalance(const Members& members);

std::map<std::string, Members> members_of(const Model& model);  // by group

// When each group was last deleted; 0: the attempt failed.
std::map<std::string, int64_t> group_deletions(const Model& model);

}  // namespace kraftlab
