// Finds out why a group has refused a client, by comparing the client with the group's members.
#include <algorithm>
#include <ranges>

#include "labs/grader/diagnoses/failures.h"
#include "protocol/api/11_join_group.h"

namespace kraftlab::diagnoses {
namespace {

// Returns the type of group that a request is meant for. Classic consumers and those of the
// consumer protocol can be members of one group.
std::string group_type_of(const Traffic& traffic, const Fact& fact) {
  const auto join = request_in<kafka::JoinGroupRequest>(traffic.exchange(fact));
  if (join && join->protocol_type != "consumer") {
    return "group of the protocol type " + in_backticks(join->protocol_type);
  }
  return traffic.api(fact) == kafka::ApiKey::ShareGroupHeartbeat     ? "share group"
         : traffic.api(fact) == kafka::ApiKey::StreamsGroupHeartbeat ? "streams group"
                                                                     : "consumer group";
}

// Returns the group's last successful join before the failure, or null. That join gave the group
// its type.
const Join* join_before(const Traffic& traffic, const Failure& failure) {
  const std::string& group = failure.status.group;
  for (const Join& join : all_at(traffic.joins, group) | std::views::reverse) {
    if (join.frame < failure.last().frame) {
      return join.arrived_us > all_at(traffic.deleted_groups_us, group) ? &join : nullptr;
    }
  }
  return nullptr;
}

void explain_assignors(const Traffic& traffic, const Failure& failure,
                       const kafka::JoinGroupRequest& request, Diagnosis& one) {
  std::vector<std::string> offered;
  for (const auto& protocol : request.protocols) {
    offered.push_back(protocol.name);
  }
  const Members& members = all_at(traffic.groups, one.group);
  const auto other = std::ranges::find_if(members, [&](const auto& entry) {
    const Member& member = entry.second;
    return !member.assignor.empty() && (!member.left || member.left->frame > failure.last().frame);
  });
  if (other == members.end()) {
    one.text += sentence(" It offered {}.", list_of(offered));
    return;
  }
  const Member& member = other->second;
  one.saying(
         "All members of a group must have an assignor in common, and this client has none in "
         "common with the others. It offered {}. Client {} uses {}.",
         list_of(offered), in_backticks(member.join.client_id), in_backticks(member.assignor))
      .with(member.assignor == "RoundRobinAssigner" || member.assignor == "stream"
                ? Remedy::OwnGroup
                : Remedy::SameAssignor);
}

}  // namespace

void explain_group_refusal(const Traffic& traffic, const Failure& failure, Diagnosis& one) {
  using enum kafka::ErrorCode;
  const kafka::ErrorCode error = failure.status.error;
  const auto request = request_in<kafka::JoinGroupRequest>(traffic.exchange(failure.last()));
  const Join* earlier = join_before(traffic, failure);
  const std::string wanted = group_type_of(traffic, failure.last());
  if ((error == GroupIdNotFound || error == InconsistentGroupProtocol) && earlier != nullptr &&
      group_type_of(traffic, *earlier) != wanted) {
    one.note = "groups.md";
    one.saying(
        "The ID belongs to a {}, which client {} has joined, and this client needs a {}. An ID "
        "names one group of one type, so choose another group ID.",
        group_type_of(traffic, *earlier), in_backticks(earlier->client_id), wanted);
  } else if (error == GroupIdNotFound && failure.status.message.ends_with(" not found.")) {
    one.text = "The group no longer exists. A member that joins again creates it anew.";
  } else if (request && error == InvalidSessionTimeout) {
    one.text += sentence(" It asked for {} ms.", exactly(request->session_timeout_ms));
    one.remedy = Remedy::SessionTimeout;
  } else if (request && error == InconsistentGroupProtocol) {
    explain_assignors(traffic, failure, *request, one);
  }
}

}  // namespace kraftlab::diagnoses
