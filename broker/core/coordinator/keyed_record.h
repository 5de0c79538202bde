// KeyedRecord: a record of an internal topic, as a value and as bytes.
//
//   key   = int16 type + fields
//   value = int16 version + fields; null removes the key
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <variant>

#include "broker/base/check.h"
#include "broker/core/coordinator/result.h"
#include "protocol/typed_record.h"

namespace kafka {

template <class KeyType, class ValueType>
struct KeyedRecord {
  using Key = KeyType;
  using Value = ValueType;

  Key key;
  std::optional<Value> value;

  friend bool operator==(const KeyedRecord&, const KeyedRecord&) = default;
};

// What a coordinator stores always fits: it bounds names when they arrive.
inline Bytes must_encode(Result<Bytes> bytes) {
  CHECK(bytes.has_value(), "a coordinator's record does not encode: {}", bytes.error().message);
  return std::move(*bytes);
}

template <class Keyed>
KeyAndValue encode_keyed(const Keyed& record, int16_t value_version) {
  KeyAndValue encoded;
  encoded.key = must_encode(encode_key(record.key));
  if (record.value) {
    encoded.value = must_encode(encode_versioned(*record.value, value_version));
  }
  return encoded;
}

template <class Keyed>
Result<> decode_keyed_into(std::span<const uint8_t> key,
                           std::optional<std::span<const uint8_t>> value, Keyed& record) {
  TRY(detail::take_int16(key));
  TRY(decode_into(key, 0, record.key));
  if (!value) {
    return {};
  }
  const int16_t version = TRY(detail::take_int16(*value));
  return decode_into(*value, version, record.value.emplace());
}

// Decodes into the alternative of `Variant` whose key has this type; `found` stays empty if it has none.
template <class Variant, size_t index = 0>
Result<> decode_alternative(int16_t type, std::span<const uint8_t> key,
                            std::optional<std::span<const uint8_t>> value,
                            std::optional<Variant>& found) {
  if constexpr (index == std::variant_size_v<Variant>) {
    return {};
  } else if (std::variant_alternative_t<index, Variant>::Key::record_type != type) {
    return decode_alternative<Variant, index + 1>(type, key, value, found);
  } else {
    found.emplace(Variant(std::in_place_index<index>));
    return decode_keyed_into(key, value, *std::get_if<index>(&*found));
  }
}

// nullopt: `Variant` has no alternative for this type of key.
template <class Variant>
Result<std::optional<Variant>> decode_keyed(int16_t type, std::span<const uint8_t> key,
                                            std::optional<std::span<const uint8_t>> value) {
  std::optional<Variant> found;
  TRY(decode_alternative<Variant>(type, key, value, found));
  return found;
}

}  // namespace kafka
