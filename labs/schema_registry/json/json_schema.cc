// JSON Schema is stored and served. No rule of its compatibility is built, so no change passes.
#include "labs/schema_registry/json/schema_json.h"

namespace kraftlab::schemas {
namespace {

class JsonSchema : public ParsedSchema {
 public:
  explicit JsonSchema(SchemaJson json) : json_(std::move(json)) {}

  std::string text(Spelling spelling) const override {
    std::string out;
    write_json(json_, out, spelling.is_normalized);
    return out;
  }

  std::vector<std::string> obstacles_to_reading(const ParsedSchema& /*writer*/) const override {
    return {
        "this registry cannot check a change to a JSON Schema. To register it unchecked, set the "
        "subject's compatibility to NONE"};
  }

  Checked<std::string> decode(std::string_view payload) const override {
    TRY(read_schema_json(payload));
    return std::string(payload);
  }

  Checked<std::string> encode(std::string_view /*json*/,
                              std::string_view /*message*/) const override {
    return invalid(
        "a value cannot be checked against a JSON Schema here: send it with a client's serializer");
  }

 private:
  SchemaJson json_;
};

}  // namespace

Parsed parse_json_schema(const Sources& sources) {
  SchemaJson json = TRY(read_schema_json(sources.text));
  if (!json.is_object() && !json.is_boolean()) {
    return invalid("a JSON Schema is an object, true or false, not {}", excerpt_of(json));
  }
  return std::make_unique<JsonSchema>(std::move(json));
}

}  // namespace kraftlab::schemas
