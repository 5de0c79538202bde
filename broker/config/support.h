// How this broker treats each of Apache Kafka's settings. A setting is a row of the ConfigDef
// tables.
//
//   honored           it has the effect that it has in Apache Kafka
//   without meaning   it is accepted and described, and there is nothing here that it could change
//   refused           a value that asks for something stops the start, or fails the request
//
// A row is honored unless without_meaning.cc or unsupported.cc names it. support_test.cc fails for
// an honored row that nothing reads. Manual: notes/manual/configuration.md
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "broker/config/config_def.h"

namespace kafka {

enum class ConfigSupport : uint8_t { Honored, WithoutMeaning, Refused };

ConfigSupport support_of(const ConfigDef& def);

// Returns a setting's documentation for DescribeConfigs, with the reason if it is not honored.
std::string documentation_of(const ConfigDef& def);

// These return why a setting has no effect or is refused, as a clause that follows a colon. They
// return nullopt for other settings.
std::optional<std::string_view> no_effect_reason(std::string_view name);
std::optional<std::string_view> refusal_reason(std::string_view name);

}  // namespace kafka
