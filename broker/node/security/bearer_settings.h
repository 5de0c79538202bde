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

// Whether the two functions below read this property, which names a Java class.
bool is_bearer_handler_property(const BrokerConfig& config, std::string_view name);

// Which tokens the listener takes.
Result<BearerRules> read_bearer_rules(const BrokerConfig& config, const std::string& listener,
                                      const JaasOptions& options, IdentityProviders& providers);

// Where this node gets its own token for that listener of other nodes.
Result<SaslClient::Login> read_bearer_login(const BrokerConfig& config, const std::string& listener,
                                            const JaasOptions& options,
                                            IdentityProviders& providers);

}  // namespace kafka
