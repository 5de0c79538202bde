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

// Checks that nodes with these settings accept each other, by a handshake in memory that ignores
// the host name.
Result<> check_handshake(ssl_ctx_st& client, ssl_ctx_st& server, const std::string& listener);

// Checks that a replacement certificate keeps the old subject and names, so that clients still
// accept it.
Result<> check_replacement(const BrokerConfig& config, const ssl_ctx_st& before,
                           const ssl_ctx_st& after);

}  // namespace kafka
