// kafka-streams-groups.sh: list, describe and delete streams groups (KIP-1071); move or delete their
// offsets; delete their internal topics.
//
// As in Apache Kafka: a command that fails exits with 1, but a group that cannot be deleted or reset is
// only a line "Error: ..." on stdout. Rows come sorted here.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <set>

#include "broker/client/admin/topic_admin.h"
#include "broker/client/common/console.h"
#include "broker/tools/common/open_client.h"
#include "broker/tools/common/table.h"
#include "broker/tools/groups/group_commands.h"
#include "broker/tools/groups/group_options.h"
#include "broker/tools/groups/reset.h"
#include "broker/tools/groups/streams_report.h"
#include "broker/tools/tools.h"

namespace kafka {

namespace {

std::set<std::string> source_topics_of(const StreamsDescription& group) {
  std::set<std::string> topics;
  for (const auto& part : *group.topology->subtopologies) {
    topics.insert(part.source_topics.begin(), part.source_topics.end());
  }
  return topics;
}

// A source topic may serve as a changelog, and a topology may name any topic: such topics must stay.
std::vector<std::string> deletable_topics_of(const StreamsDescription& group) {
  std::set<std::string> seen = source_topics_of(group);
  std::vector<std::string> deletable;
  for (const auto& part : *group.topology->subtopologies) {
    for (const auto* topics : {&part.repartition_source_topics, &part.state_changelog_topics}) {
      for (const auto& topic : *topics) {
        if (!seen.insert(topic.name).second) {
          continue;
        }
        if (is_internal_name(topic.name, group.group_id)) {
          deletable.push_back(topic.name);
        } else {
          print_group_error(
              fmt::format("The internal topic '{}' is not inferred as internal and thus will not "
                          "be deleted with the group '{}'.",
                          topic.name, group.group_id));
        }
      }
    }
  }
  return deletable;
}

void print_new_offsets(const std::map<std::string, NewOffsets>& planned) {
  constexpr std::string_view row = "\n{:<30} {:<30} {:<10} {:<15}";
  if (!planned.empty()) {
    fmt::print(row, "GROUP", "TOPIC", "PARTITION", "NEW-OFFSET");
  }
  for (const auto& [group, offsets] : planned) {
    for (const auto& [partition, offset] : offsets) {
      fmt::print(row, group, partition.topic, partition.partition, offset);
    }
  }
  fmt::print("\n");
}

class StreamsGroupsCommand {
 public:
  StreamsGroupsCommand(AdminClient& client, const Options& options)
      : client_(client), options_(options) {}
  ToolResult<> run();
  bool lacks_a_topology() const { return lacks_a_topology_; }

 private:
  using Strings = std::vector<std::string>;

  ToolResult<> list();
  ToolResult<> describe(const Strings& groups);
  void remove(const Strings& groups);
  ToolResult<Strings> remove_one(const std::string& group);
  void remove_topics(const std::map<std::string, Strings>& by_group);
  ToolResult<> remove_offsets(const std::string& group);
  ToolResult<> reset(const Strings& groups);
  ToolResult<NewOffsets> reset_one(const std::string& group);
  ToolResult<NewOffsets> new_offsets(const std::string& group);
  ToolResult<Strings> input_topics(const std::string& group);

