// Reads Java's system properties (-DNAME=VALUE) from the environment variables that Java and
// Kafka's scripts use, and reads the JAAS file that they name.
#pragma once

#include <string>
#include <string_view>

#include "broker/base/warn.h"
#include "broker/core/security/jaas.h"
#include "protocol/result.h"

namespace kafka {

inline constexpr std::string_view jaas_file_property = "java.security.auth.login.config";

// Returns a system property's value, or an empty string if it is not set.
std::string system_property(std::string_view name);

// Converts file:/a and file:///a to /a. Any other text stays unchanged.
std::string without_file_scheme(std::string_view url);

// Returns the JAAS file's path, or an empty string if none is configured.
std::string jaas_file_path();

Result<JaasSections> read_jaas_file(const std::string& path, const Warn& warn);

}  // namespace kafka
