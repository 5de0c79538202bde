// Decodes Avro's binary encoding to JSON.
#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "broker/base/utf8.h"
#include "labs/schema_registry/avro/logical_types.h"
#include "labs/schema_registry/json/decimal.h"
#include "labs/schema_registry/varint.h"
#include "protocol/wire.h"

namespace kraftlab::schemas::avro {
namespace {

// Whether the encoder might take this JSON for a value of the type.
bool may_take(const Type& type, std::string_view json) {
  const bool is_number = json[0] == '-' || (json[0] >= '0' && json[0] <= '9');
  switch (type.kind) {
    case Kind::Int:
    case Kind::Long:
      return is_number || (json[0] == '"' && time_type(type) != nullptr);
    case Kind::Float:
    case Kind::Double:
      return is_number || json == R"("NaN")" || json.ends_with("Infinity\"");
    case Kind::Bytes:
    case Kind::Fixed:
    case Kind::String:
    case Kind::Enum:
      return json[0] == '"' || (is_number && decimal_type(type));
    case Kind::Map:
    case Kind::Record:
      return json[0] == '{';
    default:
      return false;  // A union has at most one null, boolean or array branch.
  }
}

// Whether a union's value needs its branch's name: either another branch could take the value, or
// it is an object whose first key is a branch's name.
bool is_ambiguous(const Type& of_union, const Type& branch, std::string_view json) {
  return std::ranges::any_of(of_union.parts, [&](const Type* other) {
    return (other != &branch && may_take(*other, json)) ||
           (json[0] == '{' && json.substr(1).starts_with(json_text(other->title())));
  });
}

class Decoder {
 public:
  // The output has its own limit, because a long array of nulls takes almost no input bytes.
  Decoder(std::string_view payload, JsonStyle style)
      : rest_(payload),
        is_readable_(style == JsonStyle::Readable),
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
      case Kind::Long:
        return read_integer(type);
      case Kind::Float:
        return read_float<float>();
      case Kind::Double:
        return read_float<double>();
      case Kind::Array:
      case Kind::Map:
        return read_blocks(type, depth);
      case Kind::Union:
        return read_union(type, depth);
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

  Checked<> read_integer(const Type& type) {
    const int64_t number = TRY(take_varint(rest_));
    if (type.kind == Kind::Int && !std::in_range<int32_t>(number)) {
      return invalid("{} is too large for an int", number);
    }
    const TimeType* time = is_readable_ ? time_type(type) : nullptr;
    const auto text = time != nullptr ? time->format(number) : std::nullopt;
    out_ += text ? json_text(*text) : std::to_string(number);
    return {};
  }

  Checked<> read_union(const Type& type, int depth) {
    const size_t index = TRY(read_index(type.parts.size()));
    const Type& branch = *type.parts[index];
    const size_t start = out_.size();
    TRY(read(branch, depth + 1));
    if (branch.kind != Kind::Null &&
        (!is_readable_ || is_ambiguous(type, branch, std::string_view(out_).substr(start)))) {
      out_.insert(start, fmt::format("{{{}:", json_text(branch.title())));
      out_ += '}';
    }
    return {};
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
    if (!kafka::is_utf8(text)) {
      return invalid("a string is not UTF-8");
    }
    write_json_string(text, out_);
    return {};
  }

  Checked<> read_bytes(const Type& type) {
    const std::string_view bytes =
        TRY(type.kind == Kind::Fixed ? take_bytes(rest_, type.size) : read_sized());
    std::string text;
    if (const auto decimal = decimal_type(type); decimal && is_readable_) {
      const auto number = Decimal::from_bytes(bytes, decimal->scale);
      if (!number || !number->fits(decimal->precision, decimal->scale)) {
        return invalid("the decimal {} has more digits than its precision, {}",
                       number ? number->to_text(decimal->scale) : "value", decimal->precision);
      }
      text = number->to_text(decimal->scale);
    } else {
      for (const char c : bytes) {
        kafka::append_utf8(text, static_cast<uint8_t>(c));
      }
    }
    write_json_string(text, out_);
    return {};
  }

  // Reads the blocks of an array or a map. A negative count is followed by the block's size in
  // bytes.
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
  bool is_readable_;
  size_t out_max_;
  std::string out_;
};

}  // namespace

Checked<std::string> decode(const Type& type, std::string_view payload, JsonStyle style) {
  return Decoder(payload, style).decode(type);
}

}  // namespace kraftlab::schemas::avro
