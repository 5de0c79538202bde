#include "labs/grader/diagnoses/catalog.h"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>

#include "labs/local/os/local_time.h"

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
        "commit-off-by-one", "session-expired"}},
      {"session-expired",
       {"commit-rejected", "no-commits", "stuck-consumer", "frequent-rebalances",
        "commit-off-by-one", "redelivered"}},
      {"persistent-error", {"closed-without-fetch"}},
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
    std::multimap<std::string, std::pair<std::string, bool>> causes;  // group: topic and level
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
  return last.arrived_us < all_at(traffic.deleted_groups_us, one.group) ||
         (traffic.recording.is_live && traffic.age_us(last) > current_us &&
          traffic.exit_us(last) < traffic.recording.to_us - current_us);
}

}  // namespace

Diagnoses diagnose(const Traffic& traffic) {
  Diagnoses found;
  for (const auto find :
       {diagnose_connections, diagnose_rejections, diagnose_topics, diagnose_groups,
        diagnose_assignments, diagnose_offsets, diagnose_progress, diagnose_deliveries,
        diagnose_durability, diagnose_keys, diagnose_writes}) {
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

std::string amount(int64_t count, const std::string& noun) {
  if (count == 1 && noun == "time") {
    return "once";
  }
  return fmt::format("{} {}{}", fmt::group_digits(count), noun,
                     count == 1             ? ""
                     : noun.ends_with("ch") ? "es"
                                            : "s");
}

std::string series(const std::vector<std::string>& items, size_t listed_max) {
  std::string text = items.empty() ? "nothing" : "";
  for (size_t i = 0; i < std::min(items.size(), listed_max); ++i) {
    text += (i == 0 ? "" : i + 1 == items.size() ? " and " : ", ") + items[i];
  }
  return items.size() > listed_max ? fmt::format("{} and {} more", text, items.size() - listed_max)
                                   : text;
}

std::string list_of(const std::vector<std::string>& names) {
  std::vector<std::string> quoted(names.size());
  std::ranges::transform(names, quoted.begin(), in_backticks);
  return series(quoted);
}

std::string duration(int64_t span_us) {
  return span_us < 1000        ? "less than 1 ms"
         : span_us < second_us ? fmt::format("{} ms", span_us / 1000)
                               : fmt::format("{:.1f} s", static_cast<double>(span_us) / second_us);
}

std::string clock_time(int64_t time_us) {
  return fmt::format("{:%T}", local_time(time_us / second_us));
}

}  // namespace kraftlab::diagnoses
