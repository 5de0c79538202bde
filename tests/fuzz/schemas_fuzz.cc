// The schema registry's parsers, rules and codecs. An input is lines: a type (A, P or J), two
// schemas, a value as JSON, a payload, and a key and a value for `_schemas`.
#include <ranges>

#include "labs/schema_registry/api/api.h"
#include "labs/schema_registry/api/matching.h"
#include "tests/fuzz/fuzz.h"

namespace kraftlab::schemas {
namespace {

using kafka::require;

void register_in(Store& store, const Schema& schema) {
  web::Request request{.method = "POST", .path = {"subjects", "s", "versions"}};
  request.body = R"({"schemaType":")" + schema.type + R"(","schema":)";
  write_json_string(schema.text, request.body);
  request.body += '}';
  const auto decide = route(request);
  const auto decision = decide ? (*decide)(store) : std::unexpected(decide.error());
  answer_of(decision);
  if (decision) {
    for (const LogRecord& record : decision->records) {
      require(store.apply(record).has_value(), "its own record is skipped", record.key);
    }
    const auto again = (*decide)(store);
    require(again && again->body == decision->body && again->records.empty(),
            "registered twice, it has two ids", schema.text);
  }
}

void use(const Store& store, const Schema& schema, const std::string& json,
         const std::string& payload) {
  const auto parsed = parse(store, schema, false);
  if (!parsed) {
    return;
  }
  if (const auto decoded = (*parsed)->decode(payload); decoded && schema.type == "AVRO") {
    static_cast<void>((*parsed)->encode(*decoded, ""));
  }
  if (const auto encoded = (*parsed)->encode(json, "")) {
    static_cast<void>((*parsed)->decode(*encoded));
  }
}

}  // namespace
}  // namespace kraftlab::schemas

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace kraftlab::schemas;
  std::vector<std::string> lines;
  for (const auto line :
       std::views::split(std::string_view(reinterpret_cast<const char*>(data), size), '\n')) {
    lines.emplace_back(std::string_view(line));
  }
  lines.resize(7);
  const std::string type = lines[0] == "P" ? "PROTOBUF" : lines[0] == "J" ? "JSON" : "AVRO";
  Store store(*level_named("FULL"));
  static_cast<void>(store.apply({lines[5], lines[6]}));
  for (const std::string& text : {lines[1], lines[2]}) {
    register_in(store, {type, text});
    use(store, {type, text}, lines[3], lines[4]);
  }
  return 0;
}
