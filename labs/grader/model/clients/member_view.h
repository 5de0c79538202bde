// What each member of a classic group, a consumer group or a share group has asked for, and was told.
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
  Join join;   // The member's latest join.
  Fact heard;  // The member's latest request.
  int64_t first_join_us = INT64_MAX;
  std::vector<std::string> topics;
  // The pattern to which the member subscribed. Only the consumer protocol sends a pattern.
  std::string pattern;
  bool has_subscription = false;             // True if `topics` and `pattern` are known.
  std::vector<std::string> replaced_topics;  // The topics of an earlier subscription.
  // The size of `assignment`, or -1 if the assignment is not known.
  int64_t partitions = -1;
  std::set<std::pair<std::string, int32_t>> assignment;
  int64_t assigned_us = 0;
  std::string assignor;  // Only a member of a classic group has an assignor.
  // False if the group divides other work than partitions, as Kafka Connect does.
  bool is_consumer = true;
  bool is_static = false;
  int joins = 0;  // The number of joins that succeeded.
  // The member's latest request before `evicted`.
  Fact last_known;
  // The member's first request after the coordinator had removed it.
  std::optional<Fact> evicted;
  // When the recording first shows that the coordinator removed the member, or 0.
  int64_t removed_us = 0;
  std::optional<Fact> left;
  std::string reason;  // The client's reason for leaving, if it gave one.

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

// Returns the members of each classic group and consumer group. A group in `until_us` is returned as
// it was just before its time.
std::map<std::string, Members> members_of(const Model& model,
                                          const std::map<std::string, int64_t>& until_us = {});
// Returns the members of each share group, with their joins, subscriptions and assignments.
std::map<std::string, Members> share_members_of(const Model& model);

// Returns when each group was last deleted. The time is 0 if every attempt to delete the group
// failed.
std::map<std::string, int64_t> group_deletions(const Model& model);

}  // namespace kraftlab
