#include "broker/io/tls_failure.h"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/ssl.h>

#include "broker/base/text.h"
#include "broker/core/security/certificate.h"

namespace kafka {
namespace {

std::string why_not_trusted(const SSL& session, const std::string& host) {
  const long result = SSL_get_verify_result(&session);
  if (result == X509_V_ERR_HOSTNAME_MISMATCH || result == X509_V_ERR_IP_ADDRESS_MISMATCH) {
    return fmt::format(
        "the peer's certificate lacks the name {}. Add it to the certificate's alternative names, "
        "or advertise a name that it has",
        host);
  }
  return fmt::format("the peer's certificate is not trusted ({}). Check ssl.truststore.*",
                     X509_verify_cert_error_string(result));
}

// The peer's alert does not say whether the issuer or the name is wrong, so this mentions both.
std::string why_refused_by_peer(const SSL& session, bool is_server) {
  std::string cause = "the peer refuses this node's certificate. It must trust the issuer";
  if (const X509* own = SSL_get_certificate(&session); own != nullptr && is_server) {
    cause += fmt::format(", and connect to one of the certificate's names: [{}]",
                         join_with(", ", alternative_names_of(*own)));
  }
  return cause;
}

}  // namespace

std::string cause_of_tls_failure(const ssl_st& session, const std::string& host, int first_byte) {
  // A Kafka frame begins with its length, whose first byte is 0.
  if (first_byte == 0 && host.empty()) {
    return "the client speaks plaintext. Set its security.protocol to SSL or SASL_SSL";
  }
  switch (ERR_GET_REASON(ERR_peek_error())) {
    case SSL_R_CERTIFICATE_VERIFY_FAILED:
      return why_not_trusted(session, host);
    case SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE:
      return "ssl.client.auth is required, and the client has no certificate. Give it a key store";
    case SSL_R_TLSV1_ALERT_UNKNOWN_CA:
    case SSL_R_SSLV3_ALERT_BAD_CERTIFICATE:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN:
      return why_refused_by_peer(session, host.empty());
    default:
      return openssl_reason();
  }
}

}  // namespace kafka
