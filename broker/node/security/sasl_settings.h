// Reads a listener's sasl.* properties. The JAAS configuration is the first of these that exists:
//
//   1. listener.name.LISTENER.MECHANISM.sasl.jaas.config
//   2. the section LISTENER.KafkaServer, then KafkaServer, of the file that KAFKA_OPTS names with
//      -Djava.security.auth.login.config=
#pragma once

#include <string>

#include "broker/config/broker_config.h"
#include "broker/credentials/identity_provider.h"
#include "broker/io/security.h"
#include "protocol/result.h"

namespace kafka {

// Fills the SASL part of `security`.
Result<> read_sasl_listener(const BrokerConfig& config, const std::string& listener,
                            IdentityProviders& providers, ListenerSecurity& security);

// Reads how this node logs in to that listener on other nodes. `property` is the setting that names
// the mechanism.
Result<SaslClient::Login> read_sasl_login(const BrokerConfig& config, const std::string& listener,
                                          std::string_view property, IdentityProviders& providers);

}  // namespace kafka
