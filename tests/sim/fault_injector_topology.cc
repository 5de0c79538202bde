// FaultInjector: an operator changes the voters or min.insync.replicas, or removes or replaces a broker.
#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "broker/core/controller/controller.h"
#include "broker/core/controller/kraft.h"
#include "tests/sim/fault_injector.h"

namespace kafka::sim {

// Sometimes one of two followers hangs, and the operator removes the other. The leader then has no
// majority of its new voters.
void FaultInjector::change_voter(const Fault& fault) {
  constexpr int64_t silence_us = 4'000'000;  // a leader gives up on a voter after 3 s
  std::vector<int32_t> followers;
  const Node* active = cluster_.active_controller();
  if (active != nullptr && active->kraft().raft().kraft_version() > 0) {
    for (const auto& [id, voter] : active->kraft().raft().voters()) {
      followers.push_back(id);
    }
    std::erase(followers, active->config().node_id);
  }
  if (fault.draw % 4 != 0 || followers.size() != 2) {
    operator_.change_voter(fault.node);
    return;
  }
  const int64_t at_us = world_.now_us() + silence_us;
  calm_from_us_ = std::max(calm_from_us_, at_us + recovery_us);
  world_.trace(
      fmt::format("** node {} hangs before node {} is removed", followers[0], followers[1]));
  cluster_.pause(followers[0], silence_us + 200'000);
  world_.at(at_us, nobody, [this, id = followers[1]] { operator_.change_voter(id); });
}

void FaultInjector::change_min_insync(const Fault& fault) {
  const Node* active = who_knows();
  if (active == nullptr) {
    return;
  }
  const auto& topics = active->image().topics();
  ConfigResource resource{ConfigResourceType::Broker, ""};
  if (const auto index = world_.between(-2, std::ssize(topics) - 1); index >= 0) {
    resource = {ConfigResourceType::Topic, std::next(topics.begin(), index)->first};
  }
  set_min_insync(resource, static_cast<int32_t>(1 + fault.draw % 2));
}

// The change clears the ELRs. As in Apache Kafka, a partition whose ISR is empty at that moment can
// only get a leader by an unclean election. A request could arrive at such a moment.
void FaultInjector::set_min_insync(const ConfigResource& resource, int32_t replicas) {
  Node* active = who_knows();
  if (active == nullptr) {
    return;
  }
  cluster_.machine(active->config().node_id).loop->post([this, active, resource, replicas] {
    const auto has_empty_isr = [](const auto& topic) {
      return std::ranges::any_of(topic.second.partitions,
                                 [](const PartitionImage& one) { return one.isr.empty(); });
    };
    if (who_knows() != active || std::ranges::any_of(active->image().topics(), has_empty_isr)) {
      return;
    }
    world_.trace(fmt::format("** min.insync.replicas={} for '{}'", replicas, resource.name));
    const ConfigAlteration change{resource, {{"min.insync.replicas", std::to_string(replicas)}}};
    active->commit(active->controller().decide_alter_configs({change}, false).records,
                   [](const Result<>&) {});
  });
}

// Not by a request: one that is delayed or repeated would unregister the broker's next start.
// Half of the brokers have just died, and are still in their ISRs.
void FaultInjector::remove_broker(const Fault& fault) {
  const bool dies = fault.draw % 2 == 0;
  dies ? kill(fault) : shut_down(fault);
  world_.at(world_.now_us() + (dies ? 0 : fault.for_us / 2), nobody, [this, id = fault.node] {
    Node* active = who_knows();
    if (active == nullptr) {
      return;
    }
    cluster_.machine(active->config().node_id).loop->post([this, active, id] {
      if (!active->is_active_controller() || cluster_.machine(id).node || !may_lose_power(id)) {
        return;
      }
      for (auto& batch :
           active->controller().decide_unregister_broker(id).value_or(RecordBatches())) {
        active->commit(std::move(batch), [](const Result<>&) {});
      }
    });
  });
}

// The next node that is only a broker: two processes of one voter would break raft's assumptions.
// To the cluster it is a power loss. So it needs min.insync.replicas=2, which the plan ensures.
void FaultInjector::replace_broker(const Fault& fault) {
  std::vector<int32_t> ids = cluster_.brokers();
  std::erase_if(ids, [this](int32_t id) { return cluster_.machine(id).is_controller; });
  if (ids.empty() || cluster_.brokers().size() < 2) {
    return;
  }
  const int32_t id = ids[static_cast<size_t>(fault.node) % ids.size()];
  if (!may_lose_power(id) || cluster_.machine(id).is_stopping ||
      !keeps_its_claims(id, who_knows()->image())) {
    return;
  }
  const bool copies_files = fault.draw % 2 == 0;
  world_.trace(fmt::format("** node {} hangs, and is replaced with {} directories", id,
                           copies_files ? "copied" : "empty"));
  power_was_lost_ = true;
  hang_until_replaced(cluster_.replace(id, copies_files), fault.for_us);
}

// The new process can register only when the session of the old one has expired.
void FaultInjector::hang_until_replaced(SimMachine& old, int64_t awake_us) {
  const int64_t until_us = world_.now_us() + world_.between(100'000, 1'000'000);
  calm_from_us_ = std::max(calm_from_us_, until_us + recovery_us);
  world_.pause(old.life, until_us);
  world_.at(until_us - 1, nobody, [this, &old, awake_us] {
    if (!old.node) {
      return;
    }
    const Node* informed = cluster_.best_informed();
    const BrokerImage* broker = informed == nullptr ? nullptr : informed->image().broker(old.id);
    if (broker == nullptr || broker->epoch <= old.node->broker_epoch()) {
      hang_until_replaced(old, awake_us);
      return;
    }
    world_.reach(Situation::ReplacedBrokerWakesUp);
    world_.at(world_.now_us() + awake_us, nobody, [this, &old] { cluster_.retire(old); });
  });
}

}  // namespace kafka::sim
