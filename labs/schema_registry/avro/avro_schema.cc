#include "labs/schema_registry/avro/avro_types.h"
#include "labs/schema_registry/varint.h"

namespace kraftlab::schemas {
namespace {

class AvroSchema : public ParsedSchema {
 public:
  AvroSchema(std::unique_ptr<avro::Graph> graph, JsonStyle style)
      : graph_(std::move(graph)), style_(style) {}

  std::string name() const override { return graph_->root->name.full(); }

  std::string text(Spelling spelling) const override {
    return avro::print(*graph_, spelling).value();
  }

  std::vector<std::string> obstacles_to_reading(const ParsedSchema& writer) const override {
    return avro::obstacles(*graph_->root, *dynamic_cast<const AvroSchema&>(writer).graph_->root);
  }

  // Confluent's serializers write a value of the schema "bytes" as it is, without its length.
  Checked<std::string> decode(std::string_view payload) const override {
    std::string length;
    if (is_bare()) {
      put_varint(std::ssize(payload), length);
    }
    return avro::decode(*graph_->root, is_bare() ? length.append(payload) : payload, style_);
  }

  Checked<std::string> encode(std::string_view json, std::string_view /*message*/) const override {
    const std::string encoded = TRY(avro::encode(*graph_->root, json, style_));
    std::string_view payload = encoded;
    if (is_bare()) {
      TRY(take_varint(payload));
    }
    return std::string(payload);
  }

 private:
  bool is_bare() const { return graph_->root->kind == avro::Kind::Bytes; }

  std::unique_ptr<avro::Graph> graph_;
  JsonStyle style_;
};

}  // namespace

Parsed parse_avro(const Sources& sources) {
  auto graph = TRY(avro::parse(sources));
  // Check that the schema can be printed. Printing moves a definition to the first use of its name,
  // where it may be nested too deeply.
  TRY(avro::print(*graph, {.is_expanded = true}));
  TRY(avro::print(*graph, {}));
  return std::make_unique<AvroSchema>(std::move(graph), sources.style);
}

}  // namespace kraftlab::schemas
