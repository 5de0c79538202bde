// The ports that a service publishes, as a compose file writes them. Pure: text in.
//
//   "9094:9092"   "127.0.0.1:9094:9092/tcp"   "9094-9096:9092-9094"   "9092"
//
// or the same in parts (target: 9092, published: "9094", protocol: tcp).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace kraftlab {

struct PublishedPort {
  uint16_t host = 0;  // 0: Docker chooses one
  uint16_t container = 0;

  friend bool operator==(const PublishedPort&, const PublishedPort&) = default;
};

struct PortParts {
  std::string published;
  std::string target;
  std::string protocol = "tcp";
};

PortParts parts_of_port(std::string_view text);

// Nothing if these are no ports; empty for a protocol that Kafka does not speak.
std::optional<std::vector<PublishedPort>> published_ports(const PortParts& parts);

// YAML 1.1 counts plain numbers with colons to base 60: 22:22 is 1342. That number, where the text
// is one.
std::optional<int> base_60_number(std::string_view text);

}  // namespace kraftlab
