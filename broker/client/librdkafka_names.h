// librdkafka's names for properties and values. The tools accept them as well as Java's, so one
// properties file serves both kcat and the tools. Pure.
#pragma once

#include <span>

#include "broker/client/common/addresses.h"
#include "broker/client/property_table.h"

namespace kafka {

// Replaces librdkafka's names and values with Java's. If both names are given, librdkafka's wins.
[[nodiscard]] ClientProperties with_java_names(ClientProperties properties);

// Returns the librdkafka properties that the tools honor although Java has no equivalent.
[[nodiscard]] std::span<const ClientProperty> librdkafka_properties();

}  // namespace kafka
