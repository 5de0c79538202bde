#include "tests/sim/scenarios.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <fstream>
#include <map>
#include <utility>

#include "tests/sim/cluster.h"
#include "tests/support/source_folder.h"

namespace kafka::sim {

namespace {

constexpr uint64_t searched_seeds_max = 500;

std::string seeds_path() {
  return source_folder() / "tests/sim/scenario_seeds.txt";
}

Fault at_second(int64_t second, FaultKind kind, int32_t node, int64_t for_seconds = 0) {
  return {
      .at_us = second * 1'000'000, .kind = kind, .node = node, .for_us = for_seconds * 1'000'000};
}

RunOptions scripted(std::string shape, std::vector<Fault> script,
                    void (*adjust)(ClusterSettings&) = nullptr) {
  return {.seconds = 20,
          .shape = std::move(shape),
          .without = {},
          .script = std::move(script),
          .adjust = adjust};
}

void use_one_directory(ClusterSettings& settings) {
  settings.second_directory = settings.nodes_differ = false;
}

void use_dynamic_voters(ClusterSettings& settings) {
  settings.dynamic_voters = true;
  settings.standalone = false;
}

void slow_down_moves(ClusterSettings& settings) {
  settings.second_directory = true;
  settings.properties["replica.alter.log.dirs.io.max.bytes.per.second"] = "200";
}

void slow_down_cleaner(ClusterSettings& settings) {
  settings.properties["log.cleaner.io.max.bytes.per.second"] = "3000";
}

void need_two_replicas(ClusterSettings& settings) {
  settings.properties["min.insync.replicas"] = "2";
  settings.properties["transaction.state.log.min.isr"] = "2";
}

void use_small_limits(ClusterSettings& settings) {
  settings.properties.erase("message.max.bytes");
  settings.properties["min.insync.replicas"] = "1";
  settings.coordinator_bytes_max = 50'000;
}

std::vector<Scenario> unpinned_scenarios() {
  using enum FaultKind;
  using enum Situation;
  const Fault harmless = at_second(2, Pause, 1);
  RunOptions lost_broker = scripted("two-brokers", {harmless}, need_two_replicas);
  lost_broker.seconds = 8;
  lost_broker.loses_broker = true;
  return {
      {"unregistered-member",
       scripted("two-brokers", {at_second(6, RemoveBroker, 1, 2)}, need_two_replicas),
       {SmallIsrMemberUnregistered},
       8},
      {"stop-beside-full-disk",
       scripted("three", {at_second(5, DataDiskFull, 2, 4), at_second(8, Stop, 1, 3)},
                use_one_directory),
       {ControllerStopsWhileBrokerIsFenced},
       9},
      {"replaced-voter-change",
       scripted("three", {at_second(3, ChangeVoter, 1)}, use_dynamic_voters),
       {VoterChangeAndResignationInOneStep, VoterChangeReplaced},
       13},
      {"replaced-broker",
       scripted("two-brokers", {at_second(5, ReplaceBroker, 1, 8)}),
       {ReplacedBrokerSeesSuccessor}},
      {"slow-move", scripted("two-brokers", {harmless}, slow_down_moves), {CompactedReplicaMoved}},
      {"compaction-turned-off",
       scripted("two-brokers", {harmless}, slow_down_cleaner),
       {CompactionEndsDuringCleaning},
       14},
      {"stalled-write",
       scripted("two-brokers", {at_second(4, Pause, 1, 10)}, need_two_replicas),
       {HeartbeatsRefusedForASession},
       15},
      {"full-coordinators",
       scripted("two-brokers", {at_second(9, Stop, 1, 3)}, use_small_limits),
       {GroupsLoadAboveLimit, GroupLimitRefuses, ShareLimitRefuses},
       14},
      {"lost-broker", lost_broker, {GroupsLoadBelowMinIsr, MinIsrLoweredForWaitingRecords}},
  };
}

// Tries the pinned seed first, and then the others from 1 on.
bool find_seed(Scenario& scenario) {
  scenario.options.stop_after_s = scenario.within_s;
  for (uint64_t next = 1; next <= searched_seeds_max; scenario.options.seed = next++) {
    const Outcome outcome = run_seed(scenario.options);
    if (!outcome.ok()) {
      fmt::print("{0}: seed {1} breaks a rule: {2}\nagain: ./lab sim --scenario {0} --seed {1}\n",
                 scenario.name, outcome.seed, outcome.rule);
      return false;
    }
    if (scenario.is_reached_in(outcome)) {
      fmt::print("{}: seed {}\n", scenario.name, outcome.seed);
      return true;
    }
  }
  fmt::print("{}: none of {} seeds reaches it. Change its script in tests/sim/scenarios.cc\n",
             scenario.name, searched_seeds_max);
  return false;
}

}  // namespace

bool Scenario::is_reached_in(const Outcome& outcome) const {
  return std::ranges::all_of(situations,
                             [&](Situation one) { return outcome.situations.contains(one); });
}

std::vector<Scenario> scenarios() {
  std::map<std::string, uint64_t> seeds;
  std::ifstream file(seeds_path());
  for (std::string name; file >> name;) {
    file >> seeds[name];
  }
  std::vector<Scenario> all = unpinned_scenarios();
  for (Scenario& scenario : all) {
    scenario.options.seed = seeds[scenario.name];
  }
  return all;
}

bool pin_seeds() {
  bool found_all = true;
  std::string text;
  for (Scenario& scenario : scenarios()) {
    found_all = find_seed(scenario) && found_all;
    text += fmt::format("{} {}\n", scenario.name, scenario.options.seed);
    std::fflush(stdout);
  }
  if (!(std::ofstream(seeds_path()) << text << std::flush)) {
    fmt::print("{} cannot be written\n", seeds_path());
    return false;
  }
  return found_all;
}

}  // namespace kafka::sim
