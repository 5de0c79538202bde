#include "labs/schema_registry/store/schema_fields.h"

#include "broker/base/text.h"

namespace kraftlab::schemas {

std::optional<int32_t> integer_in(const SchemaJson& object, std::string_view key) {
  const SchemaJson* number = member_of(object, key);
  return number != nullptr && is_integer_of<int32_t>(*number)
             ? std::optional(number->get<int32_t>())
             : std::nullopt;
}

Checked<Schema> schema_in(const SchemaJson& object) {
  Schema schema{.type = text_member(object, "schemaType").value_or("AVRO"),
                .text = text_member(object, "schema").value_or("")};
  if (kafka::trim(schema.text).empty()) {
    return invalid(R"("schema" must hold the schema as a string, like {{"schema": "\"long\""}})");
  }
  const SchemaJson* references = member_of(object, "references");
  if (references == nullptr || references->is_null()) {
    return schema;
  }
  if (!references->is_array()) {
    return invalid(R"("references" must be a list)");
  }
  for (const SchemaJson& reference : *references) {
    const auto name = text_member(reference, "name");
    const auto subject = text_member(reference, "subject");
    const auto version = integer_in(reference, "version");
    if (!name || !subject || !version) {
      return invalid("a reference needs a name, a subject and a version, not {}",
                     excerpt_of(reference));
    }
    schema.references.push_back({*name, {*subject, *version}});
  }
  return schema;
}

SchemaJson other_fields_of(const Version& version) {
  return version.other_fields.empty() ? SchemaJson()
                                      : read_schema_json(version.other_fields).value();
}

void add_schema(const Schema& schema, SchemaJson& object) {
  if (schema.type != "AVRO") {
    object["schemaType"] = schema.type;
  }
  for (const auto& [name, target] : schema.references) {
    object["references"].push_back(
        {{"name", name}, {"subject", target.subject}, {"version", target.version}});
  }
  object["schema"] = schema.text;
}

}  // namespace kraftlab::schemas
