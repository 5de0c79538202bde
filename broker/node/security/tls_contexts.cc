#include "broker/node/security/tls_contexts.h"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <utility>

#include "broker/core/security/certificate.h"
#include "broker/io/tls_failure.h"
#include "broker/node/security/listener_settings.h"

namespace kafka {
namespace {

// Returns OpenSSL's mode for ssl.client.auth. On a SASL_SSL listener, only the property with the
// listener's prefix counts.
int verify_mode(const BrokerConfig& config, const std::string& listener) {
  constexpr std::string_view name = "ssl.client.auth";
  const bool has_sasl =
      config.listener_security_protocol_map.at(listener) == SecurityProtocol::SaslSsl;
  const bool is_ignored = has_sasl && !config.is_set(listener_property(listener, name));
  const std::string wanted = is_ignored ? "none" : config.text_for(listener, name).value_or("");
  if (wanted == "required") {
    return SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT;
  }
  return wanted == "requested" ? SSL_VERIFY_PEER : SSL_VERIFY_NONE;
}

Result<std::shared_ptr<SSL_CTX>> context_with_stores(const Settings& settings, TlsSide side,
                                                     bool verifies) {
  std::shared_ptr<SSL_CTX> context = TRY(make_tls_context(settings, side));
  if (verifies || !settings.text("ssl.truststore.location").empty()) {
    TRY(load_trust(*context, settings, side));
  }
  return context;
}

}  // namespace

Result<std::shared_ptr<ssl_ctx_st>> make_node_tls_context(const BrokerConfig& config,
                                                          const std::string& listener,
                                                          TlsSide side) {
  const int mode = side == TlsSide::Client ? SSL_VERIFY_PEER : verify_mode(config, listener);
  const auto made =
      context_with_stores(listener_settings(config, listener), side, mode != SSL_VERIFY_NONE);
  if (!made) {
    return invalid_config(fmt::format("Listener {}: {}", listener, made.error().message));
  }
  const std::shared_ptr<SSL_CTX>& context = *made;
  if (side == TlsSide::Server && SSL_CTX_get0_certificate(context.get()) == nullptr) {
    return invalid_config(fmt::format(
        "Listener {} uses TLS, and has no key. Set ssl.keystore.location and ssl.keystore.password",
        listener));
  }
  SSL_CTX_set_verify(context.get(), mode, nullptr);
  // Disable session resumption. Connections are long-lived, and a resumed session would bypass a
  // changed trust store.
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
