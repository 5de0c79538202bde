// Messages: decode<M>(bytes, version) and encode(message, version, writer).
// Both follow the description that each struct has of itself (describe.h).
//
// Decoding is limited: every count is checked against the remaining bytes and a memory budget
// (wire.h), and a message must use all its bytes. Encoding fails if the version cannot hold a
// value, instead of losing it silently. This applies to null where it is not allowed, and to a
// field that the version lacks, unless the field is ignorable or has its default value.
//
// Flexible versions (KIP-482) use compact lengths. After the fields of every struct they have a
// section of tagged fields: their count, then tag, size and value of each, in ascending order.
// Unknown tags are skipped and not kept.
#pragma once

#include <concepts>
#include <cstdint>
#include <span>
#include <utility>

#include "protocol/describe.h"
#include "protocol/message_reader.h"
#include "protocol/message_writer.h"
#include "protocol/print.h"  // IWYU pragma: export
#include "protocol/result.h"
#include "protocol/wire.h"

namespace kafka {

namespace detail {

std::unexpected<Error> bad_version(int version);
std::unexpected<Error> bad_bytes(const Reader& in);
std::unexpected<Error> bad_value(const Writer& out);
Result<> at_end(Reader& in, Result<> decoded);  // fails if bytes are left over
Result<Bytes> bytes_in(Writer& out, Result<> encoded);

inline Result<> outcome_of(const Reader& in) {
  return in.ok() ? Result<>() : Result<>(bad_bytes(in));
}
inline Result<> outcome_of(const Writer& out) {
  return out.ok() ? Result<>() : Result<>(bad_value(out));
}

}  // namespace detail

// Reads a message into `message`, which is new. Other bytes may follow it (a header before its body).
template <Message M>
[[nodiscard]] Result<> decode_into(Reader& in, int16_t version, M& message) {
  if (version < M::min_version || version > M::max_version) {
    return detail::bad_version(version);
  }
  detail::read_struct(in, layout_of<M>(version), message);
  return detail::outcome_of(in);
}

template <Message M>
[[nodiscard]] Result<M> decode_prefix(Reader& in, int16_t version) {
  Result<M> message{std::in_place};
  TRY(decode_into(in, version, *message));
  return message;
}

// Decodes all of `bytes` as one message. Records in it point into `bytes`.
template <Message M>
[[nodiscard]] Result<> decode_into(std::span<const uint8_t> bytes, int16_t version, M& message) {
  Reader in(bytes);
  return detail::at_end(in, decode_into(in, version, message));
}

template <Message M>
[[nodiscard]] Result<M> decode(std::span<const uint8_t> bytes, int16_t version) {
  Result<M> message{std::in_place};
  TRY(decode_into(bytes, version, *message));
  return message;
}

template <Message M>
[[nodiscard]] Result<> encode(const M& message, int16_t version, Writer& out) {
  if (version < M::min_version || version > M::max_version) {
    return detail::bad_version(version);
  }
  detail::write_struct(out, layout_of<M>(version), message);
  return detail::outcome_of(out);
}

template <Message M>
[[nodiscard]] Result<Bytes> encode(const M& message, int16_t version) {
  Writer out;
  return detail::bytes_in(out, encode(message, version, out));
}

}  // namespace kafka
