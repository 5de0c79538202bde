// From Avro's binary encoding to JSON.
#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "labs/local/os/utf8.h"
#include "labs/schema_registry/avro/avro_types.h"
#include "labs/schema_registry/varint.h"

namespace kraftlab::schemas::avro {
namespace {

// `bytes` are an integer in two's complement, the highest first.
std::string decimal_text(std::string_view bytes, int scale) {
  const bool is_negative = (static_cast<uint8_t>(bytes[0]) & 0x80U) != 0;
  UnscaledDecimal number = is_negative ? ~UnscaledDecimal{0} : 0;
  for (const char byte : bytes) {
    number = (number << 8U) | static_cast<uint8_t>(byte);
  }
  std::string digits =
      fmt::format("{:0>{}}", fmt::to_string(is_negative ? 0 - number : number), scale + 1);
  digits.insert(digits.end() - scale, scale > 0 ? 1 : 0, '.');
  return (is_negative ? "-" : "") + digits;
}

class Decoder {
 public:
  // An array of nulls takes no bytes, so the input does not limit the output by itself.
  explicit Decoder(std::string_view payload)
      : rest_(payload),
        out_max_(std::min(decoded_bytes_max, (64U << 10U) + 1000 * payload.size())) {}

  Checked<std::string> decode(const Type& type) {
    TRY(read(type, 0));
    if (!rest_.empty()) {
      return invalid("bytes are left after the end of the value");
    }
    return std::move(out_);
  }

 private:
  Checked<> read(const Type& type, int depth) {
    if (depth > nesting_max || out_.size() > out_max_) {
      return invalid("the value is too large or too deeply nested to show");
    }
    switch (type.kind) {
      case Kind::Null:
        out_ += "null";
        return {};
      case Kind::Boolean: {
        const std::string_view byte = TRY(take_bytes(rest_, 1));
        out_ += byte[0] != 0 ? "true" : "false";
        return {};
      }
      case Kind::Int:
      case Kind::Long: {
        const int64_t number = TRY(take_varint(rest_));
        out_ += std::to_string(number);
        return {};
      }
      case Kind::Float:
        return read_float<float>();
      case Kind::Double:
        return read_float<double>();
      case Kind::Array:
      case Kind::Map:
        return read_blocks(type, depth);
      case Kind::Union: {
        const size_t branch = TRY(read_index(type.parts.size()));
        return read(*type.parts[branch], depth + 1);
      }
      case Kind::Enum: {
        const size_t symbol = TRY(read_index(type.symbols.size()));
        write_json_string(type.symbols[symbol], out_);
        return {};
      }
      case Kind::Record:
        return read_record(type, depth);
      default:
        return type.kind == Kind::String ? read_string() : read_bytes(type);
    }
  }

  template <class Float>
  Checked<> read_float() {
    const std::string_view bytes = TRY(take_bytes(rest_, sizeof(Float)));
    Float number = 0;
    std::memcpy(&number, bytes.data(), sizeof number);
    out_ += json_number(number);
    return {};
  }

  Checked<size_t> read_index(size_t count) {
    const int64_t index = TRY(take_varint(rest_));
    if (index < 0 || static_cast<size_t>(index) >= count) {
      return invalid("a union or an enum has no number {}", index);
    }
    return static_cast<size_t>(index);
  }

  Checked<std::string_view> read_sized() {
    const int64_t size = TRY(take_varint(rest_));
    return take_bytes(rest_, size);
  }

  Checked<> read_string() {
    const std::string_view text = TRY(read_sized());
    if (!utf8_prefix(text, text.size())) {
      return invalid("a string is not UTF-8");
    }
    write_json_string(text, out_);
    return {};
  }

  Checked<> read_bytes(const Type& type) {
    const std::string_view bytes =
        TRY(type.kind == Kind::Fixed ? take_bytes(rest_, type.size) : read_sized());
    const auto scale = decimal_scale(type);
    std::string text;
    if (scale && !bytes.empty() && bytes.size() <= sizeof(UnscaledDecimal)) {
      text = decimal_text(bytes, *scale);
    } else {
      for (const char c : bytes) {
        const auto code = static_cast<uint8_t>(c);
        text += code < 0x80U ? std::string{c}
                             : std::string{static_cast<char>(0xC0U | (code >> 6U)),
                                           static_cast<char>(code & 0xBFU)};
      }
    }
    write_json_string(text, out_);
    return {};
  }

  // A negative count is followed by the block's size in bytes.
  Checked<> read_blocks(const Type& type, int depth) {
    const bool is_map = type.kind == Kind::Map;
    out_ += is_map ? '{' : '[';
    for (std::string_view comma;;) {
      int64_t count = TRY(take_varint(rest_));
      if (count == 0) {
        break;
      }
      if (count < 0) {
        TRY(take_varint(rest_));
      }
      for (; count != 0; count += count < 0 ? 1 : -1) {
        out_ += std::exchange(comma, ",");
        if (is_map) {
          TRY(read_string());
          out_ += ':';
        }
        TRY(read(*type.parts[0], depth + 1));
      }
    }
    out_ += is_map ? '}' : ']';
    return {};
  }

  Checked<> read_record(const Type& record, int depth) {
    out_ += '{';
    for (const Field& field : record.fields) {
      out_ += &field == record.fields.data() ? "" : ",";
      write_json_string(field.name, out_);
      out_ += ':';
      TRY(read(*field.type, depth + 1));
    }
    out_ += '}';
    return {};
  }

  std::string_view rest_;
  size_t out_max_;
  std::string out_;
};

}  // namespace

std::optional<int> decimal_scale(const Type& type) {
  constexpr int digits_max = 38;  // of an UnscaledDecimal
  if (!type.properties.is_object() ||
      type.properties.value("logicalType", SchemaJson()) != "decimal") {
    return std::nullopt;
  }
  const SchemaJson scale = type.properties.value("scale", SchemaJson(0));
  return scale.is_number_integer() && scale >= 0 && scale <= digits_max
             ? std::optional(scale.get<int>())
             : std::nullopt;
}

Checked<std::string> decode(const Type& type, std::string_view payload) {
  return Decoder(payload).decode(type);
}

}  // namespace kraftlab::schemas::avro
