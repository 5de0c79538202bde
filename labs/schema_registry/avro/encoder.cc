// From JSON to Avro's binary encoding.
#include <algorithm>
#include <cmath>
#include <utility>

#include "broker/base/text.h"
#include "labs/local/os/utf8.h"
#include "labs/schema_registry/avro/avro_types.h"
#include "labs/schema_registry/varint.h"

namespace kraftlab::schemas::avro {
namespace {

constexpr int64_t encoding_steps_max = 5'000'000;  // each branch of each union may be tried

std::optional<std::string> latin1_of(std::string_view text) {
  std::string bytes;
  while (!text.empty()) {
    const auto next = first_character(text);
    if (!next || next->code_point > 0xFF) {
      return std::nullopt;
    }
    bytes += static_cast<char>(next->code_point);
    text.remove_prefix(next->bytes);
  }
  return bytes;
}

// "-12.30" in two's complement, in as few bytes as it needs, or in `size` of them.
std::optional<std::string> decimal_bytes(std::string_view text, size_t scale, size_t size) {
  const bool is_negative = text.starts_with('-');
  text.remove_prefix(is_negative ? 1 : 0);
  const size_t dot = std::min(text.find('.'), text.size());
  const std::string_view fraction = text.substr(std::min(dot + 1, text.size()));
  if (dot == 0 || fraction.size() > scale || dot + scale > 38) {
    return std::nullopt;
  }
  UnscaledDecimal number = 0;
  for (const char digit : fmt::format("{}{:0<{}}", text.substr(0, dot), fraction, scale)) {
    if (digit < '0' || digit > '9') {
      return std::nullopt;
    }
    number = 10 * number + static_cast<unsigned>(digit - '0');
  }
  const char sign = is_negative && number != 0 ? '\xFF' : '\0';
  number = is_negative ? 0 - number : number;
  std::string bytes(sizeof number, sign);
  for (auto byte = bytes.rbegin(); byte != bytes.rend(); ++byte, number >>= 8U) {
    *byte = static_cast<char>(number);
  }
  while (bytes.size() > 1 && bytes[0] == sign && ((bytes[1] ^ sign) & 0x80) == 0) {
    bytes.erase(0, 1);
  }
  return std::string(size > bytes.size() && size <= 64 ? size - bytes.size() : 0, sign) + bytes;
}

class Encoder {
 public:
  Checked<std::string> encode(const Type& type, const SchemaJson& value) {
    TRY(write(type, value, "the value", 0));
    return std::move(out_);
  }

 private:
  Checked<> write(const Type& type, const SchemaJson& value, const std::string& place, int depth) {
    if (++steps_ > encoding_steps_max || depth > nesting_max || out_.size() > decoded_bytes_max) {
      return invalid("the value is too large or too deeply nested");
    }
    if (type.kind == Kind::Union) {
      return write_union(type, value, place, depth);
    }
    if (type.kind == Kind::Record && value.is_object()) {
      return write_record(type, value, depth);
    }
    if ((type.kind == Kind::Array && value.is_array()) ||
        (type.kind == Kind::Map && value.is_object())) {
      return write_block(type, value, place, depth);
    }
    if (!write_scalar(type, value)) {
      return invalid("{} needs the type {}, and {} does not fit it", place, type.title(),
                     value.is_structured() ? value.type_name() : excerpt_of(value));
    }
    return {};
  }

  bool write_scalar(const Type& type, const SchemaJson& value) {
    switch (type.kind) {
      case Kind::Null:
        return value.is_null();
      case Kind::Boolean:
        out_ += value == true ? '\1' : '\0';
        return value.is_boolean();
      case Kind::Int:
      case Kind::Long:
        if (!(type.kind == Kind::Int ? is_integer_of<int32_t>(value)
                                     : is_integer_of<int64_t>(value))) {
          return false;
        }
        put_varint(value.get<int64_t>(), out_);
        return true;
      case Kind::Float:
        return write_float<float>(value);
      case Kind::Double:
        return write_float<double>(value);
      case Kind::String:
        return value.is_string() && write_sized(value.get_ref<const std::string&>());
      case Kind::Enum: {
        const auto symbol = type.positions.find(value.is_string() ? value.get<std::string>() : "");
        put_varint(symbol == type.positions.end() ? 0 : static_cast<int64_t>(symbol->second), out_);
        return symbol != type.positions.end();
      }
      case Kind::Bytes:
      case Kind::Fixed:
        return write_bytes(type, value);
      default:
        return false;
    }
  }

