// OpenSSL's context for one listener, from its ssl.* properties and the files that they name.
// listener.name.NAME.ssl.X wins over ssl.X. Each error names the listener and the property.
#pragma once

#include <memory>
#include <string>

#include "broker/config/broker_config.h"
#include "broker/credentials/tls_context.h"
#include "protocol/result.h"

struct ssl_ctx_st;

namespace kafka {

Result<std::shared_ptr<ssl_ctx_st>> make_node_tls_context(const BrokerConfig& config,
                                                          const std::string& listener,
                                                          TlsSide side);

// A handshake in memory, without a host name: nodes with these settings must accept each other.
Result<> check_handshake(ssl_ctx_st& client, ssl_ctx_st& server, const std::string& listener);

// Clients must still accept a certificate that replaces another while the node runs.
Result<> check_replacement(const BrokerConfig& config, const ssl_ctx_st& before,
                           const ssl_ctx_st& after);

}  // namespace kafka
