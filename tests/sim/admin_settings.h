// The settings that the administrator changes while a cluster runs, and the values that it tries.
//
// No value lets a correct broker break a rule. So retention stays long, and internal topics keep their
// tombstones and markers for as long as before. min.insync.replicas is changed by the fault injector,
// which knows when that is safe.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "tests/sim/world.h"

namespace kafka::sim {

enum class SettingScope : uint8_t {
  Topic,
  CompactedTopic,
  Broker,    // one broker, or the default of all
  Throttle,  // the default of all brokers, in bytes per second. It is lifted when the faults end
};

struct AdminSetting {
  SettingScope scope = SettingScope::Topic;
  std::string_view name;
  int64_t min = 0;
  int64_t max = 0;
  std::vector<std::string_view> choices = {};  // if there are none: a number in [min, max]

  std::string draw_value(World& world) const;
};

const std::vector<AdminSetting>& admin_settings();

}  // namespace kafka::sim
