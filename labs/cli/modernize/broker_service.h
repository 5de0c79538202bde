// One service of a compose file that is a Kafka broker, whichever image it was written for. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "labs/cli/modernize/cluster.h"

namespace kraftlab {

inline constexpr std::string_view data_folder = "/var/lib/kafka/data";
// For a broker without a new volume: Compose hands the old container's anonymous volume at
// data_folder on to the new container.
inline constexpr std::string_view data_subfolder = "/var/lib/kafka/data/kraft";

class BrokerService {
 public:
  explicit BrokerService(const Service& service);

  const Service& service() const { return *service_; }
  // Its broker.id; "": ZooKeeper chose it.
  std::string id() const;
  // Why its settings are not all known; "": they are.
  std::string obstacle() const;
  // "": the image's default will do.
  std::string new_data_folder() const;

  // `cluster_id`: "" for the image's default.
  void translate(Seat seat, const std::string& cluster_id);

  // The rest is valid after translate().
  std::string address() const;  // where a container reaches it
  // `base`: the broker that it extends, or null. `volumes`: the names that are taken.
  void record(const OldCluster& cluster, const BrokerService* base, std::set<std::string>& volumes,
              ComposeChanges& changes) const;

 private:
  // What becomes of a variable.
  struct Outcome {
    std::string old_name;  // empty: it is new
    std::string name;      // empty: it is left out
    std::string value;
    std::string why;
  };

  void read_variable(const std::string& name, std::string value);
  void read_overrides();
  bool holds_data(const Mount& mount) const;
  Variables variables_after() const;
  void record_variables(const BrokerService* base, ComposeChanges& changes) const;
  void record_volumes(std::set<std::string>& volumes, ComposeChanges& changes) const;
  void record_commands(const OldCluster& cluster, ComposeChanges& changes) const;
  void record_health_check(const OldCluster& cluster, ComposeChanges& changes) const;
  void record_ports(ComposeChanges& changes) const;

  const Service* service_;
  std::string vendor_;
  std::vector<Setting> given_;
  Words names_;  // of the variable of each given setting; empty for an --override
  std::vector<Setting> settings_;
  std::vector<Outcome> outcomes_;
  Seat seat_;
};

}  // namespace kraftlab
