#include "tests/sim/cluster.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "broker/config/broker_config.h"
#include "broker/core/controller/format.h"
#include "broker/core/controller/image.h"
#include "broker/core/controller/kraft.h"

namespace kafka::sim {

namespace {

constexpr std::string_view cluster_id = "c2ltdWxhdGVkLWNsdXN0ZQ";
constexpr int64_t day_ms = 86'400'000;
constexpr Machine first_spare_machine = 101;

}  // namespace

const std::vector<Shape>& shapes() {
  static const std::vector<Shape> all = {
      {"three", 3, 0, 0}, {"five", 5, 0, 0}, {"separate", 0, 3, 3}, {"two-brokers", 0, 2, 1}};
  return all;
}

Cluster::Cluster(World& world, Wire& wire, const ClusterSettings& settings)
    : world_(world), wire_(wire), settings_(settings) {
  const Shape& shape = settings_.shape;
  const int total = shape.combined + shape.brokers + shape.controllers;
  std::vector<std::string> voters;
  std::vector<std::string> bootstrap;
  for (int32_t id = 1; id <= total; ++id) {
    SimMachine& machine = machines_[id];
    machine.id = machine.address = id;
    machine.is_broker = id <= shape.combined + shape.brokers;
    machine.is_controller = id <= shape.combined || id > shape.combined + shape.brokers;
    machine.clocks = {
        .up_ms = world_.between(0, day_ms) * world_.between(0, 100),
        .ahead_ms = world_.between(-settings_.clock_skew_ms_max, settings_.clock_skew_ms_max),
        .drift_ppm = world_.between(-settings_.clock_drift_ppm_max, settings_.clock_drift_ppm_max)};
    if (machine.is_controller) {
      const std::string at = address_of(id) + ":9093";
      voters.push_back(fmt::format("{}@{}", id, at));
      initial_controllers_.push_back(
          fmt::format("{}@{}:{}", id, at, random_uuid(world_.random()).to_string()));
      bootstrap.push_back(at);
    }
  }
  for (auto& [id, machine] : machines_) {
    ConfigMap& p = machine.properties;
    p = settings_.properties;
    std::vector<std::string> listeners;
    if (machine.is_broker) {
      listeners.push_back(fmt::format("PLAINTEXT://{}:9092", address_of(id)));
    }
    if (machine.is_controller) {
      listeners.push_back(fmt::format("CONTROLLER://{}:9093", address_of(id)));
    }
    p["node.id"] = std::to_string(id);
    p["process.roles"] = machine.is_broker && machine.is_controller ? "broker,controller"
                         : machine.is_broker                        ? "broker"
                                                                    : "controller";
    p["listeners"] = fmt::format("{}", fmt::join(listeners, ","));
    p["controller.listener.names"] = "CONTROLLER";
    p["listener.security.protocol.map"] = "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT";
    p["log.dirs"] = machine.is_broker && settings_.second_directory ? "/data,/more" : "/data";
    if (settings_.dynamic_voters) {
      p["controller.quorum.bootstrap.servers"] = fmt::format("{}", fmt::join(bootstrap, ","));
    } else {
      p["controller.quorum.voters"] = fmt::format("{}", fmt::join(voters, ","));
    }
    if (settings_.nodes_differ && machine.is_broker && world_.one_in(3)) {
      p["log.dirs"] = "/data,/more";
    }
    vary(machine);
    if (p["log.dirs"].contains(',')) {
      settings_.metadata_level = std::max(settings_.metadata_level, metadata_version::directories);
    }
  }
  if (settings_.dynamic_voters) {
    settings_.metadata_level = std::max(settings_.metadata_level, dynamic_voters_level);
  }
  for (auto& [id, machine] : machines_) {
    format(machine);
  }
}

// Clients use PLAINTEXT. Nobody can reach EXTERNAL at its advertised port.
void Cluster::vary(SimMachine& machine) {
  if (!settings_.nodes_differ || !machine.is_broker) {
    return;
  }
  std::vector<std::pair<std::string, int>> ports = {{"PLAINTEXT", 9092}, {"INTERNAL", 9094}};
  if (world_.one_in(2)) {
    ports.emplace_back("EXTERNAL", 9095);
  }
  if (machine.is_controller) {
    ports.emplace_back("CONTROLLER", 9093);
  }
  std::ranges::rotate(ports, ports.begin() + world_.between(0, std::ssize(ports) - 1));
  std::vector<std::string> bound;
  std::vector<std::string> advertised;
  for (const auto& [name, port] : ports) {
    const std::string prefix = fmt::format("{}://{}:", name, address_of(machine.address));
    bound.push_back(prefix + std::to_string(port));
    advertised.push_back(prefix + std::to_string(name == "EXTERNAL" ? 29092 : port));
  }
  ConfigMap& p = machine.properties;
  p["listeners"] = fmt::format("{}", fmt::join(bound, ","));
  p["advertised.listeners"] = fmt::format("{}", fmt::join(advertised, ","));
  p["listener.security.protocol.map"] =
      "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT,EXTERNAL:PLAINTEXT";
  p["inter.broker.listener.name"] = world_.one_in(2) ? "PLAINTEXT" : "INTERNAL";
  p["num.replica.fetchers"] = std::to_string(world_.between(1, 3));
}

Cluster::~Cluster() = default;

void Cluster::format(SimMachine& machine) {
  auto config = parse_broker_config(machine.properties);
  if (!config) {
    throw Violation("set up", config.error().message);
  }
  FormatOptions options;
  options.cluster_id = cluster_id;
  // The clients need the other features, whatever metadata.version is.
  options.features = {
      {std::string(metadata_version_feature), settings_.metadata_level},
      {std::string(elr_feature), settings_.metadata_level >= metadata_version::elr ? 1 : 0},
      {"group.version", 1},
      {std::string(share_feature), share_version_dead_letters},
      {"transaction.version", 2}};
  if (settings_.dynamic_voters) {
    const bool is_first = initial_controllers_[0].starts_with(fmt::format("{}@", machine.id));
    if (settings_.standalone && is_first) {
      options.standalone = true;
    } else if (machine.is_controller && !settings_.standalone) {
      options.initial_controllers = fmt::format("{}", fmt::join(initial_controllers_, ","));
    } else {
      options.no_initial_controllers = true;
    }
  }
  const auto report =
      format_storage(machine.files, world_.random(), config->config, options, SimClocks::epoch_ms);
  if (!report) {
    throw Violation("set up", report.error().message);
  }
  (void)machine.files.sync_file_system("/");
}

std::vector<int32_t> Cluster::brokers() const {
  std::vector<int32_t> ids;
  for (const auto& [id, machine] : machines_) {
    if (machine.is_broker) {
      ids.push_back(id);
    }
  }
  return ids;
}

void Cluster::start_all() {
  for (const auto& [id, machine] : machines_) {
    start_later(id, world_.between(0, 300'000));
  }
}

void Cluster::start_later(int32_t id, int64_t after_us) {
  world_.at(world_.now_us() + after_us, nobody, [this, id] { start(id); });
}

void Cluster::start(int32_t id) {
  SimMachine& machine = machines_.at(id);
  if (machine.node || is_lost(id)) {
    return;
  }
  if (before_start) {
    before_start(machine);
  }
  if (std::exchange(machine.is_off, false)) {
    wire_.power_returns(machine.address);
  }
  machine.stays_down = false;
  machine.is_stopping = false;
  ++starts_;
  wire_.process_begins(machine.address);
  machine.life = world_.begin_life(fmt::format("node {}.{}", id, ++machine.lives));
  machine.files.has_descriptor([this, life = machine.life] { return wire_.has_descriptor(life); });
  auto host = std::make_unique<SimHost>(world_, wire_, machine.address, machine.life, machine.files,
                                        machine.clocks, settings_.sync_us_max);
  machine.loop = static_cast<SimLoop*>(&host->loop());
  auto config = parse_broker_config(machine.properties);
  config->config.coordinator_bytes_max = settings_.coordinator_bytes_max;
  try {
    Result<std::unique_ptr<Node>> node = Node::start(std::move(config->config), std::move(host));
    if (!node) {
      wire_.process_ends(machine.life);
      machine.loop = nullptr;
      if (!machine.had_disk_fault) {
        throw Violation("a node starts",
                        fmt::format("node {} does not start: {}", id, node.error().message));
      }
      start_later(id, 500'000);
      return;
    }
    machine.node = std::move(*node);
  } catch (const Halted&) {
    wire_.process_ends(machine.life);
    machine.loop = nullptr;
    start_later(id, 500'000);
    return;
  }
  machine.loop->observer = [this, &machine] { after_event(machine); };
  after_event(machine);
}

void Cluster::after_event(SimMachine& machine) {
  // Also of a node that ended in it: what it answered before that is on its way.
  if (observer) {
    observer(machine);
  }
  if (machine.loop->is_stopped() || machine.loop->is_halted()) {
    world_.at(world_.now_us(), nobody,
              [this, &machine, life = machine.life] { reap(machine, life); });
  }
}

// The process ended by itself.
void Cluster::reap(SimMachine& machine, Life life) {
  const int32_t id = machine.id;
  if (!machine.node || machine.life != life) {
    return;
  }
  if (machine.loop->is_halted()) {
    if (!machine.had_disk_fault || machine.outlives_disk_fault) {
      throw Violation("a node goes on", fmt::format("node {} gave up without a cause", id));
    }
    world_.trace(fmt::format("node {} gave up", id));
  } else {
    try {
      const int exit_code = machine.node->shut_down();
      if (exit_code != 0 && !machine.had_disk_fault && machine.is_stopping) {
        throw Violation("a clean stop", fmt::format("node {} ended with {}", id, exit_code));
      }
      world_.trace(fmt::format("node {} has ended with {}", id, exit_code));
    } catch (const Halted&) {
    }
  }
  end_process(machine);
  if (!machine.stays_down && !machine.is_replaced) {
    start_later(id, world_.between(100'000, 500'000));
  }
}

void Cluster::end_process(SimMachine& machine) {
  const Life life = machine.life;
  machine.node.reset();
  machine.outlives_disk_fault = false;  // a start needs room
  machine.loop = nullptr;
  wire_.process_ends(life);
}

void Cluster::kill(int32_t id, int64_t down_us) {
  SimMachine& machine = machines_.at(id);
  if (machine.node) {
    end_process(machine);
    start_later(id, down_us);
  }
}

void Cluster::lose_claims(SimMachine& machine) {
  if (const Node* informed = best_informed(); machine.epoch_at_power_loss < 0 && informed) {
    const BrokerImage* broker = informed->image().broker(machine.id);
    machine.epoch_at_power_loss = broker == nullptr ? -1 : broker->epoch;
  }
}

void Cluster::power_loss(int32_t id, int64_t down_us) {
  SimMachine& machine = machines_.at(id);
  if (!machine.node) {
    return;
  }
  lose_claims(machine);
  wire_.power_fails(machine.address);
  machine.is_off = true;
  end_process(machine);
  machine.files.power_loss(world_.random());
  machine.clocks.up_ms = -world_.now_ms();  // the steady clock begins anew
  start_later(id, down_us);
}

void Cluster::stop(int32_t id, int64_t down_us) {
  SimMachine& machine = machines_.at(id);
  if (!machine.node || machine.is_stopping) {
    return;
  }
  machine.is_stopping = true;
  machine.stays_down = true;
  machine.node->stop();
  start_later(id, down_us);
  world_.at(world_.now_us() + down_us, nobody, [&machine] { machine.stays_down = false; });
}

void Cluster::pause(int32_t id, int64_t for_us) {
  SimMachine& machine = machines_.at(id);
  if (machine.node) {
    world_.pause(machine.life, world_.now_us() + for_us);
  }
}

SimMachine& Cluster::replace(int32_t id, bool copies_files) {
  auto entry = machines_.extract(id);  // the machine stays in place: its process refers to it
  entry.key() = entry.mapped().address;
  SimMachine& old = replaced_.insert(std::move(entry)).position->second;
  old.is_replaced = true;

  SimMachine& machine = machines_[id];
  machine.id = id;
  machine.address = first_spare_machine + static_cast<Machine>(replaced_.size()) - 1;
  machine.is_broker = true;
  machine.lives = old.lives;
  machine.misses_records_in = copies_files ? old.misses_records_in : old.lives + 1;
  machine.properties = old.properties;
  machine.properties["listeners"] = fmt::format("PLAINTEXT://{}:9092", address_of(machine.address));
  vary(machine);
  copies_files ? machine.files.copy_from(old.files) : format(machine);
  wire_.move_node(id, machine.address);
  lose_claims(machine);
  start(id);
  return old;
}

void Cluster::retire(SimMachine& replaced) {
  if (replaced.node) {
    end_process(replaced);
  }
}

Node* Cluster::best_informed() {
  Node* best = nullptr;
  for (auto& [id, machine] : machines_) {
    if (machine.node &&
        (best == nullptr || machine.node->image().offset() > best->image().offset())) {
      best = machine.node.get();
    }
  }
  return best;
}

Node* Cluster::active_controller() {
  Node* active = nullptr;
  for (auto& [id, machine] : machines_) {
    if (machine.node && machine.node->is_active_controller() &&
        (active == nullptr ||
         machine.node->kraft().raft().epoch() > active->kraft().raft().epoch())) {
      active = machine.node.get();
    }
  }
  return active;
}

}  // namespace kafka::sim
