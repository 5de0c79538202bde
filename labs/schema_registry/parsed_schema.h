// ParsedSchema: what the registry and the console need of a schema, whatever its format. Pure.
#pragma once

#include <fmt/format.h>

#include <expected>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/result.h"

namespace kraftlab::schemas {

// The error is a sentence for the user.
template <class T = void>
using Checked = std::expected<T, std::string>;

template <class... Arguments>
std::unexpected<std::string> invalid(fmt::format_string<Arguments...> format,
                                     Arguments&&... arguments) {
  return std::unexpected(fmt::format(format, std::forward<Arguments>(arguments)...));
}

// The JSON that a value is decoded to and encoded from.
enum class JsonStyle : uint8_t {
  Readable,  // the console's
  Standard,  // Avro's JSON encoding and Protobuf's JSON mapping, as in Confluent's tools
};

// A schema's text, and those of all that it refers to, directly or not.
struct Sources {
  struct Referenced {
    std::string name;
    std::string text;
  };
  std::string text;
  std::vector<Referenced> referenced = {};
  bool is_stored = false;   // it may be older than a check of names or defaults
  bool is_lenient = false;  // Avro's defaults and namespaces are not checked
  JsonStyle style = JsonStyle::Readable;
};

struct Spelling {
  bool is_normalized = false;  // what has no order is sorted
  bool is_expanded = false;    // referenced types are written out
  bool is_legacy = false;      // as kraftlab 0.4 stored it
};

inline constexpr size_t obstacles_max = 20;
inline constexpr size_t decoded_bytes_max = 8 << 20;

class ParsedSchema {
 public:
  virtual ~ParsedSchema() = default;

  // As the registry stores it.
  virtual std::string text(Spelling spelling) const = 0;
  // For `format=serialized`.
  virtual std::string serialized() const { return text({}); }
  // Of its record, its first message, or its title. Empty: it has none.
  virtual std::string name() const = 0;

  // Why this schema cannot read what `writer`, of the same format, has written. Empty: it can.
  virtual std::vector<std::string> obstacles_to_reading(const ParsedSchema& writer) const = 0;

  // Between JSON and what follows the schema's id in a key or value. `message` names one of
  // several in a Protobuf schema; empty: the first.
  virtual Checked<std::string> decode(std::string_view payload) const = 0;
  virtual Checked<std::string> encode(std::string_view json, std::string_view message) const = 0;
  // For a text that kraftlab 0.4 may have stored, in another order than the producer's.
  virtual Checked<std::string> decode_legacy(std::string_view payload) const {
    return decode(payload);
  }
};

using Parsed = Checked<std::unique_ptr<ParsedSchema>>;

Parsed parse_avro(const Sources& sources);
Parsed parse_protobuf(const Sources& sources);
Parsed parse_json_schema(const Sources& sources);

}  // namespace kraftlab::schemas
