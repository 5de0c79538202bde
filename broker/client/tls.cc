#include "broker/client/tls.h"

#include <fmt/core.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/stat.h>

#include "broker/base/user_text.h"
#include "broker/client/common/text.h"
#include "broker/core/security/tls_settings.h"

namespace kafka {

namespace {

// PEM is text, which an editor may have saved in any encoding. Other bytes stay as they are.
std::string as_pem_text(const std::string& bytes) {
  const auto decoded = decode_user_text(bytes);
  return decoded ? decoded->text : bytes;
}

// `store` is ssl.keystore or ssl.truststore.
ToolResult<KeyStore> read_store(const ClientConfig& config, const std::string& store) {
  const std::string type = lower_case(config.text(store + ".type"));
  if (type != "pem" && type != "pkcs12" && type != "jks") {
    return config.invalid(store + ".type", "kraftlab's tools read PEM, PKCS12 and JKS files");
  }
  const std::string location = store + ".location";
  const auto bytes = read_text_file(config.text(location));
  if (!bytes) {
    return config.invalid(location, "The file cannot be read");
  }
  const std::string& password = config.text(store + ".password");
  const std::string& own = config.text("ssl.key.password");
  auto read = read_key_store(*bytes, password,
                             store == "ssl.truststore" ? ""
                             : own.empty()             ? password
                                                       : own);
  if (!read) {
    return config.invalid(location, fmt::format("Cannot open it: {}. Check {}.password",
                                                read.error().message, store));
  }
  return std::move(*read);
}

ToolResult<> load_trust(SSL_CTX* context, const ClientConfig& config) {
  const std::string& path = config.text("ssl.ca.location");
  const std::string& pem = config.text("ssl.truststore.certificates");
  if (!path.empty() && path != "probe") {
    struct stat found{};
    const bool is_folder = ::stat(path.c_str(), &found) == 0 && S_ISDIR(found.st_mode);
    const auto load = is_folder ? SSL_CTX_load_verify_dir : SSL_CTX_load_verify_file;
    return load(context, path.c_str()) == 1 ? ToolResult<>()
                                            : config.invalid("ssl.ca.location", openssl_reason());
  }
  if (pem.empty() && config.text("ssl.truststore.location").empty()) {
    SSL_CTX_set_default_verify_paths(context);
    return {};
  }
  const auto store = TRY(pem.empty() ? read_store(config, "ssl.truststore")
                                     : ToolResult<KeyStore>(read_pem(pem, "")));
  if (!use_trust(*context, store)) {
    return tool_failure(config_exception, fmt::format("ssl.truststore.{} holds no certificate.",
                                                      pem.empty() ? "location" : "certificates"));
  }
  return {};
}

ToolResult<> load_identity(SSL_CTX* context, const ClientConfig& config) {
  std::string pem = config.text("ssl.keystore.certificate.chain") + config.text("ssl.keystore.key");
  for (const char* name : {"ssl.certificate.location", "ssl.key.location"}) {
    const auto bytes = read_text_file(config.text(name));
    if (!bytes && !config.text(name).empty()) {
      return config.invalid(name, "The file cannot be read");
    }
    pem += as_pem_text(bytes.value_or(""));
  }
  if (pem.empty() && config.text("ssl.keystore.location").empty()) {
    return {};
  }
  const auto store =
      TRY(pem.empty() ? read_store(config, "ssl.keystore")
                      : ToolResult<KeyStore>(read_pem(pem, config.text("ssl.key.password"))));
  if (!use_identity(*context, store)) {
    return tool_failure(config_exception,
                        "The SSL keystore needs a certificate and its private key. Check "
                        "ssl.keystore.* and ssl.key.password.");
  }
  return {};
}

ToolResult<> choose_protocols(SSL_CTX* context, const ClientConfig& config) {
  const std::string& highest = config.text("ssl.protocol");
  if (highest != "TLS" && highest != "TLSv1.2" && highest != "TLSv1.3") {
    return config.invalid("ssl.protocol", "kraftlab's tools speak TLSv1.2 and TLSv1.3");
  }
  if (!choose_tls_versions(*context, config.text("ssl.enabled.protocols"), highest != "TLSv1.2")) {
    return config.invalid("ssl.enabled.protocols", "kraftlab's tools speak TLSv1.2 and TLSv1.3");
  }
  return {};
}

ToolResult<> choose_ciphers(SSL_CTX* context, const ClientConfig& config) {
  if (const auto chosen = choose_cipher_suites(*context, config.list("ssl.cipher.suites"));
      !chosen) {
    return config.invalid("ssl.cipher.suites", chosen.error().message);
  }
  for (const auto& [name, command] : {std::pair{"ssl.curves.list", SSL_CTRL_SET_GROUPS_LIST},
                                      {"ssl.sigalgs.list", SSL_CTRL_SET_SIGALGS_LIST}}) {
    std::string list = config.text(name);
    if (!list.empty() && SSL_CTX_ctrl(context, command, 0, list.data()) != 1) {
      return config.invalid(name, openssl_reason());
    }
  }
  return {};
}

}  // namespace

ToolResult<TlsContext> make_tls_context(const ClientConfig& config) {
  const std::string algorithm = lower_case(config.text("ssl.endpoint.identification.algorithm"));
  if (algorithm != "https" && algorithm != "none" && !algorithm.empty()) {
    return config.invalid("ssl.endpoint.identification.algorithm", "Use https, or no value");
  }
  const TlsContext made{{SSL_CTX_new(TLS_client_method()), SSL_CTX_free}, algorithm == "https"};
  SSL_CTX* context = made.context.get();
  TRY(choose_protocols(context, config));
  TRY(choose_ciphers(context, config));
  TRY(load_trust(context, config));
  TRY(load_identity(context, config));
  if (const std::string& revoked = config.text("ssl.crl.location"); !revoked.empty()) {
    if (X509_STORE_load_file(SSL_CTX_get_cert_store(context), revoked.c_str()) != 1) {
      return config.invalid("ssl.crl.location", openssl_reason());
    }
    X509_STORE_set_flags(SSL_CTX_get_cert_store(context), X509_V_FLAG_CRL_CHECK);
  }
  const bool verifies = config.flag("enable.ssl.certificate.verification");
  SSL_CTX_set_verify(context, verifies ? SSL_VERIFY_PEER : SSL_VERIFY_NONE, nullptr);
  return made;
}

TlsSession::TlsSession(const TlsContext& context, const std::string& host)
    : session_(SSL_new(context.context.get()), SSL_free) {
  SSL_set_bio(session_.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
  SSL_set_connect_state(session_.get());
  set_tls_host(*session_, host, context.checks_host);
}

Result<bool> TlsSession::handshake() {
  const int result = SSL_do_handshake(session_.get());
  if (result != 1) {
    TRY(needs_input(result));
  }
  return result == 1;
}

Result<> TlsSession::write(std::span<const uint8_t> plain) {
  size_t written = 0;
  if (SSL_write_ex(session_.get(), plain.data(), plain.size(), &written) != 1) {
    return fail(ErrorCode::NetworkException, openssl_reason());
  }
  return {};
}

Result<size_t> TlsSession::read(std::span<uint8_t> plain) {
  size_t count = 0;
  const int result = SSL_read_ex(session_.get(), plain.data(), plain.size(), &count);
  if (result != 1) {
    TRY(needs_input(result));
  }
  return count;
}

Result<> TlsSession::needs_input(int result) const {
  const int error = SSL_get_error(session_.get(), result);
  if (error == SSL_ERROR_WANT_READ) {
    return {};
  }
  const bool was_refused = ERR_GET_REASON(ERR_peek_error()) > SSL_AD_REASON_OFFSET;
  const int cause = ERR_GET_REASON(ERR_peek_error());
  const std::string reason = openssl_reason();
  if (cause == SSL_R_CERTIFICATE_VERIFY_FAILED) {
    return fail(ErrorCode::SaslAuthenticationFailed,
                fmt::format("{}: {}", tls_failure,
                            X509_verify_cert_error_string(SSL_get_verify_result(session_.get()))));
  }
  // In TLS 1.3 a broker refuses the client's certificate after the client's handshake has ended.
  if (error == SSL_ERROR_SSL && (was_refused || SSL_is_init_finished(session_.get()) == 0)) {
    return fail(ErrorCode::SaslAuthenticationFailed, fmt::format("{}: {}", tls_failure, reason));
  }
  return fail(ErrorCode::NetworkException, "the broker closed the TLS session");
}

void TlsSession::add_input(std::span<const uint8_t> encrypted) {
  BIO_write(SSL_get_rbio(session_.get()), encrypted.data(), static_cast<int>(encrypted.size()));
}

bool TlsSession::has_input() const {
  return SSL_pending(session_.get()) > 0 || BIO_ctrl_pending(SSL_get_rbio(session_.get())) > 0;
}

Bytes TlsSession::take_output() {
  BIO* output = SSL_get_wbio(session_.get());
  Bytes bytes(BIO_ctrl_pending(output));
  BIO_read(output, bytes.data(), static_cast<int>(bytes.size()));
  return bytes;
}

}  // namespace kafka
