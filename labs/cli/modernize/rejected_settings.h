// Finds the settings on a command line that Kafka 4 rejects: those of --config, --add-config and
// --override. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace kraftlab {

enum class SettingsOf : uint8_t { Topic, Broker };

// `setting` is NAME=VALUE as it was typed. Returns nothing if Kafka 4 takes it, or if a variable
// hides what it says.
std::optional<std::string> why_rejected(SettingsOf owner, std::string_view setting);

// Splits "a=1,b=[x,y]" at the commas outside brackets.
std::vector<std::string> settings_in_list(std::string_view list);

}  // namespace kraftlab
