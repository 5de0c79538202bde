#include "labs/console/cluster/groups.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>

#include "broker/client/coordinator_channel.h"
#include "labs/console/cluster/group_members.h"
#include "labs/console/cluster/records.h"
#include "labs/console/cluster/topics.h"
#include "protocol/api/08_offset_commit.h"
#include "protocol/api/09_offset_fetch.h"
#include "protocol/api/10_find_coordinator.h"
#include "protocol/api/90_describe_share_group_offsets.h"
#include "protocol/api/91_alter_share_group_offsets.h"

namespace kraftlab::console {
namespace {

// The last versions that name topics as a person does.
constexpr int16_t offset_fetch_by_name = 9;
constexpr int16_t offset_commit_by_name = 9;

using Committed = std::map<std::string, Offsets>;  // by group

HostPort coordinator_of(KafkaCalls& client, const std::string& group) {
  const kafka::FindCoordinatorRequest request{.coordinator_key = group};
  const HostPort broker = client.any();
  const auto reply =
      client.ask<kafka::FindCoordinatorResponse>(broker, request, kafka::find_one_coordinator);
  check(reply.message.error_code, "group " + group, reply.message.error_message);
  return HostPort{reply.message.host, reply.message.port};
}

std::vector<ListedGroup> groups_at(KafkaCalls& client, HostPort broker) {
  const kafka::ListGroupsRequest request;
  auto reply = client.ask<kafka::ListGroupsResponse>(broker, request);
  check(reply.message.error_code, "groups");
  return std::move(reply.message.groups);
}

Committed committed_at(KafkaCalls& client, HostPort coordinator,
                       const std::vector<ListedGroup>& groups) {
  Committed committed;
  kafka::OffsetFetchRequest request;
  for (const ListedGroup& group : groups) {
    auto& wanted = request.groups.emplace_back();
    wanted.group_id = group.group_id;
    wanted.topics = std::nullopt;  // all
  }
  if (groups.empty()) {
    return committed;
  }
  const auto reply =
      client.ask<kafka::OffsetFetchResponse>(coordinator, request, offset_fetch_by_name);
  for (const auto& group : reply.message.groups) {
    for (const auto& topic : group.topics) {
      for (const auto& partition : topic.partitions) {
        if (partition.error_code == 0 && partition.committed_offset >= 0) {
          committed[group.group_id][{topic.name, partition.partition_index}] =
              partition.committed_offset;
        }
      }
    }
  }
  return committed;
}

// A share group commits nothing. It has start offsets, and the broker computes its lag: records
// after the start offset may be done already.
struct ShareProgress {
  Offsets starts;
  Offsets lags;
  int64_t lag = 0;

