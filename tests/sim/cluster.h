// Cluster: the nodes of one simulation. Each has a machine (address, files, clocks) and, while it
// runs, a process: a whole broker/node Node on a SimHost, exactly as kafka-server would run it.
//
// A process that ends, whatever the reason, is started again after a while, as a supervisor would.
// Only the process of a replaced broker is not, because another machine has its id, nor that of a
// lost one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/config/properties.h"
#include "broker/core/controller/features.h"
#include "broker/node/node.h"
#include "tests/sim/sim_files.h"
#include "tests/sim/sim_host.h"
#include "tests/sim/wire.h"
#include "tests/sim/world.h"

namespace kafka::sim {

inline constexpr int16_t dynamic_voters_level = 21;  // of metadata.version: 3.9-IV0

// Who is there. Chosen by the seed unless a run names it.
struct Shape {
  std::string name;
  int combined = 0;     // broker and controller in one
  int brokers = 0;      // alone
  int controllers = 0;  // alone

  int broker_count() const { return combined + brokers; }
};
const std::vector<Shape>& shapes();

struct ClusterSettings {
  Shape shape;
  bool dynamic_voters = false;
  int64_t clock_skew_ms_max = 0;
  int64_t clock_drift_ppm_max = 0;
  int64_t sync_us_max = 2'000;
  bool second_directory = false;  // for logs, /more, of each broker
  ConfigMap properties;           // of every node
  bool standalone = false;        // of dynamic voters, only the first is one at the start
  bool nodes_differ = false;      // in listeners, directories and settings
  // At the start. The cluster begins with a later one if its directories or voters need that.
  int16_t metadata_level = metadata_version::latest;
  std::optional<size_t> coordinator_bytes_max = {};  // replaces the limit of each coordinator
};

struct SimMachine {
  int32_t id = -1;
  Machine address = 0;
  bool is_broker = false;
  bool is_controller = false;
  SimFiles files;
  ConfigMap properties;
  SimClocks clocks;

  std::unique_ptr<Node> node;  // null while no process runs
  SimLoop* loop = nullptr;     // of that process
  Life life = nobody;
  int lives = 0;
  bool is_replaced = false;        // another machine has its id
  bool stays_down = false;         // until start() is called
  bool is_stopping = false;        // it was asked to end
  bool had_disk_fault = false;     // a process of it may end with an error
  bool outlives_disk_fault = false;  // but not this process: it was serving
  bool is_off = false;             // no power
  bool files_are_changed = false;  // before the next start
  int misses_records_in = 0;       // the last life that may begin without all its records
  // The registration it had when it lost power; -1: it did not, or is registered anew.
  int64_t epoch_at_power_loss = -1;
};

class Cluster {
 public:
  Cluster(World& world, Wire& wire, const ClusterSettings& settings);
  ~Cluster();

  void start_all();
  void start(int32_t id);

  // Each leaves the node down for `down_us`.
  void kill(int32_t id, int64_t down_us);
  void power_loss(int32_t id, int64_t down_us);
  void stop(int32_t id, int64_t down_us);
  void pause(int32_t id, int64_t for_us);
  // The node is down, and never starts again.
  void lose(int32_t id) { wire_.lose_node(id); }
  bool is_lost(int32_t id) const { return wire_.is_lost(id); }
  // Starts the broker on a new machine, with a copy of its files or with new ones. Returns the old
  // machine, whose process goes on until retire().
  SimMachine& replace(int32_t id, bool copies_files);
  void retire(SimMachine& replaced);
  // Draws new listeners and settings for the next start, if nodes may differ.
  void vary(SimMachine& machine);

  // Until its next registration the controller believes that the broker has what it had.
  void lose_claims(SimMachine& machine);

  std::function<void(SimMachine&)> before_start;
  // Called after each event of a node, also after its last one.
  std::function<void(SimMachine&)> observer;

  std::map<int32_t, SimMachine>& machines() { return machines_; }
  SimMachine& machine(int32_t id) { return machines_.at(id); }
  std::vector<int32_t> brokers() const;
  // The committed metadata as the node knows it that knows most; null when nobody runs.
  Node* best_informed();
  Node* active_controller();
  const Shape& shape() const { return settings_.shape; }
  int64_t starts() const { return starts_; }

 private:
  void format(SimMachine& machine);
  void end_process(SimMachine& machine);
  void reap(SimMachine& machine, Life life);
  void start_later(int32_t id, int64_t after_us);
  void after_event(SimMachine& machine);

  World& world_;
  Wire& wire_;
  ClusterSettings settings_;
  std::map<int32_t, SimMachine> machines_;
  std::map<int32_t, SimMachine> replaced_;        // by address
  std::vector<std::string> initial_controllers_;  // as kafka-storage.sh takes them
  int64_t starts_ = 0;
};

}  // namespace kafka::sim
