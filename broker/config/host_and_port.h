// The settings host.name, port, advertised.host.name and advertised.port. They predate `listeners`,
// and Apache Kafka read them until 3.0. Pure.
#pragma once

#include <string>
#include <string_view>

#include "broker/base/text.h"
#include "broker/config/config_def.h"

namespace kafka {

inline bool is_host_or_port(std::string_view name) {
  return name == "host.name" || name == "port" || name == "advertised.host.name" ||
         name == "advertised.port";
}

// Returns the `listeners` and `advertised.listeners` that the old host and port settings stand for.
// The result is empty if none of those is set.
inline ConfigMap listeners_of_host_and_port(const ConfigMap& properties) {
  const auto value = [&](std::string_view name, const std::string& otherwise = {}) {
    const auto found = properties.find(name);
    return found == properties.end() || trim(found->second).empty()
               ? otherwise
               : std::string(trim(found->second));
  };
  const std::string host = value("host.name");
  const std::string port = value("port", "9092");
  ConfigMap listeners;
  if (!host.empty() || !value("port").empty()) {
    listeners["listeners"] = "PLAINTEXT://" + host + ":" + port;
  }
  if (!value("advertised.host.name").empty() || !value("advertised.port").empty()) {
    listeners["advertised.listeners"] =
        "PLAINTEXT://" + value("advertised.host.name", host) + ":" + value("advertised.port", port);
  }
  return listeners;
}

}  // namespace kafka
