// The kernel does not tune a socket buffer of a fixed size. So the broker fixes a size only if it is
// configured; Apache Kafka also applies its defaults.
#include "broker/node/network_settings.h"

#include <algorithm>

namespace kafka {

ListenAddress listen_address(const BrokerConfig& config, const Listener& listener) {
  ListenAddress address{.listener = listener.name, .host = listener.host, .port = listener.port};
  if (config.is_set("socket.listen.backlog.size")) {
    address.backlog = config.socket_listen_backlog_size;
  }
  if (config.is_set("socket.send.buffer.bytes")) {
    address.send_buffer_bytes = config.socket_send_buffer_bytes;
  }
  if (config.is_set("socket.receive.buffer.bytes")) {
    address.receive_buffer_bytes = config.socket_receive_buffer_bytes;
  }
  return address;
}

ServerLimits server_limits(const BrokerConfig& config) {
  ServerLimits limits;
  limits.request_bytes_max = config.socket_request_max_bytes;
  limits.requests_bytes_max = config.queued_max_request_bytes;
  limits.idle_ms_max = config.connections_max_idle_ms;
  ConnectionLimits& connections = limits.connections;
  connections.of_all = {.open_max = config.max_connections,
                        .per_second_max = config.max_connection_creation_rate};
  for (const Listener& listener : config.listeners) {
    const auto limit = [&](std::string_view name) {
      return static_cast<int32_t>(to_int(config.text_for(listener.name, name).value()));
    };
    connections.by_listener[listener.name] = {
        .open_max = limit("max.connections"),
        .per_second_max = limit("max.connection.creation.rate")};
  }
  const auto for_clients = std::ranges::count_if(config.listeners, [&](const Listener& listener) {
    return !config.is_controller_listener(listener.name);
  });
  if (for_clients > 1) {
    connections.protected_listener = config.inter_broker_listener_name;
  }
  connections.per_address_max = config.max_connections_per_ip;
  connections.window = QuotaWindow::of(config.quota_window_num, config.quota_window_size_seconds);
  limits.connections_by_host_max = config.max_connections_per_ip_overrides;
  return limits;
}

PeerSettings peer_settings(const BrokerConfig& config) {
  PeerSettings settings;
  settings.setup_timeout_ms = config.socket_connection_setup_timeout_ms;
  settings.setup_timeout_max_ms = config.socket_connection_setup_timeout_max_ms;
  if (config.is_set("replica.socket.receive.buffer.bytes")) {
    settings.fetcher_receive_buffer_bytes = config.replica_socket_receive_buffer_bytes;
  }
  return settings;
}

}  // namespace kafka
