// kafka-consumer-groups.sh: list, describe, delete groups; move or delete their offsets.
//
// As in Apache Kafka 4.3: a failure of the command is a line "Error: ..." on stdout and exit code
// 0; only a command line that makes no sense gives 1. Where Kafka prints partitions in the order of
// a hash map, they come sorted here.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "broker/client/admin/offsets.h"
#include "broker/client/common/console.h"
#include "broker/client/common/text.h"
#include "broker/core/group/consumer/topics.h"
#include "broker/tools/common/open_client.h"
#include "broker/tools/groups/group_admin.h"
#include "broker/tools/groups/group_commands.h"
#include "broker/tools/groups/group_options.h"
#include "broker/tools/groups/group_report.h"
#include "broker/tools/groups/reset.h"
#include "broker/tools/tools.h"

namespace kafka {

namespace {

constexpr int64_t timeout_ms = 30'000;

// --- list ----------------------------------------------------------------------------------------

const std::vector<std::string> group_states = {"Dead",        "CompletingRebalance", "Assigning",
                                               "Reconciling", "PreparingRebalance",  "Empty",
                                               "Stable"};
const std::vector<std::string> group_types = {"Consumer", "Classic"};

ToolResult<> print_list(AdminClient& client, const Options& options) {
  auto states = TRY(filter_of(options, "state", group_states));
  auto types = TRY(filter_of(options, "type", group_types));
  auto groups = TRY(list_groups(client, states, types));
  if (options.has("state") || options.has("type")) {
    fmt::print("{}", list_table(groups, options.has("state"), options.has("type")));
    return {};
  }
  for (const GroupListing& group : groups) {
    fmt::print("{}\n", group.id);
  }
  return {};
}

// The groups named, or all of them; sorted.
ToolResult<std::vector<std::string>> chosen_groups(AdminClient& client, const Options& options) {
  std::vector<std::string> names = options.all("group");
  if (options.has("all-groups")) {
    auto groups = TRY(list_groups(client, {}, {}));
    std::ranges::transform(groups, std::back_inserter(names), &GroupListing::id);
  }
  std::ranges::sort(names);
  return names;
}

// --- describe ------------------------------------------------------------------------------------

// Says what there is to say about the state; false when there is no table to print.
bool has_table(const GroupDescription& group, bool has_rows) {
  if (group.state == "Dead") {
    print_group_error(fmt::format("Consumer group '{}' does not exist.", group.id));
    return false;
  }
  std::fflush(stdout);
  if (group.state == "Empty") {
    fmt::print(stderr, "\nConsumer group '{}' has no active members.\n", group.id);
  } else if (group.state != "Stable") {
    fmt::print(stderr, "\nWarning: Consumer group '{}' is rebalancing.\n", group.id);
  }
  return has_rows;
}

ToolResult<> print_offsets(AdminClient& client, const GroupDescription& group, bool verbose) {
  auto committed = TRY(committed_offsets(client, group.id));
  std::vector<TopicPartition> partitions;
  for (const OffsetRow& row : offset_rows(group, committed, {})) {
    partitions.push_back(row.partition);
  }
  auto ends = list_offsets(client, partitions, latest_offset);
  if (!ends) {
    return std::unexpected(std::move(ends.error()));
  }
  std::map<TopicPartition, int64_t> known;
  for (const auto& [partition, end] : *ends) {
    if (end.error == ErrorCode::None) {
      known[partition] = end.offset;
    }
  }
  const auto rows = offset_rows(group, committed, known);
  if (has_table(group, !rows.empty())) {
    fmt::print("{}", offsets_table(group.id, rows, verbose));
  }
  return {};
}

ToolResult<> describe(AdminClient& client, const Options& options) {
  auto names = TRY(chosen_groups(client, options));
  std::vector<GroupDescription> groups;
  for (const std::string& name : names) {
    auto group = describe_group(client, name);
    if (!group) {
      return tool_failure("java.util.concurrent.ExecutionException", group.error().to_string());
    }
    groups.push_back(std::move(*group));
  }
  const bool verbose = options.has("verbose");
  for (const GroupDescription& group : groups) {
    if (options.has("state")) {
      fmt::print("{}", has_table(group, true) ? state_table(group, verbose) : "");
    } else if (options.has("members")) {
      fmt::print("{}", has_table(group, true) ? members_table(group, verbose) : "");
    } else if (auto printed = print_offsets(client, group, verbose); !printed) {
      return printed;
    }
  }
  return {};
}

// --- delete --------------------------------------------------------------------------------------

ToolResult<> delete_groups(AdminClient& client, const Options& options) {
  auto names = TRY(chosen_groups(client, options));
  std::vector<std::string> deleted;
  std::vector<std::string> failures;
  for (const std::string& name : names) {
    auto error = delete_group(client, name);
    if (error && *error == ErrorCode::None) {
      deleted.push_back(name);
      continue;
    }
    const ToolError why =
        error ? server_error(static_cast<int16_t>(*error)) : std::move(error.error());
    failures.push_back(
        fmt::format("* Group '{}' could not be deleted due to: {}", name, why.to_string()));
  }
  if (failures.empty()) {
    fmt::print("Deletion of requested consumer groups ({}) was successful.\n",
               quoted_names(deleted));
    return {};
  }
  print_group_error("Deletion of some consumer groups failed:");
  fmt::print("{}\n", fmt::join(failures, "\n"));
  if (!deleted.empty()) {
    fmt::print("\nThese consumer groups were deleted successfully: {}\n", quoted_names(deleted));
  }
  return {};
}

// --- reset ---------------------------------------------------------------------------------------

// Only a group without members can be moved. A group that is not there yet will be made.
ToolResult<bool> may_reset(AdminClient& client, const std::string& group) {
  const auto described = describe_group(client, group);
  if (!described && described.error().code == ErrorCode::GroupIdNotFound) {
    return true;
  }
  if (!described) {
    return std::unexpected(described.error());
  }
  if (described->state == "Empty" || described->state == "Dead") {
    return true;
  }
  print_group_error(fmt::format(
      "Assignments can only be reset if the group '{}' is inactive, but the current state is {}.",
      group, described->state));
  return false;
}

ToolResult<> reset_offsets(AdminClient& client, const Options& options) {
  auto names = TRY(chosen_groups(client, options));
  std::map<std::string, NewOffsets> planned;
  for (const std::string& group : names) {
    auto allowed = TRY(may_reset(client, group));
    if (!allowed) {
      continue;
    }
    auto offsets = TRY(plan_reset(client, group, options, wall_clock_ms()));
    if (options.has("execute") && !offsets.empty()) {
      TRY(commit_offsets(client, group, offsets));
    }
    planned[group] = std::move(offsets);
  }
  fmt::print("{}",
             options.has("export") ? reset_csv(planned, names.size() > 1) : reset_table(planned));
  return {};
}

// -------------------------------------------------------------------------------------------------

int validate_regex(const std::string& expression) {
  if (const auto fault = fault_in_pattern(expression)) {
    fmt::print("The regular expression `{}` is invalid: {}.\n", expression, *fault);
  } else {
    fmt::print("The regular expression `{}` is valid.\n", expression);
  }
  return 0;
}

ToolResult<> run(AdminClient& client, const Options& options) {
  TRY(options.check_values());
  client.limit_api_time(options.number_or("timeout", timeout_ms));
  if (options.has("list")) {
    return print_list(client, options);
  }
  if (options.has("describe")) {
    return describe(client, options);
  }
  if (options.has("delete")) {
    return delete_groups(client, options);
  }
  return options.has("reset-offsets")
             ? reset_offsets(client, options)
             : delete_group_offsets(client, options.all("group").front(), options.all("topic"));
}

int run_command(const OptionParser& parser, const Options& options) {
  if (options.has("reset-offsets") && !options.has("execute") && !options.has("dry-run")) {
    fmt::print(stderr,
               "WARN: Nothing is changed without --execute. Kafka 5.0 will require either "
               "--dry-run or --execute.\n");
  }
  auto client = open_client(options);
  if (!client) {
    return print_failure(client.error());
  }
  const auto done = run(*client, options);
  if (!done && done.error().exception == usage_complaint) {
    return print_usage(parser, done.error().message);
  }
  if (!done) {
    print_group_error("Executing consumer group command failed due to " + done.error().message);
  }
  return 0;
}

}  // namespace

int run_consumer_groups(const Words& words) {
  const OptionParser parser = group_option_parser();
  auto options = read_command_line(parser, words);
  if (!options) {
    return options.error();
  }
  if (const auto sentence = unavailable_options(*options)) {
    return print_uncaught({"joptsimple.UnavailableOptionException", *sentence, {}});
  }
  if (const auto complaint = group_options_complaint(*options)) {
    return print_usage(parser, *complaint);
  }
  if (const auto expression = options->text("validate-regex")) {
    return validate_regex(*expression);
  }
  return run_command(parser, *options);
}

}  // namespace kafka
