// kafka-share-groups.sh: list, describe, delete share groups; move or delete their start offsets.
//
// As in Apache Kafka 4.4: a failure of the command is a line "Error: ..." on stdout and exit code 0.
// A wrong command line gives 1, and so does a reset of a group that has members. Where Apache Kafka
// prints in the order of a hash map, the lines are sorted here.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "broker/client/common/console.h"
#include "broker/tools/common/open_client.h"
#include "broker/tools/common/table.h"
#include "broker/tools/groups/group_commands.h"
#include "broker/tools/groups/group_options.h"
#include "broker/tools/groups/reset.h"
#include "broker/tools/share/share_admin.h"
#include "broker/tools/share/share_options.h"
#include "broker/tools/tools.h"

namespace kafka {

namespace {

constexpr int64_t default_timeout_ms = 30'000;
constexpr size_t least_width = 15;
constexpr std::string_view refused_reset = "refused";  // a sentence on stderr, and exit code 1

struct Column {
  std::string title;
  size_t width = least_width;
  bool is_shown = true;
};

void print_table(const std::vector<Column>& columns, const Rows& rows) {
  Rows table(rows.size() + 1);
  std::vector<size_t> widths;
  for (size_t i = 0; i < columns.size(); ++i) {
    if (columns[i].is_shown) {
      widths.push_back(columns[i].width);
      table.front().push_back(columns[i].title);
      for (size_t row = 0; row < rows.size(); ++row) {
        table[row + 1].push_back(rows[row].at(i));
      }
    }
  }
  widths.pop_back();
  fmt::print("\n{}", ragged_table(table, widths));
}

std::string cell(std::optional<int64_t> number) {
  return number >= 0 ? std::to_string(*number) : "-";
}

ToolResult<> list_share_groups(AdminClient& client, const Options& options) {
  const auto states = TRY(filter_of(options, "state", {"Stable", "Dead", "Empty"}));
  const auto groups = TRY(list_all_groups(client, states, {"Share"}));
  Rows rows = {{"GROUP", "STATE"}};
  std::string names;
  for (const GroupListing& group : groups) {
    rows.push_back({group.id, group.state});
    names += group.id + "\n";
  }
  fmt::print("{}", options.has("state") ? ragged_table(rows, {least_width}) : names);
  return {};
}

ToolResult<std::set<std::string>> named_groups(AdminClient& client, const Options& options) {
  std::vector<std::string> names = options.all("group");
  if (options.has("all-groups")) {
    const auto groups = TRY(list_all_groups(client, {}, {"Share"}));
    std::ranges::transform(groups, std::back_inserter(names), &GroupListing::id);
  }
  return std::set(names.begin(), names.end());
}

ToolResult<std::string> only_group(const Options& options) {
  if (options.all("group").size() > 1) {
    return tool_failure("joptsimple.MultipleArgumentsForOptionException",
                        "Found multiple arguments for option group, but you asked for only one");
  }
  return options.all("group").front();
}

// --- describe ------------------------------------------------------------------------------------

void note_if_empty(const GroupDescription& group) {
  if (group.state == "Empty") {
    std::fflush(stdout);
    print_error("\nShare group '{}' has no active members.\n", group.id);
  }
}

void print_state(const GroupDescription& group, bool verbose) {
  note_if_empty(group);
  const ClusterNode& node = group.coordinator;
  print_table({{"GROUP"},
               {"COORDINATOR (ID)", 25},
               {"STATE"},
               {"GROUP-EPOCH", 12, verbose},
               {"ASSIGNMENT-EPOCH", 17, verbose},
               {"#MEMBERS"}},
              {{group.id, fmt::format("{}:{}  ({})", node.address.host, node.address.port, node.id),
                group.state, cell(group.epoch), cell(group.target_epoch),
                std::to_string(group.members.size())}});
}

void print_members(const GroupDescription& group, bool verbose) {
  note_if_empty(group);
  Rows rows;
  for (const GroupMember& member : group.members) {
    rows.push_back({group.id, member.id, member.host, member.client_id,
                    std::to_string(member.assignment.size()), cell(member.epoch),
                    member.assignment.empty() ? "" : assignment_text(member.assignment)});
  }
  if (!rows.empty()) {
    print_table({{"GROUP"},
                 {"CONSUMER-ID"},
                 {"HOST"},
                 {"CLIENT-ID"},
                 {"#PARTITIONS", 12},
                 {"MEMBER-EPOCH", 13, verbose},
                 {"ASSIGNMENT"}},
                rows);
  }
}

void print_start_offsets(const std::string& group, const StartOffsets& offsets, bool verbose) {
  if (offsets.empty()) {
    fmt::print("\nShare group '{}' has no offset information.\n", group);
    return;
  }
  Rows rows;
  for (const auto& [partition, start] : offsets) {
    rows.push_back({group, partition.topic, cell(partition.partition), cell(start.leader_epoch),
                    cell(start.offset), cell(start.lag)});
  }
  print_table({{"GROUP"},
               {"TOPIC"},
               {"PARTITION", 10},
               {"LEADER-EPOCH", 13, verbose},
               {"START-OFFSET", 13},
               {"LAG"}},
              rows);
}

ToolResult<> describe_share_groups(AdminClient& client, const Options& options) {
  const auto names = TRY(named_groups(client, options));
  std::vector<GroupDescription> groups;
  for (const std::string& name : names) {
    auto group = describe_share_group(client, name);
    if (!group) {
      return tool_failure("java.util.concurrent.ExecutionException", group.error().to_string());
    }
    groups.push_back(std::move(*group));
  }
  for (const GroupDescription& group : groups) {
    if (options.has("state")) {
      print_state(group, options.has("verbose"));
    } else if (options.has("members")) {
      print_members(group, options.has("verbose"));
    } else {
      const auto offsets = TRY(start_offsets(client, group.id));
      print_start_offsets(group.id, offsets, options.has("verbose"));
    }
  }
  return {};
}

// --- delete --------------------------------------------------------------------------------------

// DeleteGroups deletes a group of any type, so the tool checks the type first.
ToolResult<> delete_share_group(AdminClient& client, const std::string& name,
                                const std::vector<GroupListing>& share_groups) {
  const auto listed = std::ranges::find(share_groups, name, &GroupListing::id);
  if (listed == share_groups.end()) {
    return tool_failure(exception_of(ErrorCode::GroupIdNotFound),
                        fmt::format("Group '{}' is not a share group.", name));
  }
  if (listed->state != "Empty") {
    return tool_failure(exception_of(ErrorCode::NonEmptyGroup),
                        fmt::format("Share group '{}' is not EMPTY.", name));
  }
  const ErrorCode error = TRY(delete_group(client, name));
  if (error != ErrorCode::None) {
    return std::unexpected(server_error(std::to_underlying(error)));
  }
  return {};
}

ToolResult<> delete_share_groups(AdminClient& client, const Options& options) {
  const auto names = TRY(named_groups(client, options));
  const auto share_groups = TRY(list_all_groups(client, {}, {"Share"}));
  std::string deleted;
  std::string failures;
  for (const std::string& name : names) {
    if (const auto done = delete_share_group(client, name, share_groups)) {
      deleted += fmt::format("{}'{}'", deleted.empty() ? "" : ", ", name);
    } else {
      failures += fmt::format("* Group '{}' could not be deleted due to: {}\n", name,
                              done.error().to_string());
    }
  }
  if (failures.empty()) {
    fmt::print("Deletion of requested share groups ({}) was successful.\n", deleted);
    return {};
  }
  fmt::print("\nError: Deletion of some share groups failed:\n{}", failures);
  if (!deleted.empty()) {
    fmt::print("\nThese share groups were deleted successfully: {}\n", deleted);
  }
  return {};
}

ToolResult<> delete_share_offsets(AdminClient& client, const Options& options) {
  const std::string group = TRY(only_group(options));
  const std::vector<std::string> named = options.all("topic");
  const std::set topics(named.begin(), named.end());
  Rows rows;
  if (const auto deleted = delete_start_offsets(client, group, topics)) {
    for (const auto& topic : deleted->responses) {
      const std::string why = server_error(topic.error_code, topic.error_message).message;
      rows.push_back({topic.topic_name, topic.error_code == 0 ? "Successful" : "Error: " + why});
    }
  } else {
    fmt::print("\nError: {}\n", deleted.error().message);
    for (const std::string& topic : topics) {
      rows.push_back({topic, "Error: " + deleted.error().message});
    }
  }
  std::ranges::sort(rows);
  print_table({{"TOPIC"}, {"STATUS"}}, rows);
  return {};
}

// --- reset ---------------------------------------------------------------------------------------

ToolResult<std::vector<TopicPartition>> reset_scope(AdminClient& client, const std::string& group,
                                                    const Options& options) {
  if (options.has("topic")) {
    return named_partitions(client, options.all("topic"));
  }
  const auto offsets = TRY(start_offsets(client, group));
  std::vector<TopicPartition> partitions;
  std::ranges::transform(offsets, std::back_inserter(partitions), &StartOffsets::value_type::first);
  return partitions;
}

ToolResult<NewOffsets> plan_share_reset(AdminClient& client, const std::string& group,
                                        const Options& options) {
  if (options.has("from-file")) {
    return plan_reset(client, group, options, wall_clock_ms());
  }
  const auto partitions = TRY(reset_scope(client, group, options));
  if (!options.has("to-current")) {
    return plan_reset_of(client, group, partitions, options, wall_clock_ms());
  }
  const auto starts = TRY(start_offsets(client, group));
  NewOffsets known;
  for (const auto& [partition, start] : starts) {
    if (start.offset >= 0) {
      known[partition] = start.offset;
    }
  }
  return known_or_latest(client, partitions, known);
}

// The reset creates a group that does not exist yet.
ToolResult<> reset_share_offsets(AdminClient& client, const Options& options) {
  const std::string group = TRY(only_group(options));
  const auto described = describe_share_group(client, group);
  if (!described && described.error().code != ErrorCode::GroupIdNotFound) {
    return tool_failure(refused_reset, described.error().message);
  }
  if (described && !described->members.empty()) {
    return tool_failure(refused_reset, fmt::format("Share group '{}' is not empty.", group));
  }
  const auto offsets = TRY(plan_share_reset(client, group, options));
  if (options.has("execute")) {
    TRY(alter_start_offsets(client, group, offsets));
  }
  const std::map<std::string, NewOffsets> planned{{group, offsets}};
  fmt::print("{}", options.has("export") ? reset_csv(planned, false) : reset_table(planned));
  return {};
}

// -------------------------------------------------------------------------------------------------

ToolResult<> run_action(const Options& options) {
  TRY(options.check_values());
  auto client = TRY(open_client(options));
  client.limit_api_time(options.number_or("timeout", default_timeout_ms));
  const auto action = options.has("list")            ? list_share_groups
                      : options.has("describe")      ? describe_share_groups
                      : options.has("delete")        ? delete_share_groups
                      : options.has("reset-offsets") ? reset_share_offsets
                                                     : delete_share_offsets;
  return action(client, options);
}

}  // namespace

int run_share_groups(const Words& words) {
  const OptionParser parser = share_groups_parser();
  const auto options = read_command_line(parser, words);
  if (!options) {
    return options.error();
  }
  if (const auto sentence = unavailable_options(*options)) {
    return print_uncaught({"joptsimple.UnavailableOptionException", *sentence, {}});
  }
  if (const auto complaint = share_groups_complaint(*options)) {
    return print_usage(parser, *complaint);
  }
  const auto done = run_action(*options);
  if (done) {
    return 0;
  }
  if (done.error().exception == usage_complaint) {
    return print_usage(parser, done.error().message);
  }
  if (done.error().exception == refused_reset) {
    print_error("{}\n", done.error().message);
    return 1;
  }
  fmt::print("\nError: Executing share group command failed due to {}\n", done.error().message);
  return 0;
}

}  // namespace kafka
