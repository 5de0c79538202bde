// Zigzag varints, which encode Avro's numbers and the message indexes before a Protobuf payload.
// Pure.
#pragma once

#include <cstdint>

#include "labs/schema_registry/parsed_schema.h"

namespace kraftlab::schemas {

inline Checked<std::string_view> take_bytes(std::string_view& rest, int64_t count) {
  if (count < 0 || static_cast<uint64_t>(count) > rest.size()) {
    return invalid("the bytes end too early");
  }
  const std::string_view taken = rest.substr(0, static_cast<size_t>(count));
  rest.remove_prefix(taken.size());
  return taken;
}

inline Checked<int64_t> take_varint(std::string_view& rest) {
  uint64_t bits = 0;
  for (int shift = 0; shift < 64; shift += 7) {
    const std::string_view next = TRY(take_bytes(rest, 1));
    bits |= uint64_t{static_cast<uint8_t>(next[0]) & 0x7FU} << shift;
    if ((static_cast<uint8_t>(next[0]) & 0x80U) == 0) {
      return static_cast<int64_t>((bits >> 1U) ^ (0 - (bits & 1U)));
    }
  }
  return invalid("a number has more than ten bytes");
}

inline void put_varint(int64_t number, std::string& out) {
  uint64_t bits = (static_cast<uint64_t>(number) << 1U) ^ static_cast<uint64_t>(number >> 63);
  for (; bits >= 0x80U; bits >>= 7U) {
    out += static_cast<char>(bits | 0x80U);
  }
  out += static_cast<char>(bits);
}

}  // namespace kraftlab::schemas
