// The client's side of the SASL mechanisms: PLAIN (RFC 4616), SCRAM (RFC 5802), OAUTHBEARER
// (RFC 7628), and GSSAPI (kerberos.h).
#pragma once

#include <functional>
#include <map>
#include <string>

#include "broker/client/client_config.h"
#include "broker/core/security/sasl_mechanisms.h"
#include "protocol/result.h"

namespace kafka {

struct SaslLogin {
  std::string mechanism;
  // The options, under their names in sasl.jaas.config.
  std::map<std::string, std::string> options;
  SaslClient::Login credentials;  // Every mechanism except GSSAPI uses these credentials.

  // Returns an option's value, or an empty string if it is not set.
  [[nodiscard]] std::string option(const std::string& name) const;
};

// Reads the sasl.* properties. If they contain no credentials, it reads the section KafkaClient of
// the JAAS file that KAFKA_OPTS names.
[[nodiscard]] ToolResult<SaslLogin> make_sasl_login(const ClientConfig& config);

// Sends one SASL message to the broker, and returns the broker's response.
using SaslExchange = std::function<Result<std::string>(const std::string& message)>;

[[nodiscard]] Result<> authenticate(const SaslLogin& login, const std::string& host,
                                    const SaslExchange& exchange);

}  // namespace kafka
