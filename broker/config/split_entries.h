// Lists that Apache Kafka cuts with Java's split(), and not as a setting of the type LIST:
// listener.security.protocol.map, max.connections.per.ip.overrides, and the value of an APPEND.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "broker/config/config_def.h"

namespace kafka {

// Like split_list(), but commas at the end add no empty entries.
inline std::vector<std::string> split_entries(std::string_view value) {
  std::vector<std::string> entries = split_list(value);
  while (!entries.empty() && entries.back().empty()) {
    entries.pop_back();
  }
  return entries;
}

}  // namespace kafka
