// kafka-log-dirs.sh --describe: what the log directories contain of the brokers, as JSON.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "broker/base/types.h"
#include "broker/client/common/console.h"
#include "broker/client/common/text.h"
#include "broker/tools/common/open_client.h"
#include "broker/tools/tools.h"
#include "protocol/api/35_describe_log_dirs.h"

namespace kafka {

namespace {

using nlohmann::ordered_json;
using Directory = DescribeLogDirsResponse::DescribeLogDirsResult;

ordered_json directory_json(const Directory& directory, const std::set<std::string>& topics) {
  std::map<TopicPartition, ordered_json> partitions;
  for (const auto& topic : directory.topics) {
    if (!topics.empty() && !topics.contains(topic.name)) {
      continue;
    }
    for (const auto& partition : topic.partitions) {
      const TopicPartition name{topic.name, partition.partition_index};
      partitions[name] = {{"partition", kafka::to_string(name)},
                          {"size", partition.partition_size},
                          {"offsetLag", partition.offset_lag},
                          {"isFuture", partition.is_future_key}};
    }
  }
  ordered_json json = {{"partitions", ordered_json::array()}, {"error", nullptr}};
  for (const auto& [name, partition] : partitions) {
    json["partitions"].push_back(partition);
  }
  if (directory.error_code != 0) {
    json["error"] = exception_of(static_cast<ErrorCode>(directory.error_code));
  }
  json["logDir"] = directory.log_dir;
  return json;
}

ToolResult<ordered_json> broker_json(AdminClient& client, int32_t broker,
                                     const std::set<std::string>& topics) {
  DescribeLogDirsRequest request;
  request.topics = std::nullopt;  // all
  auto response = TRY(client.ask<DescribeLogDirsResponse>(broker, request));
  if (response.error_code != 0) {
    return std::unexpected(server_error(response.error_code));
  }
  std::ranges::sort(response.results, {}, &Directory::log_dir);
  ordered_json json = {{"broker", broker}, {"logDirs", ordered_json::array()}};
  for (const Directory& directory : response.results) {
    json["logDirs"].push_back(directory_json(directory, topics));
  }
  return json;
}

ToolResult<std::set<int32_t>> chosen_brokers(AdminClient& client, const Options& options) {
  std::set<int32_t> chosen;
  for (const std::string& text : split(options.text_or("broker-list", ""), ',')) {
    const auto number = parse_number(trim(text), INT32_MIN, INT32_MAX);
    if (!number && !trim(text).empty()) {
      return tool_failure("java.lang.NumberFormatException",
                          fmt::format("For input string: \"{}\"", trim(text)));
    }
    if (number) {
      chosen.insert(static_cast<int32_t>(*number));
    }
  }
  const auto live = TRY(client.live_nodes(chosen.empty() ? std::nullopt : std::optional(chosen)));
  std::vector<int32_t> missing;
  std::ranges::set_difference(chosen, live, std::back_inserter(missing));
  if (!missing.empty()) {
    const auto nodes = TRY(client.nodes());
    std::vector<int32_t> all;
    std::ranges::transform(nodes, std::back_inserter(all), &ClusterNode::id);
    std::ranges::sort(all);
    return tool_failure(
        "", fmt::format("ERROR: The given brokers do not exist from --broker-list: {}. Current "
                        "existent brokers: {}",
                        join_with(",", missing), join_with(",", all)));
  }
  return live;
}

ToolResult<> describe_log_dirs(AdminClient& client, const Options& options) {
  auto brokers = TRY(chosen_brokers(client, options));
  std::set<std::string> topics;
  for (const std::string& topic : split(options.text_or("topic-list", ""), ',')) {
    if (!topic.empty()) {
      topics.insert(topic);
    }
  }
  fmt::print("Querying brokers for log directories information\n");
  ordered_json answers = {{"brokers", ordered_json::array()}, {"version", 1}};
  for (const int32_t broker : brokers) {
    auto json = TRY(broker_json(client, broker, topics));
    answers["brokers"].push_back(std::move(json));
  }
  fmt::print("Received log directory information from brokers {}\n", fmt::join(brokers, ","));
  fmt::print("{}\n", answers.dump());
  return {};
}

int report_log_dirs(const ToolError& error) {
  if (error.exception.empty()) {
    fmt::print(stderr, "{}\n", error.message);
    return 1;
  }
  return print_failure(error);
}

}  // namespace

int run_log_dirs(const Words& words) {
  OptionParser parser("Prints the sizes of partitions in the log directories of brokers.");
  parser.value("bootstrap-server", "host:port,...", "Brokers to ask first. Required.")
      .value("command-config", "file", "Properties for the connection.")
      .flag("describe", "Describe the log directories. Required.")
      .value("topic-list", "topic,...", "Only these topics.")
      .value("broker-list", "id,...", "Only these brokers.")
      .help_and_version();
  auto options = read_command_line(parser, words);
  if (!options) {
    return options.error();
  }
  if (const auto missing = missing_option(*options, {"bootstrap-server", "describe"})) {
    return print_usage(parser, *missing);
  }
  auto client = open_client(*options);
  if (!client) {
    return print_failure(client.error());
  }
  const auto done = describe_log_dirs(*client, *options);
  return done ? 0 : report_log_dirs(done.error());
}

}  // namespace kafka
