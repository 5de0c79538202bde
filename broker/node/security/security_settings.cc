#include "broker/node/security/security_settings.h"

#include <fmt/format.h>

#include <utility>

#include "broker/node/security/sasl_settings.h"
#include "broker/node/security/tls_contexts.h"

namespace kafka {
namespace {

bool has_tls(SecurityProtocol protocol) {
  return protocol == SecurityProtocol::Ssl || protocol == SecurityProtocol::SaslSsl;
}

bool has_sasl(SecurityProtocol protocol) {
  return protocol == SecurityProtocol::SaslPlaintext || protocol == SecurityProtocol::SaslSsl;
}

Result<ListenerSecurity> security_of_listener(const BrokerConfig& config, const Listener& listener,
                                              IdentityProviders& providers) {
  ListenerSecurity security;
  if (has_tls(listener.protocol)) {
    security.tls = TRY(make_node_tls_context(config, listener.name, TlsSide::Server));
    constexpr std::string_view name = "ssl.principal.mapping.rules";
    auto mapping = PrincipalMapping::parse(config.text_for(listener.name, name).value());
    if (!mapping) {
      return invalid_config(
          fmt::format("Listener {}: {}, {}", listener.name, name, mapping.error().message));
    }
    security.principals = std::move(*mapping);
  }
  if (has_sasl(listener.protocol)) {
    TRY(read_sasl_listener(config, listener.name, providers, security));
  }
  return security;
}

Result<PeerSecurity> security_of_peers(const BrokerConfig& config, const std::string& listener,
                                       std::string_view mechanism_name,
                                       IdentityProviders& providers) {
  const auto protocol = config.listener_security_protocol_map.find(listener);
  PeerSecurity security;
  if (protocol == config.listener_security_protocol_map.end()) {
    return security;
  }
  if (has_tls(protocol->second)) {
    security.tls = TRY(make_node_tls_context(config, listener, TlsSide::Client));
    security.checks_host =
        !config.text_for(listener, "ssl.endpoint.identification.algorithm").value_or("").empty();
  }
  if (has_sasl(protocol->second)) {
    security.login = TRY(read_sasl_login(config, listener, mechanism_name, providers));
  }
  return security;
}

}  // namespace

Result<SecuritySettings> read_security_settings(const BrokerConfig& config,
                                                const SecuritySettings& running) {
  SecuritySettings settings{.providers = running.providers ? running.providers
                                                           : std::make_shared<IdentityProviders>()};
  IdentityProviders& providers = *settings.providers;
  for (const Listener& listener : config.listeners) {
    if (listener.protocol == SecurityProtocol::Plaintext) {
      continue;
    }
    ListenerSecurity security = TRY(security_of_listener(config, listener, providers));
    if (security.tls && running.listeners.contains(listener.name)) {
      const auto& before = running.listeners.at(listener.name).tls;
      TRY(before ? check_replacement(config, *before, *security.tls) : Result<>());
    }
    settings.listeners[listener.name] = std::move(security);
  }
  if (!config.controller_listener_names.empty()) {
    settings.to_controllers =
        TRY(security_of_peers(config, config.controller_listener_names[0],
                              "sasl.mechanism.controller.protocol", providers));
  }
  if (config.is_broker) {
    const std::string& name = config.inter_broker_listener_name;
    settings.to_brokers =
        TRY(security_of_peers(config, name, "sasl.mechanism.inter.broker.protocol", providers));
    if (settings.to_brokers.tls && settings.listeners.contains(name)) {
      TRY(check_handshake(*settings.to_brokers.tls, *settings.listeners.at(name).tls, name));
    }
  }
  providers.end_waiting();
  return settings;
}

Result<> check_rotation(const std::string& listener, const SecuritySettings& running,
                        const SecuritySettings& changed) {
  if (!running.to_brokers.tls || !running.listeners.contains(listener)) {
    return {};
  }
  for (const auto& [client, server] : {std::pair(&running, &changed), {&changed, &running}}) {
    const Result<> accepted =
        check_handshake(*client->to_brokers.tls, *server->listeners.at(listener).tls, listener);
    if (!accepted) {
      return invalid_config(fmt::format(
          "The new stores do not work with the old ones, which the other brokers still use. First "
          "add the new CA to all trust stores, then replace the key stores. {}",
          accepted.error().message));
    }
  }
  return {};
}

bool is_security_property(std::string_view name) {
  return name.contains("ssl.") || name.contains("sasl.") || name == "listeners";
}

}  // namespace kafka
