#include "labs/schema_registry/tools/schema_tools.h"

#include <algorithm>

#include "labs/schema_registry/api/matching.h"
#include "labs/schema_registry/service/codec_protocol.h"
#include "labs/schema_registry/tools/serdes.h"

namespace kraftlab::schemas {
namespace {

constexpr std::string_view producer_help = R"(
Each line is JSON. --property also takes:
  schema.registry.url=URL      defaults to http://localhost:8081
  value.schema=TEXT            or value.schema.file=FILE, or value.schema.id=ID
  value.refs=JSON              the schema's references
  value.schema.full.name=NAME  a Protobuf message other than the first
  key.schema=TEXT              and so on, with parse.key=true; or key.serializer=CLASS
  auto.register, use.latest.version, normalize.schemas, value.subject.name.strategy
)";
constexpr std::string_view consumer_help = R"(
Keys and values are printed as JSON. --property also takes:
  schema.registry.url=URL      defaults to http://localhost:8081
  print.schema.ids, schema.id.separator, preserve.json.field.name
)";

Checked<std::string> run_codec(const CodecMessage& request,
                               std::map<std::string, std::unique_ptr<ParsedSchema>>& schemas) {
  if (request.at(0) != "parse") {
    const ParsedSchema& schema = *schemas.at(request.at(1));
    if (request[0] == "decode-legacy") {
      return schema.decode_legacy(request.at(2));
    }
    return request[0] == "decode" ? schema.decode(request.at(2))
                                  : schema.encode(request.at(2), request.at(3));
  }
  Sources sources{.text = request.at(3), .is_stored = true};
  for (size_t at = 4; at < request.size(); at += 2) {
    sources.referenced.push_back({request[at], request.at(at + 1)});
  }
  schemas[request[1]] = TRY(parse(request[2], sources));
  return "";
}

// Serves the web console's codec requests until it closes the socket, which is stdin.
int serve_codecs() {
  std::map<std::string, std::unique_ptr<ParsedSchema>> schemas;
  while (const auto request = receive_codec_message(STDIN_FILENO)) {
    const auto result = run_codec(*request, schemas);
    if (!send_codec_message(STDIN_FILENO,
                            {result ? "ok" : "error", result ? *result : result.error()})) {
      return 1;
    }
  }
  return 0;
}

// Renames deprecated options, because the plain tools would print warnings to stdout, among the
// JSON.
void rename_deprecated_options(kafka::Words& words, const std::string& role) {
  const std::map<std::string, std::string> names = {
      {"--property", role == "producer" ? "--reader-property" : "--formatter-property"},
      {fmt::format("--{}-property", role), "--command-property"},
      {fmt::format("--{}.config", role), "--command-config"}};
  for (std::string& word : words) {
    if (const auto found = names.find(word.substr(0, word.find('='))); found != names.end()) {
      word.replace(0, found->first.size(), found->second);
    }
  }
}

// Removes a --line-reader of Confluent's, and returns the type of schema that it reads.
std::optional<std::string> take_line_reader(kafka::Words& words) {
  for (const auto& [name, type] : {std::pair{"Avro", "AVRO"},
                                   {"protobuf.Protobuf", "PROTOBUF"},
                                   {"json.JsonSchema", "JSON"}}) {
    const kafka::Words option = {"--line-reader",
                                 fmt::format("io.confluent.kafka.formatter.{}MessageReader", name)};
    if (const auto found = std::ranges::search(words, option)) {
      words.erase(found.begin(), found.end());
      return type;
    }
    if (std::erase(words, option[0] + "=" + option[1]) > 0) {
      return type;
    }
  }
  return std::nullopt;
}

int run_console_tool(std::string_view tool, std::string type, const std::string& role,
                     kafka::Words words) {
  if (!kafka::replace_removed_options("kafka-console-" + role, words)) {
    return 1;
  }
  if (role == "producer") {
    type = take_line_reader(words).value_or(type);
  } else if (!kafka::replace_zookeeper_option(tool, words)) {
    return 1;
  }
  rename_deprecated_options(words, role);
  const int status =
      role == "producer"
          ? kafka::run_console_producer_with(words, std::bind_front(make_schema_encoder, type))
          : kafka::run_console_consumer_with(words, make_schema_formatter);
  if (words.empty() || std::ranges::count(words, "--help") > 0) {
    fmt::print(stderr, "{}", role == "producer" ? producer_help : consumer_help);
  }
  return std::fflush(stdout) == 0 ? status : 1;
}

}  // namespace

int run_schema_tool(std::string_view tool, const std::vector<std::string>& words) {
  if (tool == "codec") {
    return serve_codecs();
  }
  for (const auto& [format, type] :
       {std::pair{"avro", "AVRO"}, {"protobuf", "PROTOBUF"}, {"json-schema", "JSON"}}) {
    for (const char* role : {"producer", "consumer"}) {
      if (tool == fmt::format("kafka-{}-console-{}", format, role)) {
        return run_console_tool(tool, type, role, words);
      }
    }
  }
  fmt::print(stderr,
             "{} is not a tool. Run a script in bin/, such as kafka-avro-console-consumer.\n",
             tool);
  return 1;
}

}  // namespace kraftlab::schemas
