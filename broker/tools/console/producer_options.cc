#include "broker/tools/console/producer_options.h"

#include <fmt/format.h>

#include <array>
#include <utility>

#include "broker/client/given_properties.h"

namespace kafka {

namespace {

constexpr std::string_view line_reader = "org.apache.kafka.tools.LineMessageReader";

// An option that sets one property: its default holds unless the user set the property itself.
struct PropertyOption {
  std::string_view option;
  std::string_view property;
  std::string_view value;
};

constexpr auto property_options = std::to_array<PropertyOption>({
    {"timeout", "linger.ms", "1000"},
    {"request-required-acks", "acks", "-1"},
    {"request-timeout-ms", "request.timeout.ms", "1500"},
    {"message-send-max-retries", "retries", "3"},
    {"retry-backoff-ms", "retry.backoff.ms", "100"},
    {"socket-buffer-size", "send.buffer.bytes", "102400"},
    {"batch-size", "batch.size", "16384"},
    {"max-partition-memory-bytes", "batch.size", "16384"},
    {"metadata-expiry-ms", "metadata.max.age.ms", "300000"},
    {"max-block-ms", "max.block.ms", "60000"},
    {"max-memory-bytes", "buffer.memory", "33554432"},
});

}  // namespace

OptionParser producer_option_parser() {
  OptionParser parser("Sends each line of its input to a topic, as one record.");
  parser.value("topic", "name", "The topic. Required.")
      .value("bootstrap-server", "host:port,...", "Brokers to ask first. Required.")
      .repeated("command-property", "key=value", "A property of the producer.")
      .deprecated("producer-property")
      .value("command-config", "file", "Properties of the producer.")
      .deprecated("producer.config")
      .repeated("reader-property", "key=value",
                "How lines are read: parse.key, key.separator (tab), parse.headers, "
                "headers.delimiter (tab), headers.separator (,), headers.key.separator (:), "
                "null.marker, ignore.error. With all of them: h1:v1,h2:v2<tab>key<tab>value")
      .deprecated("property")
      .value("reader-config", "file", "A file of --reader-property.")
      .value("line-reader", "class", "Only Kafka's own LineMessageReader.")
      .flag("sync", "Wait for the answer to each record before the next one is sent.")
      .optional_value("compression-codec", "codec",
                      "none, gzip, snappy, lz4 or zstd; gzip if no value is given.")
      .number("batch-size", "bytes", "The property batch.size (16384).")
      .number("max-partition-memory-bytes", "bytes", "Deprecated: --batch-size.")
      .number("message-send-max-retries", "count", "The property retries (3).")
      .number("retry-backoff-ms", "ms", "The property retry.backoff.ms (100).", ValueType::Int64)
      .number("timeout", "ms", "The property linger.ms (1000).", ValueType::Int64)
      .value("request-required-acks", "acks", "The property acks (-1, which is all).")
      .number("request-timeout-ms", "ms", "The property request.timeout.ms (1500).")
      .number("metadata-expiry-ms", "ms", "The property metadata.max.age.ms (300000).",
              ValueType::Int64)
      .number("max-block-ms", "ms", "How long to wait for the topic's metadata (60000).",
              ValueType::Int64)
      .number("max-memory-bytes", "bytes", "The property buffer.memory (33554432).",
              ValueType::Int64)
      .number("socket-buffer-size", "bytes", "The property send.buffer.bytes (102400).")
      .help_and_version();
  return parser;
}

std::optional<std::string> producer_options_complaint(const Options& options) {
  if (auto missing = missing_option(options, {"topic", "bootstrap-server"})) {
    return missing;
  }
  if (!parse_bootstrap(options.text_or("bootstrap-server", ""))) {
    return "Please provide valid host:port like host1:9091,host2:9092\n ";
  }
  return std::nullopt;
}

void print_producer_warnings(const Options& options) {
  if (options.has("max-partition-memory-bytes")) {
    fmt::print(
        "Warning: --max-partition-memory-bytes is deprecated and will be removed in Apache "
        "Kafka 5.0. Use --batch-size instead.\n");
  }
}

ToolResult<ClientProperties> producer_properties(const Options& options) {
  const auto from_file = TRY(file_properties(options.text("command-config")));
  ClientProperties properties = overridden(from_file, options.all("command-property"));
  properties["bootstrap.servers"] = options.text_or("bootstrap-server", "");
  properties.try_emplace("client.id", "console-producer");
  if (options.has("compression-codec")) {
    properties["compression.type"] = options.text_or("compression-codec", "gzip");
  }
  for (const PropertyOption& row : property_options) {
    const std::string property(row.property);
    if (options.has(row.option)) {
      properties[property] = options.text_or(row.option, row.value);
    } else {
      properties.try_emplace(property, row.value);
    }
  }
  return properties;
}

ToolResult<ClientProperties> reader_properties(const Options& options) {
  const std::string reader = options.text_or("line-reader", line_reader);
  if (reader != line_reader) {
    return tool_failure("java.lang.ClassNotFoundException", reader);
  }
  auto properties = TRY(file_properties(options.text("reader-config")));
  properties["topic"] = options.text_or("topic", "");
  return overridden(std::move(properties), options.all("reader-property"));
}

}  // namespace kafka
