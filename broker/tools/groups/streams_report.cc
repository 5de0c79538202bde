#include "broker/tools/groups/streams_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <map>
#include <set>
#include <utility>

#include "broker/client/admin/ask_coordinator.h"
#include "broker/client/admin/offsets.h"
#include "broker/client/common/text.h"
#include "broker/tools/common/table.h"
#include "broker/tools/groups/group_admin.h"
#include "broker/tools/groups/group_commands.h"
#include "broker/tools/groups/topology_text.h"

namespace kafka {

namespace {

struct StreamsColumn {
  std::string title;
  size_t width = 15;
  bool only_verbose = false;
};

// The last column is not padded.
void print_columns(const std::vector<StreamsColumn>& columns, const Rows& cells, bool verbose) {
  Rows rows(cells.size() + 1);
  std::vector<size_t> widths;
  for (size_t column = 0; column < columns.size(); ++column) {
    if (verbose || !columns[column].only_verbose) {
      widths.push_back(columns[column].width);
      rows.front().push_back(columns[column].title);
      for (size_t row = 0; row < cells.size(); ++row) {
        rows[row + 1].push_back(cells[row][column]);
      }
    }
  }
  widths.pop_back();
  fmt::print("{}", ragged_table(rows, widths));
}

// "ACTIVE: 0:[0,1]; 1:[0]; STANDBY: 1:[1]; "
std::string tasks_text(const StreamsGroupDescribeResponse::Assignment& tasks,
                       std::string_view prefix) {
  std::string text;
  const auto add = [&](std::string_view role, const auto& list) {
    text += list.empty() ? "" : fmt::format("{}{}: ", prefix, role);
    for (const auto& [subtopology, partitions] : list) {
      text += fmt::format("{}:[{}]; ", subtopology, join_with(",", partitions));
    }
  };
  add("ACTIVE", tasks.active_tasks);
  add("STANDBY", tasks.standby_tasks);
  add("WARMUP", tasks.warmup_tasks);
  return text;
}

void print_streams_members(const StreamsDescription& group, bool verbose) {
  Rows rows;
  for (const auto& member : group.members) {
    const std::string target = verbose ? tasks_text(member.target_assignment, "TARGET-") : "";
    rows.push_back({group.group_id, std::to_string(group.assignment_epoch),
                    std::to_string(group.topology->epoch), member.member_id,
                    member.is_classic ? "classic" : "streams", std::to_string(member.member_epoch),
                    member.process_id, member.client_id,
                    tasks_text(member.assignment, "") + target});
  }
  print_columns({{"GROUP"},
                 {"TARGET-ASSIGNMENT-EPOCH", 25, true},
                 {"TOPOLOGY-EPOCH", 14, true},
                 {"MEMBER"},
                 {"MEMBER-PROTOCOL", 15, true},
                 {"MEMBER-EPOCH", 15, true},
                 {"PROCESS"},
                 {"CLIENT-ID"},
                 {"ASSIGNMENTS"}},
                rows, verbose);
}

ToolResult<> print_streams_state(AdminClient& client, const StreamsDescription& group,
                                 bool verbose) {
  const auto node = TRY(client.coordinator(group.group_id));
  const std::vector<std::string> row = {
      group.group_id,
      fmt::format("{}:{} ({})", node.address.host, node.address.port, node.id),
      group.assignor_name.value_or(""),
      group.group_state,
      std::to_string(group.group_epoch),
      std::to_string(group.assignment_epoch),
      std::to_string(group.members.size())};
  print_columns({{"GROUP"},
                 {"COORDINATOR (ID)", 25},
                 {"ASSIGNOR"},
                 {"STATE", 25},
                 {"GROUP-EPOCH", 15, true},
                 {"TARGET-ASSIGNMENT-EPOCH", 25, true},
                 {"#MEMBERS"}},
                {row}, verbose);
  return {};
}

// The partitions of the active tasks, and those of the topology's inputs that have a committed offset.
std::vector<TopicPartition> input_partitions_of(const StreamsDescription& group,
                                                const CommittedOffsets& committed) {
  std::map<std::string, std::set<std::string>> inputs;
  std::set<TopicPartition> partitions;
  for (const auto& part : *group.topology->subtopologies) {
    std::set<std::string>& topics = inputs[part.subtopology_id];
    topics.insert(part.source_topics.begin(), part.source_topics.end());
    for (const auto& topic : part.repartition_source_topics) {
      topics.insert(topic.name);
    }
    for (const auto& [partition, offset] : committed) {
      if (topics.contains(partition.topic)) {
        partitions.insert(partition);
      }
    }
  }
  for (const auto& member : group.members) {
    for (const auto& [subtopology, numbers] : member.assignment.active_tasks) {
      for (const std::string& topic : inputs[subtopology]) {
        for (const int32_t number : numbers) {
          partitions.insert({topic, number});
        }
      }
    }
  }
  return {partitions.begin(), partitions.end()};
}

// Without a committed offset, the lag is the whole partition.
ToolResult<> print_streams_lag(AdminClient& client, const StreamsDescription& group, bool verbose) {
  auto committed = TRY(committed_offsets(client, group.group_id));
  const std::vector<TopicPartition> partitions = input_partitions_of(group, committed);
  if (partitions.empty()) {
    return {};  // Apache Kafka's tool prints no header either.
  }
  auto starts = TRY(list_offsets(client, partitions, earliest_offset));
  const auto ends = TRY(list_offsets(client, partitions, latest_offset));
  const auto cell = [](int64_t number) { return number < 0 ? "-" : std::to_string(number); };
  Rows rows;
  for (const auto& [partition, end] : ends) {
    const ErrorCode error = end.error != ErrorCode::None ? end.error : starts[partition].error;
    if (error == ErrorCode::UnknownTopicOrPartition || error == ErrorCode::LeaderNotAvailable) {
      continue;  // an input may be offline, or have fewer partitions than its subtopology has tasks
    }
    if (error != ErrorCode::None) {
      return std::unexpected(server_error(static_cast<int16_t>(error)));
    }
    const auto [offset, leader_epoch] = committed[partition];
    const int64_t lag = end.offset - (offset < 0 ? starts[partition].offset : offset);
    rows.push_back({group.group_id, partition.topic, cell(partition.partition), cell(offset),
                    cell(leader_epoch), cell(end.offset), std::to_string(lag)});
  }
  print_columns({{"GROUP"},
                 {"TOPIC"},
                 {"PARTITION", 10},
                 {"CURRENT-OFFSET", 15, true},
                 {"LEADER-EPOCH", 15, true},
                 {"LOG-END-OFFSET", 15, true},
                 {"OFFSET-LAG"}},
                rows, verbose);
  return {};
}

}  // namespace

ToolResult<StreamsDescription> describe_streams_group(AdminClient& client, const std::string& group,
                                                      bool with_description) {
  const StreamsGroupDescribeRequest request{{group}, false, with_description};
  const auto error_of = [](const StreamsGroupDescribeResponse& answer) {
    return answer.groups.empty() ? static_cast<int16_t>(ErrorCode::GroupIdNotFound)
                                 : answer.groups.front().error_code;
  };
  auto response =
      TRY(ask_coordinator<StreamsGroupDescribeResponse>(client, group, request, error_of));
  if (const int16_t error = error_of(response); error != 0) {
    return std::unexpected(server_error(
        error, response.groups.empty() ? std::nullopt : response.groups.front().error_message));
  }
  StreamsDescription& found = response.groups.front();
  if (!found.topology || !found.topology->subtopologies) {
    return tool_failure("java.lang.IllegalStateException", "Topology information is missing");
  }
  return std::move(found);
}

bool print_streams_topology(const StreamsDescription& group) {
  constexpr int8_t fetch_failed = 2;
  if (group.topology_description) {
    fmt::print("{}\n", topology_text(*group.topology_description));
  } else if (group.topology_description_status == fetch_failed) {
    print_group_error(
        fmt::format("The broker failed to fetch the topology description for streams group '{}'. "
                    "See the broker logs for details.",
                    group.group_id));
  } else {
    print_group_error(
        fmt::format("No topology description is stored for streams group '{}'.", group.group_id));
  }
  return group.topology_description.has_value();
}

ToolResult<> print_streams_group(AdminClient& client, const StreamsDescription& group,
                                 const Options& options) {
  const bool verbose = options.has("verbose");
  if (group.group_state == "Dead") {
    print_group_error(fmt::format("Streams group '{}' does not exist.", group.group_id));
  } else if (group.members.empty()) {
    fmt::print(stderr, "\nStreams group '{}' has no active members.\n", group.group_id);
  }
  if (options.has("state")) {
    return print_streams_state(client, group, verbose);
  }
  if (!options.has("members")) {
    return print_streams_lag(client, group, verbose);
  }
  if (!group.members.empty()) {
    print_streams_members(group, verbose);
  }
  return {};
}

}  // namespace kafka
