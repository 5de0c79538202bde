// A listener's settings for OAUTHBEARER. Each sasl.oauthbearer.X may also be written
// listener.name.LISTENER.sasl.oauthbearer.X or listener.name.LISTENER.oauthbearer.sasl.oauthbearer.X.
// The two callback handlers count only in the last form. `options` are those of its JAAS module.
#pragma once

#include <string>
#include <string_view>

#include "broker/config/broker_config.h"
#include "broker/core/security/bearer_token.h"
#include "broker/core/security/sasl_mechanisms.h"
#include "broker/credentials/identity_provider.h"
#include "protocol/result.h"

namespace kafka {

// Whether `name` is a callback handler property that the two functions below read.
bool is_bearer_handler_property(const BrokerConfig& config, std::string_view name);

// Reads the rules by which the listener validates tokens.
Result<BearerRules> read_bearer_rules(const BrokerConfig& config, const std::string& listener,
                                      const JaasOptions& options, IdentityProviders& providers);

// Reads how this node gets its own token when it connects to that listener on other nodes.
Result<SaslClient::Login> read_bearer_login(const BrokerConfig& config, const std::string& listener,
                                            const JaasOptions& options,
                                            IdentityProviders& providers);

}  // namespace kafka
