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

// Decodes the alternative of `Variant` whose key has this type; nullopt: it has none.
template <class Variant, size_t index = 0>
Result<std::optional<Variant>> decode_keyed(int16_t type, std::span<const uint8_t> key,
                                            std::optional<std::span<const uint8_t>> value) {
  if constexpr (index == std::variant_size_v<Variant>) {
    return std::nullopt;
  } else {
    using Keyed = std::variant_alternative_t<index, Variant>;
    if (Keyed::Key::record_type != type) {
      return decode_keyed<Variant, index + 1>(type, key, value);
    }
    auto decoded_key = TRY(decode_key<typename Keyed::Key>(key));
    Keyed record{std::move(decoded_key), std::nullopt};
    if (value) {
      auto decoded = TRY(decode_versioned<typename Keyed::Value>(*value));
      record.value = std::move(decoded);
    }
    return Variant(std::in_place_index<index>, std::move(record));
  }
}

}  // namespace kafka
