#include "labs/grader/diagnoses/catalog.h"

#include <algorithm>

namespace kraftlab::diagnoses {
namespace {

// A cause replaces its symptoms in the same group and topic, but an `info` never hides a problem.
void remove_symptoms(Diagnoses& found) {
  static const std::vector<std::pair<std::string_view, std::set<std::string_view>>> explanations = {
      {"not-authorized",
       {"closed-without-fetch", "not-fetching", "no-commits", "stuck-consumer",
        "unassigned-partition"}},
      {"member-fenced",
       {"frequent-rebalances", "session-expired", "redelivered", "closed-without-fetch"}},
      {"slow-poll",
       {"commit-rejected", "no-commits", "stuck-consumer", "frequent-rebalances",
        "commit-off-by-one", "session-expired", "not-fetching"}},
      {"session-expired",
       {"commit-rejected", "no-commits", "stuck-consumer", "frequent-rebalances",
        "commit-off-by-one", "redelivered"}},
      {"persistent-error", {"closed-without-fetch"}},
      {"slow-rebalance", {"closed-without-fetch"}},
      {"not-fetching", {"closed-without-fetch"}},
      {"commit-ahead", {"offset-out-of-range"}},
      {"commit-off-by-one", {"stuck-consumer", "redelivered"}},
      {"no-commits", {"stuck-consumer", "redelivered", "frequent-rebalances"}},
      {"stuck-consumer",
       {"commit-off-by-one", "no-commits", "redelivered", "frequent-rebalances", "not-fetching"}},
      {"waiting-for-member", {"closed-without-fetch", "slow-rebalance"}},
      {"different-subscriptions", {"idle-member", "unassigned-partition", "shared-group"}},
      {"unknown-topic", {"closed-without-fetch", "idle-member"}},
      {"open-transaction", {"not-fetching"}},
      {"slow-fetch", {"not-fetching"}},
      {"acknowledged-then-lost", {"log-truncated", "possible-loss"}},
      {"log-truncated", {"possible-loss"}},
      {"hot-key", {"unused-partitions"}}};
  for (const auto& explanation : explanations) {
    // The topic and the level of each cause, by group.
    std::multimap<std::string, std::pair<std::string, bool>> causes;
    for (const Diagnosis& one : found) {
      if (one.code == explanation.first && !one.is_past) {
        causes.insert({one.group, {one.topic, one.is_problem}});
      }
    }
    std::erase_if(found, [&](const Diagnosis& one) {
      const auto [first, end] = causes.equal_range(one.group);
      return explanation.second.contains(one.code) &&
             std::any_of(first, end, [&](const auto& cause) {
               const auto& [topic, is_problem] = cause.second;
               return (topic.empty() || one.topic.empty() || topic == one.topic) &&
                      (is_problem || !one.is_problem);
             });
    });
  }
}

bool has_expired(const Traffic& traffic, const Diagnosis& one) {
  constexpr int64_t current_us = 600 * second_us;
  const Fact& last = one.proof.back();
  // A sample keeps the connections of a killed node for longer than the connections that show a
  // later fix, so such evidence may be out of date.
  const bool is_stale = !traffic.has_all_since(last) && !traffic.is_open(last) &&
                        !traffic.connection(last).has_recorded_end;
  return is_stale || last.arrived_us < all_at(traffic.deleted_groups_us, one.group) ||
         (traffic.recording.is_live && traffic.age_us(last) > current_us &&
          traffic.exit_us(last) < traffic.recording.to_us - current_us);
}

}  // namespace

Diagnoses diagnose(const Traffic& traffic) {
  Diagnoses found;
  for (const auto find :
       {diagnose_connections, diagnose_rejections, diagnose_topics, diagnose_groups,
        diagnose_assignments, diagnose_offsets, diagnose_share_groups, diagnose_progress,
        diagnose_deliveries, diagnose_durability, diagnose_keys, diagnose_writes}) {
    find(traffic, found);
  }
  std::erase_if(found, [&](const Diagnosis& one) {
    return one.proof.back().sender == Sender::Grader || one.topic.starts_with("__");
  });
  for (Diagnosis& one : found) {
    one.is_past = one.is_past || has_expired(traffic, one);
    if (one.remedy != Remedy::None) {
      one.text += ' ' + remedy_text(one.remedy, traffic.connection(one.proof.back()).library);
    }
  }
  remove_symptoms(found);
  std::ranges::stable_sort(found, {}, [](const Diagnosis& one) {
    return std::pair(!one.is_problem, -one.proof.back().arrived_us);
  });
  return found;
}

}  // namespace kraftlab::diagnoses
