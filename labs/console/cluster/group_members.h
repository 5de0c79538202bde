// Finds groups and their members. Each type of group has a request that describes them.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "labs/console/cluster/groups.h"
#include "protocol/api/16_list_groups.h"

namespace kraftlab::console {

using ListedGroup = kafka::ListGroupsResponse::ListedGroup;
using Partitions = std::vector<std::pair<std::string, int32_t>>;

// Who a partition belongs to, and what the console says about a group's members.
struct Members {
  json described = json::array();
  std::map<std::pair<std::string, int32_t>, std::string> owners;
  json generation = nullptr;  // unknown: a classic group does not tell it
  std::string protocol;
  int16_t error = 0;  // why the coordinator did not describe them

  void add(json member, const std::string& id, const Partitions& partitions) {
    member["id"] = id;
    member["partitions"] = partitions;
    for (const auto& partition : partitions) {
      owners[partition] = id;
    }
    described.push_back(std::move(member));
  }
};

HostPort coordinator_of(KafkaCalls& client, const std::string& group);
std::vector<ListedGroup> groups_at(KafkaCalls& client, HostPort broker);

// By group. A group of an unknown type is left out.
using MembersOfGroups = std::map<std::string, Members>;
MembersOfGroups members_at(KafkaCalls& client, HostPort coordinator,
                           const std::vector<ListedGroup>& groups);

// Old brokers have only classic groups, and do not say so.
inline std::string type_of(const ListedGroup& group) {
  return group.group_type.empty() ? "classic" : group.group_type;
}

}  // namespace kraftlab::console
