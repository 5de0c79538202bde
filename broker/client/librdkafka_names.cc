#include "broker/client/librdkafka_names.h"

#include <array>
#include <utility>

#include "broker/client/common/text.h"

namespace kafka {

namespace {
namespace librdkafka {

using enum ClientProperty::Type;
using enum ClientProperty::Support;
using Renaming = std::pair<std::string_view, std::string_view>;

constexpr auto rows = std::to_array<ClientProperty>({
    {"batch.num.messages", "P", Int, "2147483647", Honored, "1.."},
    {"broker.address.family", "PCA", String, "any", Honored, "ANY, V4, V6"},
    {"compression.level", "P", Int, "-1", Honored, "-1..12"},
    {"enable.sasl.oauthbearer.unsecure.jwt", "PCA", Boolean, "false", Honored},
    {"enable.ssl.certificate.verification", "PCA", Boolean, "true", Honored},
    {"partitioner", "P", String, "murmur2_random", Honored,
     "random, consistent, consistent_random, murmur2, murmur2_random, fnv1a, fnv1a_random"},
    {"sasl.kerberos.keytab", "PCA", String, "", Honored},
    {"sasl.kerberos.principal", "PCA", String, "", Honored},
    {"sasl.oauthbearer.config", "PCA", String, "", Honored},
    {"sasl.password", "PCA", Password, "", Honored},
    {"sasl.username", "PCA", String, "", Honored},
    {"ssl.ca.location", "PCA", String, "", Honored},
    {"ssl.certificate.location", "PCA", String, "", Honored},
    {"ssl.crl.location", "PCA", String, "", Honored},
    {"ssl.curves.list", "PCA", String, "", Honored},
    {"ssl.key.location", "PCA", String, "", Honored},
    {"ssl.sigalgs.list", "PCA", String, "", Honored},
    {"topic.blacklist", "C", List, "", Honored},
});

constexpr auto names = std::to_array<Renaming>({
    {"auto.commit.enable", "enable.auto.commit"},
    {"compression.codec", "compression.type"},
    {"fetch.error.backoff.ms", "retry.backoff.ms"},
    {"fetch.message.max.bytes", "max.partition.fetch.bytes"},
    {"fetch.wait.max.ms", "fetch.max.wait.ms"},
    {"max.in.flight", "max.in.flight.requests.per.connection"},
    {"message.max.bytes", "max.request.size"},
    {"message.send.max.retries", "retries"},
    {"message.timeout.ms", "delivery.timeout.ms"},
    {"metadata.broker.list", "bootstrap.servers"},
    {"queue.buffering.max.kbytes", "buffer.memory"},
    {"queue.buffering.max.ms", "linger.ms"},
    {"request.required.acks", "acks"},
    {"sasl.mechanisms", "sasl.mechanism"},
    {"socket.receive.buffer.bytes", "receive.buffer.bytes"},
    {"socket.send.buffer.bytes", "send.buffer.bytes"},
    {"socket.timeout.ms", "request.timeout.ms"},
    {"ssl.ca.pem", "ssl.truststore.certificates"},
    {"ssl.certificate.pem", "ssl.keystore.certificate.chain"},
    {"ssl.key.pem", "ssl.keystore.key"},
    {"topic.metadata.refresh.interval.ms", "metadata.max.age.ms"},
});

constexpr auto reset_policies = std::to_array<Renaming>({
    {"smallest", "earliest"},
    {"beginning", "earliest"},
    {"earliest", "earliest"},
    {"largest", "latest"},
    {"end", "latest"},
    {"latest", "latest"},
    {"error", "none"},
});

// Converts the value of a librdkafka property to the unit of its Java equivalent.
std::string java_value(std::string_view name, const std::string& value) {
  const auto number = parse_number(trim(value), -1, INT32_MAX);
  if (name == "queue.buffering.max.kbytes" && number) {
    return std::to_string(*number * 1024);
  }
  if (name == "queue.buffering.max.ms") {
    return value.substr(0, value.find('.'));
  }
  const bool never = (name == "message.timeout.ms" && number == 0) ||
                     (name == "topic.metadata.refresh.interval.ms" && number == -1);
  return never ? std::to_string(INT32_MAX) : value;
}

}  // namespace librdkafka
}  // namespace

ClientProperties with_java_names(ClientProperties properties) {
  for (const auto& [name, java_name] : librdkafka::names) {
    if (const auto found = properties.find(name); found != properties.end()) {
      properties[std::string(java_name)] = librdkafka::java_value(name, found->second);
      properties.erase(found);
    }
  }
  const std::string policy = lower_case(text_of(properties, "auto.offset.reset", ""));
  for (const auto& [word, java_word] : librdkafka::reset_policies) {
    if (policy == word) {
      properties["auto.offset.reset"] = java_word;
    }
  }
  return properties;
}

std::span<const ClientProperty> librdkafka_properties() {
  return librdkafka::rows;
}

}  // namespace kafka
