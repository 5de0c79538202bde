#include "labs/grader/run/orphaned_input.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "labs/grader/model/action.h"
#include "labs/grader/model/group_view.h"
#include "labs/grader/verdict/ending.h"

namespace kraftlab {
namespace {

// Returns whether the program's start has met a planned fault, which may be why it exited.
bool has_met_fault(const Model& model, int start) {
  return std::ranges::any_of(model.requests, [&](const Fact& request) {
    return request.incarnation == start && !model.exchanges.at(request.frame - 1).fault.empty();
  });
}

bool shares_a_group(const Model& model, int program, const std::set<int>& others) {
  std::set<std::string> groups;
  const std::vector<Join> joins = joins_of(model);
  for (const Join& join : joins) {
    if (join.program == program) {
      groups.insert(join.group);
    }
  }
  return std::ranges::any_of(joins, [&](const Join& join) {
    return others.contains(join.program) && groups.contains(join.group);
  });
}

// Returns whether this start has got uncommitted records from a topic that none of `others` reads.
bool has_own_backlog(const Model& model, int start, const std::set<int>& others) {
  std::set<std::string> shared;
  for (const Fetch& fetch : model.fetches) {
    if (others.contains(fetch.program)) {
      shared.insert(fetch.topic);
    }
  }
  return std::ranges::any_of(model.fetches, [&](const Fetch& fetch) {
    const auto covers = [&](const Commit& commit) {
      return commit.effective != 0 && commit.topic == fetch.topic &&
             commit.partition == fetch.partition && commit.offset >= fetch.next;
    };
    return fetch.incarnation == start && fetch.is_delivery() && !shared.contains(fetch.topic) &&
           std::ranges::none_of(model.commits, covers);
  });
}

}  // namespace

bool has_orphaned_input(const Model& model) {
  // A service is restarted by the grader, and an exit is allowed during the error probe.
  if (!model.run.services.empty() || find_deed<action::BeginProbe>(model) != nullptr) {
    return false;
  }
  std::map<int, int> latest_starts;
  std::set<int> running;
  for (int start = 0; const Incarnation& one : model.incarnations) {
    latest_starts[one.program] = start++;
    if (one.ended_us == INT64_MAX) {
      running.insert(one.program);
    }
  }
  return !running.empty() && std::ranges::any_of(latest_starts, [&](const auto& latest) {
    const auto& [program, start] = latest;
    return has_crashed(model, model.incarnations.at(static_cast<size_t>(start))) &&
           !has_met_fault(model, start) && !shares_a_group(model, program, running) &&
           has_own_backlog(model, start, running);
  });
}

}  // namespace kraftlab
