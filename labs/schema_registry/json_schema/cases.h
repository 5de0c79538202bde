// The values of a schema, split into cases: one for each type and each choice of anyOf and oneOf
// branches. Together the cases contain all valid values, and perhaps more. Pure.
#pragma once

#include "labs/schema_registry/json_schema/nodes.h"

namespace kraftlab::schemas::json_schema {

struct Case {
  Kind kind = Kind::Null;
  Nodes nodes = {};     // The case's values are valid for all of these schemas.
  Nodes excluded = {};  // Its values are valid for none of these, the other branches of a oneOf.

  std::vector<Bound> bounds() const;
  bool implies(const Bound& bound) const;
  bool declares_property(const std::string& name) const;
  bool requires_property(const std::string& name) const;
  Nodes item_schemas(size_t at) const;
  Nodes property_schemas(const std::string& name, Validator& validator) const;
  // Returns all values of the case if an enum lists them, or if its type is null or boolean.
  std::optional<std::vector<const SchemaJson*>> values(Validator& validator) const;
  // Returns true only if the case provably has no values.
  bool is_empty(Validator& validator, int depth = 0) const;
};

// The cases of the values that are valid for all of `schemas`.
std::vector<Case> cases_of(const Nodes& schemas, Validator& validator);
// The parts of `cases` that are also valid for `schema`.
std::vector<Case> narrowed(std::vector<Case> cases, const Node& schema, Validator& validator);

}  // namespace kraftlab::schemas::json_schema
