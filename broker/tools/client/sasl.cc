#include "broker/tools/client/sasl.h"

#include <fmt/core.h>
#include <openssl/evp.h>
#include <re2/re2.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "broker/core/controller/sha2.h"
#include "broker/tools/client/kerberos.h"
#include "broker/tools/common/console.h"
#include "broker/tools/common/text.h"
#include "protocol/base64.h"
#include "protocol/record_batch.h"

namespace kafka {

namespace {

constexpr int64_t scram_iterations_min = 4096;
constexpr int64_t scram_iterations_max = 1'000'000;

std::string replace_all(std::string text, const char* pattern, const char* replacement) {
  RE2::GlobalReplace(&text, RE2(pattern, RE2::Latin1), replacement);
  return text;
}

// --- SCRAM ---------------------------------------------------------------------------------------

std::string scram_attribute(const std::string& message, std::string_view prefix) {
  for (const std::string& attribute : split(message, ',')) {
    if (attribute.starts_with(prefix)) {
      return attribute.substr(prefix.size());
    }
  }
  return "";
}

Result<> authenticate_scram(const SaslLogin& login, const SaslExchange& exchange) {
  const Sha2 kind = login.mechanism.ends_with("512") ? Sha2::Sha512 : Sha2::Sha256;
  const std::string nonce = new_random_id();
  const std::string user =
      replace_all(replace_all(login.option("username"), "=", "=3D"), ",", "=2C");
  const std::string first = fmt::format(
      "n={},r={}{}", user, nonce, login.option("tokenauth") == "true" ? ",tokenauth=true" : "");
  const std::string challenge = TRY(exchange("n,," + first));
  const std::string salt = from_base64(scram_attribute(challenge, "s=")).value_or("");
  const auto iterations =
      parse_number(scram_attribute(challenge, "i="), scram_iterations_min, scram_iterations_max);
  if (!scram_attribute(challenge, "r=").starts_with(nonce) || salt.empty() || !iterations) {
    return fail(ErrorCode::SaslAuthenticationFailed, "The broker's SCRAM challenge is invalid.");
  }
  const std::string password = login.option("password");
  const EVP_MD* hash = kind == Sha2::Sha512 ? EVP_sha512() : EVP_sha256();
  Bytes salted(static_cast<size_t>(EVP_MD_get_size(hash)));
  PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()), bytes_of(salt).data(),
                    static_cast<int>(salt.size()), static_cast<int>(*iterations), hash,
                    static_cast<int>(salted.size()), salted.data());
  const std::string last = "c=biws,r=" + scram_attribute(challenge, "r=");
  const std::string transcript = fmt::format("{},{},{}", first, challenge, last);
  Bytes proof = hmac(kind, salted, "Client Key");
  const Bytes signature = hmac(kind, sha2(kind, proof), transcript);
  std::ranges::transform(proof, signature, proof.begin(), std::bit_xor<uint8_t>());
  const std::string outcome = TRY(exchange(last + ",p=" + to_base64(proof)));
  const Bytes server_signature = hmac(kind, hmac(kind, salted, "Server Key"), transcript);
  if (scram_attribute(outcome, "v=") != to_base64(server_signature)) {
    return fail(ErrorCode::SaslAuthenticationFailed, "The broker's SCRAM signature is invalid.");
  }
  return {};
}

// --- OAUTHBEARER ---------------------------------------------------------------------------------

std::string to_base64url(std::string_view bytes) {
  std::string text = to_base64(bytes_of(bytes));
  std::erase(text, '=');
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  return text;
}

Result<> authenticate_bearer(const SaslLogin& login, const SaslExchange& exchange) {
  const int64_t now_s = wall_clock_ms() / 1000;
  const auto life_s = parse_number(login.option("unsecuredLoginLifetimeSeconds"), 0, INT32_MAX);
  nlohmann::ordered_json claims = {{"iat", now_s}, {"exp", now_s + life_s.value_or(3600)}};
  std::string extensions;
  for (const auto& [option, value] : login.options) {
    const std::string name = option.substr(option.find('_') + 1);
    if (option.starts_with("unsecuredLoginStringClaim_")) {
      claims[name] = value;
    } else if (option.starts_with("unsecuredLoginNumberClaim_")) {
      claims[name] = nlohmann::ordered_json::parse(value, nullptr, false);
      if (!claims[name].is_number()) {
        return fail(
            ErrorCode::SaslAuthenticationFailed,
            fmt::format("{} in sasl.jaas.config must be a number, not '{}'.", option, value));
      }
    } else if (option.starts_with("unsecuredLoginListClaim_") && !value.empty()) {
      claims[name] = split(value.substr(1), value.front());
    } else if (option.starts_with("unsecuredLoginExtension_")) {
      extensions += fmt::format("{}={}\1", name, value);
    }
  }
  const std::string payload = claims.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  const std::string refusal =
      TRY(exchange(fmt::format("n,,\1auth=Bearer {}.{}.\1{}\1", to_base64url(R"({"alg":"none"})"),
                               to_base64url(payload), extensions)));
  return refusal.empty() ? Result<>() : fail(ErrorCode::SaslAuthenticationFailed, refusal);
}

