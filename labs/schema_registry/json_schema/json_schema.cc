// With a JSON Schema, a record's payload is the JSON text itself.
#include "labs/schema_registry/json_schema/nodes.h"

namespace kraftlab::schemas {
namespace {

class JsonSchema : public ParsedSchema {
 public:
  JsonSchema(SchemaJson json, Checked<std::unique_ptr<json_schema::Graph>> graph)
      : json_(std::move(json)), graph_(std::move(graph)) {}

  std::string text(Spelling spelling) const override {
    const std::string exact = json_text(json_, spelling.is_normalized);
    return spelling.is_legacy ? json_text(read_schema_json(exact).value()) : exact;
  }

  std::string name() const override { return text_member(json_, "title").value_or(""); }

  std::vector<std::string> obstacles_to_reading(const ParsedSchema& writer) const override {
    const auto& written = dynamic_cast<const JsonSchema&>(writer).graph_;
    if (!graph_ || !written) {
      return {fmt::format(
          "the {} is invalid: {}. Delete that version, or set the subject's compatibility to NONE",
          graph_ ? "writer" : "reader", (graph_ ? written : graph_).error())};
    }
    return json_schema::obstacles(**graph_, **written);
  }

  Checked<std::string> decode(std::string_view payload) const override {
    TRY(read_schema_json(payload));
    return std::string(payload);
  }

  Checked<std::string> encode(std::string_view json, std::string_view /*message*/) const override {
    if (!graph_) {
      return invalid("the schema is invalid: {}", graph_.error());
    }
    const SchemaJson value = TRY(read_schema_json(json, Fractions::AsWritten));
    json_schema::Validator validator;
    const auto valid = validator.validate((*graph_)->root, value);
    if (!validator.undecided().empty()) {
      return invalid("{}: send the value with a client's serializer", validator.undecided());
    }
    TRY(valid);
    return json_text(value);
  }

 private:
  SchemaJson json_;
  // This holds an error if a stored schema is invalid.
  Checked<std::unique_ptr<json_schema::Graph>> graph_;
};

}  // namespace

Parsed parse_json_schema(const Sources& sources) {
  SchemaJson json = TRY(read_schema_json(sources.text, Fractions::AsWritten));
  auto graph = json_schema::compile(sources);
  if (!graph && !sources.is_stored) {
    return std::unexpected(graph.error());
  }
  return std::make_unique<JsonSchema>(std::move(json), std::move(graph));
}

}  // namespace kraftlab::schemas
