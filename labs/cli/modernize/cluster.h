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
  OldBroker,  // it uses ZooKeeper
  KRaftNode,
  Tool,  // it has a broker's image and runs something else
};

std::vector<ServiceRole> roles_of(const std::vector<Service>& services, const ReadFile& read_file);

// The name that the image apache/kafka has for a variable of the service's image.
std::string todays_variable(const std::string& name, const Service& service);
// The value of the variable that has this name in apache/kafka; "": there is none.
std::string todays_value(const Service& service, std::string_view name);

// A program that starts the broker in some image, and is not in apache/kafka.
bool starts_old_broker(std::string_view program);

// The scripts that a service runs from its volumes; nothing for one that cannot be read.
std::vector<std::pair<std::string, std::optional<std::string>>> mounted_scripts(
    const Service& service, const ReadFile& read_file);

// The brokers that share a ZooKeeper ensemble and a path in it.
struct OldCluster {
  std::vector<const Service*> brokers;
  std::vector<const Service*> zookeepers;
  Words zookeeper_addresses;  // "host", with any port, or "host:port"
  std::string chroot;
  std::string address;  // of a broker, for containers; known once the brokers are translated

  // Where the text has an address of this ZooKeeper: "zk:2181", or "zk 2181" as nc takes it.
  std::vector<TextChange> zookeeper_in(std::string_view text) const;
};

std::vector<OldCluster> clusters_of(const std::vector<Service>& services,
                                    const std::vector<ServiceRole>& roles);

// The services that it names in depends_on, links, volumes_from or network_mode.
Words needed_by(const Service& service);

}  // namespace kraftlab
