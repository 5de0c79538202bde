#include "tests/sim/fault_injector.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "broker/core/controller/broker_ids.h"
#include "broker/core/controller/image.h"
#include "broker/core/controller/kraft.h"
#include "tests/sim/changed_files.h"

namespace kafka::sim {

void FaultInjector::strike(const Fault& fault) {
  world_.trace("** " + to_string(fault));
  ++strikes_;
  const bool is_calm = calm_from_us_ <= world_.now_us();
  if (fault.kind != FaultKind::DataDiskFull && fault.kind != FaultKind::SetWallClock) {
    const int64_t effect_us = fault.for_us > 0 ? fault.for_us + recovery_us : 0;
    calm_from_us_ = std::max(calm_from_us_, world_.now_us() + effect_us);
  }
  switch (fault.kind) {
    case FaultKind::Kill:
      kill(fault);
      break;
    case FaultKind::PowerLoss:
      if (may_lose_power(fault.node)) {
        cluster_.power_loss(fault.node, fault.for_us);
        power_was_lost_ = true;
      } else {
        kill(fault);
      }
      break;
    case FaultKind::RollOut:
      cluster_.vary(cluster_.machine(fault.node));
      [[fallthrough]];
    case FaultKind::Stop:
      stop(fault, is_calm);
      break;
    case FaultKind::ChangeVoter:
      change_voter(fault);
      break;
    case FaultKind::RemoveBroker:
      remove_broker(fault);
      break;
    case FaultKind::ReplaceBroker:
      replace_broker(fault);
      break;
    case FaultKind::ChangeVersion:
      operator_.change_version();
      break;
    case FaultKind::ChangeMinIsr:
      change_min_insync(fault);
      break;
    case FaultKind::Pause:
      cluster_.pause(fault.node, fault.for_us);
      break;
    case FaultKind::SyncFails:
    case FaultKind::WriteFails:
    case FaultKind::DiskFull:
      hurt_disk(fault);
      break;
    case FaultKind::ChangedFiles:
      cluster_.machine(fault.node).files_are_changed = true;
      fault.draw % 2 == 0 ? shut_down(fault) : kill(fault);
      break;
    case FaultKind::SetWallClock:
      set_wall_clock(fault);
      break;
    case FaultKind::DataDiskFull:
      fill_data_disk(fault);
      break;
    case FaultKind::ManyConnections:
      open_many_connections(fault);
      break;
    default:
      Fault of_machines = fault;
      of_machines.node = wire_.machine_of(fault.node);
      of_machines.other = wire_.machine_of(fault.other);
      disturb_links(of_machines);
  }
}

// This fault names machines, not nodes.
void FaultInjector::disturb_links(const Fault& fault) {
  switch (fault.kind) {
    case FaultKind::CutOneWay:
      cut(fault, false);
      break;
    case FaultKind::CutBothWays:
      cut(fault, true);
      break;
    case FaultKind::Isolate:
      isolate(fault);
      break;
    case FaultKind::BreakConnection:
      (void)wire_.break_connection(fault.node, fault.other);
      break;
    case FaultKind::Slow:
      wire_.slow_down(fault.node, static_cast<int64_t>(1'000 + fault.draw % 300'000));
      world_.at(world_.now_us() + fault.for_us, nobody,
                [this, node = fault.node] { wire_.slow_down(node, 0); });
      break;
    case FaultKind::Replay:
      for (uint64_t frames = 1 + fault.draw % 16; frames > 0; --frames) {
        (void)wire_.replay(fault.other, fault.node);
      }
      break;
    case FaultKind::KillClient:
      while (wire_.break_connection(fault.other, fault.node)) {
      }
      break;
    case FaultKind::HalfClose:
      wire_.half_close(fault.other, fault.node);
      break;
    default:
      throw Violation("set up", fmt::format("the fault {} has no effect", name(fault.kind)));
  }
}

// Without other faults, the brokers know that an active controller's broker has left, also if the
// quorum ends with it. As in Apache Kafka, it does not wait for a broker that is fenced or stopping,
// such as one that has not yet returned from a full disk.
void FaultInjector::stop(const Fault& fault, bool is_calm) {
  const auto& node = cluster_.machine(fault.node).node;
  const bool is_active = node && node->is_active_controller();
  if (is_active && std::ranges::any_of(node->image().brokers(), [this](const auto& broker) {
        const auto& other = cluster_.machine(broker.first).node;
        return broker.second.fenced && other && other->is_serving();
      })) {
    world_.reach(Situation::ControllerStopsWhileBrokerIsFenced);
  }
  if (is_calm && is_active) {
    auto awaited = cluster_.brokers();
    std::erase_if(awaited, [&](int32_t id) {
      const BrokerImage* broker = node->image().broker(id);
      return broker == nullptr || !broker->usable();
    });
    const int64_t back_us = world_.now_us() + fault.for_us;
    world_.at(back_us - 1, nobody, [this, fault, awaited, strikes = strikes_] {
      if (strikes != strikes_ || cluster_.machine(fault.node).node) {
        return;
      }
      for (const int32_t id : awaited) {
        const auto& other = cluster_.machine(id).node;
        const BrokerImage* left = other ? other->image().broker(fault.node) : nullptr;
        if (left != nullptr && left->usable() && other->is_serving()) {
          throw Violation("all brokers learn of a clean stop",
                          fmt::format("node {} still counts on node {}", id, fault.node));
        }
      }
    });
  }
  shut_down(fault);
}

void FaultInjector::cut(const Fault& fault, bool both_ways) {
  if (fault.node == fault.other) {
    return;
  }
  wire_.cut(fault.node, fault.other);
  if (both_ways) {
    wire_.cut(fault.other, fault.node);
  }
  world_.at(world_.now_us() + fault.for_us, nobody, [this, fault, both_ways] {
    wire_.heal(fault.node, fault.other);
    if (both_ways) {
      wire_.heal(fault.other, fault.node);
    }
  });
}

// From the other nodes; one time in two from the clients, too.
void FaultInjector::isolate(const Fault& fault) {
  std::vector<Machine> others;
  for (const auto& [id, machine] : cluster_.machines()) {
    if (machine.address != fault.node) {
      others.push_back(machine.address);
    }
  }
  if (fault.draw % 2 == 0) {
    others.insert(others.end(), clients_.begin(), clients_.end());
  }
  for (const Machine other : others) {
    Fault one = fault;
    one.other = other;
    cut(one, true);
  }
}

// The disk fails once, or is full for a while. Where that costs the node its directory it ends by
// itself; in any case an operator comes and starts it again.
void FaultInjector::hurt_disk(const Fault& fault) {
  if (somebody_is_hurt() || power_was_lost_) {
    return;
  }
  SimMachine& machine = cluster_.machine(fault.node);
  machine.had_disk_fault = true;
  if (fault.kind == FaultKind::DiskFull) {
    machine.files.space_left(static_cast<int64_t>(fault.draw % 2'000));
  } else {
    machine.files.fail_next(
        fault.kind == FaultKind::SyncFails ? FileOperation::Sync : FileOperation::Write, "",
        static_cast<int>(fault.draw % 20));
  }
  world_.at(world_.now_us() + fault.for_us, nobody, [this, id = fault.node] {
    SimMachine& hurt = cluster_.machine(id);
    hurt.files.heal();
    hurt.files.space_unlimited();
    hurt.had_disk_fault = false;
    cluster_.kill(id, 200'000);
    cluster_.start(id);
  });
}

// One of two directories goes offline, and needs a restart. With one, the node needs no help.
void FaultInjector::fill_data_disk(const Fault& fault) {
  constexpr int64_t hand_over_us = 3'000'000;
  SimMachine& machine = cluster_.machine(fault.node);
  const BrokerImage* self = machine.node ? machine.node->image().broker(fault.node) : nullptr;
  const bool serves =
      self != nullptr && self->epoch == machine.node->broker_epoch() && !self->fenced;
  if (somebody_is_hurt() || power_was_lost_ || !serves) {
    return;
  }
  machine.had_disk_fault = true;
  machine.outlives_disk_fault = !machine.properties.at("log.dirs").contains(',');
  machine.files.space_left(static_cast<int64_t>(fault.draw % 2'000), "__cluster_metadata");
  const int64_t freed_us = world_.now_us() + fault.for_us;
  if (machine.outlives_disk_fault && fault.for_us > hand_over_us) {
    world_.at(freed_us - hand_over_us, nobody, [this, &machine, fault, freed_us] {
      if (machine.files.refused_writes() > 0) {
        world_.at(freed_us - 1, nobody, [this, fault] {
          if (calm_from_us_ <= fault.at_us) {
            check_handed_over(fault.node);
          }
        });
      }
    });
  }
  world_.at(freed_us, nobody, [this, &machine] {
    machine.files.space_unlimited();
    machine.had_disk_fault = false;
    if (!std::exchange(machine.outlives_disk_fault, false)) {
      cluster_.kill(machine.id, 200'000);
    }
  });
}

void FaultInjector::check_handed_over(int32_t id) {
  for (const auto& [name, topic] : cluster_.best_informed()->image().topics()) {
    for (const PartitionImage& partition : topic.partitions) {
      if (partition.isr.size() > 1 && contains(partition.isr, id)) {
        throw Violation("a full disk holds up nobody",
                        fmt::format("node {} is still in sync in {}", id, name));
      }
    }
  }
}

// More than a node with few descriptors has. They are silent, or have asked once.
void FaultInjector::open_many_connections(const Fault& fault) {
  constexpr int count = 320;
  const Bytes api_versions = {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0xff, 0xff};
  const SimMachine& machine = cluster_.machine(fault.node);
  const bool to_broker = machine.is_broker && (!machine.is_controller || fault.draw % 3 != 0);
  for (int i = 0; i < count; ++i) {
    wire_.connect_ghost(clients_.front(), machine.address, to_broker ? 9092 : 9093,
                        fault.draw % 2 == 0 ? api_versions : Bytes{}, fault.for_us);
  }
}

// Never wrong by a day: idempotent producers would be forgotten, rightly, and their retries taken.
void FaultInjector::set_wall_clock(const Fault& fault) {
  static constexpr std::array<int64_t, 6> minutes = {1, 5, 30, 61, 180, 700};
  const int64_t by_ms = minutes[fault.draw % minutes.size()] * 60'000;
  SimClocks& clocks = cluster_.machine(fault.node).clocks;
  clocks.ahead_ms = fault.draw % 7 < 4 ? -by_ms : by_ms;
  world_.trace(fmt::format("the wall clock of node {} is {} min {}", fault.node, by_ms / 60'000,
                           clocks.ahead_ms < 0 ? "behind" : "ahead"));
}

// At its next start, whoever has claims by then.
void FaultInjector::change_files_of(SimMachine& machine) {
  if (!std::exchange(machine.files_are_changed, false) || !machine.is_broker ||
      !may_lose_power(machine.id)) {
    return;
  }
  const std::string what = change_files(machine.files, world_.random());
  if (!what.empty()) {
    world_.trace(fmt::format("** on node {}: {}", machine.id, what));
    cluster_.lose_claims(machine);
    machine.misses_records_in = machine.lives + 1;
    power_was_lost_ = true;
  }
}

// A process that was killed and one that lost its power are the same to the controller: with its
// next registration the broker gives up every claim to be in sync (KIP-966). So a broker whose disk
// is not what it was must have registered again before another one may be killed.
bool FaultInjector::somebody_is_hurt() {
  const Node* node = cluster_.best_informed();
  for (auto& [id, machine] : cluster_.machines()) {
    if (machine.had_disk_fault) {
      return true;
    }
    if (machine.epoch_at_power_loss < 0) {
      continue;
    }
    const BrokerImage* broker = node == nullptr ? nullptr : node->image().broker(id);
    if (broker == nullptr || broker->epoch == machine.epoch_at_power_loss) {
      return true;
    }
    machine.epoch_at_power_loss = -1;
  }
  return false;
}

bool FaultInjector::may_be_the_last(int32_t id) {
  return (somebody_is_hurt() || (power_was_lost_ && is_the_only_copy(id))) &&
         cluster_.machine(id).is_broker;
}

void FaultInjector::kill(const Fault& fault) {
  if (may_be_the_last(fault.node)) {
    cluster_.pause(fault.node, fault.for_us);
  } else {
    cluster_.kill(fault.node, fault.for_us);
  }
}

// A broker that stops while it registers may never learn its new epoch. Its marker of a clean stop
// then has the old one, and the controller takes the stop for a crash. Even a clean stop ends the
// broker's claim if the ISR keeps enough members, although those may be dead and not yet fenced.
void FaultInjector::shut_down(const Fault& fault) {
  const SimMachine& machine = cluster_.machine(fault.node);
  const bool is_starting = machine.node && !machine.node->is_serving() && !machine.is_stopping;
  const bool is_needed = is_starting || (somebody_is_hurt() && is_the_only_copy(fault.node));
  if (is_needed && may_be_the_last(fault.node)) {
    cluster_.pause(fault.node, fault.for_us);
  } else {
    cluster_.stop(fault.node, fault.for_us);
  }
}

// It runs and will go on, and its claims are those of this process.
bool FaultInjector::keeps_its_claims(int32_t id, const MetadataImage& image) {
  const SimMachine& machine = cluster_.machine(id);
  const BrokerImage* broker = image.broker(id);
  return machine.node && !machine.is_stopping && broker != nullptr &&
         machine.node->broker_epoch() == broker->epoch;
}

bool FaultInjector::may_lose_power(int32_t id) {
  if (!cluster_.machine(id).is_broker) {
    return true;  // the metadata log is synced before anything rests on it
  }
  // Without ELR, the last member of an ISR is elected again, whatever it has lost (KIP-966).
  const Node* node = who_knows();
  return node != nullptr && node->image().feature_level(elr_feature) > 0 && !somebody_is_hurt() &&
         !is_the_only_copy(id);
}

// The controller whose image says who is in sync by now. Null while there may be a newer one,
// or one that has not committed yet what it or its predecessor decided (seeds 590, 2063).
Node* FaultInjector::who_knows() {
  Node* active = cluster_.active_controller();
  if (active != nullptr &&
      active->kraft().raft().high_watermark() < active->kraft().raft().end_offset()) {
    return nullptr;
  }
  for (const auto& [id, machine] : cluster_.machines()) {
    if (active != nullptr && machine.node && machine.is_controller &&
        machine.node->kraft().raft().epoch() > active->kraft().raft().epoch()) {
      return nullptr;
    }
  }
  return active;
}

// Of some partition no other broker could claim to have all, for all that is known. When
// nobody is left who claims it, the last leader is elected: it may be needed, but has no claim
// for that alone.
bool FaultInjector::is_the_only_copy(int32_t id) {
  const Node* node = who_knows();
  if (node == nullptr) {
    return true;
  }
  const MetadataImage& image = node->image();
  for (const auto& [name, topic] : image.topics()) {
    for (const PartitionImage& partition : topic.partitions) {
      std::vector<int32_t> claims = partition.isr;
      claims.insert(claims.end(), partition.eligible_leader_replicas.begin(),
                    partition.eligible_leader_replicas.end());
      const bool another = std::ranges::any_of(
          claims, [&](int32_t other) { return other != id && keeps_its_claims(other, image); });
      const bool may_lead =
          contains(claims, id) || (partition.isr.empty() && contains(partition.last_known_elr, id));
      if (may_lead && !another) {
        return true;
      }
    }
  }
  return false;
}

void FaultInjector::heal() {
  wire_.heal_all();
  for (auto& [id, machine] : cluster_.machines()) {
    machine.files.heal();
    machine.files.space_unlimited();
    if (machine.had_disk_fault) {
      cluster_.kill(id, 100'000);
    }
    machine.had_disk_fault = false;
    machine.files_are_changed = false;
    cluster_.start(id);
  }
}

}  // namespace kafka::sim
