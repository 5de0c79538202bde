#include "broker/tools/groups/reset.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "broker/client/admin/offsets.h"
#include "broker/client/admin/topic_admin.h"
#include "broker/client/common/console.h"
#include "broker/client/common/given_file.h"
#include "broker/client/common/text.h"
#include "broker/client/common/time_text.h"
#include "broker/tools/groups/csv.h"

namespace kafka {

namespace {

constexpr std::string_view logger = "org.apache.kafka.tools.OffsetsUtils";

using Partitions = std::vector<TopicPartition>;

struct Bounds {
  std::map<TopicPartition, int64_t> earliest;
  std::map<TopicPartition, int64_t> latest;
};

ToolResult<std::map<TopicPartition, int64_t>> offsets_at(AdminClient& client,
                                                         const Partitions& partitions,
                                                         int64_t timestamp) {
  auto found = list_offsets(client, partitions, timestamp);
  if (!found) {
    return std::unexpected(std::move(found.error()));
  }
  std::map<TopicPartition, int64_t> offsets;
  std::vector<std::string> missing;
  std::vector<std::string> leaderless;
  for (const auto& [partition, entry] : *found) {
    if (entry.error == ErrorCode::UnknownTopicOrPartition) {
      missing.push_back(kafka::to_string(partition));
    } else if (entry.error == ErrorCode::LeaderNotAvailable) {
      leaderless.push_back(kafka::to_string(partition));
    } else if (entry.error != ErrorCode::None) {
      return std::unexpected(server_error(static_cast<int16_t>(entry.error)));
    }
    offsets[partition] = entry.offset;
  }
  if (!missing.empty()) {
    return tool_failure(
        exception_of(ErrorCode::UnknownTopicOrPartition),
        fmt::format("The partitions \"{}\" do not exist", fmt::join(missing, ", ")));
  }
  if (!leaderless.empty()) {
    return tool_failure(
        exception_of(ErrorCode::LeaderNotAvailable),
        fmt::format("The partitions \"{}\" have no leader", fmt::join(leaderless, ",")));
  }
  return offsets;
}

ToolResult<Bounds> bounds_of(AdminClient& client, const Partitions& partitions) {
  auto earliest = TRY(offsets_at(client, partitions, earliest_offset));
  auto latest = TRY(offsets_at(client, partitions, latest_offset));
  return Bounds{std::move(earliest), std::move(latest)};
}

// Brings wanted offsets into what the logs hold.
ToolResult<NewOffsets> in_range(AdminClient& client, const NewOffsets& wanted) {
  Partitions partitions;
  for (const auto& [partition, offset] : wanted) {
    partitions.push_back(partition);
  }
  const auto bounds = TRY(bounds_of(client, partitions));
  NewOffsets offsets;
  for (const auto& [partition, offset] : wanted) {
    const int64_t low = bounds.earliest.at(partition);
    const int64_t high = bounds.latest.at(partition);
    if (offset > high || offset < low) {
      tool_log(Severity::Warning,
               fmt::format("New offset ({}) is {} offset for topic partition {}. Value will be set "
                           "to {}",
                           offset, offset > high ? "higher than latest" : "lower than earliest",
                           kafka::to_string(partition), offset > high ? high : low),
               logger);
    }
    offsets[partition] = std::clamp(offset, low, std::max(low, high));
  }
  return offsets;
}

ToolResult<NewOffsets> by_time(AdminClient& client, const Partitions& partitions,
                               int64_t timestamp) {
  auto found = offsets_at(client, partitions, timestamp);
  if (!found) {
    return found;
  }
  auto latest = TRY(offsets_at(client, partitions, latest_offset));
  for (auto& [partition, offset] : *found) {
    if (offset < 0) {
      fmt::print(
          "\nWarn: Partition {} from topic {} is empty. Falling back to latest known "
          "offset.\n",
          partition.partition, partition.topic);
      offset = latest.at(partition);
    }
  }
  return found;
}

ToolResult<NewOffsets> shifted(AdminClient& client, const std::string& group,
                               const Partitions& partitions, int64_t by) {
  const auto committed = TRY(committed_offsets(client, group));
  NewOffsets wanted;
  for (const TopicPartition& partition : partitions) {
    const auto found = committed.find(partition);
    if (found == committed.end()) {
      return tool_failure(
          usage_complaint,
          fmt::format("Cannot shift offset for partition {} since there is no current committed "
                      "offset",
                      kafka::to_string(partition)));
    }
    wanted[partition] = found->second.offset + by;
  }
  return in_range(client, wanted);
}

// Where the group is, and the end for partitions that it has no offset of.
ToolResult<NewOffsets> current(AdminClient& client, const std::string& group,
                               const Partitions& partitions) {
  const auto committed = TRY(committed_offsets(client, group));
  NewOffsets known;
  for (const auto& [partition, commit] : committed) {
    known[partition] = commit.offset;
  }
  return known_or_latest(client, partitions, known);
}

ToolResult<Partitions> partitions_to_reset(AdminClient& client, const std::string& group,
                                           const Options& options) {
  if (!options.has("all-topics")) {
    return named_partitions(client, options.all("topic"));
  }
  const auto committed = committed_offsets(client, group);
  if (!committed) {
    return std::unexpected(committed.error());
  }
  Partitions partitions;
  for (const auto& [partition, offset] : *committed) {
    partitions.push_back(partition);
  }
  return partitions;
}

}  // namespace

ToolResult<Partitions> named_partitions(AdminClient& client,
                                        const std::vector<std::string>& arguments) {
  Partitions partitions;
  std::vector<std::string> whole_topics;
  for (const std::string& argument : arguments) {
    const size_t colon = argument.find(':');
    if (colon == std::string::npos) {
      whole_topics.push_back(argument);
      continue;
    }
    for (const std::string& text : split(argument.substr(colon + 1), ',')) {
      const auto number = parse_number(trim(text), 0, INT32_MAX);
      if (!number) {
        return tool_failure(
            usage_complaint,
            fmt::format("Invalid partition '{}' specified in topic arg '{}''", text, argument));
      }
      partitions.push_back({argument.substr(0, colon), static_cast<int32_t>(*number)});
    }
  }
  if (!whole_topics.empty()) {
    auto topics = TRY(describe_topics(client, whole_topics));
    if (topics.size() < whole_topics.size()) {
      return std::unexpected(
          server_error(static_cast<int16_t>(ErrorCode::UnknownTopicOrPartition)));
    }
    for (const TopicDescription& topic : topics) {
      for (const auto& partition : topic.partitions) {
        partitions.push_back({topic.name.value_or(""), partition.partition_index});
      }
    }
  }
  return partitions;
}

ToolResult<std::map<std::string, NewOffsets>> read_offsets_file(
    const std::string& path, const std::vector<std::string>& groups) {
  const UserText file = TRY(read_given_file(
      path, {"java.lang.RuntimeException", "java.io.IOException: Unable to read file " + path, {}}));
  std::map<std::string, NewOffsets> all;
  for (const std::string& line : split(file.text, '\n')) {
    std::vector<std::string> cells = spreadsheet_cells(trim(line));
    if (cells.empty()) {
      continue;
    }
    if (cells.size() == 3 && groups.size() == 1) {
      cells.insert(cells.begin(), groups.front());
    }
    const auto partition =
        cells.size() == 4 ? parse_number(trim(cells[2]), 0, INT32_MAX) : std::nullopt;
    const auto offset =
        cells.size() == 4 ? parse_number(trim(cells[3]), 0, INT64_MAX) : std::nullopt;
    if (!partition || !offset) {
      return tool_failure(
          illegal_argument,
          fmt::format("{}: \"{}\" is not [group,]topic,partition,offset", path, trim(line)));
    }
    all[cells[0]][{cells[1], static_cast<int32_t>(*partition)}] = *offset;
  }
  return all;
}

ToolResult<NewOffsets> known_or_latest(AdminClient& client, const Partitions& partitions,
                                       const NewOffsets& known) {
  auto offsets = TRY(offsets_at(client, partitions, latest_offset));
  for (auto& [partition, offset] : offsets) {
    if (const auto found = known.find(partition); found != known.end()) {
      offset = found->second;
    }
  }
  return offsets;
}

ToolResult<NewOffsets> plan_reset(AdminClient& client, const std::string& group,
                                  const Options& options, int64_t now_ms) {
  if (const auto path = options.text("from-file")) {
    auto all = TRY(read_offsets_file(*path, options.all("group")));
    return in_range(client, all[group]);
  }
  const auto partitions = TRY(partitions_to_reset(client, group, options));
  return plan_reset_of(client, group, partitions, options, now_ms);
}

ToolResult<NewOffsets> plan_reset_of(AdminClient& client, const std::string& group,
                                     const Partitions& partitions, const Options& options,
                                     int64_t now_ms) {
  if (options.has("to-earliest")) {
    return offsets_at(client, partitions, earliest_offset);
  }
  if (options.has("to-latest")) {
    return offsets_at(client, partitions, latest_offset);
  }
  if (options.has("to-current")) {
    return current(client, group, partitions);
  }
  if (const auto by = options.number("shift-by")) {
    return shifted(client, group, partitions, *by);
  }
  if (const auto offset = options.number("to-offset")) {
    NewOffsets wanted;
    for (const TopicPartition& partition : partitions) {
      wanted[partition] = *offset;
    }
    return in_range(client, wanted);
  }
  auto time = options.has("to-datetime") ? parse_date_time(options.text_or("to-datetime", ""))
                                         : parse_duration(options.text_or("by-duration", ""));
  if (!time) {
    const bool wrapped = options.has("to-datetime");  // in a RuntimeException, where it is Java
    return tool_failure("java.lang.RuntimeException",
                        wrapped ? time.error().to_string() : time.error().message);
  }
  return by_time(client, partitions, options.has("to-datetime") ? *time : now_ms - *time);
}

}  // namespace kafka
