// The console producers' serializer: finds the schema and its id at startup, and then encodes each
// line's JSON.
#include "broker/io/user_file.h"
#include "labs/schema_registry/store/schema_fields.h"
#include "labs/schema_registry/store/wire_format.h"
#include "labs/schema_registry/tools/serdes.h"

namespace kraftlab::schemas {
namespace {

using Serializer = std::function<Checked<std::string>(const std::string& text)>;

template <class Integer>
Checked<std::string> integer_bytes(const std::string& text) {
  const auto number = kafka::parse_number<Integer>(kafka::trim(text));
  if (!number) {
    return invalid("'{}' is not an integer of {} bytes", text, sizeof(Integer));
  }
  std::string bytes;
  for (size_t left = sizeof(Integer); left > 0; --left) {
    bytes += static_cast<char>(*number >> (8 * (left - 1)));
  }
  return bytes;
}

Checked<Serializer> plain_serializer(const std::string& name) {
  const std::map<std::string, Serializer> serializers = {
      {"StringSerializer", [](const std::string& text) { return text; }},
      {"ShortSerializer", integer_bytes<int16_t>},
      {"IntegerSerializer", integer_bytes<int32_t>},
      {"LongSerializer", integer_bytes<int64_t>}};
  const auto found = serializers.find(name.substr(name.rfind('.') + 1));
  if (found == serializers.end()) {
    return invalid(
        "{} is not available. Use StringSerializer, ShortSerializer, IntegerSerializer or "
        "LongSerializer",
        name);
  }
  return found->second;
}

// Builds the serializers from the tool's properties. In its functions, `part` is "key" or "value".
class SerializerFactory {
 public:
  SerializerFactory(std::string type, kafka::ClientProperties& properties)
      : type_(std::move(type)),
        topic_(properties.at("topic")),
        properties_(properties),
        registry_(properties_.take_registry()) {}

  // Returns the serializers for the key and the value. Without parse.key, the key's is empty.
  Checked<std::pair<Serializer, Serializer>> make() {
    registers_ = TRY(properties_.take_flag("auto.register", true));
    registers_ = TRY(properties_.take_flag("auto.register.schemas", registers_));
    uses_latest_ = TRY(properties_.take_flag("use.latest.version", false));
    normalizes_ = TRY(properties_.take_flag("normalize.schemas", false));
    Serializer key = TRY(properties_.is_on("parse.key", false) ? make("key") : Serializer());
    Serializer value = TRY(make("value"));
    return std::pair(std::move(key), std::move(value));
  }

 private:
  Checked<Serializer> make(const std::string& part) {
    const std::string plain = properties_.take(part + ".serializer");
    if (!plain.empty() && !plain.starts_with("io.confluent.")) {
      return plain_serializer(plain);
    }
    const std::string message = properties_.take(part + ".schema.full.name");
    const SchemaJson found = TRY(find_schema(part, message));
    const Schema schema = TRY(schema_in(found));
    const auto id = integer_in(found, "id");
    if (!id) {
      return invalid("the registry's response has no id. Check schema.registry.url");
    }
    if (schema.type != type_) {
      return invalid("schema {} is {}, not {}. Use the console producer for that format", *id,
                     schema.type, type_);
    }
    const std::shared_ptr<ParsedSchema> parsed =
        TRY(registry_.resolve(schema, JsonStyle::Standard));
    return [id, parsed, message](const std::string& json) -> Checked<std::string> {
      const std::string payload = TRY(parsed->encode(json, message));
      return framed(*id, payload);
    };
  }

