#include "labs/console/cluster/group_reset.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "labs/console/cluster/group_lag.h"
#include "labs/console/cluster/group_members.h"
#include "labs/console/cluster/groups.h"
#include "labs/console/cluster/topics.h"
#include "protocol/api/08_offset_commit.h"
#include "protocol/api/91_alter_share_group_offsets.h"

namespace kraftlab::console {
namespace {

using Partition = Offsets::key_type;

constexpr int16_t offset_commit_by_name = 9;  // later versions know a topic by its id

OffsetQuery target_in(const Request& request) {
  const std::string_view to = request.parameter("to");
  if (to == "earliest" || to == "latest") {
    return to == "earliest" ? at_log_start : at_log_end;
  }
  if (to != "time" || !request.query.contains("at_ms")) {
    throw Refusal(400, "'to' has to be earliest, latest or time, and time needs at_ms",
                  "for example: ?to=time&at_ms=1700000000000");
  }
  return {.timestamp = number_in(request, "at_ms", 0, 0, INT64_MAX)};
}

std::set<Partition> partitions_in(const kafka::MetadataResponse& metadata) {
  std::set<Partition> partitions;
  for (const auto& topic : metadata.topics) {
    const std::string name = topic.name.value_or("");
    check(topic.error_code, "topic " + name);
    for (const auto& partition : topic.partitions) {
      partitions.emplace(name, partition.partition_index);
    }
  }
  return partitions;
}

// Throws a Refusal if a group in this state has members. Old brokers report an empty state.
void require_inactive(const std::string& id, const std::string& state) {
  if (!state.empty() && state != "Empty" && state != "Dead") {
    throw Refusal(409,
                  fmt::format("group {} has active members, so its offsets cannot be reset", id),
                  "stop its consumers, and wait until the group's state is Empty");
  }
}

// The body is one offset, or has a list of them as "offsets".
Offsets offsets_in(const json& body) {
  const json listed = body.value("offsets", json::array({body}));
  if (!listed.is_array() || listed.empty()) {
    throw Refusal(400, "'offsets' has to be a list with at least one offset");
  }
  Offsets offsets;
  for (const json& wanted : listed) {
    const bool is_whole = wanted.contains("topic") && wanted["topic"].is_string() &&
                          wanted.contains("partition") && wanted["partition"].is_number_integer() &&
                          wanted.contains("offset") && wanted["offset"].is_number_integer();
    if (!is_whole) {
      throw Refusal(400, "to set an offset takes a topic, a partition and an offset");
    }
    const auto partition = static_cast<int32_t>(number_field(wanted, "partition", 0, INT32_MAX));
    offsets[{wanted["topic"], partition}] = number_field(wanted, "offset", INT64_MIN, INT64_MAX);
  }
  return offsets;
}

// kafka-consumer-groups.sh raises an offset to the log's start, too. It lowers one to the log's end,
// but that would let a typing error skip all records.
Offsets within_logs(KafkaCalls& client, Offsets offsets) {
  const auto metadata = client.metadata(topics_in(offsets));
  const Offsets starts = offsets_of(client, metadata, at_log_start);
  const Offsets ends = offsets_of(client, metadata, at_log_end);
  for (auto& [partition, offset] : offsets) {
    leader_of(metadata, partition.first, partition.second);  // a Refusal if it does not exist
    const int64_t start = required_offset(starts, partition);
    const int64_t end = required_offset(ends, partition);
    if (offset < 0 || offset > end) {
      throw Refusal(400,
                    fmt::format("offset {} is outside of {}-{}, whose end offset is {}", offset,
                                partition.first, partition.second, end),
                    fmt::format("nothing was changed: give an offset from {} to {}", start, end));
    }
    offset = std::max(offset, start);
  }
  return offsets;
}

void check_partitions(const std::string& id, const std::string& topic, const auto& partitions) {
  for (const auto& partition : partitions) {
    check(partition.error_code,
          fmt::format("offset of group {} in {}-{}", id, topic, partition.partition_index));
  }
}

void set_start_offsets(KafkaCalls& client, HostPort coordinator, const std::string& id,
                       const Offsets& offsets) {
  kafka::AlterShareGroupOffsetsRequest request{.group_id = id};
  for (const auto& [partition, offset] : offsets) {
    if (request.topics.empty() || request.topics.back().topic_name != partition.first) {
      request.topics.emplace_back().topic_name = partition.first;
    }
    request.topics.back().partitions.push_back({partition.second, offset});
  }
  const auto reply = client.ask<kafka::AlterShareGroupOffsetsResponse>(coordinator, request);
  check(reply.message.error_code, "group " + id, reply.message.error_message);
  for (const auto& topic : reply.message.responses) {
    check_partitions(id, topic.topic_name, topic.partitions);
  }
}

void commit_offsets(KafkaCalls& client, const HostPort& coordinator, const std::string& id,
                    const Offsets& offsets) {
  kafka::OffsetCommitRequest request{.group_id = id};
  for (const auto& [partition, offset] : offsets) {
    if (request.topics.empty() || request.topics.back().name != partition.first) {
      request.topics.emplace_back().name = partition.first;
    }
    request.topics.back().partitions.push_back(
        {.partition_index = partition.second, .committed_offset = offset});
  }
  const auto reply =
      client.ask<kafka::OffsetCommitResponse>(coordinator, request, offset_commit_by_name);
  for (const auto& topic : reply.message.topics) {
    check_partitions(id, topic.name, topic.partitions);
  }
}

}  // namespace

json plan_reset(KafkaCalls& client, const std::string& id, const Request& request) {
  const OffsetQuery target = target_in(request);
  const json group = describe_group(client, id);
  require_inactive(id, group.at("state"));
  const std::string only_topic(request.parameter("topic"));
  std::map<Partition, json> committed;
  std::set<std::string> topics;
  for (const json& each : group.at("offsets")) {
    committed[{each.at("topic"), each.at("partition")}] = each.at("committed");
    topics.insert(each.at("topic").get<std::string>());
  }
  if (!only_topic.empty()) {
    topics = {only_topic};
  }
  if (topics.empty()) {
    throw Refusal(409, fmt::format("group {} has no offsets to reset", id),
                  "name a topic: ?topic=NAME");
  }
  const auto metadata = client.metadata(std::vector(topics.begin(), topics.end()));
  const Offsets targets = offsets_of(client, metadata, target);
  const Offsets ends = offsets_of(client, metadata, at_log_end);
  json plan = {{"offsets", json::array()}, {"omitted", json::array()}};
  for (const Partition& partition : partitions_in(metadata)) {
    json each = {{"topic", partition.first}, {"partition", partition.second}};
    if (only_topic.empty() && !committed.contains(partition)) {
      plan["omitted"].push_back(std::move(each));
      continue;
    }
    // A partition without a record at or after the time reports -1.
    const int64_t found = required_offset(targets, partition);
    each["offset"] = found < 0 ? required_offset(ends, partition) : found;
    each["committed"] = committed[partition];
    plan["offsets"].push_back(std::move(each));
  }
  return plan;
}

json set_offsets(KafkaCalls& client, const std::string& id, const json& wanted) {
  const Offsets asked = offsets_in(wanted);
  const HostPort coordinator = coordinator_of(client, id);
  const auto groups = groups_at(client, coordinator);
  const auto listed = std::ranges::find(groups, id, &ListedGroup::group_id);
  if (listed != groups.end()) {
    require_inactive(id, listed->group_state);
  }
  const Offsets offsets = within_logs(client, asked);
  if (listed != groups.end() && listed->group_type == "share") {
    set_start_offsets(client, coordinator, id, offsets);
  } else {
    commit_offsets(client, coordinator, id, offsets);
  }
  json stored = json::array();
  for (const auto& [partition, offset] : offsets) {
    stored.push_back(
        {{"topic", partition.first}, {"partition", partition.second}, {"offset", offset}});
  }
  return {{"offsets", std::move(stored)}};
}

}  // namespace kraftlab::console
