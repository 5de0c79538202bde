// The settings of one listener: listener.name.LISTENER.X wins over X. Warnings go to the log.
#pragma once

#include <fmt/format.h>

#include <string>
#include <string_view>

#include "broker/base/loggers.h"
#include "broker/config/broker_config.h"
#include "broker/credentials/settings.h"
#include "broker/io/log_format.h"

namespace kafka {

inline std::string mechanism_property(std::string_view listener, std::string_view mechanism,
                                      std::string_view name) {
  return listener_property(listener, fmt::format("{}.{}", mechanism, name));
}

// Returns a listener's settings. With a mechanism, listener.name.LISTENER.MECHANISM.X overrides
// both listener.name.LISTENER.X and X.
inline Settings listener_settings(const BrokerConfig& config, const std::string& listener,
                                  std::string_view mechanism = "") {
  return {.find =
              [&config, listener, mechanism](std::string_view name) {
                const std::string own = mechanism_property(listener, mechanism, name);
                return !mechanism.empty() && config.is_set(own) ? config.text(own)
                                                                : config.text_for(listener, name);
              },
          .warn =
              [listener](const std::string& sentence) {
                log_warn(socket_logger, "Listener {}: {}", listener, sentence);
              }};
}

}  // namespace kafka
