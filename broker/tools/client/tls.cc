#include "broker/tools/client/tls.h"

#include <fmt/core.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <sys/stat.h>

#include <algorithm>

#include "broker/base/user_text.h"
#include "broker/tools/common/text.h"

namespace kafka {

namespace {

using Bio = std::unique_ptr<BIO, decltype(&BIO_free)>;
using Certificate = std::unique_ptr<X509, decltype(&X509_free)>;

std::string openssl_reason() {
  const char* reason = ERR_reason_error_string(ERR_peek_error());
  ERR_clear_error();
  return reason == nullptr ? "unknown reason" : reason;
}

Bio bio_of(const std::string& bytes) {
  return {BIO_new_mem_buf(bytes.data(), static_cast<int>(bytes.size())), BIO_free};
}

struct KeyStore {
  std::vector<Certificate> certificates;  // the one that belongs to the key comes first
  std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key{nullptr, EVP_PKEY_free};
};

// A value in a properties file has lost its line ends, and Java reads PEM without them.
std::string with_pem_lines(std::string_view text) {
  constexpr std::string_view dashes = "-----";
  std::string lines;
  bool in_label = false;
  for (size_t at = text.find(dashes); at != std::string_view::npos; at = text.find(dashes)) {
    const std::string_view part = trim(text.substr(0, at));
    lines += in_label ? fmt::format("{0}{1}{0}\n", dashes, part)
                      : fmt::format("{}{}", part, part.empty() ? "" : "\n");
    in_label = !in_label;
    text.remove_prefix(at + dashes.size());
  }
  return lines;
}

KeyStore read_pem(std::string_view text, std::string password) {
  const std::string lines = with_pem_lines(text);
  KeyStore store;
  const Bio certificates = bio_of(lines);
  while (X509* next = PEM_read_bio_X509(certificates.get(), nullptr, nullptr, password.data())) {
    store.certificates.emplace_back(next, X509_free);
  }
  store.key.reset(PEM_read_bio_PrivateKey(bio_of(lines).get(), nullptr, nullptr, password.data()));
  ERR_clear_error();  // the end of the text
  return store;
}

std::optional<KeyStore> read_pkcs12(const std::string& bytes, const std::string& password) {
  const std::unique_ptr<PKCS12, decltype(&PKCS12_free)> file(
      d2i_PKCS12_bio(bio_of(bytes).get(), nullptr), PKCS12_free);
  EVP_PKEY* key = nullptr;
  X509* own = nullptr;
  STACK_OF(X509)* others = nullptr;
  if (file == nullptr || PKCS12_parse(file.get(), password.c_str(), &key, &own, &others) != 1) {
    return std::nullopt;
  }
  KeyStore store;
  store.key.reset(key);
  if (own != nullptr) {
    store.certificates.emplace_back(own, X509_free);
  }
  while (X509* next = sk_X509_shift(others)) {
    store.certificates.emplace_back(next, X509_free);
  }
  sk_X509_free(others);
  return store;
}

// PEM is text, which an editor may have saved in any encoding. Other bytes stay as they are.
std::string as_pem_text(const std::string& bytes) {
  const auto decoded = decode_user_text(bytes);
  return decoded ? decoded->text : bytes;
}

// `store` is ssl.keystore or ssl.truststore. As in Java, the type JKS also opens a PKCS12 file.
ToolResult<KeyStore> read_key_store(const ClientConfig& config, const std::string& store) {
  const std::string type = lower_case(config.text(store + ".type"));
  if (type != "pem" && type != "pkcs12" && type != "jks") {
    return config.invalid(store + ".type", "kraftlab's tools read PEM and PKCS12 files");
  }
  const std::string location = store + ".location";
  const auto bytes = read_text_file(config.text(location));
  if (!bytes) {
    return config.invalid(location, "The file cannot be read");
  }
  if (bytes->starts_with("\xFE\xED\xFE\xED")) {
    return config.invalid(location,
                          "kraftlab's tools do not read JKS files. Convert it with keytool "
                          "-importkeystore -deststoretype PKCS12");
  }
  if (const std::string text = as_pem_text(*bytes); text.contains("-----BEGIN")) {
    return read_pem(text, config.text("ssl.key.password"));
  }
  if (auto read = read_pkcs12(*bytes, config.text(store + ".password"))) {
    return std::move(*read);
  }
  return config.invalid(location, fmt::format("Cannot open it as PKCS12 ({}). Check {}.password",
                                              openssl_reason(), store));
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
  const auto store = TRY(pem.empty() ? read_key_store(config, "ssl.truststore")
                                     : ToolResult<KeyStore>(read_pem(pem, "")));
  if (store.certificates.empty()) {
    return tool_failure(config_exception, fmt::format("ssl.truststore.{} holds no certificate.",
                                                      pem.empty() ? "location" : "certificates"));
  }
  for (const Certificate& certificate : store.certificates) {
    X509_STORE_add_cert(SSL_CTX_get_cert_store(context), certificate.get());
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
      TRY(pem.empty() ? read_key_store(config, "ssl.keystore")
                      : ToolResult<KeyStore>(read_pem(pem, config.text("ssl.key.password"))));
  if (store.certificates.empty() || store.key == nullptr ||
      SSL_CTX_use_certificate(context, store.certificates.front().get()) != 1 ||
      SSL_CTX_use_PrivateKey(context, store.key.get()) != 1) {
    return tool_failure(config_exception,
                        "The SSL keystore needs a certificate and its private key. Check "
                        "ssl.keystore.* and ssl.key.password.");
  }
  for (const Certificate& issuer : std::span(store.certificates).subspan(1)) {
    SSL_CTX_add1_chain_cert(context, issuer.get());
  }
  return {};
}

ToolResult<> choose_protocols(SSL_CTX* context, const ClientConfig& config) {
  const std::string& highest = config.text("ssl.protocol");
  if (highest != "TLS" && highest != "TLSv1.2" && highest != "TLSv1.3") {
    return config.invalid("ssl.protocol", "kraftlab's tools speak TLSv1.2 and TLSv1.3");
  }
  const std::string& enabled = config.text("ssl.enabled.protocols");
  const bool older = enabled.empty() || enabled.contains("TLSv1.2");
  const bool newer = (enabled.empty() || enabled.contains("TLSv1.3")) && highest != "TLSv1.2";
  if (!older && !newer) {
    return config.invalid("ssl.enabled.protocols", "kraftlab's tools speak TLSv1.2 and TLSv1.3");
  }
  SSL_CTX_set_min_proto_version(context, older ? TLS1_2_VERSION : TLS1_3_VERSION);
  SSL_CTX_set_max_proto_version(context, newer ? TLS1_3_VERSION : TLS1_2_VERSION);
  return {};
}

// Takes Java's names of cipher suites, and OpenSSL's.
ToolResult<> choose_ciphers(SSL_CTX* context, const ClientConfig& config) {
  std::vector<std::string> older;
  std::vector<std::string> newer;  // of TLS 1.3
  for (const std::string& name : config.list("ssl.cipher.suites")) {
    if (!name.starts_with("TLS_")) {
      older.push_back(name);
    } else if (name.contains("_WITH_")) {
      older.emplace_back(OPENSSL_cipher_name(name.c_str()));
    } else {
      newer.push_back(name);
    }
  }
  if ((!older.empty() && SSL_CTX_set_cipher_list(context, join_with(":", older).c_str()) != 1) ||
      (!newer.empty() && SSL_CTX_set_ciphersuites(context, join_with(":", newer).c_str()) != 1)) {
    return config.invalid("ssl.cipher.suites", openssl_reason());
  }
  if (config.text("ssl.cipher.suites").starts_with("TLS_")) {  // Java's list covers all versions
    SSL_CTX_set_options(context, newer.empty()   ? SSL_OP_NO_TLSv1_3
                                 : older.empty() ? SSL_OP_NO_TLSv1_2
                                                 : 0);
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
  const bool is_address =
      host.contains(':') || host.find_first_not_of("0123456789.") == std::string::npos;
  if (!is_address) {
    std::string name = host;
    SSL_ctrl(session_.get(), SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, name.data());
  }
  if (context.checks_host) {
    SSL_set1_host(session_.get(), host.c_str());
  }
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
