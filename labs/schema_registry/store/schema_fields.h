// Converts between a schema and its JSON fields, which are the same in `_schemas` and the REST API.
#pragma once

#include "labs/schema_registry/json/schema_json.h"
#include "labs/schema_registry/store/store.h"

namespace kraftlab::schemas {

// Reads a schema from the fields "schemaType", "references" and "schema".
Checked<Schema> schema_in(const SchemaJson& object);
// Adds a schema's fields to `object`. It omits the defaults: the type AVRO, and empty references.
void add_schema(const Schema& schema, SchemaJson& object);

SchemaJson other_fields_of(const Version& version);

// Returns an integer member of the object, or nullopt if it is missing or not a 32-bit integer.
std::optional<int32_t> integer_in(const SchemaJson& object, std::string_view key);

}  // namespace kraftlab::schemas
