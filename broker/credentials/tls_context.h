// Builds an OpenSSL context from the ssl.* settings and the stores that they name. Each error and
// warning names its setting.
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

// Creates a context with the TLS versions, the cipher suites and the key store, if one is set. The
// context trusts no certificate until load_trust() is called.
Result<std::shared_ptr<ssl_ctx_st>> make_tls_context(const Settings& settings, TlsSide side);

// nullopt stands for the system's certificate authorities.
using TrustedCertificates = std::optional<std::vector<Certificate>>;

// Reads the trusted certificates from the first of these that is set: ssl.truststore.certificates,
// ssl.truststore.location, and the system property javax.net.ssl.trustStore.
Result<TrustedCertificates> read_trust(const Settings& settings, TlsSide side);
Result<> load_trust(ssl_ctx_st& context, const Settings& settings, TlsSide side);

}  // namespace kafka
