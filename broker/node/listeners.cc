// NodeParts: opens the listeners at startup, and updates them when the setting `listeners` changes.
#include <algorithm>

#include "broker/base/loggers.h"
#include "broker/io/log_format.h"
#include "broker/node/metrics/metrics.h"
#include "broker/node/network_settings.h"
#include "broker/node/parts.h"

namespace kafka {

Result<> NodeParts::bind_listener(const Listener& listener) {
  const int32_t port = TRY(server.listen(listen_address(config, listener),
                                         config.is_controller_listener(listener.name)));
  ports[listener.name] = port;
  return {};
}

Result<> NodeParts::bind_listeners() {
  for (const Listener& listener : config.listeners) {
    TRY(bind_listener(listener));
  }
  if (config.is_set("kraftlab.metrics.port")) {
    metrics = std::make_unique<Metrics>(*this);
    TRY(metrics->listen());
  }
  apply_limits();
  return open_recorder();
}

// As in Apache Kafka, listeners are compared by name only, so an existing one keeps its address.
void NodeParts::update_listeners(const BrokerConfig& before) {
  for (const Listener& old : before.listeners) {
    const auto kept = std::ranges::find(config.listeners, old.name, &Listener::name);
    if (kept == config.listeners.end()) {
      log_info(socket_logger, "Closing the listener {}", old.name);
      server.close_listener(old.name);
      ports.erase(old.name);
    } else if (kept->host != old.host || kept->port != old.port) {
      log_warn(socket_logger,
               "Listener {} keeps its address. To move it, remove it and add it again", old.name);
    }
  }
  for (const Listener& listener : config.listeners) {
    if (ports.contains(listener.name)) {
      continue;
    }
    if (const Result<> bound = bind_listener(listener); !bound) {
      log_error(socket_logger, "{}", bound.error().message);
    } else {
      log_info(socket_logger, "Added the listener {} on port {}", listener.name,
               ports.at(listener.name));
    }
  }
}

}  // namespace kafka
