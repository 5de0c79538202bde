#include "broker/node/security/tls_contexts.h"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <utility>

#include "broker/core/security/key_store.h"
#include "broker/core/security/tls_settings.h"
#include "broker/io/tls_failure.h"
#include "broker/io/user_file.h"

namespace kafka {
namespace {

class TlsProperties {
 public:
  TlsProperties(const BrokerConfig& config, const std::string& listener)
      : config_(config), listener_(listener) {}

  std::string text(std::string_view name) const {
    return config_.text_for(listener_, name).value_or("");
  }

  template <class T>
  Result<T> of(std::string_view name, Result<T> result) const {
    if (result) {
      return result;
    }
    return invalid_config(
        fmt::format("Listener {}: {} cannot be used: {}", listener_, name, result.error().message));
  }

  Result<> load_identity(SSL_CTX& context, TlsSide side) const {
    const std::string pem = text("ssl.keystore.certificate.chain") + text("ssl.keystore.key");
    const std::string password = text("ssl.keystore.password");
    const std::string key_password = text("ssl.key.password");
    if (!pem.empty()) {
      return of("ssl.keystore.key", use_identity(context, read_pem(pem, key_password)));
    }
    if (const std::string path = text("ssl.keystore.location"); !path.empty()) {
      const auto store = read(path, password, key_password.empty() ? password : key_password);
      return of(
          fmt::format("The key store {} (ssl.keystore.location, ssl.keystore.password)", path),
          store ? use_identity(context, *store) : std::unexpected(store.error()));
    }
    if (side == TlsSide::Client) {
      return {};
    }
    return invalid_config(fmt::format(
        "Listener {} uses TLS, and has no key. Set ssl.keystore.location and ssl.keystore.password",
        listener_));
  }

  Result<> load_trust(SSL_CTX& context) const {
    if (const std::string pem = text("ssl.truststore.certificates"); !pem.empty()) {
      return of("ssl.truststore.certificates", use_trust(context, read_pem(pem, "")));
    }
    const std::string path = text("ssl.truststore.location");
    if (path.empty()) {
      SSL_CTX_set_default_verify_paths(&context);
      return {};
    }
    const auto store = read(path, text("ssl.truststore.password"), "");
    return of(
        fmt::format("The trust store {} (ssl.truststore.location, ssl.truststore.password)", path),
        store ? use_trust(context, *store) : std::unexpected(store.error()));
  }

  // On a SASL_SSL listener, only the property with the listener's prefix counts.
  int verify_mode() const {
    constexpr std::string_view name = "ssl.client.auth";
    const std::string own = listener_property(listener_, name);
    const bool has_sasl =
        config_.listener_security_protocol_map.at(listener_) == SecurityProtocol::SaslSsl;
    const std::string wanted = has_sasl && !config_.is_set(own) ? "none" : text(name);
    if (wanted == "required") {
      return SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT;
    }
    return wanted == "requested" ? SSL_VERIFY_PEER : SSL_VERIFY_NONE;
  }

 private:
  static Result<KeyStore> read(const std::string& path, const std::string& password,
                               const std::string& key_password) {
    const std::optional<std::string> bytes = TRY(read_user_bytes(path));
    if (!bytes) {
      return invalid_config("there is no such file");
    }
    return read_key_store(*bytes, password, key_password);
  }

  const BrokerConfig& config_;
  const std::string& listener_;
};

}  // namespace

Result<std::shared_ptr<ssl_ctx_st>> make_node_tls_context(const BrokerConfig& config,
                                                          const std::string& listener,
                                                          TlsSide side) {
  const TlsProperties properties(config, listener);
  const bool is_client = side == TlsSide::Client;
  std::shared_ptr<SSL_CTX> context(
      SSL_CTX_new(is_client ? TLS_client_method() : TLS_server_method()), SSL_CTX_free);
  const bool allows_newest = !is_client || properties.text("ssl.protocol") != "TLSv1.2";
  TRY(properties.of(
      "ssl.enabled.protocols",
      choose_tls_versions(*context, properties.text("ssl.enabled.protocols"), allows_newest)));
  TRY(properties.of(
      "ssl.cipher.suites",
      choose_cipher_suites(*context, split_list(properties.text("ssl.cipher.suites")))));
  TRY(properties.load_identity(*context, side));
  const int mode = is_client ? SSL_VERIFY_PEER : properties.verify_mode();
  if (mode != SSL_VERIFY_NONE || !properties.text("ssl.truststore.location").empty()) {
    TRY(properties.load_trust(*context));
  }
  SSL_CTX_set_verify(context.get(), mode, nullptr);
  // Connections last long, and a resumed session would outlive a changed trust store.
  SSL_CTX_set_session_cache_mode(context.get(), SSL_SESS_CACHE_OFF);
  SSL_CTX_set_options(context.get(), SSL_OP_NO_TICKET);
  SSL_CTX_set_num_tickets(context.get(), 0);
  return context;
}

Result<> check_handshake(ssl_ctx_st& client, ssl_ctx_st& server, const std::string& listener) {
  using Session = std::unique_ptr<SSL, decltype(&SSL_free)>;
  const Session dialing(SSL_new(&client), SSL_free);
  const Session accepting(SSL_new(&server), SSL_free);
  BIO* near = nullptr;
  BIO* far = nullptr;
  BIO_new_bio_pair(&near, 1U << 20U, &far, 1U << 20U);
  SSL_set_bio(dialing.get(), near, near);
  SSL_set_bio(accepting.get(), far, far);
  SSL_set_connect_state(dialing.get());
  SSL_set_accept_state(accepting.get());
  constexpr int flights_max = 4;
  for (int flight = 0; flight < flights_max; ++flight) {
    for (SSL* side : {dialing.get(), accepting.get()}) {
      if (SSL_get_error(side, SSL_do_handshake(side)) == SSL_ERROR_SSL) {
        const std::string cause = cause_of_tls_failure(*side, "", -1);
        ERR_clear_error();
        return invalid_config(
            fmt::format("Listener {}: nodes with these settings cannot connect to each other: {}",
                        listener, cause));
      }
    }
  }
  return {};
}

Result<> check_replacement(const BrokerConfig& config, const ssl_ctx_st& before,
                           const ssl_ctx_st& after) {
  const X509& old_one = *SSL_CTX_get0_certificate(&before);
  const X509& new_one = *SSL_CTX_get0_certificate(&after);
  const auto allows = [&](std::string_view name) { return to_bool(config.text(name).value()); };
  if (subject_of(old_one) != subject_of(new_one) && !allows("ssl.allow.dn.changes")) {
    return invalid_config(fmt::format(
        "The new certificate is for {}, not {}. Keep the subject, or set ssl.allow.dn.changes",
        subject_of(new_one), subject_of(old_one)));
  }
  const std::vector<std::string> names = alternative_names_of(new_one);
  for (const std::string& name : alternative_names_of(old_one)) {
    if (std::ranges::count(names, name) == 0 && !allows("ssl.allow.san.changes")) {
      return invalid_config(fmt::format(
          "The new certificate lacks the name {}. Add it, or set ssl.allow.san.changes", name));
    }
  }
  return {};
}

}  // namespace kafka
