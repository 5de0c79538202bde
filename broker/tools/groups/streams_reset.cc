// kafka-streams-application-reset.sh: has a Kafka Streams application start over.
//
//   input topics          its group's offsets move, to the earliest ones unless an option says else
//   intermediate topics   its group's offsets move to the end
//   internal topics       are deleted: changelogs and repartition topics, by their names
//
// The state on the application's own disks is not touched: KafkaStreams.cleanUp() deletes that.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <fstream>
#include <set>

#include "broker/client/admin/ask_coordinator.h"
#include "broker/client/admin/offsets.h"
#include "broker/client/admin/topic_admin.h"
#include "broker/client/common/console.h"
#include "broker/client/common/text.h"
#include "broker/client/common/time_text.h"
#include "broker/client/given_properties.h"
#include "broker/tools/common/open_client.h"
#include "broker/tools/common/options.h"
#include "broker/tools/groups/group_admin.h"
#include "broker/tools/groups/group_commands.h"
#include "broker/tools/groups/group_report.h"
#include "broker/tools/groups/reset.h"
#include "broker/tools/tools.h"
#include "protocol/api/13_leave_group.h"

namespace kafka {

namespace {

const std::vector<std::string> positions = {
    "to-offset", "to-datetime", "by-duration", "to-earliest", "to-latest", "from-file", "shift-by"};

OptionParser streams_reset_parser() {
  OptionParser parser(
      "Resets a Kafka Streams application. Stop the application first, try --dry-run, and call "
      "KafkaStreams.cleanUp() before you start it again.");
  parser.value("application-id", "id", "The application's application.id. Required.")
      .value("bootstrap-server", "host:port,...", "Brokers to ask first (localhost:9092).")
      .value("input-topics", "name,...", "Topics that the application reads.")
      .value("intermediate-topics", "name,...", "Deprecated: topics that it writes and reads.")
      .value("internal-topics", "name,...", "Delete only these of its internal topics.")
      .number("to-offset", "offset", "Reset to this offset.", ValueType::Int64)
      .value("to-datetime", "time", "Reset to this time: YYYY-MM-DDThh:mm:ss.sss")
      .value("by-duration", "duration", "Reset to this long before now: PnDTnHnMnS")
      .flag("to-earliest", "Reset to the earliest offsets (the default).")
      .flag("to-latest", "Reset to the latest offsets.")
      .value("from-file", "file", "Reset to the offsets in this file: topic,partition,offset")
      .number("shift-by", "count", "Shift by this many records, forward or (if negative) back.",
              ValueType::Int64)
      .value("command-config", "file", "Properties for the connection.")
      .deprecated("config-file")
      .flag("force", "Remove members that are still in the group.")
      .flag("dry-run", "Only print what would be done.")
      .help_and_version();
  return parser;
}

std::vector<std::string> names_of(const Options& options, std::string_view option) {
  const auto text = options.text(option);
  return text ? split(*text, ',') : std::vector<std::string>();
}

std::string list_text(const std::vector<std::string>& names) {
  return fmt::format("[{}]", fmt::join(names, ", "));
}

ToolResult<> remove_members(AdminClient& client, const GroupDescription& group) {
  LeaveGroupRequest request;
  request.group_id = group.id;
  for (const GroupMember& member : group.members) {
    request.members.push_back(
        {member.instance_id ? "" : member.id, member.instance_id, "The application is reset"});
  }
  const auto response = TRY(ask_coordinator<LeaveGroupResponse>(
      client, group.id, request,
      [](const LeaveGroupResponse& answer) { return answer.error_code; }));
  return response.error_code == 0 ? ToolResult<>()
                                  : std::unexpected(server_error(response.error_code));
}

ToolResult<> require_no_members(AdminClient& client, const std::string& id, bool force) {
  const auto group = describe_group(client, id);
  if (!group && group.error().code != ErrorCode::GroupIdNotFound) {
    return std::unexpected(group.error());
  }
  if (!group || group->members.empty()) {
    return {};
  }
  if (force) {
    fmt::print("Force deleting all active members in the group: {}\n", id);
    return remove_members(client, *group);
  }
  std::vector<std::string> members;
  std::ranges::transform(group->members, std::back_inserter(members), &GroupMember::id);
  return tool_failure(
      "java.lang.IllegalStateException",
      fmt::format("Consumer group '{}' is still active and has following members: {}. Make sure to "
                  "stop all running application instances before running the reset tool. You can "
                  "use option '--force' to remove active members from the group.",
                  id, list_text(members)));
}

// Without a leader there is no offset to reset to.
ToolResult<FoundOffsets> online_offsets(AdminClient& client,
                                        const std::vector<TopicPartition>& partitions,
                                        int64_t timestamp) {
  auto found = TRY(list_offsets(client, partitions, timestamp));
  for (const auto& [partition, entry] : found) {
    if (entry.error == ErrorCode::LeaderNotAvailable) {
      return tool_failure(exception_of(entry.error),
                          kafka::to_string(partition) + " has no leader");
    }
  }
  return found;
}

// Offsets as they are found in the logs; the tool says where it had to choose another one.
ToolResult<NewOffsets> within_logs(AdminClient& client, const NewOffsets& wanted) {
  std::vector<TopicPartition> partitions;
  for (const auto& [partition, offset] : wanted) {
    partitions.push_back(partition);
  }
  auto earliest = TRY(online_offsets(client, partitions, earliest_offset));
  auto latest = TRY(online_offsets(client, partitions, latest_offset));
  NewOffsets offsets;
  for (const auto& [partition, offset] : wanted) {
    const int64_t low = earliest[partition].offset;
    const int64_t high = latest[partition].offset;
    if (offset > low && offset < high) {
      offsets[partition] = offset;
      continue;
    }
    const bool too_high = offset >= high;  // Apache Kafka says so of the bounds themselves, too
    offsets[partition] = too_high ? high : low;
    fmt::print("New offset ({}) is {} offset. Value will be set to {}\n", offset,
               too_high ? "higher than latest" : "lower than earliest", offsets[partition]);
  }
  return offsets;
}

ToolResult<NewOffsets> at_time(AdminClient& client, const std::vector<TopicPartition>& partitions,
                               int64_t time) {
  const auto found = TRY(online_offsets(client, partitions, time));
  auto latest = TRY(online_offsets(client, partitions, latest_offset));
  NewOffsets offsets;
  for (const auto& [partition, entry] : found) {
    offsets[partition] = entry.offset;
    if (entry.offset < 0) {
      fmt::print(
          "Partition {} from topic {} is empty, without a committed record. Falling back to latest "
          "known offset.\n",
          partition.partition, partition.topic);
      offsets[partition] = latest[partition].offset;
    }
  }
  return offsets;
}

ToolResult<NewOffsets> shifted_by(AdminClient& client, const std::string& group,
                                  const std::vector<TopicPartition>& partitions, int64_t count) {
  const auto committed = TRY(committed_offsets(client, group));
  const auto latest = TRY(online_offsets(client, partitions, latest_offset));
  NewOffsets wanted;
  for (const auto& [partition, end] : latest) {
    const auto known = committed.find(partition);
    wanted[partition] = (known == committed.end() ? end.offset : known->second.offset) + count;
  }
  return within_logs(client, wanted);
}

ToolResult<NewOffsets> from_file(AdminClient& client, const std::string& group,
                                 const std::vector<TopicPartition>& partitions,
                                 const std::string& path) {
  auto plan = TRY(read_offsets_file(path, {group}));
  std::erase_if(plan[group], [&](const auto& entry) {
    return std::ranges::count(partitions, entry.first) == 0;
  });
  return within_logs(client, plan[group]);
}

ToolResult<NewOffsets> input_offsets(AdminClient& client, const Options& options,
                                     const std::vector<TopicPartition>& partitions) {
  const std::string group = options.text_or("application-id", "");
  if (const auto offset = options.number("to-offset")) {
    NewOffsets wanted;
    for (const TopicPartition& partition : partitions) {
      wanted[partition] = *offset;
    }
    return within_logs(client, wanted);
  }
  if (const auto count = options.number("shift-by")) {
    return shifted_by(client, group, partitions, *count);
  }
  if (const auto text = options.text("to-datetime")) {
    const int64_t time = TRY(parse_date_time(*text));
    return at_time(client, partitions, time);
  }
  if (const auto text = options.text("by-duration")) {
    const int64_t span = TRY(parse_duration(*text));
    return at_time(client, partitions, wall_clock_ms() - span);
  }
  if (const auto path = options.text("from-file")) {
    return from_file(client, group, partitions, *path);
  }
  const auto found = TRY(online_offsets(client, partitions,
                                        options.has("to-latest") ? latest_offset  //
                                                                 : earliest_offset));
  NewOffsets offsets;
  for (const auto& [partition, entry] : found) {
    offsets[partition] = entry.offset;
  }
  return offsets;
}

// Those of `names` that exist. The tool goes on without the others, and fails at the end.
std::vector<std::string> existing(const std::vector<std::string>& names,
                                  const std::set<std::string>& all, std::string_view kind,
                                  bool& complete) {
  std::vector<std::string> found;
  std::vector<std::string> missing;
  for (const std::string& name : names) {
    (all.contains(name) ? found : missing).push_back(name);
  }
  if (!missing.empty()) {
    complete = false;
    fmt::print("Following {} topics are not found, skipping them\n", kind);
    for (const std::string& name : missing) {
      fmt::print("Topic:{}{}\n", kind == "input" ? " " : "", name);
    }
  }
  return found;
}

ToolResult<NewOffsets> plan_inputs(AdminClient& client, const Options& options,
                                   const std::vector<std::string>& topics) {
  if (topics.empty()) {
    return {};
  }
  fmt::print("Following input topics offsets will be reset to (for consumer group {})\n",
             options.text_or("application-id", ""));
  const auto partitions = TRY(named_partitions(client, topics));
  auto offsets = input_offsets(client, options, partitions);
  if (offsets) {
    for (const auto& [partition, offset] : *offsets) {
      fmt::print("Topic: {} Partition: {} Offset: {}\n", partition.topic, partition.partition,
                 offset);
    }
  }
  return offsets;
}

ToolResult<NewOffsets> plan_intermediate(AdminClient& client, const Options& options,
                                         const std::vector<std::string>& topics) {
  NewOffsets offsets;
  if (topics.empty()) {
    return offsets;
  }
  fmt::print("Following intermediate topics offsets will be reset to end (for consumer group {})\n",
             options.text_or("application-id", ""));
  const auto partitions = TRY(named_partitions(client, topics));
  const auto ends = TRY(online_offsets(client, partitions, latest_offset));
  for (const auto& [partition, end] : ends) {
    fmt::print("Topic: {}\n", partition.topic);
    offsets[partition] = end.offset;
  }
  return offsets;
}

// False: some of the topics do not exist.
ToolResult<bool> move_offsets(AdminClient& client, const Options& options,
                              const std::set<std::string>& all) {
  const auto inputs = names_of(options, "input-topics");
  const auto intermediate = names_of(options, "intermediate-topics");
  if (inputs.empty() && intermediate.empty()) {
    fmt::print("No input or intermediate topics specified. Skipping seek.\n");
    return true;
  }
  if (!inputs.empty()) {
    fmt::print("Reset-offsets for input topics {}\n", list_text(inputs));
  }
  if (!intermediate.empty()) {
    fmt::print("Seek-to-end for intermediate topics {}\n", list_text(intermediate));
  }
  bool complete = true;
  const auto found_inputs = existing(inputs, all, "input", complete);
  const auto found_intermediate = existing(intermediate, all, "intermediate", complete);
  if (found_inputs.empty() && found_intermediate.empty()) {
    return complete;
  }
  auto offsets = TRY(plan_inputs(client, options, found_inputs));
  const auto ends = TRY(plan_intermediate(client, options, found_intermediate));
  offsets.insert(ends.begin(), ends.end());
  if (!options.has("dry-run")) {
    TRY(commit_offsets(client, options.text_or("application-id", ""), offsets));
  }
  fmt::print("Done.\n");
  return complete;
}

ToolResult<> delete_internal_topics(AdminClient& client, const Options& options,
                                    const std::set<std::string>& all) {
  const auto inputs = names_of(options, "input-topics");
  const auto intermediate = names_of(options, "intermediate-topics");
  std::vector<std::string> inferred;
  std::ranges::copy_if(all, std::back_inserter(inferred), [&](const std::string& topic) {
    return is_internal_name(topic, options.text_or("application-id", "")) &&
           std::ranges::count(inputs, topic) + std::ranges::count(intermediate, topic) == 0;
  });
  const auto chosen = names_of(options, "internal-topics");
  for (const std::string& topic : chosen) {
    if (std::ranges::count(inferred, topic) == 0) {
      return tool_failure(
          illegal_argument,
          "Invalid topic specified in the --internal-topics option. Ensure that the topics "
          "specified are all internal topics. Do a dry run without the --internal-topics option to "
          "see the list of all internal topics that can be deleted.");
    }
  }
  const auto& deleting = chosen.empty() ? inferred : chosen;
  fmt::print("Deleting {} internal topics {}\n", chosen.empty() ? "inferred" : "specified",
             list_text(deleting));
  if (!options.has("dry-run") && !deleting.empty()) {
    TRY(delete_topics(client, deleting));
  }
  fmt::print("Done.\n");
  return {};
}

// The exit code.
ToolResult<int> reset_application(const Options& options) {
  TRY(options.check_values());
  const auto properties = TRY(file_properties(options.text("command-config")));
  auto client =
      TRY(AdminClient::make(options.text_or("bootstrap-server", "localhost:9092"), properties));
  TRY(require_no_members(client, options.text_or("application-id", ""), options.has("force")));
  std::set<std::string> topics;
  const auto listed = TRY(list_topics(client));
  for (const TopicListing& topic : listed) {
    if (!topic.is_internal) {
      topics.insert(topic.name);
    }
  }
  if (options.has("dry-run")) {
    fmt::print(
        "----Dry run displays the actions which will be performed when running Streams Reset "
        "Tool----\n");
  }
  const bool complete = TRY(move_offsets(client, options, topics));
  TRY(delete_internal_topics(client, options, topics));
  return complete ? 0 : 1;
}

}  // namespace

int run_streams_application_reset(const Words& words) {
  const OptionParser parser = streams_reset_parser();
  auto options = read_command_line(parser, words, [&](const ToolError& error) {
    return print_parse_error(parser, error, true);
  });
  if (!options) {
    return options.error();
  }
  if (const auto missing = missing_option(*options, {"application-id"})) {
    return print_usage(parser, *missing);
  }
  for (const std::string& position : positions) {
    std::vector<std::string> others = positions;
    std::erase(others, position);
    if (const auto conflict = option_conflict(*options, position, others)) {
      return print_usage(parser, *conflict);
    }
  }
  if (const auto complaint = options->adopt_deprecated()) {
    return print_usage(parser, *complaint);
  }
  if (options->has("intermediate-topics")) {
    fmt::print(
        "WARN: `--intermediate-topics` is deprecated and will be removed in a future release\n");
  }
  const auto exit_code = reset_application(*options);
  if (!exit_code) {
    std::fflush(stdout);
    print_error("ERROR: {}\n", exit_code.error().to_string());
  }
  return exit_code.value_or(1);
}

}  // namespace kafka
