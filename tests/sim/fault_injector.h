// FaultInjector: does to the cluster what a Fault says, as far as it can be survived.
//
// Power is taken from a broker, its files are changed, and it is replaced, only while every
// partition has another whole copy among those that may lead: else losing records is legitimate,
// and there would be nothing to check.
//
// fault_injector.cc  processes, network, disks     fault_injector_topology.cc  an operator's work
#pragma once

#include <cstdint>
#include <vector>

#include "broker/core/controller/image.h"
#include "tests/sim/cluster.h"
#include "tests/sim/faults.h"
#include "tests/sim/operator.h"
#include "tests/sim/wire.h"
#include "tests/sim/world.h"

namespace kafka::sim {

class FaultInjector {
 public:
  FaultInjector(World& world, Wire& wire, Cluster& cluster, const std::vector<Machine>& clients)
      : world_(world), wire_(wire), cluster_(cluster), clients_(clients) {
    cluster_.before_start = [this](SimMachine& machine) { change_files_of(machine); };
  }

  void strike(const Fault& fault);
  // Ends all faults: links, disks, nodes that are down or cannot write.
  void heal();
  // No fault but a full data disk has an effect by then.
  int64_t calm_from_us() const { return calm_from_us_; }
  // Does nothing while that is not safe, or while no controller is active.
  void set_min_insync(const ConfigResource& resource, int32_t replicas);

 private:
  static constexpr int64_t recovery_us = 5'000'000;  // until a fault that is over has no effect

  void kill(const Fault& fault);
  void shut_down(const Fault& fault);
  void stop(const Fault& fault, bool is_calm);
  void change_voter(const Fault& fault);
  void change_min_insync(const Fault& fault);
  void remove_broker(const Fault& fault);
  void replace_broker(const Fault& fault);
  void hang_until_replaced(SimMachine& old, int64_t awake_us);
  void disturb_links(const Fault& fault);
  void cut(const Fault& fault, bool both_ways);
  void isolate(const Fault& fault);
  void hurt_disk(const Fault& fault);
  void fill_data_disk(const Fault& fault);
  void check_handed_over(int32_t id);
  void open_many_connections(const Fault& fault);
  void set_wall_clock(const Fault& fault);
  void change_files_of(SimMachine& machine);
  bool may_lose_power(int32_t id);
  bool may_be_the_last(int32_t id);
  bool somebody_is_hurt();
  Node* who_knows();
  bool is_the_only_copy(int32_t id);
  bool keeps_its_claims(int32_t id, const MetadataImage& image);

  World& world_;
  Wire& wire_;
  Cluster& cluster_;
  const std::vector<Machine>& clients_;
  SimOperator operator_{world_, wire_, cluster_};
  int strikes_ = 0;
  bool power_was_lost_ = false;
  int64_t calm_from_us_ = world_.now_us() + recovery_us;
};

}  // namespace kafka::sim
