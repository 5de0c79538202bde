#include "labs/console/cluster/group_members.h"

#include <algorithm>

#include "broker/client/coordinator_channel.h"
#include "protocol/api/10_find_coordinator.h"
#include "protocol/api/15_describe_groups.h"
#include "protocol/api/69_consumer_group_describe.h"
#include "protocol/api/77_share_group_describe.h"
#include "protocol/api/89_streams_group_describe.h"
#include "protocol/consumer_protocol.h"

namespace kraftlab::console {
namespace {

json json_of(const std::optional<std::string>& text) {
  return text ? json(*text) : json();
}

Members members_in(const kafka::DescribeGroupsResponse::DescribedGroup& group) {
  Members members;
  members.protocol = group.protocol_data;
  for (const auto& member : group.members) {
    Partitions partitions;
    if (const auto assigned = kafka::decode_assignment(member.member_assignment)) {
      for (const auto& topic : assigned->assigned_partitions) {
        for (const int32_t partition : topic.partitions) {
          partitions.emplace_back(topic.topic, partition);
        }
      }
    }
    json described = {{"client_id", member.client_id},
                      {"host", member.client_host},
                      {"instance_id", json_of(member.group_instance_id)}};
    members.add(std::move(described), member.member_id, partitions);
  }
  return members;
}

Partitions partitions_in(const auto& assignment) {
  Partitions partitions;
  for (const auto& topic : assignment.topic_partitions) {
    for (const int32_t partition : topic.partitions) {
      partitions.emplace_back(topic.topic_name, partition);
    }
  }
  return partitions;
}

Members members_in(const kafka::ConsumerGroupDescribeResponse::DescribedGroup& group) {
  Members members;
  members.protocol = group.assignor_name;
  members.generation = group.group_epoch;
  for (const auto& member : group.members) {
    const Partitions partitions = partitions_in(member.assignment);
    Partitions awaited = partitions_in(member.target_assignment);  // others still have these
    std::erase_if(awaited, [&](const auto& partition) {
      return std::ranges::count(partitions, partition) > 0;
    });
    json described = {{"client_id", member.client_id},
                      {"host", member.client_host},
                      {"instance_id", json_of(member.instance_id)},
                      {"epoch", member.member_epoch},
                      {"awaited", awaited}};
    members.add(std::move(described), member.member_id, partitions);
  }
  return members;
}

json with_epoch(const auto& member) {
  return {{"client_id", member.client_id},
          {"host", member.client_host},
          {"epoch", member.member_epoch}};
}

Members members_in(const kafka::ShareGroupDescribeResponse::DescribedGroup& group) {
  Members members;
  members.protocol = group.assignor_name;
  members.generation = group.group_epoch;
  for (const auto& member : group.members) {
    members.add(with_epoch(member), member.member_id, partitions_in(member.assignment));
  }
  return members;
}

using StreamsAnswer = kafka::StreamsGroupDescribeResponse;

std::vector<std::string> sources_of(const StreamsAnswer::DescribedGroup& group,
                                    const std::string& subtopology) {
  if (!group.topology || !group.topology->subtopologies) {
    return {};
  }
  std::vector<std::string> topics;
  for (const auto& one : *group.topology->subtopologies) {
    if (one.subtopology_id == subtopology) {
      topics = one.source_topics;
      std::ranges::transform(one.repartition_source_topics, std::back_inserter(topics),
                             &StreamsAnswer::TopicInfo::name);
    }
  }
  return topics;
}

// An active task reads the partition with its number in each source topic of its subtopology.
Members members_in(const StreamsAnswer::DescribedGroup& group) {
  Members members;
  members.generation = group.group_epoch;
  for (const auto& member : group.members) {
    Partitions partitions;
    for (const auto& tasks : member.assignment.active_tasks) {
      for (const std::string& topic : sources_of(group, tasks.subtopology_id)) {
        for (const int32_t partition : tasks.partitions) {
          partitions.emplace_back(topic, partition);
        }
      }
    }
    members.add(with_epoch(member), member.member_id, partitions);
  }
  return members;
}

template <class Request, class Response>
void add_members(KafkaCalls& client, HostPort coordinator, const std::vector<ListedGroup>& groups,
                 std::string_view type, MembersOfGroups& all) {
  std::vector<std::string> ids;
  for (const ListedGroup& group : groups) {
    if (type_of(group) == type) {
      ids.push_back(group.group_id);
    }
  }
  if (ids.empty()) {
    return;
  }
  const Request request{std::move(ids)};
  const auto reply = client.ask<Response>(coordinator, request);
  for (const auto& group : reply.message.groups) {
    all[group.group_id] = members_in(group);
    all[group.group_id].error = group.error_code;
  }
}

}  // namespace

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

MembersOfGroups members_at(KafkaCalls& client, HostPort coordinator,
                           const std::vector<ListedGroup>& groups) {
  MembersOfGroups all;
  add_members<kafka::DescribeGroupsRequest, kafka::DescribeGroupsResponse>(client, coordinator,
                                                                           groups, "classic", all);
  add_members<kafka::ConsumerGroupDescribeRequest, kafka::ConsumerGroupDescribeResponse>(
      client, coordinator, groups, "consumer", all);
  add_members<kafka::ShareGroupDescribeRequest, kafka::ShareGroupDescribeResponse>(
      client, coordinator, groups, "share", all);
  add_members<kafka::StreamsGroupDescribeRequest, kafka::StreamsGroupDescribeResponse>(
      client, coordinator, groups, "streams", all);
  return all;
}

}  // namespace kraftlab::console
