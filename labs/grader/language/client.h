// The client libraries that the labs know, and what each calls a setting or a call.
#pragma once

#include <cstdint>
#include <string_view>

namespace kraftlab {

enum class Client : uint8_t {
  Unknown,
  Shell,
  Cpp,
  ConfluentKafka,
  KafkaPython,
  Aiokafka,
  FranzGo,
  Java,
  Spring
};

// Returns a name such as "kafka-python", or an empty string for Client::Unknown.
std::string_view name(Client client);
// Returns the client's language as `./lab start --in` names it, such as "python".
std::string_view language_of(Client client);
// Finds a client by its name(), or by the software name that it sends in ApiVersions.
Client client_named(std::string_view name);

// The name of a call or a setting in each client, for use as an argument of a message. It is never
// translated, and must be a constant, because the message points to it. A null field falls back to
// `usual`, except that aiokafka first tries kafka-python's field, and Spring first tries Java's.
struct Term {
  const char* usual;
  const char* shell = nullptr;
  const char* cpp = nullptr;
  const char* confluent_kafka = nullptr;
  const char* kafka_python = nullptr;
  const char* aiokafka = nullptr;
  const char* franz_go = nullptr;
  const char* java = nullptr;
  const char* spring = nullptr;

  std::string_view in(Client client) const;
};

}  // namespace kraftlab
