// The relay: TLS and SASL between an Upstream and a secured broker. The tools' client blocks, so
// each connection has a thread, and the Upstream speaks plain frames to it over a socket pair.
//
//   Upstream ── socket pair ── thread ── TLS, SASL ──▶ broker
//
// The first request after ApiVersions decides who logs in. If it is SaslHandshake, the client does.
// Otherwise the relay does, with the login of --command-config.
#pragma once

#include <memory>

#include "broker/client/network_config.h"
#include "protocol/result.h"

namespace kraftlab {

// The TLS and SASL settings for connections to the broker, or null for plaintext.
using ClientSecurity = std::shared_ptr<const kafka::NetworkConfig>;

// Starts the relay's thread, and returns the Upstream's end of the socket pair. When that end
// closes, the thread forwards the remaining requests, and exits.
kafka::Result<int> start_relay(kafka::HostPort broker, ClientSecurity security);

}  // namespace kraftlab