  // Looks up or registers the schema, and returns its JSON fields together with its "id".
  Checked<SchemaJson> find_schema(const std::string& part, const std::string& message) {
    if (const std::string id = properties_.take(part + ".schema.id"); !id.empty()) {
      const auto number = kafka::parse_number<int32_t>(kafka::trim(id));
      if (!number) {
        return invalid("{}.schema.id must be a number, not '{}'", part, id);
      }
      return schema_with_id(*number);
    }
    const SchemaJson given = TRY(given_schema(part));
    if (given.is_null() && !uses_latest_) {
      return invalid(
          "the {0} has no schema. Add --property with {0}.schema=TEXT, {0}.schema.file=FILE, "
          "{0}.schema.id=ID or use.latest.version=true",
          part);
    }
    const std::string subject = TRY(subject_for(part, given, message));
    if (uses_latest_ && (given.is_null() || !registers_)) {
      return registry_.ask({"subjects", subject, "versions", "latest"});
    }
    const std::string_view query = normalizes_ ? "normalize=true" : "";
    if (!registers_) {
      return registry_.ask({"subjects", subject}, given, query);
    }
    const SchemaJson registered =
        TRY(registry_.ask({"subjects", subject, "versions"}, given, query));
    const auto id = integer_in(registered, "id");
    return id ? schema_with_id(*id) : given;
  }

  Checked<SchemaJson> schema_with_id(int32_t id) const {
    SchemaJson found = TRY(registry_.ask({"schemas", "ids", std::to_string(id)}));
    found["id"] = id;
    return found;
  }

  Checked<SchemaJson> given_schema(const std::string& part) {
    std::string text = properties_.take(part + ".schema");
    if (const std::string path = properties_.take(part + ".schema.file"); !path.empty()) {
      const auto file = kafka::read_user_file(path);
      if (!file || !*file) {
        return invalid("{}.schema.file: {}", part,
                       file ? path + " does not exist" : file.error().message);
      }
      text = (*file)->text;
    }
    const auto references = read_schema_json(properties_.take(part + ".refs", "[]"));
    if (!references) {
      return invalid("{}.refs: {}", part, references.error());
    }
    return text.empty()
               ? SchemaJson()
               : SchemaJson{{"schemaType", type_}, {"schema", text}, {"references", *references}};
  }

  Checked<std::string> subject_for(const std::string& part, const SchemaJson& given,
                                   std::string name) {
    std::string strategy = properties_.take(part + ".subject.name.strategy", "TopicNameStrategy");
    strategy.erase(0, strategy.rfind('.') + 1);
    if (strategy == "TopicNameStrategy") {
      return fmt::format("{}-{}", topic_, part);
    }
    if (strategy != "RecordNameStrategy" && strategy != "TopicRecordNameStrategy") {
      return invalid(
          "{}.subject.name.strategy must be TopicNameStrategy, RecordNameStrategy or "
          "TopicRecordNameStrategy, not {}",
          part, strategy);
    }
    if (name.empty() && !given.is_null()) {
      const Schema schema = TRY(schema_in(given));
      const auto parsed = TRY(registry_.resolve(schema, JsonStyle::Standard));
      name = parsed->name();
    }
    if (name.empty()) {
      return invalid("{} needs {}.schema with a record, a message or a title", strategy, part);
    }
    return strategy == "RecordNameStrategy" ? name : fmt::format("{}-{}", topic_, name);
  }

  std::string type_;
  std::string topic_;
  SerdeProperties properties_;
  RegistryClient registry_;
  bool registers_ = true;
  bool uses_latest_ = false;
  bool normalizes_ = false;
};

}  // namespace

kafka::ToolResult<kafka::RecordEncoder> make_schema_encoder(const std::string& type,
                                                            kafka::ClientProperties& properties) {
  const auto serializers = TRY(as_tool_result(SerializerFactory(type, properties).make()));
  return [serializers,
          line = int64_t{0}](kafka::ProducerRecord& record) mutable -> kafka::ToolResult<> {
    ++line;
    for (const bool is_key : {true, false}) {
      if (std::optional<std::string>& field = is_key ? record.key : record.value) {
        auto bytes = (is_key ? serializers.first : serializers.second)(*field);
        if (!bytes) {
          bytes = invalid("the {} on line {} does not fit its schema: {}", is_key ? "key" : "value",
                          line, bytes.error());
        }
        field = TRY(as_tool_result(std::move(bytes)));
      }
    }
    return {};
  };
}

}  // namespace kraftlab::schemas
