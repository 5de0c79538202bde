// From a configuration to the security of each listener, and of the connections to other nodes.
// It reads the key stores and the JAAS file that the configuration names.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "broker/config/broker_config.h"
#include "broker/io/security.h"
#include "protocol/result.h"

namespace kafka {

class IdentityProviders;

struct SecuritySettings {
  std::map<std::string, ListenerSecurity> listeners;  // PLAINTEXT listeners have no entry.
  PeerSecurity to_brokers;
  PeerSecurity to_controllers;
  // The same providers are kept when the settings change.
  std::shared_ptr<IdentityProviders> providers;
};

// Reads the settings, and checks that new certificates may replace those of `running`. At startup,
// `running` is empty, and only then does the call wait for an identity provider.
Result<SecuritySettings> read_security_settings(const BrokerConfig& config,
                                                const SecuritySettings& running);

// Brokers change their stores one at a time, so the old and the new ones must accept each other.
Result<> check_rotation(const std::string& listener, const SecuritySettings& running,
                        const SecuritySettings& changed);

// Whether a property can change the TLS or SASL of a node.
bool is_security_property(std::string_view name);

}  // namespace kafka
