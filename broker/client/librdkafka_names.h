// librdkafka's names for properties and values. The tools take them beside Java's, so one file of
// properties serves kcat and the tools. Pure.
#pragma once

#include <span>

#include "broker/client/common/addresses.h"
#include "broker/client/property_table.h"

namespace kafka {

// Renames what Java has another name for. If both names are given, librdkafka's wins.
[[nodiscard]] ClientProperties with_java_names(ClientProperties properties);

// What the tools honor although Java has no name for it.
[[nodiscard]] std::span<const ClientProperty> librdkafka_properties();

}  // namespace kafka
