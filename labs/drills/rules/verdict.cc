#include "labs/drills/rules/verdict.h"

#include <algorithm>
#include <iterator>

namespace kraftlab::drills {
namespace {

// An order beyond a partition's high watermark may still appear. It is lost only if it is missing
// although the partition shows its offset, or the offset of an order that was confirmed after it.
std::set<int64_t> lost_orders(const Facts& facts) {
  std::map<int32_t, int64_t> visible_until_ms;
  for (const auto& [number, order] : facts.ledger.orders) {
    const auto& at = order.confirmation;
    if (at && facts.topic.end_offsets.contains(at->partition) &&
        at->offset < facts.topic.end_offsets.at(at->partition)) {
      visible_until_ms[at->partition] = std::max(visible_until_ms[at->partition], at->at_ms);
    }
  }
  std::set<int64_t> lost;
  for (const auto& [number, order] : facts.ledger.orders) {
    const auto& at = order.confirmation;
    if (at && !facts.topic.numbers.contains(number) &&
        (!facts.topic.exists || (visible_until_ms.contains(at->partition) &&
                                 at->at_ms <= visible_until_ms.at(at->partition)))) {
      lost.insert(number);
    }
  }
  return lost;
}

template <class Matches>
Finding count_orders(const Facts& facts, std::string code, State state, Matches matches) {
  Finding finding{.code = std::move(code)};
  for (const auto& [number, order] : facts.ledger.orders) {
    if (matches(number, order) && finding.value++ == 0) {
      finding.state = state;
      finding.example = number;
    }
  }
  return finding;
}

std::vector<Finding> judge_flow(const Facts& facts) {
  Finding confirmed =
      count_orders(facts, "confirmed", State::NotYet, [&](int64_t number, const auto& order) {
        return number <= facts.last_probe && order.placed_ms && !order.confirmation;
      });
  if (facts.ledger.last_placed() < facts.last_probe) {
    confirmed = {.code = "placed", .state = State::NotYet};
  }
  return {confirmed,
          count_orders(facts, "shipped", State::NotYet, [&](int64_t number, const auto& order) {
            return number <= facts.last_probe && order.confirmation && order.shipped_ms.empty();
          })};
}

Finding judge_guard(const Facts& facts, const Guard& guard) {
  const auto measured = facts.measures.find(guard.measure);
  if (measured == facts.measures.end()) {
    return {.code = guard.code, .state = State::NotYet, .is_unread = true};
  }
  const bool holds = measured->second >= guard.min && measured->second <= guard.max;
  const State violated = guard.is_harm ? State::Harmed : State::NotYet;
  return {.code = guard.code, .state = holds ? State::Ok : violated, .value = measured->second};
}

}  // namespace

DrillVerdict judge_repair(const Facts& facts, const std::vector<Guard>& guards) {
  const std::set<int64_t> lost = lost_orders(facts);
  std::vector<Finding> findings = judge_flow(facts);
  const bool flows = std::ranges::all_of(
      findings, [](const Finding& finding) { return finding.state == State::Ok; });
  findings.push_back(count_orders(facts, "lost", State::Harmed, [&](int64_t number, const auto&) {
    return lost.contains(number);
  }));
  findings.push_back(count_orders(facts, "repeated", State::Harmed, [](int64_t, const auto& order) {
    return std::ssize(order.shipped_ms) > 1 + order.forgiven_repeats;
  }));
  std::vector<Finding> others = {
      count_orders(facts, "foreign", State::Harmed,
                   [](int64_t, const auto& order) { return !order.placed_ms; }),
      count_orders(facts, "slow", State::NotYet, [&](int64_t number, const auto& order) {
        return number >= facts.first_probe && order.confirmation &&
               order.confirmation->throttle_ms > 0;
      })};
  if (!facts.topic.is_complete) {
    others.push_back({.code = "lost", .state = State::NotYet, .is_unread = true});
  }
  for (const Guard& guard : guards) {
    const Finding finding = judge_guard(facts, guard);
    (finding.state == State::Ok && guard.reports_success ? findings : others).push_back(finding);
  }
  std::ranges::copy_if(others, std::back_inserter(findings), [&](const Finding& finding) {
    return finding.state == State::Harmed || (flows && finding.state == State::NotYet);
  });
  const State state = std::ranges::max(findings, {}, &Finding::state).state;
  if (state == State::Harmed) {
    std::erase_if(findings, [](const Finding& finding) { return finding.state != State::Harmed; });
  }
  return {state, findings};
}

}  // namespace kraftlab::drills
