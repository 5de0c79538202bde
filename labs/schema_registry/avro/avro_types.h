// An Avro schema as a graph of types. What is valid, its text, and who can read whom are as in
// Java's Avro 1.12, which Confluent's registry uses. Pure.
#pragma once

#include <array>
#include <deque>
#include <map>
#include <optional>
#include <set>

#include "labs/schema_registry/json/schema_json.h"

namespace kraftlab::schemas::avro {

// Of types in types, also by their names.
inline constexpr int nesting_max = 300;
inline constexpr size_t name_bytes_max = 1000;  // with its namespace, which each use may repeat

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
  Unresolved,  // a name whose definition may follow; only while parsing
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
  std::string order;  // empty: ascending
  std::vector<std::string> aliases;
  SchemaJson properties;  // null: none
};

struct Type {
  Kind kind = Kind::Null;
  std::vector<Type*> parts;  // a union's branches; the items of an array or a map
  SchemaJson properties;

  Name name;
  std::optional<std::string> doc;
  std::vector<Name> aliases;
  bool is_error = false;  // a record that calls itself so
  std::vector<Field> fields;
  std::vector<std::string> symbols;
  std::map<std::string, size_t, std::less<>> positions;  // of the fields or symbols
  std::optional<std::string> default_symbol;
  int64_t size = 0;

  bool is_named() const { return kind >= Kind::Record; }
  // "long", "shop.Order"
  std::string title() const {
    return is_named() ? name.full() : std::string(kind_names.at(static_cast<size_t>(kind)));
  }
};

struct Graph {
  std::deque<Type> types;
  Type* root = nullptr;
  std::set<std::string> referenced;  // the names of the referenced schemas' roots
};

Checked<std::unique_ptr<Graph>> parse(const Sources& sources);

// Whether the default of each field fits its type. `steps` limits the work for a whole schema.
Checked<> check_defaults(const Type& record, int64_t& steps);

// Fails if the types nest too deeply.
Checked<std::string> print(const Graph& graph, Spelling spelling);
// Without docs and aliases, and with other named types by their names.
Checked<std::string> print_alone(const Type& type);

std::vector<std::string> obstacles(const Type& reader, const Type& writer);

// In readable JSON, decimals, dates and times are strings, and a union names its branch only if
// another branch could take the value. Other bytes are a string of the characters 0 to 255.
Checked<std::string> decode(const Type& type, std::string_view payload, JsonStyle style);
// In both styles, a union may name its branch or not: {"string": "a"}, or "a".
Checked<std::string> encode(const Type& type, std::string_view json, JsonStyle style);

}  // namespace kraftlab::schemas::avro
