// What the ssl.* properties mean to OpenSSL, for a node and for the tools alike.
// Each error is the end of a sentence; the caller names the property.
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

// It takes this side's own certificate however weak it is, as Java does. A peer's must have 112 bits
// of strength, unless peer_trust.h says otherwise.
std::shared_ptr<ssl_ctx_st> new_tls_context(bool is_client);

// `enabled` is ssl.enabled.protocols; `allows_newest` is false for ssl.protocol=TLSv1.2.
Result<> choose_tls_versions(ssl_ctx_st& context, std::string_view enabled, bool allows_newest);

// Takes Java's names of cipher suites, and OpenSSL's. None: the library's choice.
Result<> choose_cipher_suites(ssl_ctx_st& context, const std::vector<std::string>& names);

// Of several keys of one type, it takes the one that Java would.
Result<> use_identities(ssl_ctx_st& context, std::vector<KeyStore::Identity> identities);

// Tells the server which host a client wants. With `must_match`, its certificate must name it.
void set_tls_host(ssl_st& session, const std::string& host, bool must_match);

}  // namespace kafka
