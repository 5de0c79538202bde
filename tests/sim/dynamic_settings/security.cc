// Rows for TLS and SASL: new connections get the new settings, and open ones stay.
#include <fmt/format.h>

#include "broker/core/replica/fetch_sessions.h"
#include "protocol/api/17_sasl_handshake.h"
#include "protocol/api/36_sasl_authenticate.h"
#include "tests/sim/dynamic_settings/tls.h"
#include "tests/sim/dynamic_settings/trial.h"

namespace kafka::sim::dynamic {
namespace {

constexpr uint16_t secure_port = 9094;

// Each broker gets the listener SECURE beside PLAINTEXT.
Setup with_listener(const std::string& protocol, ConfigMap properties) {
  return {.properties = std::move(properties), .prepare = [protocol](SimMachine& machine) {
            machine.properties["listener.security.protocol.map"] += ",SECURE:" + protocol;
            if (machine.is_broker) {
              machine.properties["listeners"] +=
                  fmt::format(",SECURE://{}:{}", address_of(machine.address), secure_port);
            }
          }};
}

ConfigMap of_listener(const ConfigMap& settings) {
  ConfigMap prefixed;
  for (const auto& [name, value] : settings) {
    prefixed["listener.name.secure." + name] = value;
  }
  return prefixed;
}

ConfigMap pem_settings(const TlsIdentity& own, const TlsIdentity& trusted) {
  return {{"ssl.keystore.type", "PEM"},
          {"ssl.keystore.key", own.key_pem()},
          {"ssl.keystore.certificate.chain", own.certificate_pem()},
          {"ssl.truststore.type", "PEM"},
          {"ssl.truststore.certificates", trusted.certificate_pem()}};
}

// --- TLS of clients

// What a new client gets after the change. One that shows `first` is connected all along.
std::optional<TlsSession> session_after(Trial& trial, const ConfigMap& properties,
                                        const ConfigMap& changed,
                                        const TlsIdentity* first = nullptr,
                                        const TlsIdentity* second = nullptr) {
  trial.start(with_listener("SSL", properties));
  TlsClient open(trial.script(), secure_port, first);
  require(open.ask().has_value(), "a client is served");
  trial.change(of_listener(changed));
  require(open.ask().has_value(), "its connection stays");
  return TlsClient(trial.script(), secure_port, second).ask();
}

std::optional<TlsSession> session_with_new_value(Trial& trial) {
  const TlsIdentity own;
  return session_after(trial, pem_settings(own, own), {{trial.row().name, trial.row().after}});
}

bool negotiates_the_new_value(Trial& trial) {
  const TlsSession session = session_with_new_value(trial).value();
  return session.version == trial.row().after || session.cipher == trial.row().after;
}

bool refuses_a_client_without_certificate(Trial& trial) {
  return !session_with_new_value(trial);
}

bool shows_the_new_pem_certificate(Trial& trial) {
  const TlsIdentity old;
  const TlsIdentity renewed;
  const auto session =
      session_after(trial, pem_settings(old, old),
                    {{"ssl.key.password", "secret"},
                     {"ssl.keystore.key", renewed.key_pem("secret")},
                     {"ssl.keystore.certificate.chain", renewed.certificate_pem()}});
  return session.value().certificate_pem == renewed.certificate_pem();
}

ConfigMap store_settings(const std::string& kind, TlsIdentity& identity, const char* password) {
  return {{"ssl." + kind + ".location", identity.write_store(password)},
          {"ssl." + kind + ".password", password}};
}

bool shows_the_certificate_of_the_new_store(Trial& trial) {
  TlsIdentity old;
  TlsIdentity renewed;
  const auto session = session_after(trial, store_settings("keystore", old, "first"),
                                     store_settings("keystore", renewed, "second"));
  return session.value().certificate_pem == renewed.certificate_pem();
}

bool trusts_the_new_client(Trial& trial) {
  const TlsIdentity own;
  TlsIdentity old;
  TlsIdentity renewed;
  ConfigMap properties = pem_settings(own, old);
  ConfigMap changed = {{"ssl.truststore.certificates", renewed.certificate_pem()}};
  if (!changed.contains(trial.row().name)) {
    std::erase_if(properties, [](const auto& one) { return one.first.contains("truststore"); });
    properties.merge(store_settings("truststore", old, "first"));
    changed = store_settings("truststore", renewed, "second");
  }
  properties["ssl.client.auth"] = "required";
  return session_after(trial, properties, changed, &old, &renewed).has_value();
}

// --- SASL of clients

constexpr const char* plain_jaas_name = "plain.sasl.jaas.config";

std::string plain_jaas(const std::string& password) {
  return fmt::format(
      R"(org.apache.kafka.common.security.plain.PlainLoginModule required username="u" )"
      R"(password="{0}" user_u="{0}";)",
      password);
}

ConfigMap sasl_settings(const std::string& mechanisms) {
  ConfigMap settings = of_listener(
      {{plain_jaas_name, plain_jaas("old")},
       {"scram-sha-256.sasl.jaas.config",
        R"(org.apache.kafka.common.security.scram.ScramLoginModule required username="nobody" )"
        R"(password="none";)"}});
  settings["sasl.enabled.mechanisms"] = mechanisms;
  return settings;
}

bool logs_in(Socket& socket, const std::string& password) {
  const std::string token = fmt::format("{0}u{0}{1}", '\0', password);
  return socket.ask<SaslHandshakeResponse>(SaslHandshakeRequest{"PLAIN"}).error_code == 0 &&
         socket.ask<SaslAuthenticateResponse>(SaslAuthenticateRequest{{token.begin(), token.end()}})
                 .error_code == 0;
}

bool refuses_the_same_login(Trial& trial, const ConfigMap& changed) {
  trial.start(with_listener("SASL_PLAINTEXT", sasl_settings("PLAIN")));
  Socket open(trial.script(), secure_port);
  require(logs_in(open, "old"), "a client logs in");
  Socket connected(trial.script(), secure_port);
  trial.change(of_listener(changed));
  require(open.is_served(), "its session stays");
  return !logs_in(connected, "old");
}

bool refuses_the_old_password(Trial& trial) {
  return refuses_the_same_login(trial, {{plain_jaas_name, plain_jaas("new")}});
}

bool refuses_the_old_mechanism(Trial& trial) {
  return refuses_the_same_login(trial, {{trial.row().name, trial.row().after}});
}

// --- a broker as the client of another one

// Broker 2 has `of_follower`, with which it tries in vain to connect to broker 1.
bool follower_connects(Trial& trial, Setup setup, const ConfigMap& of_follower) {
  setup.brokers = 2;
  setup.prepare = [add_listener = setup.prepare, of_follower](SimMachine& machine) {
    add_listener(machine);
    machine.properties["inter.broker.listener.name"] = "SECURE";
    for (const auto& [name, value] : machine.id == 2 ? of_follower : ConfigMap{}) {
      machine.properties[name] = value;
    }
  };
  trial.start(setup);
  const auto fetches = [&] { return trial.node().fetch_sessions().size() > 0; };
  require(!fetches(), "the follower cannot connect");
  trial.change();
  return trial.within(2'000, fetches);
}

bool follower_connects_with_tls(Trial& trial, const ConfigMap& of_follower) {
  const TlsIdentity own;
  ConfigMap properties = pem_settings(own, own);
  properties["ssl.enabled.protocols"] = "TLSv1.3";
  properties["ssl.endpoint.identification.algorithm"] = "";
  return follower_connects(trial, with_listener("SSL", properties), of_follower);
}

bool follower_stops_checking_the_host(Trial& trial) {
  return follower_connects_with_tls(trial, {{"ssl.endpoint.identification.algorithm", "https"}});
}

bool follower_offers_the_newer_version(Trial& trial) {
  return follower_connects_with_tls(
      trial, {{"ssl.enabled.protocols", "TLSv1.2,TLSv1.3"}, {"ssl.protocol", "TLSv1.2"}});
}

bool follower_logs_in_with_the_new_mechanism(Trial& trial) {
  ConfigMap properties = sasl_settings("PLAIN,SCRAM-SHA-256");
  properties["sasl.mechanism.inter.broker.protocol"] = "SCRAM-SHA-256";  // which has no such user
  return follower_connects(trial, with_listener("SASL_PLAINTEXT", properties), {});
}

}  // namespace

std::vector<Row> rows_of_security() {
  using enum Level;
  return {
      {Broker, "ssl.cipher.suites", "", "TLS_AES_128_GCM_SHA256", negotiates_the_new_value},
      {Broker, "ssl.enabled.protocols", "", "TLSv1.2", negotiates_the_new_value},
      {Broker, "ssl.client.auth", "", "required", refuses_a_client_without_certificate},
      {Broker, "ssl.key.password", "", "", shows_the_new_pem_certificate},
      {Broker, "ssl.keystore.certificate.chain", "", "", shows_the_new_pem_certificate},
      {Broker, "ssl.keystore.key", "", "", shows_the_new_pem_certificate},
      {Broker, "ssl.keystore.location", "", "", shows_the_certificate_of_the_new_store},
      {Broker, "ssl.keystore.password", "", "", shows_the_certificate_of_the_new_store},
      {Broker, "ssl.truststore.certificates", "", "", trusts_the_new_client},
      {Broker, "ssl.truststore.location", "", "", trusts_the_new_client},
      {Broker, "ssl.truststore.password", "", "", trusts_the_new_client},

      {Broker, "sasl.enabled.mechanisms", "", "SCRAM-SHA-256", refuses_the_old_mechanism},
      {Broker, "sasl.jaas.config", "", "", refuses_the_old_password},

      {Broker, "ssl.endpoint.identification.algorithm", "", "", follower_stops_checking_the_host},
      {Broker, "ssl.protocol", "", "TLSv1.3", follower_offers_the_newer_version},
      {Broker, "sasl.mechanism.inter.broker.protocol", "", "PLAIN",
       follower_logs_in_with_the_new_mechanism},
  };
}

}  // namespace kafka::sim::dynamic
