#include "broker/tools/console/consumer_options.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <random>
#include <set>
#include <utility>

#include "broker/client/common/text.h"
#include "broker/client/given_properties.h"
#include "broker/client/timestamps.h"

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

std::string random_group() {
  std::random_device random;
  return fmt::format("console-consumer-{}", std::uniform_int_distribution(0, 99'999)(random));
}

// --group, group.id as a property and in a file must name one group. A reader of one
// --partition must name none: it would overwrite the offsets of a group that it is no member of.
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
  if (groups.size() > 1) {
    return fmt::format(
        "The group ids provided in different places (directly using '--group', via "
        "'--consumer-property', or via '--{}') do not match. Detected group ids: '{}'",
        old_file, fmt::join(groups, "', '"));
  }
  if (!groups.empty() && options.has("partition")) {
    return "Options group and partition cannot be specified together.";
  }
  return std::nullopt;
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
      .repeated("command-property", "key=value", "A property of the consumer.")
      .deprecated("consumer-property")
      .value("command-config", "file", "Properties of the consumer.")
      .deprecated("consumer.config")
      .value("formatter", "class",
             "DefaultMessageFormatter, LoggingMessageFormatter, "
             "NoOpMessageFormatter, OffsetsMessageFormatter, GroupMetadataMessageFormatter or "
             "TransactionLogMessageFormatter, with Kafka's package name.")
      .repeated("formatter-property", "key=value",
                "print.timestamp, print.key, print.offset, print.partition, print.headers, "
                "print.epoch, print.delivery, print.value (true or false), key.separator, "
                "line.separator, headers.separator, null.literal, key.deserializer, "
                "value.deserializer, headers.deserializer")
      .deprecated("property")
      .value("formatter-config", "file", "A file of --formatter-property.")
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
  if (options.has("from-beginning") && options.has("offset")) {
    return "Options from-beginning and offset cannot be specified together.";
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

ToolResult<ConsumerPlan> given_consumer_plan(const Options& options, const char* old_file) {
  ConsumerPlan plan;
  const auto from_file = TRY(file_properties(options.text("command-config")));
  plan.properties = overridden(from_file, options.all("command-property"));
  plan.complaint = group_complaint(options, plan.properties, from_file, old_file);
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
  auto properties = TRY(file_properties(options.text("formatter-config")));
  for (const std::string part : {"key", "value"}) {
    if (const std::string name = options.text_or(part + "-deserializer", ""); !name.empty()) {
      properties[part + ".deserializer"] = name;
    }
  }
  return overridden(std::move(properties), options.all("formatter-property"));
}

}  // namespace kafka
