// The console consumers' deserializer: replaces a key or value with its JSON, before the plain
// formatter prints it.
#include "labs/schema_registry/store/schema_fields.h"
#include "labs/schema_registry/store/wire_format.h"
#include "labs/schema_registry/tools/serdes.h"

namespace kraftlab::schemas {
namespace {

constexpr size_t cached_schemas_max = 1000;

struct SchemaFormatter {
  RegistryClient registry;
  std::set<std::string> decoded_parts = {};      // This may contain "key" and "value".
  std::optional<std::string> id_separator = {};  // Without a separator, schema ids are not printed.
  bool keeps_field_names = false;
  kafka::Formatter plain = {};
  std::map<int32_t, std::shared_ptr<ParsedSchema>> schemas = {};
  std::set<int32_t> legacy_ids = {};

  kafka::ToolResult<> operator()(kafka::ConsumedRecord record, std::string& out) {
    // The record's key and value point into these strings.
    std::map<std::string, std::string> texts;
    for (const std::string& part : decoded_parts) {
      if (kafka::FieldView& field = part == "key" ? record.key : record.value) {
        auto text = decode(part, *field);
        if (!text) {
          text = invalid("the {} at offset {} of {}-{}: {}", part, record.offset, record.topic,
                         record.partition, text.error());
        }
        texts[part] = TRY(as_tool_result(std::move(text)));
        field = texts[part];
      }
    }
    return plain(record, out);
  }

  Checked<std::string> decode(const std::string& part, std::string_view bytes) {
    const auto frame = unframed(bytes);
    if (!frame) {
      return invalid(
          "Unknown magic byte: it was written without a schema id. Add --{}-deserializer "
          "org.apache.kafka.common.serialization.StringDeserializer, or --skip-message-on-error",
          part);
    }
    if (!schemas.contains(frame->id)) {
      const SchemaJson found =
          TRY(registry.ask({"schemas", "ids", std::to_string(frame->id)}, {}, "fetchLegacy=true"));
      if (const SchemaJson* legacy = member_of(found, "legacy");
          legacy != nullptr && *legacy == true) {
        legacy_ids.insert(frame->id);
      }
      const Schema schema = TRY(schema_in(found));
      const bool is_readable = keeps_field_names && schema.type == "PROTOBUF";
      auto parsed =
          TRY(registry.resolve(schema, is_readable ? JsonStyle::Readable : JsonStyle::Standard));
      if (schemas.size() == cached_schemas_max) {
        schemas.clear();
      }
      schemas[frame->id] = std::move(parsed);
    }
    const ParsedSchema& writer = *schemas[frame->id];
    const std::string json =
        TRY(legacy_ids.contains(frame->id) ? writer.decode_legacy(frame->payload)
                                           : writer.decode(frame->payload));
    return id_separator ? fmt::format("{}{}{}", json, *id_separator, frame->id) : json;
  }
};

}  // namespace

kafka::ToolResult<kafka::Formatter> make_schema_formatter(std::string_view name,
                                                          kafka::ClientProperties properties) {
  SerdeProperties own(properties);
  SchemaFormatter formatter{own.take_registry()};
  formatter.keeps_field_names =
      TRY(as_tool_result(own.take_flag("preserve.json.field.name", false)));
  const bool prints_ids = TRY(as_tool_result(own.take_flag("print.schema.ids", false)));
  if (prints_ids) {
    formatter.id_separator = own.take("schema.id.separator", "\t");
  }
  for (const std::string part : {"key", "value"}) {
    if (kafka::text_of(properties, part + ".deserializer", "").starts_with("io.confluent.")) {
      own.take(part + ".deserializer");
    }
    if (own.is_on("print." + part, part == "value") &&
        !properties.contains(part + ".deserializer")) {
      formatter.decoded_parts.insert(part);
    }
  }
  formatter.plain = TRY(kafka::make_formatter(
      name.starts_with("io.confluent.") ? kafka::default_formatter : name, properties));
  return formatter;
}

}  // namespace kraftlab::schemas
