// What -DNAME=VALUE tells a JVM, from the variables that Java and Kafka's scripts read, and the JAAS
// file that is named there.
#pragma once

#include <string>
#include <string_view>

#include "broker/base/warn.h"
#include "broker/core/security/jaas.h"
#include "protocol/result.h"

namespace kafka {

inline constexpr std::string_view jaas_file_property = "java.security.auth.login.config";

// Empty if it is not set.
std::string system_property(std::string_view name);

// file:/a and file:///a are /a. Anything else stays as it is.
std::string without_file_scheme(std::string_view url);

// Empty: none is named.
std::string jaas_file_path();

Result<JaasSections> read_jaas_file(const std::string& path, const Warn& warn);

}  // namespace kafka
