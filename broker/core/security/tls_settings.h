// Applies the ssl.* properties to OpenSSL, for both nodes and tools. Each error is a clause that
// the caller puts after the property's name.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/security/key_store.h"
#include "protocol/result.h"

struct ssl_ctx_st;
struct ssl_st;

namespace kafka {

// Creates a context that accepts its own certificate however weak it is, as Java does. A peer's
// certificate needs 112 bits of strength, unless peer_trust.h overrides that.
std::shared_ptr<ssl_ctx_st> new_tls_context(bool is_client);

// `enabled` is ssl.enabled.protocols; `allows_newest` is false for ssl.protocol=TLSv1.2.
Result<> choose_tls_versions(ssl_ctx_st& context, std::string_view enabled, bool allows_newest);

// Accepts both Java's and OpenSSL's names of cipher suites. An empty list keeps OpenSSL's default.
Result<> choose_cipher_suites(ssl_ctx_st& context, const std::vector<std::string>& names);

// Installs private keys with their chains. Among keys of one type, it chooses the same as Java.
Result<> use_identities(ssl_ctx_st& context, std::vector<KeyStore::Identity> identities);

// Sends the host name to the server (SNI). With `must_match`, the server's certificate must name
// that host.
void set_tls_host(ssl_st& session, const std::string& host, bool must_match);

}  // namespace kafka
