#include "broker/core/security/tls_settings.h"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <span>

#include "broker/base/text.h"

namespace kafka {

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
  std::vector<std::string> older;
  std::vector<std::string> newer;  // of TLS 1.3
  for (const std::string& name : names) {
    if (!name.starts_with("TLS_")) {
      older.push_back(name);
    } else if (name.contains("_WITH_")) {
      older.emplace_back(OPENSSL_cipher_name(name.c_str()));
    } else {
      newer.push_back(name);
    }
  }
  if ((!older.empty() && SSL_CTX_set_cipher_list(&context, join_with(":", older).c_str()) != 1) ||
      (!newer.empty() && SSL_CTX_set_ciphersuites(&context, join_with(":", newer).c_str()) != 1)) {
    return fail(ErrorCode::InvalidConfig, openssl_reason());
  }
  if (!names.empty() && names.front().starts_with("TLS_")) {  // Java's list covers all versions
    SSL_CTX_set_options(&context, (newer.empty() ? SSL_OP_NO_TLSv1_3 : 0) |
                                      (older.empty() ? SSL_OP_NO_TLSv1_2 : 0));
  }
  return {};
}

Result<> use_identity(ssl_ctx_st& context, const KeyStore& store) {
  if (store.certificates.empty() || store.key == nullptr) {
    return fail(ErrorCode::InvalidConfig,
                "it needs a certificate and its private key. If the key is encrypted, check "
                "ssl.key.password");
  }
  if (SSL_CTX_use_certificate(&context, store.certificates.front().get()) != 1 ||
      SSL_CTX_use_PrivateKey(&context, store.key.get()) != 1 ||
      SSL_CTX_check_private_key(&context) != 1) {
    return fail(ErrorCode::InvalidConfig, "its key cannot be used: " + openssl_reason());
  }
  for (const auto& issuer : std::span(store.certificates).subspan(1)) {
    SSL_CTX_add1_chain_cert(&context, issuer.get());
  }
  return {};
}

Result<> use_trust(ssl_ctx_st& context, const KeyStore& store) {
  if (store.certificates.empty()) {
    return fail(ErrorCode::InvalidConfig, "it holds no certificate");
  }
  X509_STORE* trusted = SSL_CTX_get_cert_store(&context);
  // A server names whom it trusts, so that a client can choose its certificate, or send none.
  constexpr int names_bytes_max = 30'000;  // Java's clients read no longer list
  int names_bytes = 0;
  for (const auto& certificate : store.certificates) {
    X509_STORE_add_cert(trusted, certificate.get());
    SSL_CTX_add_client_CA(&context, certificate.get());
    names_bytes += 2 + i2d_X509_NAME(X509_get_subject_name(certificate.get()), nullptr);
  }
  if (names_bytes > names_bytes_max) {
    SSL_CTX_set_client_CA_list(&context, nullptr);
  }
  X509_STORE_set_flags(trusted, X509_V_FLAG_PARTIAL_CHAIN);  // Java trusts any of them, root or not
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
