// A schema as fields of JSON. They are the same in `_schemas` and in the REST API. Pure.
#pragma once

#include "labs/schema_registry/json/schema_json.h"
#include "labs/schema_registry/store/store.h"

namespace kraftlab::schemas {

// From "schemaType", "references" and "schema".
Checked<Schema> schema_in(const SchemaJson& object);
// What is usual is left out: the type AVRO, and no references.
void add_schema(const Schema& schema, SchemaJson& object);

SchemaJson other_fields_of(const Version& version);

// None if it is absent or something else.
std::optional<int32_t> integer_in(const SchemaJson& object, std::string_view key);

}  // namespace kraftlab::schemas
