// kafka-leader-election.sh: has leaders elected by hand: the preferred ones, or unclean ones where
// no replica that is in sync is left.
//
//   {"partitions": [{"topic": "orders", "partition": 0}]}
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "broker/base/types.h"
#include "broker/client/common/console.h"
#include "broker/client/common/text.h"
#include "broker/tools/common/json_file.h"
#include "broker/tools/common/open_client.h"
#include "broker/tools/tools.h"
#include "protocol/api/43_elect_leaders.h"

namespace kafka {

namespace {

constexpr std::string_view election_failed = "org.apache.kafka.tools.AdminCommandFailedException";
constexpr std::string_view bad_election_data = "org.apache.kafka.tools.AdminOperationException";

struct Election {
  int8_t type = 0;
  std::string name;                               // "PREFERRED"
  std::optional<std::vector<TopicPartition>> of;  // nullopt: of all partitions
};

ToolResult<std::vector<TopicPartition>> parse_election_data(const nlohmann::json& root) {
  if (root.is_discarded() || !root.is_object()) {
    return tool_failure(bad_election_data, "Replica election data is empty");
  }
  if (!root.contains("partitions")) {
    return tool_failure(bad_election_data, "Replica election data is missing \"partitions\" field");
  }
  std::vector<TopicPartition> partitions;
  std::vector<std::string> repeated;
  for (const auto& entry : root.at("partitions")) {
    TopicPartition partition{entry.at("topic").get<std::string>(),
                             entry.at("partition").get<int32_t>()};
    if (std::ranges::count(partitions, partition) > 0) {
      repeated.push_back(kafka::to_string(partition));
    }
    partitions.push_back(std::move(partition));
  }
  if (!repeated.empty()) {
    return tool_failure(bad_election_data,
                        fmt::format("Replica election data contains duplicate partitions: [{}]",
                                    fmt::join(repeated, ", ")));
  }
  return partitions;
}

std::optional<std::string> election_complaint(const Options& options) {
  std::vector<std::string> missing;
  for (const char* name : {"bootstrap-server", "election-type"}) {
    if (!options.has(name)) {
      missing.emplace_back(name);
    }
  }
  if (!missing.empty()) {
    return fmt::format("Missing required option(s): {}", fmt::join(missing, ", "));
  }
  if (options.has("topic") + options.has("all-topic-partitions") +
          options.has("path-to-json-file") !=
      1) {
    return "One and only one of the following options is required: topic, all-topic-partitions, "
           "path-to-json-file";
  }
  if (options.has("topic") && !options.has("partition")) {
    return "Missing required option(s): partition";
  }
  if (!options.has("topic") && options.has("partition")) {
    return "Option partition is only allowed if topic is used";
  }
  return std::nullopt;
}

ToolResult<Election> wanted_election(const Options& options) {
  if (auto complaint = election_complaint(options)) {
    return tool_failure(election_failed, *complaint);
  }
  TRY(options.check_values());
  Election election;
  const std::string type = options.text_or("election-type", "");
  if (lower_case(type) == "preferred") {
    election.name = "PREFERRED";
  } else if (lower_case(type) == "unclean") {
    election.type = 1;
    election.name = "UNCLEAN";
  } else {
    return tool_failure("joptsimple.OptionArgumentConversionException",
                        fmt::format("Cannot parse argument '{}' of option election-type", type));
  }
  if (const auto topic = options.text("topic")) {
    election.of = {{*topic, static_cast<int32_t>(options.number_or("partition", 0))}};
  } else if (const auto path = options.text("path-to-json-file")) {
    auto read = TRY(
        read_json_file<std::vector<TopicPartition>>(*path, bad_election_data, parse_election_data));
    election.of = std::move(read);
  }
  return election;
}

ElectLeadersRequest election_request(const Election& election, int32_t timeout_ms) {
  ElectLeadersRequest request;
  request.election_type = election.type;
  request.timeout_ms = timeout_ms;
  if (!election.of) {
    request.topic_partitions.reset();
    return request;
  }
  for (const TopicPartition& partition : *election.of) {
    auto& topics = *request.topic_partitions;
    const auto known =
        std::ranges::find(topics, partition.topic, &ElectLeadersRequest::TopicPartitions::topic);
    auto& topic = known == topics.end() ? topics.emplace_back(partition.topic) : *known;
    topic.partitions.push_back(partition.partition);
  }
  return request;
}

ToolResult<> print_election(const Election& election, const ElectLeadersResponse& response) {
  std::vector<std::string> elected;
  std::vector<std::string> already;
  std::vector<std::string> failed;
  for (const auto& topic : response.replica_election_results) {
    for (const auto& partition : topic.partition_result) {
      const std::string name =
          kafka::to_string(TopicPartition{topic.topic, partition.partition_id});
      const auto code = static_cast<ErrorCode>(partition.error_code);
      if (code == ErrorCode::None) {
        elected.push_back(name);
      } else if (code == ErrorCode::ElectionNotNeeded) {
        already.push_back(name);
      } else {
        failed.push_back(fmt::format(
            "Error completing leader election ({}) for partition: {}: {}", election.name, name,
            server_error(partition.error_code, partition.error_message).to_string()));
      }
    }
  }
  if (!elected.empty()) {
    fmt::print("Successfully completed leader election ({}) for partitions {}\n", election.name,
               fmt::join(elected, ", "));
  }
  if (!already.empty()) {
    fmt::print("Valid replica already elected for partitions {}\n", fmt::join(already, ", "));
  }
  for (const std::string& line : failed) {
    fmt::print("{}\n", line);
  }
  return failed.empty()
             ? ToolResult<>()
             : tool_failure(election_failed,
                            fmt::format("{} replica(s) could not be elected", failed.size()));
}

ToolResult<> elect_leaders(const Options& options) {
  const auto election = TRY(wanted_election(options));
  auto client = TRY(open_client(options));
  const auto response = TRY(client.ask<ElectLeadersResponse>(
      controller_node, election_request(election, client.request_timeout_ms())));
  if (response.error_code != 0) {
    return std::unexpected(server_error(response.error_code));
  }
  return print_election(election, response);
}

}  // namespace

int run_leader_election(const Words& words) {
  OptionParser parser("Asks the controller to elect the leaders of partitions.");
  parser.value("bootstrap-server", "host:port,...", "Brokers to ask first. Required.")
      .value("command-config", "file", "Properties for the connection.")
      .deprecated("admin.config")
      .value("election-type", "PREFERRED or UNCLEAN",
             "preferred: the preferred replica. unclean: any live replica, if no in-sync replica "
             "is left. Required.")
      .flag("all-topic-partitions", "Elect leaders for all partitions that need an election.")
      .value("topic", "topic", "The topic of the partition; with --partition.")
      .number("partition", "number", "The partition; with --topic.")
      .value("path-to-json-file", "file",
             "{\"partitions\": [{\"topic\": \"orders\", \"partition\": 0}]}")
      .help_and_version();
  auto options = read_command_line(parser, words);
  if (!options) {
    return options.error();
  }
  if (const auto complaint = options->adopt_deprecated()) {
    return print_usage(parser, *complaint);
  }
  const auto done = elect_leaders(*options);
  return done ? 0 : print_failure(done.error());
}

}  // namespace kafka
