#include "broker/client/sasl.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/client/common/text.h"
#include "broker/client/kerberos.h"
#include "broker/core/security/jaas.h"
#include "broker/core/security/sasl_mechanisms.h"
#include "broker/credentials/identity_provider.h"
#include "broker/credentials/system_properties.h"

namespace kafka {

namespace {

// Parses the options in sasl.jaas.config. The final semicolon is optional.
ToolResult<std::map<std::string, std::string>> jaas_options(std::string_view text) {
  text = trim(text);
  const Warn warn = [](const std::string& what) { warn_about_config("sasl.jaas.config: " + what); };
  auto module = text.empty() ? JaasModule{}
                             : parse_jaas_module(
                                   fmt::format("{}{}", text, text.ends_with(';') ? "" : ";"), warn);
  if (!module) {
    return tool_failure(config_exception, "sasl.jaas.config, " + module.error().message);
  }
  return std::move(module->options);
}

// Reads the options of the JAAS file's section KafkaClient. If modules disagree, the first wins.
ToolResult<std::map<std::string, std::string>> jaas_file_options(const ClientConfig& config) {
  const std::string path = jaas_file_path();
  if (path.empty()) {
    return {};
  }
  auto sections = read_jaas_file(path, warn_about_config);
  if (!sections) {
    return tool_failure(config_exception, sections.error().message);
  }
  // Kerberos needs no options: it has the ticket cache.
  if (!sections->contains("KafkaClient") && config.text("sasl.mechanism") != "GSSAPI") {
    return tool_failure(illegal_argument,
                        "Could not find a 'KafkaClient' entry in the JAAS configuration. System "
                        "property 'java.security.auth.login.config' is " +
                            path + ". Add that section, or set sasl.jaas.config");
  }
  std::map<std::string, std::string> options;
  for (JaasModule& module : (*sections)["KafkaClient"]) {
    options.merge(module.options);
  }
  return options;
}

// Converts librdkafka's "principal=alice scope=a,b lifeSeconds=60 extension_x=y" to JAAS options.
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
  const std::string& jaas = config.text("sasl.jaas.config");
  const std::string& named = config.text("sasl.login.callback.handler.class");
  const std::string handler = is_default_sasl_class(named) ? "" : named;
  const bool has_login = !jaas.empty() || config.is_given("sasl.username") ||
                         config.is_given("sasl.kerberos.keytab") ||
                         config.is_given("sasl.oauthbearer.config");
  auto options = TRY(has_login ? jaas_options(jaas) : jaas_file_options(config));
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
  if (!handler.empty() && login.mechanism != bearer_mechanism) {
    return config.invalid("sasl.login.callback.handler.class",
                          "kraftlab's tools take a handler only for OAUTHBEARER. Remove it");
  }
  if (login.mechanism == "GSSAPI") {
    TRY(prepare_kerberos(login));
    return login;
  }
  if (login.mechanism == bearer_mechanism) {
    if (config.flag("enable.sasl.oauthbearer.unsecure.jwt")) {
      add_token_options(config.text("sasl.oauthbearer.config"), login);
    }
    auto bearer = IdentityProviders().open_login(handler, config.settings(), login.options);
    if (!bearer) {
      return tool_failure(config_exception, bearer.error().message);
    }
    login.credentials = std::move(*bearer);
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
  login.credentials = {login.mechanism, login.option("username"), login.option("password"),
                       lower_case(login.option("tokenauth")) == "true"};
  return login;
}

Result<> authenticate(const SaslLogin& login, const std::string& host,
                      const SaslExchange& exchange) {
  if (login.mechanism == "GSSAPI") {
    return authenticate_kerberos(login, host, exchange);
  }
  SaslClient client(login.credentials, new_random_id());
  std::optional<std::string> token = TRY(client.first_token());
  while (token) {
    const std::string challenge = TRY(exchange(*token));
    token = TRY(client.answer(challenge));
  }
  return {};
}

}  // namespace kafka
