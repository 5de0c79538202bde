// kafka-cluster.sh: the id of a cluster, and where its nodes listen.
#include <fmt/format.h>

#include "broker/client/common/console.h"
#include "broker/client/common/text.h"
#include "broker/client/given_properties.h"
#include "broker/tools/cluster/api_versions.h"
#include "broker/tools/common/open_client.h"
#include "broker/tools/common/subcommands.h"
#include "broker/tools/common/table.h"
#include "broker/tools/tools.h"
#include "protocol/api/60_describe_cluster.h"
#include "protocol/api/64_unregister_broker.h"
#include "protocol/api/94_unregister_controller.h"

namespace kafka {

namespace {

constexpr int8_t broker_endpoints = 1;
constexpr int8_t controller_endpoints = 2;

CommandParser cluster_parser() {
  const std::vector<ArgumentSpec> connection = {
      {.name = "--bootstrap-server",
       .short_name = "-b",
       .doc = "host:port,... of brokers.",
       .group = "bootstrap"},
      {.name = "--bootstrap-controller",
       .short_name = "-C",
       .doc = "host:port,... of controllers.",
       .group = "bootstrap"},
      {.name = "--config", .short_name = {}, .doc = "Deprecated: --command-config."},
      {.name = "--command-config", .short_name = "-c", .doc = "Properties for the connection."}};
  auto with_id = connection;
  with_id.push_back(
      {.name = "--id", .short_name = "-i", .required = true, .doc = "The node's id."});
  auto with_fenced = connection;
  with_fenced.push_back({.name = "--include-fenced-brokers",
                         .short_name = {},
                         .takes_value = false,
                         .doc = "Include fenced brokers."});
  return CommandParser(
      "kafka-cluster", "Describes and manages a cluster.", {},
      {{"cluster-id", "Prints the id of the cluster.", connection},
       {"unregister", "Unregisters a broker that will not come back.", with_id},
       {"unregister-controller", "Unregisters a controller that will not come back.", with_id},
       {"list-endpoints", "Lists the nodes and their addresses.", with_fenced},
       {"api-versions", "Lists the requests and versions that each node supports.", connection}},
      {"bootstrap"});
}

ToolResult<AdminClient> open_cluster_client(const ParsedCommand& command) {
  const std::string file = TRY(command.name_in_use("--command-config", "--config"));
  const auto properties = TRY(file_properties(command.text(file)));
  return open_client(command, properties);
}

ToolResult<> print_cluster_id(AdminClient& client) {
  auto id = TRY(client.cluster_id());
  if (id.empty()) {
    fmt::print("No cluster ID found. The Kafka version is probably too old.\n");
  } else {
    fmt::print("Cluster ID: {}\n", id);
  }
  return {};
}

ToolResult<> unregister(AdminClient& client, const ParsedCommand& command) {
  UnregisterBrokerRequest request;
  const std::string id = command.text("--id").value_or("");
  const auto number = parse_number(id, 0, INT32_MAX);
  if (!number) {
    return tool_failure(illegal_argument, fmt::format("--id: \"{}\" is not a broker's id", id));
  }
  request.broker_id = static_cast<int32_t>(*number);
  auto response = TRY(client.ask<UnregisterBrokerResponse>(controller_node, request));
  if (response.error_code != 0) {
    return std::unexpected(server_error(response.error_code, response.error_message));
  }
  fmt::print("Broker {} is no longer registered.\n", id);
  return {};
}

ToolResult<> run_unregister_controller(AdminClient& client, const ParsedCommand& command) {
  const std::string id = command.text("--id").value_or("");
  const auto number = parse_number(id, 0, INT32_MAX);
  if (!number) {
    return tool_failure(illegal_argument, fmt::format("--id: \"{}\" is not a controller's id", id));
  }
  const UnregisterControllerRequest request{.controller_id = static_cast<int32_t>(*number)};
  const auto response = TRY(client.ask<UnregisterControllerResponse>(controller_node, request));
  if (response.error_code != 0) {
    return std::unexpected(server_error(response.error_code, response.error_message));
  }
  fmt::print("Controller {} is no longer registered.\n", id);
  return {};
}

ToolResult<> list_endpoints(AdminClient& client, const ParsedCommand& command) {
  const bool controllers = command.has("--bootstrap-controller");
  DescribeClusterRequest request;
  request.endpoint_type = controllers ? controller_endpoints : broker_endpoints;
  request.include_fenced_brokers = command.has("--include-fenced-brokers");
  auto response = TRY(client.ask<DescribeClusterResponse>(any_node, request));
  if (response.error_code != 0) {
    return std::unexpected(server_error(response.error_code, response.error_message));
  }
  Rows rows = {{"ID", "HOST", "PORT", "RACK"}};
  if (!controllers) {
    rows.front().emplace_back("STATE");
  }
  rows.front().emplace_back("ENDPOINT_TYPE");
  for (const auto& node : response.brokers) {
    auto& row = rows.emplace_back(std::vector<std::string>{std::to_string(node.broker_id),
                                                           node.host, std::to_string(node.port),
                                                           node.rack.value_or("null")});
    if (!controllers) {
      row.emplace_back(node.is_fenced ? "fenced" : "unfenced");
    }
    row.emplace_back(controllers ? "controller" : "broker");
  }
  fmt::print("{}", controllers ? blank_table(rows, {10, 0, 10, 10, 15})
                               : blank_table(rows, {10, 0, 10, 10, 10, 15}));
  return {};
}

ToolResult<> run_command(AdminClient& client, const ParsedCommand& command) {
  if (command.command == "cluster-id") {
    return print_cluster_id(client);
  }
  if (command.command == "api-versions") {
    return list_api_versions(client);
  }
  if (command.command == "unregister-controller") {
    return run_unregister_controller(client, command);
  }
  return command.command == "unregister" ? unregister(client, command)
                                         : list_endpoints(client, command);
}

}  // namespace

int run_cluster(const Words& words) {
  int exit_code = 0;
  const auto command = cluster_parser().parse(words, exit_code);
  if (!command) {
    return exit_code;
  }
  auto client = open_cluster_client(*command);
  if (!client) {
    return print_failure(client.error());
  }
  const auto done = run_command(*client, *command);
  return done ? 0 : print_failure(done.error());
}

}  // namespace kafka