  bool has_lag() const { return !lags.empty() && lags.size() == starts.size(); }
};

ShareProgress share_progress_at(KafkaCalls& client, HostPort coordinator, const std::string& id) {
  kafka::DescribeShareGroupOffsetsRequest request;
  request.groups.push_back({id, std::nullopt});
  const auto reply = client.ask<kafka::DescribeShareGroupOffsetsResponse>(coordinator, request);
  const auto& group = reply.message.groups.at(0);
  check(group.error_code, "group " + id, group.error_message);
  ShareProgress progress;
  for (const auto& topic : group.topics) {
    for (const auto& one : topic.partitions) {
      const std::pair partition(topic.topic_name, one.partition_index);
      progress.starts[partition] = one.error_code == 0 ? one.start_offset : -1;
      if (one.error_code == 0 && one.lag >= 0) {
        progress.lags[partition] = one.lag;
        progress.lag += one.lag;
      }
    }
  }
  return progress;
}

std::vector<std::string> topics_in(const Offsets& offsets) {
  std::vector<std::string> topics;
  for (const auto& [partition, offset] : offsets) {
    if (topics.empty() || topics.back() != partition.first) {
      topics.push_back(partition.first);
    }
  }
  return topics;
}

// How old the first record is that the group has not read.
json lag_ms_of(KafkaCalls& client, const kafka::MetadataResponse& metadata,
               const std::string& topic, int32_t partition, int64_t offset) {
  const auto timestamp = timestamp_at(client, metadata, topic, partition, offset);
  const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
                       std::chrono::system_clock::now().time_since_epoch())
                       .count();
  return timestamp ? json(std::max<int64_t>(0, now - *timestamp)) : json();
}

json describe_offsets(KafkaCalls& client, Offsets committed, const Offsets& known_lags,
                      const Members& members) {
  constexpr int aged_max = 100;  // partitions whose age is looked up: one request each
  for (const auto& [partition, owner] : members.owners) {
    committed.try_emplace(partition, -1);
  }
  json described = json::array();
  if (committed.empty()) {
    return described;
  }
  const auto metadata = client.metadata(topics_in(committed));
  const Offsets ends = offsets_of(client, metadata, at_log_end);
  int aged = 0;
  for (const auto& [partition, offset] : committed) {
    const auto end = ends.find(partition);
    const auto owner = members.owners.find(partition);
    json each = {{"topic", partition.first}, {"partition", partition.second}};
    each["committed"] = offset < 0 ? json() : json(offset);
    each["end"] = end == ends.end() ? json() : json(end->second);
    each["member"] = owner == members.owners.end() ? json() : json(owner->second);
    each["lag"] = nullptr;
    each["lag_ms"] = nullptr;
    if (offset >= 0 && end != ends.end()) {
      const int64_t lag = known_lags.contains(partition)
                              ? known_lags.at(partition)
                              : std::max<int64_t>(0, end->second - offset);
      each["lag"] = lag;
      each["lag_ms"] = lag == 0 ? json(0) : json();
      if (lag > 0 && ++aged <= aged_max) {
        each["lag_ms"] = lag_ms_of(client, metadata, partition.first, partition.second, offset);
      }
    }
    described.push_back(std::move(each));
  }
  return described;
}

// Null if a partition has no leader, or if 0 would hide records that have no committed offset.
json known_lag(const Offsets& committed, const Offsets& ends) {
  const int64_t lag = lag_of(committed, ends);
  for (const std::string& topic : topics_in(committed)) {
    for (auto end = ends.lower_bound({topic, 0}); end != ends.end() && end->first.first == topic;
         ++end) {
      if (end->second > 0 && !committed.contains(end->first) && lag == 0) {
        return nullptr;
      }
    }
  }
  const auto has_end = [&](const auto& offset) { return ends.contains(offset.first); };
  return std::ranges::all_of(committed, has_end) ? json(lag) : json();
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

int64_t lag_of(const Offsets& committed, const Offsets& ends) {
  int64_t lag = 0;
  for (const auto& [partition, offset] : committed) {
    const auto end = ends.find(partition);
    lag += end == ends.end() ? 0 : std::max<int64_t>(0, end->second - offset);
  }
  return lag;
}

std::map<std::string, GroupProgress> progress_at(KafkaCalls& client, const HostPort& coordinator) {
  std::map<std::string, GroupProgress> progress;
  auto groups = groups_at(client, coordinator);
  const auto is_share = [](const ListedGroup& group) { return group.group_type == "share"; };
  for (const ListedGroup& group : groups) {
    if (is_share(group)) {
      ShareProgress share = share_progress_at(client, coordinator, group.group_id);
      const bool is_whole = share.has_lag();
      std::erase_if(share.starts, [](const auto& start) { return start.second < 0; });
      if (is_whole) {
        progress[group.group_id] = {std::move(share.starts), share.lag};
      }
    }
  }
  std::erase_if(groups, is_share);
  for (auto& [id, offsets] : committed_at(client, coordinator, groups)) {
    progress[id].offsets = std::move(offsets);
  }
  return progress;
}

json list_groups(KafkaCalls& client) {
  const auto metadata = client.metadata();
  const Offsets ends = offsets_of(client, metadata, at_log_end);
  std::map<std::string, json> described;  // by id
  for (const auto& broker : metadata.brokers) {
    const HostPort address = address_of(metadata, broker.node_id);
    const auto groups = groups_at(client, address);
    const Committed committed = committed_at(client, address, groups);
    for (const ListedGroup& group : groups) {
      const auto offsets = committed.find(group.group_id);
      described[group.group_id] = {
          {"id", group.group_id},
          {"state", group.group_state},
          {"protocol", group.group_type.empty() ? group.protocol_type : group.group_type},
          {"members", nullptr},
          {"lag", offsets == committed.end() ? json() : known_lag(offsets->second, ends)}};
      if (group.group_type == "share") {
        const ShareProgress progress = share_progress_at(client, address, group.group_id);
        described[group.group_id]["lag"] = progress.has_lag() ? json(progress.lag) : json();
      }
    }
    const MembersOfGroups all = members_at(client, address, groups);
    for (const auto& [id, members] : all) {
      described[id]["members"] = members.error == 0 ? json(members.described.size()) : json();
    }
  }
  json answer = {{"groups", json::array()}};
  for (auto& [id, group] : described) {
    answer["groups"].push_back(std::move(group));
  }
  return answer;
}

json describe_group(KafkaCalls& client, const std::string& id) {
  const HostPort coordinator = coordinator_of(client, id);
  auto groups = groups_at(client, coordinator);
  std::erase_if(groups, [&](const ListedGroup& group) { return group.group_id != id; });
  if (groups.empty()) {
    throw Refusal(404, fmt::format("there is no group {}", id));
  }
  MembersOfGroups all = members_at(client, coordinator, groups);
  const Members& members = all[id];
  check(members.error, "group " + id);
  ShareProgress progress;
  if (groups[0].group_type == "share") {
    progress = share_progress_at(client, coordinator, id);
  } else {
    Committed committed = committed_at(client, coordinator, groups);
    progress.starts = std::move(committed[id]);
  }
  json answer = {{"id", id},
                 {"state", groups[0].group_state},
                 {"type", type_of(groups[0])},
                 {"generation", members.generation},
                 {"protocol", members.protocol},
                 {"leader", nullptr},
                 {"members", members.described}};
  answer["offsets"] = describe_offsets(client, std::move(progress.starts), progress.lags, members);
  return answer;
}

void require_inactive(const std::string& id, const std::string& state) {
  if (!state.empty() && state != "Empty" && state != "Dead") {
    throw Refusal(409, fmt::format("group {} has active members, so its offsets cannot be reset", id),
                  "stop its consumers, and wait until the group's state is Empty");
  }
}

json set_offsets(KafkaCalls& client, const std::string& id, const json& wanted) {
  const Offsets offsets = offsets_in(wanted);
  const HostPort coordinator = coordinator_of(client, id);
  const auto groups = groups_at(client, coordinator);
  const auto listed = std::ranges::find(groups, id, &ListedGroup::group_id);
  if (listed != groups.end()) {
    require_inactive(id, listed->group_state);
  }
  if (listed != groups.end() && listed->group_type == "share") {
    set_start_offsets(client, coordinator, id, offsets);
  } else {
    commit_offsets(client, coordinator, id, offsets);
  }
  return json::object();
}

json groups_reading(KafkaCalls& client, const kafka::MetadataResponse& metadata,
                    const std::string& topic) {
  json readers = json::array();
  for (const auto& broker : metadata.brokers) {
    const HostPort address = address_of(metadata, broker.node_id);
    const auto groups = groups_at(client, address);
    const Committed committed = committed_at(client, address, groups);
    for (const auto& [id, offsets] : committed) {
      json of_topic = json::object();
      for (const auto& [partition, offset] : offsets) {
        if (partition.first == topic) {
          of_topic[std::to_string(partition.second)] = offset;
        }
      }
      if (!of_topic.empty()) {
        readers.push_back({{"id", id}, {"offsets", std::move(of_topic)}});
      }
    }
  }
  return readers;
}

}  // namespace kraftlab::console