  AdminClient& client_;
  const Options& options_;
  bool lacks_a_topology_ = false;  // --topology found no description of some group
};

ToolResult<> StreamsGroupsCommand::run() {
  client_.limit_api_time(options_.number_or("timeout", 30'000));
  if (options_.has("list")) {
    return list();
  }
  Strings groups = options_.all("group");
  if (options_.has("all-groups")) {
    const auto all = TRY(list_all_groups(client_, {}, {"Streams"}));
    std::ranges::transform(all, std::back_inserter(groups), &GroupListing::id);
  }
  if (options_.has("describe")) {
    return describe(groups);
  }
  if (options_.has("delete")) {
    remove(groups);
    return {};
  }
  return options_.has("reset-offsets") ? reset(groups) : remove_offsets(groups.front());
}

ToolResult<> StreamsGroupsCommand::list() {
  const Strings known = {"Empty", "NotReady", "Assigning", "Reconciling", "Stable", "Dead"};
  auto states = TRY(filter_of(options_, "state", known));
  std::ranges::replace(states, std::string("NotReady"),
                       "not_ready");  // as Apache Kafka's filter spells it
  const auto groups = TRY(list_all_groups(client_, states, {"Streams"}));
  Rows rows = {Strings{"GROUP", "STATE"}};
  std::string ids;
  for (const GroupListing& group : groups) {
    rows.push_back({group.id, group.state});
    ids += group.id + "\n";
  }
  fmt::print("{}", options_.has("state") ? ragged_table(rows, {15}) : ids);
  return {};
}

ToolResult<> StreamsGroupsCommand::describe(const Strings& groups) {
  for (const std::string& group : groups) {
    const auto described = TRY(describe_streams_group(client_, group, options_.has("topology")));
    if (!options_.has("topology")) {
      TRY(print_streams_group(client_, described, options_));
    } else if (!print_streams_topology(described)) {
      lacks_a_topology_ = true;
    }
  }
  return {};
}

// ---- --delete

void StreamsGroupsCommand::remove(const Strings& groups) {
  Strings deleted;
  std::string failures;
  std::map<std::string, Strings> topics;
  for (const std::string& group : std::set(groups.begin(), groups.end())) {
    const auto internal = remove_one(group);
    if (!internal) {
      failures += fmt::format("* Group '{}' could not be deleted due to: {}\n", group,
                              internal.error().to_string());
      continue;
    }
    deleted.push_back(group);
    if (!internal->empty()) {
      topics[group] = *internal;
    }
  }
  if (failures.empty()) {
    fmt::print("Deletion of requested streams groups ({}) was successful.\n",
               quoted_names(deleted));
  } else {
    print_group_error("Deletion of some streams groups failed:");
    fmt::print("{}", failures);
    if (!deleted.empty()) {
      fmt::print("\nThese streams groups were deleted successfully: {}.\n", quoted_names(deleted));
    }
  }
  remove_topics(topics);
}

// Returns the topics to delete with it. DeleteGroups alone would delete a group of any kind.
auto StreamsGroupsCommand::remove_one(const std::string& group) -> ToolResult<Strings> {
  auto found = describe_streams_group(client_, group);
  if (!found && found.error().code == ErrorCode::GroupIdNotFound) {
    return tool_failure(illegal_argument,
                        fmt::format("Group '{}' does not exist or is not a streams group.", group));
  }
  const auto described = TRY(std::move(found));
  if (!described.members.empty()) {
    return tool_failure(exception_of(ErrorCode::NonEmptyGroup),
                        fmt::format("Streams group '{}' is not EMPTY.", group));
  }
  const ErrorCode error = TRY(delete_group(client_, group));
  if (error != ErrorCode::None) {
    return std::unexpected(server_error(static_cast<int16_t>(error)));
  }
  return options_.has("delete-all-internal-topics") ? deletable_topics_of(described) : Strings();
}

void StreamsGroupsCommand::remove_topics(const std::map<std::string, Strings>& by_group) {
  Strings groups;
  std::string failures;
  for (const auto& [group, topics] : by_group) {
    groups.push_back(group);
    if (const auto deleted = delete_topics(client_, topics); !deleted) {
      failures += fmt::format(
          "* Internal topics of the streams group '{}' could not be deleted due to: {}\n", group,
          deleted.error().to_string());
    }
  }
  if (!failures.empty()) {
    fmt::print("Deletion of some associated internal topics failed:\n{}", failures);
  } else if (!groups.empty()) {
    fmt::print(
        "Deletion of associated internal topics of the streams groups ({}) was successful.\n",
        quoted_names(groups));
  }
}

// ---- offsets

// --all-input-topics, in the form of --input-topic.
auto StreamsGroupsCommand::input_topics(const std::string& group) -> ToolResult<Strings> {
  if (!options_.has("all-input-topics")) {
    return options_.all("input-topic");
  }
  const auto described = TRY(describe_streams_group(client_, group));
  const auto committed = TRY(committed_offsets(client_, group));
  const std::set<std::string> sources = source_topics_of(described);
  Strings partitions;
  for (const auto& [partition, offset] : committed) {
    if (sources.contains(partition.topic)) {
      partitions.push_back(fmt::format("{}:{}", partition.topic, partition.partition));
    }
  }
  return partitions;
}

ToolResult<> StreamsGroupsCommand::remove_offsets(const std::string& group) {
  const auto topics = TRY(input_topics(group));
  return delete_group_offsets(client_, group, topics);
}

ToolResult<> StreamsGroupsCommand::reset(const Strings& groups) {
  std::map<std::string, NewOffsets> planned;
  for (const std::string& group : groups) {
    auto offsets = TRY(reset_one(group));
    planned[group] = std::move(offsets);
  }
  if (options_.has("export")) {
    fmt::print("{}", reset_csv(planned, options_.all("group").size() != 1));
  } else {
    print_new_offsets(planned);
  }
  return {};
}

ToolResult<NewOffsets> StreamsGroupsCommand::reset_one(const std::string& group) {
  const auto described = describe_streams_group(client_, group);
  if (!described && described.error().code != ErrorCode::GroupIdNotFound) {
    return std::unexpected(described.error());
  }
  if (described && !described->members.empty()) {
    print_group_error(fmt::format(
        "Assignments can only be reset if the group '{}' is inactive, but the current state is {}.",
        group, described->group_state));
    return NewOffsets();
  }
  const auto offsets = TRY(new_offsets(group));
  if (options_.has("execute") && !offsets.empty()) {
    TRY(commit_offsets(client_, group, offsets));
  }
  if (options_.has("execute") && described) {
    const Strings topics = options_.has("delete-all-internal-topics")
                               ? deletable_topics_of(*described)
                               : options_.all("delete-internal-topic");
    const auto deleted = topics.empty() ? ToolResult<>() : delete_topics(client_, topics);
    if (!deleted) {
      const bool unknown = deleted.error().code == ErrorCode::UnknownTopicOrPartition;
      print_group_error(fmt::format(
          "Deleting internal topics for group '{}' failed {}", group,
          unknown ? "because the topics do not exist." : "due to " + deleted.error().to_string()));
    }
  }
  return offsets;
}

ToolResult<NewOffsets> StreamsGroupsCommand::new_offsets(const std::string& group) {
  if (options_.has("from-file")) {
    return plan_reset(client_, group, options_, wall_clock_ms());
  }
  const auto topics = TRY(input_topics(group));
  const auto partitions = TRY(named_partitions(client_, topics));
  const auto committed = TRY(committed_offsets(client_, group));
  if (!std::ranges::all_of(partitions, [&](const auto& one) { return committed.contains(one); })) {
    print_group_error(fmt::format("One or more topics are not part of the group '{}'.", group));
    return NewOffsets();
  }
  return plan_reset_of(client_, group, partitions, options_, wall_clock_ms());
}

}  // namespace

int run_streams_groups(const Words& words) {
  const OptionParser parser = streams_option_parser();
  const auto options = read_command_line(parser, words);
  if (!options) {
    return options.error();
  }
  const auto readable = options->check_values();
  if (const auto complaint =
          readable ? streams_options_complaint(*options) : readable.error().message) {
    return print_usage(parser, *complaint);
  }
  auto client = open_client(*options);
  std::optional<StreamsGroupsCommand> command;
  const auto done =
      client ? command.emplace(*client, *options).run() : std::unexpected(client.error());
  if (done) {
    return command->lacks_a_topology() ? 1 : 0;
  }
  if (done.error().exception == usage_complaint) {
    return print_usage(parser, done.error().message);
  }
  print_group_error("Executing streams group command failed due to " + done.error().to_string());
  return 1;
}

}  // namespace kafka
