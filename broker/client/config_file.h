// Reads --command-config for the programs that Apache Kafka does not have: the console and the tap.
#pragma once

#include <string>
#include <string_view>

#include "broker/client/network_config.h"

namespace kafka {

// The advice for a broker that accepts a connection, and then closes it or sends invalid bytes.
inline constexpr std::string_view give_client_properties =
    "if this listener uses TLS or SASL, pass client properties with its security.protocol: "
    "--command-config FILE";

// Reads a properties file, and fills in only `tls` and `sasl`. Call it before any thread starts.
[[nodiscard]] inline ToolResult<NetworkConfig> read_security_config(const std::string& path) {
  const auto properties = TRY(read_client_properties(path));
  const auto config = TRY(ClientConfig::make(ClientKind::Admin, properties));
  NetworkConfig network;
  if (config.uses_tls()) {
    network.tls = TRY(make_tls_context(config));
  }
  if (config.uses_sasl()) {
    network.sasl = TRY(make_sasl_login(config));
  }
  return network;
}

}  // namespace kafka
