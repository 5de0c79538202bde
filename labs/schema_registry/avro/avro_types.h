// An Avro schema as a graph of types. Validation, printing and compatibility follow Java's Avro
// 1.12, which Confluent's registry uses. Pure.
#pragma once

#include <array>
#include <deque>
#include <map>
#include <optional>
#include <set>

#include "labs/schema_registry/json/schema_json.h"

namespace kraftlab::schemas::avro {

// The deepest nesting of types, including types that are referred to by name.
inline constexpr int nesting_max = 300;
// The limit for a full name. It includes the namespace, which the printed text may repeat at each
// use.
inline constexpr size_t name_bytes_max = 1000;

enum class Kind : uint8_t {
  Null,
  Boolean,
  Int,
  Long,
  Float,
  Double,
  Bytes,
  String,
  Array,
  Map,
  Union,
  Record,
  Enum,
  Fixed,
  Unresolved,  // A name whose definition may follow. It exists only during parsing.
};
inline constexpr std::array<std::string_view, 14> kind_names = {
    "null",   "boolean", "int", "long",  "float",  "double", "bytes",
    "string", "array",   "map", "union", "record", "enum",   "fixed"};

struct Name {
  std::string space;
  std::string simple;

  std::string full() const { return space.empty() ? simple : space + "." + simple; }
  auto operator<=>(const Name&) const = default;
};

struct Type;

struct Field {
  std::string name;
  Type* type = nullptr;
  std::optional<std::string> doc;
  std::optional<SchemaJson> default_value;
  std::string order;  // Empty for the default sort order, "ascending".
  std::vector<std::string> aliases;
  SchemaJson properties;  // JSON null if the field has no custom properties.
};

struct Type {
  Kind kind = Kind::Null;
  std::vector<Type*> parts;  // A union's branches, or the element type of an array or a map.
  SchemaJson properties;

  Name name;
  std::optional<std::string> doc;
  std::vector<Name> aliases;
  bool is_error = false;  // Whether the record is declared with the type "error".
  std::vector<Field> fields;
  std::vector<std::string> symbols;
  // Maps the name of each field or symbol to its index.
  std::map<std::string, size_t, std::less<>> positions;
  std::optional<std::string> default_symbol;
  int64_t size = 0;

  bool is_named() const { return kind >= Kind::Record; }
  // Returns the type's name for messages and union branches, such as "long" or "shop.Order".
  std::string title() const {
    return is_named() ? name.full() : std::string(kind_names.at(static_cast<size_t>(kind)));
  }
};

struct Graph {
  std::deque<Type> types;
  Type* root = nullptr;
  std::set<std::string> referenced;  // The names of the referenced schemas' root types.
};

Checked<std::unique_ptr<Graph>> parse(const Sources& sources);

// Checks that each field's default fits its type. `steps` counts the work for a whole schema.
Checked<> check_defaults(const Type& record, int64_t& steps);

// Returns the schema's JSON text. It fails if the types nest too deeply.
Checked<std::string> print(const Graph& graph, Spelling spelling);
// Prints one type without docs and aliases. Other named types appear only by name.
Checked<std::string> print_alone(const Type& type);

std::vector<std::string> obstacles(const Type& reader, const Type& writer);

// Decodes binary Avro to JSON. In the readable style, decimals, dates and times are strings, and a
// union names its branch only if the value is ambiguous. Other bytes become a string of the
// characters 0 to 255.
Checked<std::string> decode(const Type& type, std::string_view payload, JsonStyle style);
// Encodes JSON as binary Avro. In both styles, a union's value may be {"string": "a"} or just "a".
Checked<std::string> encode(const Type& type, std::string_view json, JsonStyle style);

}  // namespace kraftlab::schemas::avro
