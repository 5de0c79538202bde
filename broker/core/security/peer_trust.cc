#include "broker/core/security/peer_trust.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <functional>
#include <memory>
#include <utility>

namespace kafka {
namespace {
namespace peer_trust {

bool store_has(X509_STORE_CTX& check, const X509_NAME* subject,
               const std::function<bool(X509&)>& fits) {
  const std::shared_ptr<STACK_OF(X509)> named(X509_STORE_CTX_get1_certs(&check, subject),
                                              [](auto* all) { sk_X509_pop_free(all, X509_free); });
  for (int at = 0; at < sk_X509_num(named.get()); ++at) {
    if (fits(*sk_X509_value(named.get(), at))) {
      return true;
    }
  }
  return false;
}

bool is_in_store(X509_STORE_CTX& check, const X509& certificate) {
  return store_has(check, X509_get_subject_name(&certificate),
                   [&](const X509& other) { return X509_cmp(&other, &certificate) == 0; });
}

// Whether a certificate may sign others. OpenSSL reports a missing key usage as all bits set.
bool may_sign(X509& authority) {
  return X509_get_version(&authority) < X509_VERSION_3 ||
         ((X509_get_extension_flags(&authority) & EXFLAG_CA) != 0 &&
          (X509_get_key_usage(&authority) & KU_KEY_CERT_SIGN) != 0);
}

bool is_signed_by_store(X509_STORE_CTX& check, X509& certificate) {
  return store_has(check, X509_get_issuer_name(&certificate), [&](X509& authority) {
    return may_sign(authority) && X509_verify(&certificate, X509_get0_pubkey(&authority)) == 1;
  });
}

// Finds the issuer whose key signed the certificate. Among issuers with the same name, OpenSSL
// alone would take the first whose key has the right type.
int find_issuer(X509** issuer, X509_STORE_CTX* check, X509* certificate) {
  const int found = X509_STORE_CTX_get1_issuer(issuer, check, certificate);
  if (found != 1 || X509_cmp(*issuer, certificate) == 0) {
    return found;
  }
  ERR_set_mark();
  store_has(*check, X509_get_issuer_name(certificate), [&](X509& other) {
    const bool has_signed = X509_cmp(&other, certificate) == 0 ||
                            (X509_cmp(&other, *issuer) != 0 &&
                             X509_verify(certificate, X509_get0_pubkey(&other)) == 1 &&
                             X509_verify(certificate, X509_get0_pubkey(*issuer)) != 1);
    if (has_signed) {
      X509_up_ref(&other);
      X509_free(std::exchange(*issuer, &other));
    }
    return has_signed;
  });
  ERR_pop_to_mark();
  return found;
}

bool is_fit_for(X509& certificate, bool is_client) {
  const std::unique_ptr<ASN1_BIT_STRING, decltype(&ASN1_BIT_STRING_free)> netscape_type(
      static_cast<ASN1_BIT_STRING*>(
          X509_get_ext_d2i(&certificate, NID_netscape_cert_type, nullptr, nullptr)),
      ASN1_BIT_STRING_free);
  const uint32_t purposes = XKU_ANYEKU | (is_client ? XKU_SSL_CLIENT : XKU_SSL_SERVER | XKU_SGC);
  return (X509_get_key_usage(&certificate) & KU_DIGITAL_SIGNATURE) != 0 &&
         (X509_get_extended_key_usage(&certificate) & purposes) != 0 &&
         (!netscape_type || ASN1_BIT_STRING_get_bit(netscape_type.get(), is_client ? 0 : 1) == 1);
}

bool lacks_name(const X509& certificate) {
  const int names = X509_get_ext_by_NID(&certificate, NID_subject_alt_name, -1);
  return X509_NAME_entry_count(X509_get_subject_name(&certificate)) == 0 &&
         (names < 0 || X509_EXTENSION_get_critical(X509_get_ext(&certificate, names)) == 0);
}

// Returns the error that Java would raise for a certificate that OpenSSL has accepted, or
// X509_V_OK.
int objection(X509_STORE_CTX& check, X509& certificate) {
  constexpr int key_strength_min = 80;        // The security strength of a 1024-bit RSA key.
  constexpr int signature_strength_min = 63;  // The security strength of SHA-1.
  const bool is_holder = X509_STORE_CTX_get_error_depth(&check) == 0;
  const EVP_PKEY* key = X509_get0_pubkey(&certificate);
  if (key == nullptr || EVP_PKEY_get_security_bits(key) < key_strength_min) {
    return is_holder ? X509_V_ERR_EE_KEY_TOO_SMALL : X509_V_ERR_CA_KEY_TOO_SMALL;
  }
  if (lacks_name(certificate)) {
    return X509_V_ERR_EMPTY_SUBJECT_SAN_NOT_CRITICAL;
  }
  if (is_in_store(check, *X509_STORE_CTX_get0_cert(&check))) {
    return X509_V_OK;
  }
  if (is_in_store(check, certificate)) {
    return may_sign(certificate) ? X509_V_OK : X509_V_ERR_INVALID_CA;
  }
  int strength = 0;
  X509_get_signature_info(&certificate, nullptr, nullptr, &strength, nullptr);
  if (strength < signature_strength_min) {
    return X509_V_ERR_CA_MD_TOO_WEAK;
  }
  // The session is null while OpenSSL builds this side's own chain.
  const auto* session = static_cast<const SSL*>(
      X509_STORE_CTX_get_ex_data(&check, SSL_get_ex_data_X509_STORE_CTX_idx()));
  const bool is_fit =
      !is_holder || session == nullptr || is_fit_for(certificate, SSL_is_server(session) == 1);
  return is_fit ? X509_V_OK : X509_V_ERR_INVALID_PURPOSE;
}

bool java_overlooks(X509_STORE_CTX& check, X509& certificate, int error) {
  switch (error) {
    case X509_V_ERR_INVALID_PURPOSE:  // objection() checks the purpose instead.
      return true;
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
      return is_signed_by_store(check, certificate);
    case X509_V_ERR_CERT_HAS_EXPIRED:
    case X509_V_ERR_CERT_NOT_YET_VALID:
    case X509_V_ERR_INVALID_CA:  // objection() checks a CA from the trust store instead.
    case X509_V_ERR_PATH_LENGTH_EXCEEDED:
    case X509_V_ERR_UNHANDLED_CRITICAL_EXTENSION:
      return is_in_store(check, certificate) ||
             is_in_store(check, *X509_STORE_CTX_get0_cert(&check));
    default:
      return false;
  }
}

// The verification callback. OpenSSL calls it for each error, and finally once for each
// certificate.
int judge(int is_valid, X509_STORE_CTX* check) {
  X509* certificate = X509_STORE_CTX_get_current_cert(check);
  if (certificate == nullptr) {
    return 0;
  }
  ERR_set_mark();
  int error = is_valid == 1 ? objection(*check, *certificate) : X509_STORE_CTX_get_error(check);
  if (is_valid != 1 && java_overlooks(*check, *certificate, error)) {
    error = X509_V_OK;
  }
  ERR_pop_to_mark();
  X509_STORE_CTX_set_error(check, error);
  return error == X509_V_OK ? 1 : 0;
}

}  // namespace peer_trust
}  // namespace

void use_trust(ssl_ctx_st& context, const std::vector<Certificate>& trusted) {
  X509_STORE* store = SSL_CTX_get_cert_store(&context);
  // A server sends the names of its trusted CAs, so that a client can choose its certificate.
  constexpr int names_bytes_max = 30'000;  // Java's clients cannot read a longer list of names.
  int names_bytes = 0;
  for (const Certificate& certificate : trusted) {
    X509_STORE_add_cert(store, certificate.get());
    SSL_CTX_add_client_CA(&context, certificate.get());
    names_bytes += 2 + i2d_X509_NAME(X509_get_subject_name(certificate.get()), nullptr);
  }
  if (names_bytes > names_bytes_max) {
    SSL_CTX_set_client_CA_list(&context, nullptr);
  }
  X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN);
  X509_STORE_set_get_issuer(store, peer_trust::find_issuer);
  X509_STORE_set_verify_cb(store, peer_trust::judge);
  // objection() checks the strength of keys and signatures instead of OpenSSL.
  X509_VERIFY_PARAM_set_auth_level(SSL_CTX_get0_param(&context), 0);
}

void use_system_trust(ssl_ctx_st& context) {
  SSL_CTX_set_default_verify_paths(&context);
  X509_STORE_set_verify_cb(SSL_CTX_get_cert_store(&context), peer_trust::judge);
}

}  // namespace kafka
