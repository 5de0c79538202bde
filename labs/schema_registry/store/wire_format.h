// The wire format in which serializers write a key or a value with its schema id. Pure.
//
//   | 0 | the schema's id, 4 bytes, highest first | payload |
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace kraftlab::schemas {

struct Framed {
  int32_t id = 0;
  std::string_view payload;
};

inline std::optional<Framed> unframed(std::string_view bytes) {
  if (bytes.size() < 5 || bytes[0] != '\0') {
    return std::nullopt;
  }
  uint32_t id = 0;
  for (const char byte : bytes.substr(1, 4)) {
    id = (id << 8U) | static_cast<uint8_t>(byte);
  }
  return Framed{static_cast<int32_t>(id), bytes.substr(5)};
}

inline std::string framed(int32_t id, std::string_view payload) {
  std::string bytes(1, '\0');
  for (const unsigned shift : {24U, 16U, 8U, 0U}) {
    bytes += static_cast<char>(static_cast<uint32_t>(id) >> shift);
  }
  return bytes.append(payload);
}

}  // namespace kraftlab::schemas
