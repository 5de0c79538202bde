// The SASL mechanism GSSAPI (RFC 4752), with the system's Kerberos library. The library is loaded
// on demand, so only users of Kerberos have to install it.
#pragma once

#include <string>

#include "broker/client/sasl.h"

namespace kafka {

// Loads the library, and points it to the login's keytab or ticket cache. Call it before any
// thread starts: it sets environment variables.
[[nodiscard]] ToolResult<> prepare_kerberos(const SaslLogin& login);

[[nodiscard]] Result<> authenticate_kerberos(const SaslLogin& login, const std::string& host,
                                             const SaslExchange& exchange);

}  // namespace kafka
