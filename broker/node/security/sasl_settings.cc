#include "broker/node/security/sasl_settings.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/base/text.h"
#include "broker/core/security/jaas.h"
#include "broker/credentials/system_properties.h"
#include "broker/node/security/bearer_settings.h"
#include "broker/node/security/listener_settings.h"

namespace kafka {
namespace {

Result<std::vector<JaasModule>> modules_in_file(const std::string& path,
                                                const std::string& listener, const Warn& warn) {
  const JaasSections sections = TRY(read_jaas_file(path, warn));
  for (const std::string& name :
       {lower_case(listener) + ".KafkaServer", std::string("KafkaServer")}) {
    if (sections.contains(name)) {
      return sections.at(name);
    }
  }
  return invalid_config(fmt::format(
      "Listener {}: the JAAS file {} has no section KafkaServer. Add one", listener, path));
}

Result<std::vector<JaasModule>> jaas_modules(const BrokerConfig& config,
                                             const std::string& listener,
                                             const std::string& mechanism) {
  const std::string name = mechanism_property(listener, mechanism, "sasl.jaas.config");
  const Warn warn = listener_settings(config, listener).warn;
  if (const auto text = config.text(name)) {
    auto module =
        parse_jaas_module(*text, [&](const std::string& what) { warn(name + ": " + what); });
    if (!module) {
      return invalid_config(fmt::format("{}, {}", name, module.error().message));
    }
    return std::vector{std::move(*module)};
  }
  const std::string path = jaas_file_path();
  if (path.empty()) {
    return invalid_config(
        fmt::format("Listener {} has no JAAS configuration for {}. Set {}, or name a file in "
                    "KAFKA_OPTS with -D{}=",
                    listener, mechanism, name, jaas_file_property));
  }
  return modules_in_file(path, listener, warn);
}

// Returns the options of the JAAS modules for a mechanism. If modules disagree, the first one wins.
Result<std::map<std::string, std::string>> jaas_options_for(const BrokerConfig& config,
                                                            const std::string& listener,
                                                            const std::string& mechanism) {
  constexpr std::string_view plain = "org.apache.kafka.common.security.plain.PlainLoginModule";
  constexpr std::string_view scram = "org.apache.kafka.common.security.scram.ScramLoginModule";
  constexpr std::string_view bearer =
      "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule";
  const bool is_bearer = mechanism == bearer_mechanism;
  const std::string_view with_password = mechanism == plain_mechanism ? plain : scram;
  const std::string_view wanted = is_bearer ? bearer : with_password;
  std::vector<JaasModule> modules = TRY(jaas_modules(config, listener, mechanism));
  // PlainLoginModule and ScramLoginModule are both accepted for PLAIN and SCRAM: either gives a
  // client its password, and a SCRAM server needs no options.
  std::erase_if(modules, [&](const JaasModule& one) {
    return is_bearer ? one.class_name != bearer
                     : one.class_name != plain && one.class_name != scram;
  });
  std::ranges::stable_partition(modules, [&](const auto& one) { return one.class_name == wanted; });
  std::map<std::string, std::string> options;
  for (JaasModule& module : modules) {
    if (module.class_name != plain) {
      std::erase_if(module.options, [](const auto& one) { return one.first.starts_with("user_"); });
    }
    options.merge(module.options);
  }
  if (modules.empty()) {
    return invalid_config(fmt::format(
        "Listener {}: the JAAS configuration for {} needs the login module {}. This broker cannot "
        "load other Java classes",
        listener, mechanism, wanted));
  }
  return options;
}

Result<> check_mechanism(const std::string& listener, std::string_view property,
                         const std::string& mechanism) {
  if (mechanism == plain_mechanism || mechanism == bearer_mechanism ||
      scram_type_of(mechanism) != 0) {
    return {};
  }
  return invalid_config(fmt::format(
      "Listener {}: the SASL mechanism {} is not supported. Set {} to PLAIN, SCRAM-SHA-256, "
      "SCRAM-SHA-512 or OAUTHBEARER",
      listener, mechanism, property));
}

// Refuses custom SASL classes, because ignoring one could admit clients that it would refuse.
Result<> check_no_sasl_classes(const BrokerConfig& config) {
  const ConfigLayers& layers = config.layers();
  for (const ConfigMap* layer :
       {&layers.static_values, &layers.cluster_dynamic, &layers.broker_dynamic}) {
    for (const auto& [name, value] : *layer) {
      if (name.contains("sasl.") && !is_bearer_handler_property(config, name) &&
          (name.ends_with(".handler.class") || name.ends_with(".login.class")) &&
          !is_default_sasl_class(trim(value))) {
        return invalid_config(fmt::format(
            "{}={} is not supported: this broker cannot load Java classes. Remove it. The handlers "
            "of OAUTHBEARER need the prefix listener.name.LISTENER.oauthbearer.",
            name, value));
      }
    }
  }
  return {};
}

}  // namespace

Result<> read_sasl_listener(const BrokerConfig& config, const std::string& listener,
                            IdentityProviders& providers, ListenerSecurity& security) {
  constexpr std::string_view enabled = "sasl.enabled.mechanisms";
  constexpr std::string_view lifetime = "connections.max.reauth.ms";
  TRY(check_no_sasl_classes(config));
  security.sasl_mechanisms = split_list(config.text_for(listener, enabled).value());
  if (security.sasl_mechanisms.empty()) {
    return check_mechanism(listener, enabled, "(none)");
  }
  for (const std::string& mechanism : security.sasl_mechanisms) {
    TRY(check_mechanism(listener, enabled, mechanism));
    const auto options = TRY(jaas_options_for(config, listener, mechanism));
    for (const auto& [name, value] : options) {
      if (mechanism == plain_mechanism && name.starts_with("user_")) {
        security.passwords[name.substr(std::string_view("user_").size())] = value;
      }
    }
    if (mechanism == bearer_mechanism) {
      security.bearer = TRY(read_bearer_rules(config, listener, options, providers));
    }
    security.session_lifetime_ms[mechanism] =
        to_int(listener_settings(config, listener, mechanism).text(lifetime));
  }
  const auto number = [&](std::string_view name) {
    return static_cast<int32_t>(to_int(config.text_for(listener, name).value()));
  };
  security.sasl_frame_bytes_max = number("sasl.server.max.receive.size");
  security.failure_delay_ms = number("connection.failed.authentication.delay.ms");
  return {};
}

Result<SaslClient::Login> read_sasl_login(const BrokerConfig& config, const std::string& listener,
                                          std::string_view property, IdentityProviders& providers) {
  const std::string mechanism = config.text(property).value();
  TRY(check_mechanism(listener, property, mechanism));
  auto options = TRY(jaas_options_for(config, listener, mechanism));
  if (mechanism == bearer_mechanism) {
    return read_bearer_login(config, listener, options, providers);
  }
  if (!options.contains("username") || !options.contains("password")) {
    return invalid_config(fmt::format(
        "Listener {}: nodes log in to each other with {}. Add username and password to its JAAS "
        "configuration",
        listener, mechanism));
  }
  return SaslClient::Login{mechanism, options["username"], options["password"]};
}

}  // namespace kafka
