// Which services of a compose file are brokers or ZooKeeper, and which belong together. Pure.
#pragma once

#include <string>
#include <vector>

#include "labs/cli/modernize/service.h"
#include "labs/cli/modernize/settings.h"

namespace kraftlab {

enum class ServiceRole {
  Other,
  ZooKeeper,
  OldBroker,  // A broker that uses ZooKeeper.
  KRaftNode,
  Tool,  // A service that has a broker's image but runs something else.
};

std::vector<ServiceRole> roles_of(const std::vector<Service>& services, const ReadFile& read_file);

// The name that the image apache/kafka has for a variable of the service's image.
std::string todays_variable(const std::string& name, const Service& service);
// Returns the value of the variable that has this name in apache/kafka, or "" if it is not set.
std::string todays_value(const Service& service, std::string_view name);

// Whether the program starts the broker in some older image, and is missing from apache/kafka.
bool starts_old_broker(std::string_view program);

// Returns the path and the text of each script that the service runs from its volumes. An
// unreadable script has no text.
std::vector<std::pair<std::string, std::optional<std::string>>> mounted_scripts(
    const Service& service, const ReadFile& read_file);

// The brokers that share a ZooKeeper ensemble and a path in it.
struct OldCluster {
  std::vector<const Service*> brokers;
  std::vector<const Service*> zookeepers;
  Words zookeeper_addresses;  // Each address is "host:port", or "host" for any port.
  std::string chroot;
  // A broker's address for other containers. It is set once the brokers are translated.
  std::string address;

  // Finds this ZooKeeper's addresses in the text: "zk:2181", or "zk 2181" as nc takes it.
  std::vector<TextChange> zookeeper_in(std::string_view text) const;
};

std::vector<OldCluster> clusters_of(const std::vector<Service>& services,
                                    const std::vector<ServiceRole>& roles);

// Returns the services that `service` names in depends_on, links, volumes_from or network_mode.
Words needed_by(const Service& service);

}  // namespace kraftlab
