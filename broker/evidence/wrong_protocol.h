// A client that speaks TLS to a plaintext listener, or plaintext to a TLS listener, never completes
// a request. The recording holds the client's first byte instead of a request.
#pragma once

#include <cstdint>
#include <string_view>

namespace kafka::evidence {

struct WrongProtocol {
  std::string_view reason;  // A part of the message with which the broker closes the connection.
  uint8_t first_byte;
};

inline constexpr WrongProtocol unexpected_tls{"the client speaks TLS", 0x16};
inline constexpr WrongProtocol unexpected_plaintext{"the client speaks plaintext", 0x00};

}  // namespace kafka::evidence
