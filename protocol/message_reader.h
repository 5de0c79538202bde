// The reading half of message.h: follows a struct's wire() and fills its fields from a Reader. It
// checks counts against the smallest size of their elements, memory against the Reader's budget,
// and lengths against the remaining bytes.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "protocol/describe.h"
#include "protocol/wire.h"

namespace kafka::detail {

template <class S>
void read_struct(Reader& in, Layout layout, S& value);

template <class T>
inline void read_value(Reader& in, Layout layout, T& value, bool nullable);

inline void read_sized(Reader& in, Layout, std::string& value, size_t n) {
  if (n >= sizeof(std::string) / 2 && !in.charge(n)) {
    return;
  }
  const auto bytes = in.take(n);
  const std::string_view text{reinterpret_cast<const char*>(bytes.data()), bytes.size()};
  if (!is_utf8(text)) [[unlikely]] {
    in.fail("a string is not UTF-8");
    return;
  }
  value.assign(text);
}

inline void read_sized(Reader& in, Layout, Bytes& value, size_t n) {
  if (in.charge(n)) {
    const auto bytes = in.take(n);
    value.assign(bytes.begin(), bytes.end());
  }
}

// Apache Kafka's decoders have the same limits.
inline constexpr size_t array_elements_max = 1'000'000;
inline constexpr uint32_t tagged_fields_max = 10'000;

// Reads the number of tagged fields that follow.
inline uint32_t read_tag_count(Reader& in) {
  const uint32_t count = in.uvarint();
  if (count > tagged_fields_max) {
    in.fail("a struct has more than 10000 tagged fields");
  }
  return count;
}

// Whether `n` elements can be in the rest of the message, and in the memory that it may take.
inline bool admit_array(Reader& in, size_t n, size_t least_bytes_each, size_t memory_each) {
  if (n > in.remaining() / least_bytes_each) [[unlikely]] {
    in.fail("an array has more elements than the message has bytes");
    return false;
  }
  if (n > array_elements_max) [[unlikely]] {
    in.fail("an array has more than 1000000 elements");
    return false;
  }
  return in.charge(n * memory_each);
}

// The length of a string, an array, bytes; -1 only if null is allowed.
inline int32_t read_length(Reader& in, Layout layout, bool is_string, bool nullable) {
  const int32_t n = is_string ? in.string_length(layout.flexible) : in.length(layout.flexible);
  if (n < 0 && !nullable) [[unlikely]] {
    in.fail("a field that must not be null is null");
    return 0;
  }
  return n;
}

template <class T>
void read_sized(Reader& in, Layout layout, std::vector<T>& values, size_t n) {
  constexpr size_t least = least_bytes<T>();
  if (!admit_array(in, n, least == 0 ? 1 : least, sizeof(T))) {
    return;
  }
  std::vector<T>(n).swap(values);  // much less to compile than resize()
  if constexpr (WireNumber<T>) {
    in.numbers(std::span<T>(values));
  } else {
    for (size_t i = 0; i < n && in.ok(); ++i) {
      if constexpr (Struct<T>) {
        read_struct(in, layout, values[i]);
      } else {
        read_value(in, layout, values[i], false);
      }
    }
  }
}

template <class T>
inline void read_optional(Reader& in, Layout layout, std::optional<T>& value, bool nullable) {
  if constexpr (Struct<T>) {
    if (nullable && in.int8() < 0) {
      value.reset();
      return;
    }
    read_struct(in, layout, value.emplace(T{}));
  } else {
    const int32_t n = read_length(in, layout, std::is_same_v<T, std::string>, nullable);
    if (n < 0) {
      value.reset();
      return;
    }
    read_sized(in, layout, value.emplace(), static_cast<size_t>(n));
  }
}

template <class T>
inline void read_value(Reader& in, Layout layout, T& value, bool nullable) {
  if constexpr (IsOptional<T>::value) {
    read_optional(in, layout, value, nullable);
  } else if constexpr (WireNumber<T>) {
    value = in.number<T>();
  } else if constexpr (std::is_same_v<T, Uuid>) {
    value = in.uuid();
  } else if constexpr (std::is_same_v<T, Records>) {
    const int32_t n = read_length(in, layout, false, nullable);
    value = n < 0 ? Records::none() : Records::of(in.take(static_cast<size_t>(n)));
  } else if constexpr (Struct<T>) {
    read_struct(in, layout, value);
  } else {
    const int32_t n = read_length(in, layout, std::is_same_v<T, std::string>, false);
    read_sized(in, layout, value, static_cast<size_t>(n));
  }
}

struct FieldReader {
  Reader& in;
  Layout layout;

  template <class F, class... Options>
  INLINE_FIELD void operator()(const char*, F& field, Options... options) {
    const FieldSpec spec = field_spec(options...);
    if (spec.exists_in(layout.version)) {
      read_value(in, layout, field, spec.nullable_in(layout.version));
    }
  }
  template <class... Rest>
  constexpr void tagged(int, const char*, const auto&, Rest...) {}
};

// Inside of a tag the mark of a nullable struct is a uvarint, 1 or 0 for null.
template <class F>
inline void read_tagged(Reader& in, Layout layout, F& field, bool nullable) {
  if constexpr (IsOptional<F>::value) {
    if constexpr (Struct<typename F::value_type>) {
      if (in.uvarint() == 0) {
        field.reset();
      } else {
        read_struct(in, layout, field.emplace(typename F::value_type{}));
      }
      return;
    }
  }
  read_value(in, layout, field, nullable);
}

// Walks a struct to find the one tagged field with this number.
struct TagReader {
  Reader& in;
  Layout layout;
  uint32_t wanted;

  template <class... Rest>
  constexpr void operator()(const char*, const auto&, Rest...) {}
  template <class F, class... Rest>
  void tagged(int tag, const char*, F& field, Rest... rest) {
    const FieldSpec spec = field_spec(rest...);
    if (static_cast<uint32_t>(tag) == wanted && spec.exists_in(layout.version)) {
      read_tagged(in, layout, field, spec.nullable_in(layout.version));
      if (in.ok() && in.remaining() != 0) {
        in.fail("a tagged field is longer than its value");
      }
    }
  }
};

template <class S>
void read_tags(Reader& in, Layout layout, S& value) {
  int64_t last = -1;
  for (uint32_t left = read_tag_count(in); left != 0 && in.ok(); --left) {
    const uint32_t tag = in.uvarint();
    if (static_cast<int64_t>(tag) <= last) {
      in.fail("tagged fields are not in ascending order");
      return;
    }
    last = tag;
    const uint32_t size = in.uvarint();
    const uint8_t* end = in.narrow(size);
    TagReader reader{in, layout, tag};
    S::wire(value, reader);
    in.take(in.remaining());  // an unknown tag
    in.widen(end);
  }
}

// Stands in for every struct without tagged fields: all tags are unknown to it.
struct Untagged {
  static constexpr void wire(auto&, auto&) {}
};

template <class S>
void read_struct(Reader& in, Layout layout, S& value) {
  FieldReader reader{in, layout};
  S::wire(value, reader);
  if (layout.flexible) {
    if (in.remaining() != 0 && in.rest().front() == 0) [[likely]] {
      in.take(1);
    } else if constexpr (shape_of<S>.any_tagged) {
      read_tags(in, layout, value);
    } else {
      Untagged nothing;
      read_tags(in, layout, nothing);
    }
  }
}

}  // namespace kafka::detail
