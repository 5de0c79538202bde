#include "broker/credentials/tls_context.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <filesystem>
#include <optional>
#include <string>
#include <utility>

#include "broker/config/config_def.h"
#include "broker/core/security/key_store.h"
#include "broker/core/security/peer_trust.h"
#include "broker/core/security/tls_settings.h"
#include "broker/credentials/system_properties.h"
#include "broker/io/user_file.h"

namespace kafka {
namespace {

template <class T>
Result<T> as_setting(std::string_view name, Result<T> result) {
  if (result) {
    return result;
  }
  return invalid_config(fmt::format("{} cannot be used: {}", name, result.error().message));
}

// The source of a key store or trust store: either a file or PEM text.
struct StoreSource {
  std::string name;  // How errors and warnings refer to the store.
  std::string path;
  std::string pem;
  StorePasswords passwords;

  Result<KeyStore> open(const Warn& warn) const {
    const Warn named = [&](const std::string& what) { warn(fmt::format("{}: {}", name, what)); };
    KeyStore store = TRY(as_setting(name, read(named)));
    const bool has_key = !store.identities.empty();
    for (const Certificate& one : has_key ? store.identities.front().chain : store.trusted) {
      if (const auto weakness = weakness_of(*one)) {
        named(fmt::format("the certificate of {} {}. Replace it: many clients refuse that",
                          subject_of(*one), *weakness));
      }
    }
    return store;
  }

  Result<KeyStore> read(const Warn& warn) const {
    if (!pem.empty()) {
      return read_pem(pem, passwords, warn);
    }
    const std::optional<std::string> bytes = TRY(read_user_bytes(path));
    if (!bytes) {
      return invalid_config("there is no such file");
    }
    return read_key_store(*bytes, passwords, warn);
  }
};

Result<> load_identity(ssl_ctx_st& context, const Settings& settings) {
  const std::string path = settings.text("ssl.keystore.location");
  const std::string pem =
      settings.text("ssl.keystore.certificate.chain") + settings.text("ssl.keystore.key");
  if (path.empty() && pem.empty()) {
    return {};
  }
  const std::string password = settings.text("ssl.keystore.password");
  const std::string key_password = settings.text("ssl.key.password");
  const StoreSource source{
      pem.empty()
          ? fmt::format("The key store {} (ssl.keystore.location, ssl.keystore.password)", path)
          : "ssl.keystore.key",
      path,
      pem,
      {password, key_password.empty() ? password : key_password}};
  KeyStore store = TRY(source.open(settings.warn));
  return as_setting(source.name, use_identities(context, std::move(store.identities)));
}

// Returns the configured trust store, or nullopt if the system's certificate authorities apply.
std::optional<StoreSource> trust_source(const Settings& settings, TlsSide side) {
  if (std::string pem = settings.text("ssl.truststore.certificates"); !pem.empty()) {
    const RE2 overlooked(R"(-BEGIN [^\r\n]*(-BEGIN ))", RE2::Latin1);
    if (side == TlsSide::Server && RE2::GlobalReplace(&pem, overlooked, R"(\1)") > 0) {
      settings.warn(
          "ssl.truststore.certificates: as in Apache Kafka, only the last certificate of a line is "
          R"(trusted. Write \n between them)");
    }
    return StoreSource{.name = "ssl.truststore.certificates", .pem = pem};
  }
  if (const std::string path = settings.text("ssl.truststore.location"); !path.empty()) {
    return StoreSource{
        .name = fmt::format("The trust store {} (ssl.truststore.location, ssl.truststore.password)",
                            path),
        .path = path,
        .passwords = {.store = settings.find("ssl.truststore.password")}};
  }
  const std::string path = system_property("javax.net.ssl.trustStore");
  const std::string password = system_property("javax.net.ssl.trustStorePassword");
  if (path.empty()) {
    return std::nullopt;
  }
  const std::string name = fmt::format(
      "The trust store {} (-Djavax.net.ssl.trustStore, -Djavax.net.ssl.trustStorePassword)", path);
  if (std::error_code error; !std::filesystem::exists(path, error)) {
    settings.warn(name + " does not exist. As in Java, the system's authorities are trusted");
    return std::nullopt;
  }
  return StoreSource{
      .name = name,
      .path = path,
      .passwords = {.store = password.empty() ? std::nullopt : std::optional(password)}};
}

}  // namespace

Result<std::shared_ptr<ssl_ctx_st>> make_tls_context(const Settings& settings, TlsSide side) {
  const bool is_client = side == TlsSide::Client;
  std::shared_ptr<ssl_ctx_st> context = new_tls_context(is_client);
  const bool allows_newest = !is_client || settings.text("ssl.protocol") != "TLSv1.2";
  TRY(as_setting(
      "ssl.enabled.protocols",
      choose_tls_versions(*context, settings.text("ssl.enabled.protocols"), allows_newest)));
  TRY(as_setting("ssl.cipher.suites",
                 choose_cipher_suites(*context, split_list(settings.text("ssl.cipher.suites")))));
  TRY(load_identity(*context, settings));
  return context;
}

Result<TrustedCertificates> read_trust(const Settings& settings, TlsSide side) {
  const std::optional<StoreSource> source = trust_source(settings, side);
  if (!source) {
    return std::nullopt;
  }
  KeyStore store = TRY(source->open(settings.warn));
  if (store.trusted.empty()) {
    settings.warn(source->name + " trusts nobody. Add the CA with keytool -importcert, or use PEM");
  }
  return std::move(store.trusted);
}

Result<> load_trust(ssl_ctx_st& context, const Settings& settings, TlsSide side) {
  const TrustedCertificates trusted = TRY(read_trust(settings, side));
  trusted ? use_trust(context, *trusted) : use_system_trust(context);
  return {};
}

}  // namespace kafka
