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

// Checked<T> holds either a value, or an error message for the user.
template <class T = void>
using Checked = std::expected<T, std::string>;

template <class... Arguments>
std::unexpected<std::string> invalid(fmt::format_string<Arguments...> format,
                                     Arguments&&... arguments) {
  return std::unexpected(fmt::format(format, std::forward<Arguments>(arguments)...));
}

// The JSON that a value is decoded to and encoded from.
enum class JsonStyle : uint8_t {
  Readable,  // The web console's style, which shows decimals and dates as text.
  Standard,  // Avro's JSON encoding and Protobuf's JSON mapping, as in Confluent's tools.
};

// A schema's text, and the texts of all schemas that it refers to, directly or indirectly.
struct Sources {
  struct Referenced {
    std::string name;
    std::string text;
  };
  std::string text;
  std::vector<Referenced> referenced = {};
  // A stored schema skips the checks of names and defaults, which may be newer than the schema.
  bool is_stored = false;
  bool is_lenient = false;  // Avro's defaults and namespaces are not checked
  JsonStyle style = JsonStyle::Readable;
};

struct Spelling {
  bool is_normalized = false;  // Sort the parts whose order has no meaning.
  bool is_expanded = false;    // Inline the referenced types.
  bool is_legacy = false;      // Print the text as kraftlab 0.4 stored it.
};

inline constexpr size_t obstacles_max = 20;
inline constexpr size_t decoded_bytes_max = 8 << 20;

class ParsedSchema {
 public:
  virtual ~ParsedSchema() = default;

  // Returns the schema's text as the registry stores it.
  virtual std::string text(Spelling spelling) const = 0;
  // Returns the schema for a request with `format=serialized`.
  virtual std::string serialized() const { return text({}); }
  // Returns the name of the schema's record or first message, or its title. It may be empty.
  virtual std::string name() const = 0;

  // Returns why this schema cannot read data written with `writer`, or nothing if it can. Both
  // schemas must have the same format.
  virtual std::vector<std::string> obstacles_to_reading(const ParsedSchema& writer) const = 0;

  // These convert between JSON and the bytes after the schema id in a key or value. `message`
  // selects a message of a Protobuf schema, and is empty for the first one.
  virtual Checked<std::string> decode(std::string_view payload) const = 0;
  virtual Checked<std::string> encode(std::string_view json, std::string_view message) const = 0;
  // Decodes with a schema that kraftlab 0.4 may have stored with its nested messages reordered.
  virtual Checked<std::string> decode_legacy(std::string_view payload) const {
    return decode(payload);
  }
};

using Parsed = Checked<std::unique_ptr<ParsedSchema>>;

Parsed parse_avro(const Sources& sources);
Parsed parse_protobuf(const Sources& sources);
Parsed parse_json_schema(const Sources& sources);

}  // namespace kraftlab::schemas
