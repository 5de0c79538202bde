#include "broker/tools/client/sasl.h"

#include <fmt/core.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "broker/core/security/jaas.h"
#include "broker/core/security/sasl_mechanisms.h"
#include "broker/tools/client/kerberos.h"
#include "broker/tools/common/console.h"
#include "broker/tools/common/text.h"
#include "protocol/base64.h"
#include "protocol/record_batch.h"

namespace kafka {

namespace {

// PLAIN and SCRAM.
Result<> authenticate_with_password(const SaslLogin& login, const SaslExchange& exchange) {
  SaslClient client({login.mechanism, login.option("username"), login.option("password"),
                     login.option("tokenauth") == "true"},
                    new_random_id());
  for (std::optional<std::string> token = client.first_token(); token;) {
    const std::string challenge = TRY(exchange(*token));
    token = TRY(client.answer(challenge));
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

// The last semicolon may be missing.
ToolResult<std::map<std::string, std::string>> jaas_options(std::string_view text) {
  text = trim(text);
  auto module = text.empty()
                    ? JaasModule{}
                    : parse_jaas_module(fmt::format("{}{}", text, text.ends_with(';') ? "" : ";"));
  if (!module) {
    return tool_failure(config_exception, "sasl.jaas.config, " + module.error().message);
  }
  return std::move(module->options);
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
  auto options = TRY(jaas_options(config.text("sasl.jaas.config")));
  SaslLogin login{config.text("sasl.mechanism"), std::move(options)};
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
  return authenticate_with_password(login, exchange);
}

}  // namespace kafka
