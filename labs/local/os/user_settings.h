// The user's own settings for Kafka and PostgreSQL. They name other servers, so nothing that a lab
// starts may inherit them.
#pragma once

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <system_error>

#include "labs/local/os/places.h"

namespace kraftlab {

// Whether the environment variable may name another server. It is a predicate for Command::drops.
inline bool points_elsewhere(std::string_view variable) {
  constexpr std::array prefixes = {
      "BOOTSTRAP", "KAFKA",    "KCAT_",     "RDKAFKA_",  "CONFLUENT_",   "SCHEMA_REGISTRY_",
      "ZOOKEEPER", "PG",       "PSQL",      "POSTGRES_", "DATABASE_URL", "JMX_PORT",
      "RPK_",      "LAB_DATA", "LAB_NAMES", "LAB_PORTS"};
  return std::ranges::any_of(prefixes, [&](const char* one) { return variable.starts_with(one); });
}

// Without these variables, kcat reads ~/.config/kcat.conf and psql runs ~/.psqlrc.
inline std::map<std::string, std::string> no_user_files() {
  std::map<std::string, std::string> variables = {{"PSQLRC", "/dev/null"}};
  for (const char* file : {"/.config/kcat.conf", "/.config/kafkacat.conf"}) {
    std::error_code unreadable;
    if (std::filesystem::exists(from_environment("HOME") + file, unreadable)) {
      // Set it only if the user has such a file, because kcat announces the file that it reads.
      variables["KCAT_CONFIG"] = "/dev/null";
    }
  }
  return variables;
}

}  // namespace kraftlab
