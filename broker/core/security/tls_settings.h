// What the ssl.* properties mean to OpenSSL, for a node and for the tools alike.
// Each error is the end of a sentence; the caller names the property.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "broker/core/security/key_store.h"
#include "protocol/result.h"

struct ssl_ctx_st;
struct ssl_st;

namespace kafka {

// `enabled` is ssl.enabled.protocols; `allows_newest` is false for ssl.protocol=TLSv1.2.
Result<> choose_tls_versions(ssl_ctx_st& context, std::string_view enabled, bool allows_newest);

// Takes Java's names of cipher suites, and OpenSSL's. None: the library's choice.
Result<> choose_cipher_suites(ssl_ctx_st& context, const std::vector<std::string>& names);

Result<> use_identity(ssl_ctx_st& context, const KeyStore& store);
Result<> use_trust(ssl_ctx_st& context, const KeyStore& store);

// Tells the server which host a client wants. With `must_match`, its certificate must name it.
void set_tls_host(ssl_st& session, const std::string& host, bool must_match);

}  // namespace kafka
