// TestCluster: whether a test's wait for a commit may end without that commit. A correct service can
// log a failed commit and go on, because its next commit covers it, but the test may have no input
// for a next one. Only the wait is excused: the test's assertions and its exit status always count.
//
// Restarting the idle service would bring a real commit. But it would also repair a service that has
// dropped its work after the error, and so hide that bug.
#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "labs/grader/model/group_view.h"
#include "labs/grader/run/run_kit.h"
#include "labs/grader/story/traffic_model.h"
#include "labs/local/os/words.h"
#include "labs/testing/order_words.h"
#include "labs/testing/recorded_json.h"
#include "labs/testing/test_cluster.h"

namespace kraftlab {
namespace {

// The processes that sent a Fetch after that time, on a connection that is still open.
std::vector<kafka::evidence::PeerProcess> still_fetching(
    const Model& model, const std::vector<kafka::evidence::Entry>& entries, int64_t after_us) {
  // Closed connections are marked as seen, so that the loop below skips them.
  std::set<uint64_t> seen;
  for (const kafka::evidence::Entry& entry : entries) {
    if (entry.type == kafka::evidence::Type::Disconnection) {
      seen.insert(entry.connection);
    }
  }
  std::vector<kafka::evidence::PeerProcess> processes;
  for (const Exchange& exchange : model.exchanges) {
    if (exchange.header.api_key == std::to_underlying(kafka::ApiKey::Fetch) &&
        exchange.time_us > after_us && model.fact_of(exchange).by_program() &&
        seen.insert(exchange.connection).second) {
      processes.push_back(exchange.process);
    }
  }
  return processes;
}

// A restarted service that keeps its own offsets does not read the records again, so it has nothing to commit.
bool resumes_after(const Model& model, kafka::evidence::PeerProcess process, const Commit& commit) {
  const auto first = std::ranges::find_if(model.fetches, [&](const Fetch& fetch) {
    return fetch.topic == commit.topic && fetch.partition == commit.partition &&
           model.exchanges.at(fetch.frame - 1).process == process;
  });
  return first != model.fetches.end() && first->offset >= commit.offset;
}

// A test that polls does not say how long it will wait. So the service gets this long to repeat its
// work or its commit. After a planned rebalance, it must first have joined its group again.
bool is_idle_after(const Model& model, const Commit& commit) {
  constexpr int64_t turn_us = 3'000'000;
  constexpr int64_t quiet_us = 1'000'000;
  const Exchange& rejected = model.exchanges.at(commit.frame - 1);
  const int64_t delay_us = int64_t{rejected.fault.plan().after_ms} * 1000;
  int64_t active_us = std::max(commit.answered_us, commit.arrived_us + delay_us);
  const auto note = [&](const Fact& fact) {
    if (model.exchanges.at(fact.frame - 1).process == rejected.process) {
      active_us = std::max({active_us, fact.arrived_us, fact.answered_us});
    }
  };
  std::ranges::for_each(model.records, note);
  std::ranges::for_each(model.fetches | std::views::filter(&Fetch::is_delivery), note);
  bool awaits_join = rejected.fault.plan().then == kafka::FollowUp::Rebalance;
  for (const Join& join : joins_of(model)) {
    if (join.group == commit.group && join.frame > commit.frame) {
      awaits_join = !join.is_acknowledged();
      active_us = std::max(active_us, join.answered_us);
    }
  }
  const bool has_heard = commit.answered_us != 0 || rejected.fault.is_crash();
  return has_heard && !awaits_join &&
         realtime_us() >= std::max(commit.arrived_us + turn_us, active_us + quiet_us);
}

}  // namespace

Result<TestCluster::ExcusedCommit> TestCluster::excused_commit(const std::string& group,
                                                               const std::string& topic,
                                                               const std::string& partition) {
  const auto number = number_in(partition, 0, INT32_MAX);
  if (!number || std::ranges::none_of(search_fault_, [](const PlannedFault& one) {
        return one.fault.api == kafka::ApiKey::OffsetCommit || one.fault.traits().is_at_boundaries;
      })) {
    return ExcusedCommit{};
  }
  const std::string file = TRY(recording());
  auto history = TRY(whole_history(file));
  const auto entries = TRY(kafka::evidence::read_all(file));
  const Model model = model_of_traffic(std::move(history));
  const auto last =
      std::find_if(model.commits.rbegin(), model.commits.rend(), [&](const Commit& one) {
        return one.group == group && one.topic == topic && one.partition == *number;
      });
  if (last == model.commits.rend() || !last->is_dropped || !last->transactional_id.empty()) {
    return ExcusedCommit{};
  }
  const Exchange& rejected = model.exchanges.at(last->frame - 1);
  const auto goes_on = [&](kafka::evidence::PeerProcess process) {
    const bool is_successor =
        supervised_.contains(process.group) && supervised_.contains(rejected.process.group) &&
        supervised_.at(process.group) == supervised_.at(rejected.process.group);
    return process == rejected.process || (is_successor && resumes_after(model, process, *last));
  };
  const int64_t rejected_us = std::max(last->arrived_us, last->answered_us);
  if (!is_search_fault(rejected.fault) ||
      std::ranges::none_of(still_fetching(model, entries, rejected_us), goes_on)) {
    return ExcusedCommit{};
  }
  return ExcusedCommit{.offset = last->offset, .is_service_idle = is_idle_after(model, *last)};
}

Result<std::string> TestCluster::committed(const std::string& order) {
  const std::vector<std::string> words = split_at(' ', order);
  const std::string group = rest_after(order, 3);
  const ExcusedCommit excused = TRY(excused_commit(group, words[1], words[2]));
  const std::string stored = TRY(stored_offset(group, words[1], words[2]));
  if (!excused.is_service_idle || excused.offset <= std::stoll(stored)) {
    return stored;
  }
  has_excused_commit_ = true;
  return fmt::format("{}\n", excused.offset);
}

Result<std::string> TestCluster::excuse_commit(const std::string& order) {
  const std::vector<std::string> words = split_at(' ', order);
  const auto offset = number_in(words[3], 0, INT32_MAX);
  const ExcusedCommit excused = TRY(excused_commit(rest_after(order, 4), words[1], words[2]));
  const bool is_excused = offset && excused.offset >= *offset;
  has_excused_commit_ = has_excused_commit_ || is_excused;
  return is_excused ? "yes\n" : "no\n";
}

}  // namespace kraftlab
