// The keywords of JSON Schema, and the values that each may have. Pure.
#pragma once

#include "labs/schema_registry/json_schema/nodes.h"

namespace kraftlab::schemas::json_schema {

// A draft is 4, 6, 7, 2019 or 2020. A schema that names none may use the keywords of all.
inline constexpr int any_draft = 0;
int draft_of(const SchemaJson& document);

enum class Shape : uint8_t {
  Anything,
  Text,
  Pattern,
  Flag,
  Number,
  NumberOrFlag,
  Positive,
  Count,
  List,
  Names,
  Types,
  Schema,  // This shape and all later ones hold schemas.
  Schemas,
  SchemaOrSchemas,
  NamedSchemas,
  Dependencies,
};

struct Keyword {
  std::string_view name;
  Shape shape = Shape::Anything;
  int first_draft = 4;
  bool is_unchecked = false;
  int last_draft = 2020;
};

// Returns the keyword's definition, or null if the draft has no such keyword.
const Keyword* keyword_named(std::string_view name, int draft);
// Checks a keyword's value. The error is a phrase for what the value must be, such as "a string".
Checked<> check_shape(Shape shape, const SchemaJson& value);
// Returns the bits of the kinds that a value of "type" names, or 0 if the value is invalid.
unsigned kinds_named(const SchemaJson& type);

}  // namespace kraftlab::schemas::json_schema
