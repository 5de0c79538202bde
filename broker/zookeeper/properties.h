// The properties of ZooKeeper's time, as those of a KRaft controller and of its brokers. Pure.
//
//   zookeeper.properties   a controller that is the quorum's only voter, on clientPort
//   server.properties      a broker whose controller is at zookeeper.connect
//
// In ZooKeeper's time the controller was one of the brokers, and decided by that broker's settings.
// So a broker that joins hands those settings over: controller_settings_in().
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "broker/config/broker_config.h"
#include "protocol/result.h"

namespace kafka::zookeeper {

inline constexpr int32_t controller_id = 999'999;  // far from the ids that brokers have or get

struct SessionTimeouts {
  int32_t min_ms = 0;
  int32_t max_ms = 0;
};

struct ServerProperties {
  ConfigMap controller;
  SessionTimeouts timeouts;
};

// Refuses ensembles and security. Other settings of ZooKeeper's have no effect.
Result<ServerProperties> read_server_properties(const ConfigMap& zookeeper);

enum class Use : uint8_t {
  None,      // no zookeeper.connect, or a broker or a controller of a KRaft cluster
  Optional,  // a node that can be its own controller, as in the distribution's server.properties
  Required,  // no process.roles
};
Use use_of_zookeeper(const ConfigMap& broker);

// Whether zookeeper.connect is the line of the distribution's server.properties.
bool has_default_address(const ConfigMap& broker);

struct BrokerProperties {
  ConfigMap properties;       // without an id and the controller's address: see joined()
  std::optional<int32_t> id;  // nothing: that of the directories, or a generated one
  std::optional<int32_t> generated_ids_after;  // nothing: broker.id.generation.enable=false
  int32_t connection_timeout_ms = 0;

  ConfigMap joined(int32_t broker_id, const HostPort& controller) const;
};

// Refuses an authorizer, and security towards ZooKeeper.
Result<BrokerProperties> read_broker_properties(const ConfigMap& broker);

// Whether this configuration came from joined().
bool has_joined(const BrokerConfig& config);

ConfigMap controller_settings_in(const ConfigMap& broker);

// One server holds one cluster, so all its brokers must name the chroot that the first one named.
Result<> check_chroot(const std::string& chroot, const std::optional<std::string>& of_cluster);

}  // namespace kafka::zookeeper
