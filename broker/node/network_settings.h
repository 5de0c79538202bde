// What the listeners and the outgoing connections of a node take from its configuration.
#pragma once

#include "broker/config/broker_config.h"
#include "broker/io/listen_socket.h"
#include "broker/io/peers.h"
#include "broker/io/server.h"

namespace kafka {

ListenAddress listen_address(const BrokerConfig& config, const Listener& listener);
ServerLimits server_limits(const BrokerConfig& config);
PeerSettings peer_settings(const BrokerConfig& config);

}  // namespace kafka
