// The properties of Apache Kafka's producer, consumer and admin client, and what the tools do with
// each. tests/conformance/tools_properties_test.py compares the table with Apache Kafka's own, and
// with notes/manual/tools.md.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace kafka {

enum class ClientKind : char { Producer = 'P', Consumer = 'C', Admin = 'A' };

struct ClientProperty {
  enum class Type : uint8_t { Boolean, Short, Int, Long, Double, String, Password, List, Class };
  enum class Support : uint8_t {
    Honored,
    Replaced,        // Apache Kafka's tools replace the value with their own.
    WithoutMeaning,  // The property has no effect, and is accepted with a warning.
    Refused,         // Any value except the default is an error.
  };

  std::string_view name;
  std::string_view clients;  // The ClientKind letters of the clients that have this property.
  Type type;
  std::string_view default_value;  // An empty default also stands for Java's null.
  Support support;
  // The allowed values: "0.." or "1..17" for numbers, "a, b" for words. Words in capitals are
  // case-insensitive.
  std::string_view allowed = {};
};

[[nodiscard]] std::span<const ClientProperty> java_client_properties();

}  // namespace kafka
