#include "broker/core/security/tls_settings.h"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <ranges>
#include <span>

#include "broker/base/java_text.h"
#include "broker/base/text.h"
#include "broker/config/config_def.h"

namespace kafka {
namespace {

// Java refuses these cipher suites even if ssl.cipher.suites lists them.
constexpr std::string_view no_broken_suites = ":!aNULL:!eNULL:!RC4:!DES:!3DES";

}  // namespace

std::shared_ptr<ssl_ctx_st> new_tls_context(bool is_client) {
  std::shared_ptr<SSL_CTX> context(
      SSL_CTX_new(is_client ? TLS_client_method() : TLS_server_method()), SSL_CTX_free);
  SSL_CTX_set_security_level(context.get(), 0);
  X509_VERIFY_PARAM_set_auth_level(SSL_CTX_get0_param(context.get()), 2);
  return context;
}

Result<> choose_tls_versions(ssl_ctx_st& context, std::string_view enabled, bool allows_newest) {
  const bool older = enabled.empty() || enabled.contains("TLSv1.2");
  const bool newer = (enabled.empty() || enabled.contains("TLSv1.3")) && allows_newest;
  if (!older && !newer) {
    return fail(ErrorCode::InvalidConfig, "kraftlab speaks TLSv1.2 and TLSv1.3");
  }
  SSL_CTX_set_min_proto_version(&context, older ? TLS1_2_VERSION : TLS1_3_VERSION);
  SSL_CTX_set_max_proto_version(&context, newer ? TLS1_3_VERSION : TLS1_2_VERSION);
  return {};
}

Result<> choose_cipher_suites(ssl_ctx_st& context, const std::vector<std::string>& names) {
  const auto is_javas = [](const std::string& name) {
    return name.starts_with("TLS_") || name.starts_with("SSL_");
  };
  std::vector<std::string> older;
  std::vector<std::string> newer;  // The suites of TLS 1.3, which OpenSSL configures separately.
  for (const std::string& name : names) {
    // Of Java's names, OpenSSL lacks the broken suites and TLS_EMPTY_RENEGOTIATION_INFO_SCSV.
    const std::string own = is_javas(name) ? OPENSSL_cipher_name(name.c_str()) : name;
    if (own != "(NONE)" && !name.ends_with("_SCSV")) {
      (own.starts_with("TLS_") ? newer : older).push_back(own);
    }
  }
  const std::string list = join_with(":", older).append(no_broken_suites);
  const bool has_older = !older.empty() && SSL_CTX_set_cipher_list(&context, list.c_str()) == 1;
  const bool has_newer =
      !newer.empty() && SSL_CTX_set_ciphersuites(&context, join_with(":", newer).c_str()) == 1;
  ERR_clear_error();
  if (!names.empty() && !has_older && !has_newer) {
    return invalid_config("it names no cipher suite that is known and safe");
  }
  // In Java, one list covers all TLS versions, so a version without a listed suite is disabled.
  if (!names.empty() && is_javas(names.front())) {
    SSL_CTX_set_options(&context,
                        (has_newer ? 0 : SSL_OP_NO_TLSv1_3) | (has_older ? 0 : SSL_OP_NO_TLSv1_2));
  }
  // DHE handshakes are slow, so they are enabled only if the list names a DHE suite.
  SSL_CTX_set_dh_auto(&context, (":" + list).contains(":DHE-") ? 1 : 0);
  return {};
}

Result<> use_identities(ssl_ctx_st& context, std::vector<KeyStore::Identity> identities) {
  std::erase_if(identities, [](const auto& identity) { return identity.chain.empty(); });
  if (identities.empty()) {
    return invalid_config("it needs a certificate and its private key");
  }
  // Java uses the first key in a hash table of 16 buckets, and OpenSSL uses the last key that it is
  // given. So sort by bucket, and install the keys in reverse.
  std::ranges::stable_sort(identities, {}, [](const KeyStore::Identity& identity) {
    const auto hash = static_cast<uint32_t>(java_hash(lower_case(identity.alias)));
    return (hash ^ hash >> 16U) % 16;
  });
  for (const KeyStore::Identity& identity : std::views::reverse(identities)) {
    if (SSL_CTX_use_certificate(&context, identity.chain.front().get()) != 1 ||
        SSL_CTX_use_PrivateKey(&context, identity.key.get()) != 1 ||
        SSL_CTX_check_private_key(&context) != 1) {
      return invalid_config("its key does not fit its first certificate: " + openssl_reason());
    }
    SSL_CTX_clear_chain_certs(&context);
    for (const Certificate& issuer : std::span(identity.chain).subspan(1)) {
      SSL_CTX_add1_chain_cert(&context, issuer.get());
    }
  }
  return {};
}

void set_tls_host(ssl_st& session, const std::string& host, bool must_match) {
  const bool is_address =
      host.contains(':') || host.find_first_not_of("0123456789.") == std::string::npos;
  if (!is_address) {
    std::string name = host;
    SSL_ctrl(&session, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, name.data());
  }
  if (must_match) {
    SSL_set1_host(&session, host.c_str());
  }
}

}  // namespace kafka
