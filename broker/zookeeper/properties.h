// Translates ZooKeeper-style properties into those of a KRaft controller and its brokers. Pure.
//
//   zookeeper.properties   a controller that is the quorum's only voter, on clientPort
//   server.properties      a broker whose controller is at zookeeper.connect
//
// With ZooKeeper, the controller was one of the brokers, and used that broker's settings. So a
// broker that joins sends those settings to the controller: see controller_settings_in().
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "broker/config/broker_config.h"
#include "protocol/result.h"

namespace kafka::zookeeper {

// This is far above any usual or generated broker id.
inline constexpr int32_t controller_id = 999'999;

struct SessionTimeouts {
  int32_t min_ms = 0;
  int32_t max_ms = 0;
};

struct ServerProperties {
  ConfigMap controller;
  SessionTimeouts timeouts;
};

// Reads zookeeper.properties. It refuses ensembles and security, and ignores unknown settings.
Result<ServerProperties> read_server_properties(const ConfigMap& zookeeper);

enum class Use : uint8_t {
  None,      // The node has no zookeeper.connect, or has only one KRaft role.
  Optional,  // The node has both KRaft roles, as in the distribution's server.properties.
  Required,  // The node has zookeeper.connect and no process.roles.
};
Use use_of_zookeeper(const ConfigMap& broker);

// Whether zookeeper.connect has the same value as in the distribution's server.properties.
bool has_default_address(const ConfigMap& broker);

struct BrokerProperties {
  ConfigMap properties;  // joined() adds the node id and the controller's address.
  // Without an id, the broker uses the one in its directories, or gets a generated one.
  std::optional<int32_t> id;
  // The value of reserved.broker.max.id, or nullopt if broker.id.generation.enable is false.
  std::optional<int32_t> generated_ids_after;
  int32_t connection_timeout_ms = 0;

  ConfigMap joined(int32_t broker_id, const HostPort& controller) const;
};

// Reads server.properties. It refuses an authorizer, and TLS or ACLs for ZooKeeper.
Result<BrokerProperties> read_broker_properties(const ConfigMap& broker);

// Whether this configuration came from joined().
bool has_joined(const BrokerConfig& config);

ConfigMap controller_settings_in(const ConfigMap& broker);

// A server holds one cluster, so every broker must name the same chroot as the first one did.
Result<> check_chroot(const std::string& chroot, const std::optional<std::string>& of_cluster);

}  // namespace kafka::zookeeper
