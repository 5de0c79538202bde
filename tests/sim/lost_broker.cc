#include "tests/sim/lost_broker.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "broker/core/controller/image.h"
#include "broker/core/controller/kraft.h"
#include "tests/sim/health.h"

namespace kafka::sim {

namespace {

constexpr int64_t step_us_max = 25'000'000;  // a session of up to 9 s may have to expire twice
constexpr int64_t reaction_us = 3'000'000;   // of the operator; longer than the rules wait

void await_health(World& world, Cluster& cluster, const std::string& rule) {
  world.await(rule, world.now_us() + step_us_max,
              [&](std::string& why) { return topics_have_healed(cluster, why); });
}

std::vector<int32_t> dispensable_brokers(Cluster& cluster) {
  const VoterSet& voters = cluster.active_controller()->kraft().raft().voters();
  std::vector<int32_t> ids = cluster.brokers();
  std::erase_if(ids, [&](int32_t id) { return voters.contains(id) && voters.size() < 3; });
  return ids;
}

void restart_cleanly(World& world, Cluster& cluster, int32_t id) {
  world.trace(fmt::format("** node {} restarts", id));
  const SimMachine& machine = cluster.machine(id);
  const int lives = machine.lives;
  cluster.stop(id, 300'000);
  world.await("a broker restarts without the lost one", world.now_us() + step_us_max,
              [&](std::string& why) {
                why = fmt::format("node {} does not serve", id);
                return machine.lives > lives && machine.node && machine.node->is_serving();
              });
  await_health(world, cluster, "every partition has a leader without the lost broker");
}

// The cluster's default comes first. That clears the ELRs, so the change of a topic's own value
// changes no partition.
std::vector<ConfigResource> find_too_strict(const MetadataImage& image) {
  std::vector<ConfigResource> resources = {{ConfigResourceType::Broker, ""}};
  for (const auto& [name, topic] : image.topics()) {
    if (std::ranges::any_of(topic.partitions, [](const auto& one) { return one.isr.size() < 2; })) {
      resources.push_back({ConfigResourceType::Topic, name});
    }
  }
  return resources;
}

void lower_min_insync(World& world, Cluster& cluster, FaultInjector& injector) {
  for (const ConfigResource& resource : find_too_strict(cluster.best_informed()->image())) {
    world.await("min.insync.replicas can be lowered", world.now_us() + step_us_max,
                [&](std::string& why) {
                  const ConfigMap& configs = cluster.best_informed()->image().configs(resource);
                  const auto set = configs.find("min.insync.replicas");
                  if (set != configs.end() && set->second == "1") {
                    return true;
                  }
                  injector.set_min_insync(resource, 1);
                  why = fmt::format("not for '{}'", resource.name);
                  return false;
                });
  }
}

}  // namespace

void lose_a_broker(World& world, Cluster& cluster, FaultInjector& injector) {
  world.run_until(injector.calm_from_us());
  await_health(world, cluster, "all is well again after the faults");
  const std::vector<int32_t> candidates = dispensable_brokers(cluster);
  if (candidates.empty()) {
    return;
  }
  const int32_t lost = candidates[world.random().below(candidates.size())];
  world.trace(fmt::format("** node {} dies, and never returns", lost));
  world.one_in(4) ? cluster.kill(lost, 0) : cluster.power_loss(lost, 0);
  cluster.lose(lost);
  await_health(world, cluster, "every partition has a leader without the lost broker");
  if (world.one_in(2)) {
    std::vector<int32_t> others = cluster.brokers();
    std::erase(others, lost);
    restart_cleanly(world, cluster, others[world.random().below(others.size())]);
  }
  world.run_until(world.now_us() + reaction_us);
  lower_min_insync(world, cluster, injector);
}

}  // namespace kafka::sim
