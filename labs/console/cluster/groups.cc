#include "labs/console/cluster/groups.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>

#include "labs/console/cluster/group_lag.h"
#include "labs/console/cluster/group_members.h"
#include "labs/console/cluster/records.h"
#include "labs/console/cluster/topics.h"
#include "protocol/api/09_offset_fetch.h"
#include "protocol/api/90_describe_share_group_offsets.h"

namespace kraftlab::console {
namespace {

// The last version that names topics as a person does.
constexpr int16_t offset_fetch_by_name = 9;

using Committed = std::map<std::string, Offsets>;  // by group

// A group whose offsets the coordinator does not return is left out, or is a Refusal if it is
// `required`.
Committed committed_at(KafkaCalls& client, HostPort coordinator,
                       const std::vector<ListedGroup>& groups, bool required = false) {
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
    if (required) {
      check(group.error_code, "offsets of group " + group.group_id);
    }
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

// How old the first record is that the group has not read.
json lag_ms_of(KafkaCalls& client, const kafka::MetadataResponse& metadata,
               const std::string& topic, int32_t partition, int64_t offset) {
  const auto timestamp = timestamp_at(client, metadata, topic, partition, offset);
  const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
                       std::chrono::system_clock::now().time_since_epoch())
                       .count();
  return timestamp ? json(std::max<int64_t>(0, now - *timestamp)) : json();
}

Offsets with_assigned(Offsets committed, const Members& members) {
  for (const auto& [partition, owner] : members.owners) {
    committed.try_emplace(partition, no_commit);
  }
  return committed;
}

// "offsets" has the partitions with a commit or a member, and "other_partitions" the remaining
// partitions of their topics.
void add_offsets(json& group, KafkaCalls& client, const ShareProgress& progress,
                 const Members& members) {
  constexpr int aged_max = 100;  // partitions whose age is looked up: one request each
  const Offsets own = with_assigned(progress.starts, members);
  group["offsets"] = json::array();
  group["other_partitions"] = json::array();
  if (own.empty()) {
    return;
  }
  const auto metadata = client.metadata(topics_in(own));
  const Offsets starts = offsets_of(client, metadata, at_log_start);
  const Offsets ends = offsets_of(client, metadata, at_log_end);
  int aged = 0;
  for (const auto& [partition, offset] : with_whole_topics(own, partition_counts_of(metadata))) {
    const auto end = ends.find(partition);
    const auto owner = members.owners.find(partition);
    json each = {{"topic", partition.first}, {"partition", partition.second}};
    each["committed"] = offset < 0 ? json() : json(offset);
    each["start"] = offset_or_null(starts, partition);
    each["end"] = offset_or_null(ends, partition);
    each["member"] = owner == members.owners.end() ? json() : json(owner->second);
    each["lag"] = nullptr;
    each["lag_ms"] = nullptr;
    if (offset >= 0 && end != ends.end() && offset <= end->second) {
      const int64_t lag =
          progress.lags.contains(partition) ? progress.lags.at(partition) : end->second - offset;
      each["lag"] = lag;
      each["lag_ms"] = lag == 0 ? json(0) : json();
      if (lag > 0 && ++aged <= aged_max) {
        each["lag_ms"] = lag_ms_of(client, metadata, partition.first, partition.second, offset);
      }
    }
    group[own.contains(partition) ? "offsets" : "other_partitions"].push_back(std::move(each));
  }
}

// The ends must be newer than the commits. A commit beyond its end then makes the consumer use its
// auto.offset.reset, like a missing commit.
void add_lag(json& group, Offsets committed, const Offsets& starts, const Offsets& ends) {
  for (auto& [partition, offset] : committed) {
    const auto end = ends.find(partition);
    offset = end != ends.end() && offset > end->second ? no_commit : offset;
  }
  const LagRange lag = lag_of(committed, starts, ends);
  group["lag"] = lag.is_exact() ? json(lag.min) : json();
  group["lag_min"] = lag.min;
  group["lag_max"] = lag.max ? json(*lag.max) : json();
}

}  // namespace

bool lacks_a_coordinator(const kafka::MetadataResponse& metadata) {
  return std::ranges::any_of(metadata.topics, [](const auto& topic) {
    return topic.name == "__consumer_offsets" &&
           std::ranges::any_of(topic.partitions,
                               [](const auto& each) { return each.leader_id < 0; });
  });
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
  std::map<std::string, json> described;  // by id
  Committed committed;
  for (const auto& broker : metadata.brokers) {
    const HostPort address = address_of(metadata, broker.node_id);
    const auto groups = groups_at(client, address);
    committed.merge(committed_at(client, address, groups));
    for (const ListedGroup& group : groups) {
      described[group.group_id] = {
          {"id", group.group_id},
          {"state", group.group_state},
          {"protocol", group.group_type.empty() ? group.protocol_type : group.group_type},
          {"members", nullptr},
          {"lag", nullptr}};
      if (group.group_type == "share") {
        const ShareProgress progress = share_progress_at(client, address, group.group_id);
        described[group.group_id]["lag"] = progress.has_lag() ? json(progress.lag) : json();
      }
    }
    const MembersOfGroups all = members_at(client, address, groups);
    for (const auto& [id, members] : all) {
      described[id]["members"] = members.error == 0 ? json(members.described.size()) : json();
      if (committed.contains(id)) {
        committed[id] = with_assigned(committed[id], members);
      }
    }
  }
  const Offsets starts = offsets_of(client, metadata, at_log_start);
  const Offsets ends = offsets_of(client, metadata, at_log_end);
  const PartitionCounts counts = partition_counts_of(metadata);
  for (const auto& [id, offsets] : committed) {
    add_lag(described[id], with_whole_topics(offsets, counts), starts, ends);
  }
  json answer = {{"groups", json::array()}, {"complete", !lacks_a_coordinator(metadata)}};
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
    Committed committed = committed_at(client, coordinator, groups, /*required=*/true);
    progress.starts = std::move(committed[id]);
  }
  json answer = {{"id", id},
                 {"state", groups[0].group_state},
                 {"type", type_of(groups[0])},
                 {"generation", members.generation},
                 {"protocol", members.protocol},
                 {"leader", nullptr},
                 {"members", members.described}};
  add_offsets(answer, client, progress, members);
  return answer;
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