  template <class Float>
  bool write_float(const SchemaJson& value) {
    const bool is_word = value == "NaN" || value == "Infinity" || value == "-Infinity";
    if (!value.is_number() && !is_word) {
      return false;
    }
    const auto number =
        static_cast<Float>(is_word ? std::stod(value.get<std::string>()) : value.get<double>());
    out_.append(reinterpret_cast<const char*>(&number), sizeof number);
    return true;
  }

  bool write_sized(std::string_view bytes) {
    put_varint(std::ssize(bytes), out_);
    out_ += bytes;
    return true;
  }

  bool write_bytes(const Type& type, const SchemaJson& value) {
    if (!value.is_string() && !value.is_number()) {
      return false;
    }
    const auto scale = is_default_ ? std::nullopt : decimal_scale(type);
    const std::string text = value.is_string() ? value.get<std::string>() : value.dump();
    const auto bytes =
        scale ? decimal_bytes(text, static_cast<size_t>(*scale), static_cast<size_t>(type.size))
        : value.is_string() ? latin1_of(text)
                            : std::nullopt;
    if (bytes && type.kind == Kind::Fixed) {
      out_ += *bytes;
      return std::ssize(*bytes) == type.size;
    }
    return bytes && write_sized(*bytes);
  }

  Checked<> write_block(const Type& type, const SchemaJson& value, const std::string& place,
                        int depth) {
    if (!value.empty()) {
      put_varint(static_cast<int64_t>(value.size()), out_);
    }
    for (auto item = value.begin(); item != value.end(); ++item) {
      if (type.kind == Kind::Map) {
        write_sized(item.key());
      }
      TRY(write(*type.parts[0], *item, place, depth + 1));
    }
    put_varint(0, out_);
    return {};
  }

  Checked<> write_record(const Type& record, const SchemaJson& value, int depth) {
    for (auto member = value.begin(); member != value.end() && !is_default_; ++member) {
      if (!record.positions.contains(member.key())) {
        return invalid("{} has no field {}", record.name.simple,
                       kafka::shortened(member.key(), 200));
      }
    }
    for (const Field& field : record.fields) {
      const std::string place =
          fmt::format("the field {}.{}", record.name.simple, kafka::shortened(field.name, 200));
      const auto given = value.find(field.name);
      if (given == value.end() && !field.default_value) {
        return invalid("{} is missing, and has no default", place);
      }
      const bool was_default = std::exchange(is_default_, is_default_ || given == value.end());
      const auto written = write(*field.type, given == value.end() ? *field.default_value : *given,
                                 place, depth + 1);
      is_default_ = was_default;
      TRY(written);
    }
    return {};
  }

  // The first branch that takes the value, unless the value names one.
  Checked<> write_union(const Type& type, const SchemaJson& value, const std::string& place,
                        int depth) {
    const size_t start = out_.size();
    Checked<> written = invalid("{} is a union without a branch for this value", place);
    for (const bool by_name : {true, false}) {
      for (size_t i = 0; i < type.parts.size() && ++steps_ <= encoding_steps_max; ++i) {
        const Type& branch = *type.parts[i];
        if (by_name &&
            !(value.is_object() && value.size() == 1 && value.contains(branch.title()))) {
          continue;
        }
        put_varint(static_cast<int64_t>(i), out_);
        const auto tried = write(branch, by_name ? value.front() : value, place, depth + 1);
        if (tried) {
          return {};
        }
        out_.resize(start);
        written = branch.kind == Kind::Null ? written : tried;
      }
    }
    return written;
  }

  std::string out_;
  bool is_default_ = false;  // a schema's default spells a decimal as bytes
  int64_t steps_ = 0;
};

}  // namespace

Checked<std::string> encode(const Type& type, std::string_view json) {
  const SchemaJson value = TRY(read_schema_json(json));
  return Encoder().encode(type, value);
}

}  // namespace kraftlab::schemas::avro