// --- options -------------------------------------------------------------------------------------

// LoginModule required name="value" other=word;
std::map<std::string, std::string> jaas_options(const std::string& text) {
  static const RE2 pair(R"re(([\w.$-]+)\s*=\s*("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|[^\s;]+))re",
                        RE2::Latin1);
  std::map<std::string, std::string> options;
  re2::StringPiece rest(text);
  for (std::string name, value; RE2::FindAndConsume(&rest, pair, &name, &value);) {
    const bool is_quoted = value.size() > 1 && (value.front() == '"' || value.front() == '\'');
    options[name] =
        is_quoted ? replace_all(value.substr(1, value.size() - 2), R"(\\(.))", R"(\1)") : value;
  }
  return options;
}

// librdkafka's "principal=alice scope=a,b lifeSeconds=60 extension_x=y"
void add_token_options(const std::string& text, SaslLogin& login) {
  ClientProperties given = parse_key_values(split(text, ' '));
  login.options["unsecuredLoginStringClaim_" + text_of(given, "principalClaimName", "sub")] =
      given["principal"];
  login.options["unsecuredLoginLifetimeSeconds"] = given["lifeSeconds"];
  if (given.contains("scope")) {
    login.options["unsecuredLoginListClaim_" + text_of(given, "scopeClaimName", "scope")] =
        "," + given["scope"];
  }
  for (const auto& [name, value] : given) {
    if (name.starts_with("extension_")) {
      login.options["unsecuredLoginE" + name.substr(1)] = value;
    }
  }
}

}  // namespace

std::string SaslLogin::option(const std::string& name) const {
  const auto found = options.find(name);
  return found == options.end() ? "" : found->second;
}

ToolResult<SaslLogin> make_sasl_login(const ClientConfig& config) {
  SaslLogin login{config.text("sasl.mechanism"), jaas_options(config.text("sasl.jaas.config"))};
  for (const auto& [property, option] : {std::pair{"sasl.username", "username"},
                                         {"sasl.password", "password"},
                                         {"sasl.kerberos.keytab", "keyTab"},
                                         {"sasl.kerberos.principal", "principal"},
                                         {"sasl.kerberos.service.name", "serviceName"}}) {
    if (config.is_given(property)) {
      login.options[option] = config.text(property);
    }
  }
  if (login.mechanism == "GSSAPI") {
    TRY(prepare_kerberos(login));
    return login;
  }
  if (login.mechanism == "OAUTHBEARER") {
    if (config.flag("enable.sasl.oauthbearer.unsecure.jwt")) {
      add_token_options(config.text("sasl.oauthbearer.config"), login);
    }
    return login;
  }
  if (login.mechanism != "PLAIN" && login.mechanism != "SCRAM-SHA-256" &&
      login.mechanism != "SCRAM-SHA-512") {
    return config.invalid("sasl.mechanism",
                          "Use PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or GSSAPI");
  }
  if (!login.options.contains("username") || !login.options.contains("password")) {
    return config.invalid("sasl.mechanism", "Set a username and a password in sasl.jaas.config");
  }
  return login;
}

Result<> authenticate(const SaslLogin& login, const std::string& host,
                      const SaslExchange& exchange) {
  if (login.mechanism == "GSSAPI") {
    return authenticate_kerberos(login, host, exchange);
  }
  if (login.mechanism == "OAUTHBEARER") {
    return authenticate_bearer(login, exchange);
  }
  if (login.mechanism == "PLAIN") {
    TRY(exchange('\0' + login.option("username") + '\0' + login.option("password")));
    return {};
  }
  return authenticate_scram(login, exchange);
}

}  // namespace kafka
