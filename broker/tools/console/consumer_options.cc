#include "broker/tools/console/consumer_options.h"

#include <fmt/core.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <random>
#include <set>
#include <utility>

#include "broker/tools/client/timestamps.h"
#include "broker/tools/common/text.h"

namespace kafka {

namespace {

// nullopt: not an offset.
std::optional<int64_t> parse_offset(std::string_view text) {
  const std::string lower = lower_case(text);
  if (lower == "earliest") {
    return earliest_offset;
  }
  if (lower == "latest") {
    return latest_offset;
  }
  return parse_number(text, 0, INT64_MAX);
}

ToolResult<> add_file(ClientProperties& into, const std::optional<std::string>& path) {
  if (!path) {
    return {};
  }
  auto read = TRY(read_client_properties(*path));
  into.insert(read.begin(), read.end());
  return {};
}

std::string random_group() {
  std::random_device random;
  return fmt::format("console-consumer-{}", std::uniform_int_distribution(0, 99'999)(random));
}

// --group, group.id as a property and in a file must name one group.
std::optional<std::string> group_complaint(const Options& options, const ClientProperties& given,
                                           const ClientProperties& from_file,
                                           const char* old_file) {
  std::set<std::string> groups;
  if (const auto group = options.text("group")) {
    groups.insert(*group);
  }
  for (const ClientProperties* properties : {&given, &from_file}) {
    if (const auto found = properties->find("group.id"); found != properties->end()) {
      groups.insert(found->second);
    }
  }
  if (groups.size() < 2) {
    return std::nullopt;
  }
  return fmt::format(
      "The group ids provided in different places (directly using '--group', via "
      "'--consumer-property', or via '--{}') do not match. Detected group ids: '{}'",
      old_file, fmt::join(groups, "', '"));
}

void choose_reset(const Options& options, ConsumerPlan& plan) {
  const auto given = plan.properties.find("auto.offset.reset");
  if (given == plan.properties.end()) {
    plan.properties["auto.offset.reset"] = options.has("from-beginning") ? "earliest" : "latest";
    return;
  }
  if (options.has("from-beginning") && given->second != "earliest") {
    plan.conflict = fmt::format(
        "Can't simultaneously specify --from-beginning and 'auto.offset.reset={}', please remove "
        "one option",
        given->second);
  }
}

}  // namespace

OptionParser consumer_option_parser() {
  OptionParser parser("Prints the records of topics.");
  parser.value("topic", "name", "The topic. This or --include is required.")
      .value("include", "regular expression", "Topics whose names match.")
      .value("bootstrap-server", "host:port,...", "Brokers to ask first. Required.")
      .number("partition", "number",
              "Read only this partition, from its end unless --offset is given.")
      .value("offset", "offset", "Where to start in --partition: a number, earliest or latest.")
      .flag("from-beginning", "Start from the oldest record, if the group has no offsets yet.")
      .number("max-messages", "count", "Exit after this many records.")
      .number("timeout-ms", "ms", "Exit if no record arrives for this long.", ValueType::Int64)
      .value("group", "id", "The consumer group. Defaults to a new group with a generated id.")
      .value("isolation-level", "level", "read_uncommitted (default) or read_committed.")
      .value("formatter", "class",
             "DefaultMessageFormatter, LoggingMessageFormatter, "
             "NoOpMessageFormatter, OffsetsMessageFormatter, GroupMetadataMessageFormatter or "
             "TransactionLogMessageFormatter, with Kafka's package name.")
      .repeated("formatter-property", "key=value",
                "print.timestamp, print.key, print.offset, print.partition, print.headers, "
                "print.epoch, print.delivery, print.value (true or false), key.separator, "
                "line.separator, headers.separator, null.literal, key.deserializer, "
                "value.deserializer, headers.deserializer")
      .value("formatter-config", "file", "A file of --formatter-property.")
      .repeated("property", "key=value", "Deprecated: --formatter-property.")
      .repeated("command-property", "key=value", "A property of the consumer.")
      .value("command-config", "file", "Properties of the consumer.")
      .repeated("consumer-property", "key=value", "Deprecated: --command-property.")
      .value("consumer.config", "file", "Deprecated: --command-config.")
      .value("key-deserializer", "class", "One of Kafka's own, like LongDeserializer.")
      .value("value-deserializer", "class", "One of Kafka's own, like LongDeserializer.")
      .flag("skip-message-on-error", "Skip a record that cannot be printed.")
      .flag("enable-systest-events", "Print when the consumer has shut down.")
      .help_and_version();
  return parser;
}

std::optional<std::string> consumer_options_complaint(const Options& options) {
  if (options.has("topic") == options.has("include")) {
    return "Exactly one of the following arguments is required: [topic], [include]";
  }
  if (auto missing = missing_option(options, {"bootstrap-server"})) {
    return missing;
  }
  constexpr auto exclusive = std::to_array<std::pair<std::string_view, std::string_view>>({
      {"property", "formatter-property"},
      {"consumer-property", "command-property"},
      {"consumer.config", "command-config"},
      {"from-beginning", "offset"},
      {"group", "partition"},
  });
  for (const auto& [one, other] : exclusive) {
    if (!options.has(one) || !options.has(other)) {
      continue;
    }
    const bool plain = one == "from-beginning" || one == "group";
    return fmt::format("Options {0}{1} and {0}{2} cannot be specified together.", plain ? "" : "--",
                       one, other);
  }
  if (options.has("offset") && !options.has("partition")) {
    return "The partition is required when offset is specified.";
  }
  if (options.has("partition") && !options.has("topic")) {
    return "The topic is required when partition is specified.";
  }
  if (const auto offset = options.text("offset"); offset && !parse_offset(*offset)) {
    return fmt::format(
        "The provided offset value '{}' is incorrect. Valid values are 'earliest', 'latest', or a "
        "non-negative long.",
        *offset);
  }
  return std::nullopt;
}

void print_consumer_warnings(const Options& options) {
  constexpr auto replaced = std::to_array<std::pair<std::string_view, std::string_view>>({
      {"property", "formatter-property"},
      {"consumer-property", "command-property"},
      {"consumer.config", "command-config"},
  });
  for (const auto& [old, modern] : replaced) {
    warn_if_deprecated(options, old, modern);
  }
}

void warn_if_deprecated(const Options& options, std::string_view old, std::string_view modern) {
  if (options.has(old)) {
    fmt::print(
        "Option --{} is deprecated and will be removed in a future version. Use --{} instead.\n",
        old, modern);
  }
}

ToolResult<ConsumerPlan> given_consumer_plan(const Options& options, const char* old_file) {
  ConsumerPlan plan;
  ClientProperties from_file;
  for (const char* file : {"command-config", old_file}) {
    TRY(add_file(from_file, options.text(file)));
  }
  ClientProperties given = parse_key_values(options.all("command-property"));
  given.merge(parse_key_values(options.all("consumer-property")));
  plan.complaint = group_complaint(options, given, from_file, old_file);
  plan.properties = given;
  plan.properties.insert(from_file.begin(), from_file.end());
  plan.properties["bootstrap.servers"] = options.text_or("bootstrap-server", "");
  return plan;
}

ToolResult<ConsumerPlan> plan_consumer(const Options& options) {
  auto plan = TRY(given_consumer_plan(options, "consumer.config"));
  choose_reset(options, plan);
  plan.properties.try_emplace("client.id", "console-consumer");
  if (options.has("isolation-level") || !plan.properties.contains("isolation.level")) {
    plan.properties["isolation.level"] = options.text_or("isolation-level", "read_uncommitted");
  }
  if (const auto group = options.text("group")) {
    plan.properties["group.id"] = *group;
  } else if (!plan.properties.contains("group.id")) {
    plan.properties["group.id"] = random_group();
    plan.properties.try_emplace("enable.auto.commit", "false");
  }
  if (const auto partition = options.number("partition")) {
    plan.partition = static_cast<int32_t>(*partition);
    const int64_t otherwise = options.has("from-beginning") ? earliest_offset : latest_offset;
    plan.offset = parse_offset(options.text_or("offset", "")).value_or(otherwise);
  }
  return plan;
}

ToolResult<ClientProperties> formatter_properties(const Options& options) {
  ClientProperties properties = parse_key_values(options.all("formatter-property"));
  properties.merge(parse_key_values(options.all("property")));
  for (const std::string part : {"key", "value"}) {
    if (const auto name = options.text(part + "-deserializer")) {
      properties.try_emplace(part + ".deserializer", *name);
    }
  }
  TRY(add_file(properties, options.text("formatter-config")));
  return properties;
}

}  // namespace kafka
