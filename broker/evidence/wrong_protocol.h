// A client that speaks TLS to a plaintext listener, or plaintext to a TLS listener, never gets to a
// request. A recording has the client's first byte in the place of one.
#pragma once

#include <cstdint>
#include <string_view>

namespace kafka::evidence {

struct WrongProtocol {
  std::string_view reason;  // a part of the reason for which the broker closes the connection
  uint8_t first_byte;
};

inline constexpr WrongProtocol unexpected_tls{"the client speaks TLS", 0x16};
inline constexpr WrongProtocol unexpected_plaintext{"the client speaks plaintext", 0x00};

}  // namespace kafka::evidence
