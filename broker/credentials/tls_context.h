// OpenSSL's context from ssl.* settings and the stores that they name. Each error and warning names
// its setting.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "broker/core/security/certificate.h"
#include "broker/credentials/settings.h"
#include "protocol/result.h"

struct ssl_ctx_st;

namespace kafka {

enum class TlsSide : uint8_t { Server, Client };

// With versions, cipher suites and the key store, if there is one. It trusts nobody yet.
Result<std::shared_ptr<ssl_ctx_st>> make_tls_context(const Settings& settings, TlsSide side);

using TrustedCertificates = std::optional<std::vector<Certificate>>;  // none: the system's

// The first that is set: ssl.truststore.certificates, ssl.truststore.location, the system property
// javax.net.ssl.trustStore. Otherwise the system's authorities.
Result<TrustedCertificates> read_trust(const Settings& settings, TlsSide side);
Result<> load_trust(ssl_ctx_st& context, const Settings& settings, TlsSide side);

}  // namespace kafka
