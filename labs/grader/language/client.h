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

std::string_view name(Client client);         // "kafka-python"; empty for Unknown
std::string_view language_of(Client client);  // as `./lab start --in` names it: "python"
// By its name(), or by what it calls itself in ApiVersions.
Client client_named(std::string_view name);

// A piece of code or a setting, as an argument of a message. It is never translated, and must be a
// constant: the message points to it. Null: as usual; for aiokafka, as in kafka-python; for
// Spring, as in Java.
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
