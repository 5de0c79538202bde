#include "labs/grader/model/clients/member_view.h"

#include <algorithm>
#include <variant>

#include "protocol/api/11_join_group.h"
#include "protocol/api/12_heartbeat.h"
#include "protocol/api/13_leave_group.h"
#include "protocol/api/14_sync_group.h"
#include "protocol/api/42_delete_groups.h"
#include "protocol/api/68_consumer_group_heartbeat.h"
#include "protocol/api/76_share_group_heartbeat.h"
#include "protocol/consumer_protocol.h"

namespace kraftlab {
namespace {

using Groups = std::map<std::string, Members>;

// The time at which the reading of each group's history ends.
struct Cutoffs {
  const std::map<std::string, int64_t>& until_us;

  bool include(const std::string& group, int64_t time_us) const {
    const auto found = until_us.find(group);
    return found == until_us.end() || time_us < found->second;
  }
  template <class Request>
  std::optional<Request> request(const Exchange& exchange, const Fact& fact) const {
    auto decoded = request_in<Request>(exchange);
    return decoded && include(decoded->group_id, fact.arrived_us) ? decoded : std::nullopt;
  }
};

bool has_member(const Groups& groups, const std::string& group, const std::string& id) {
  return groups.contains(group) && groups.at(group).contains(id);
}

bool is_error(const Fact& fact, kafka::ErrorCode code) {
  return fact.error == static_cast<int16_t>(code);
}

void assign(Member& member, const Fact& fact, const auto& topics, const auto& name_of) {
  member.assignment.clear();
  for (const auto& topic : topics) {
    for (const int32_t partition : topic.partitions) {
      member.assignment.emplace(name_of(topic), partition);
    }
  }
  member.partitions = std::ssize(member.assignment);
  member.assigned_us = fact.handled_us;
}

// `fact` is a request of that member. Before version 4, a first JoinGroup has no member id.
Member& member_of(Groups& groups, const Fact& fact, const std::string& group,
                  const std::string& id) {
  Member& member = groups[group][id.empty() ? std::to_string(fact.connection) : id];
  member.heard = fact.frame > member.heard.frame ? fact : member.heard;
  if (fact.frame > member.last_known.frame &&
      (!member.evicted || fact.frame < member.evicted->frame)) {
    member.last_known = fact;
  }
  return member;
}

// Every version of a subscription begins with the fields of version 0. kafka-go sends only those,
// but calls them version 1, so this decodes every subscription as version 0.
std::optional<std::vector<std::string>> subscribed_topics(kafka::Bytes metadata) {
  std::fill_n(metadata.begin(), std::min(metadata.size(), sizeof(int16_t)), 0);
  auto subscription = kafka::decode_subscription(metadata);
  return subscription ? std::optional(std::move(subscription->topics)) : std::nullopt;
}

void subscribe(Member& member, const std::optional<std::vector<std::string>>& named) {
  const std::vector<std::string> topics = named.value_or(member.topics);
  member.has_subscription = member.has_subscription || named;
  if (!topics.empty() && std::ranges::any_of(member.topics, [&](auto& one) {
        return std::ranges::count(topics, one) == 0;
      })) {
    member.replaced_topics = member.topics;
  }
  member.topics = topics;
}

// A removed member may never ask again, but the coordinator or the next generation shows its removal.
void read_expirations(const Model& model, const Cutoffs& cutoffs, Groups& groups) {
  for (auto& [group, members] : groups) {
    const Join& rebalance = latest_rebalance(members);
    for (auto& [id, member] : members) {
      const bool is_left_out = member.is_classic() && !member.is_static && member.join.error == 0 &&
                               member.join.generation < rebalance.generation &&
                               member.heard.frame < rebalance.frame;
      member.removed_us = member.evicted ? member.evicted->arrived_us
                          : is_left_out  ? rebalance.handled_us
                                         : 0;
    }
  }
  for (const Event& event : model.events) {
    const auto* state = std::get_if<kafka::evidence::GroupState>(&event.state);
    for (size_t i = 0; state != nullptr && i < state->causes.size(); ++i) {
      const auto& [what, id] = state->causes[i];
      if (what == "expired" && has_member(groups, state->group, id) &&
          cutoffs.include(state->group, event.time_us)) {
        Member& member = groups[state->group][id];
        member.removed_us =
            std::min(member.is_removed() ? member.removed_us : INT64_MAX, event.time_us);
      }
    }
  }
}

// Reads a heartbeat of the consumer protocol or of a share group.
void read_epoch_heartbeat(const Model& model, Groups& groups, const Fact& fact, const auto& request,
                          const auto& response) {
  if (!response || response->error_code != 0) {
    return;
  }
  Member& member =
      member_of(groups, fact, request.group_id, response->member_id.value_or(request.member_id));
  // Java clears its subscription when it leaves, which it does with a negative epoch.
  if (request.member_epoch >= 0) {
    subscribe(member, request.subscribed_topic_names);
    if constexpr (requires { request.subscribed_topic_regex; }) {
      member.pattern = request.subscribed_topic_regex.value_or(member.pattern);
    }
  }
  if (response->assignment) {
    assign(member, fact, response->assignment->topic_partitions,
           [&](auto& one) { return model.topic_named("", one.topic_id); });
  }
}

void read_member_request(const Model& model, const Cutoffs& cutoffs, Groups& groups,
                         const Exchange& exchange) {
  const Fact& fact = model.requests[exchange.frame - 1];
  if (const auto heartbeat = cutoffs.request<kafka::HeartbeatRequest>(exchange, fact)) {
    member_of(groups, fact, heartbeat->group_id, heartbeat->member_id);
  } else if (const auto sync = cutoffs.request<kafka::SyncGroupRequest>(exchange, fact)) {
    Member& member = member_of(groups, fact, sync->group_id, sync->member_id);
    const auto response = response_in<kafka::SyncGroupResponse>(exchange);
    if (response && response->error_code == 0) {
      const auto assigned = kafka::decode_assignment(response->assignment);
      assign(member, fact,
             assigned.value_or(kafka::ConsumerProtocolAssignment{}).assigned_partitions,
             [](auto& one) { return one.topic; });
      if (!member.is_consumer || (!assigned && !response->assignment.empty())) {
        member.partitions = -1;
      }
    }
  } else if (const auto leave = cutoffs.request<kafka::LeaveGroupRequest>(exchange, fact)) {
    for (const auto& one : leave->members) {
      member_of(groups, fact, leave->group_id, one.member_id).reason = one.reason.value_or("");
    }
  } else if (const auto request =
                 cutoffs.request<kafka::ConsumerGroupHeartbeatRequest>(exchange, fact)) {
    read_epoch_heartbeat(model, groups, fact, *request,
                         response_in<kafka::ConsumerGroupHeartbeatResponse>(exchange));
  }
}

}  // namespace

const Join& latest_rebalance(const Members& members) {
  return std::ranges::max_element(members, {}, [](auto& one) { return one.second.join.handled_us; })
      ->second.join;
}

std::map<std::string, Members> members_of(const Model& model,
                                          const std::map<std::string, int64_t>& until_us) {
  const Cutoffs cutoffs{until_us};
  Groups groups;
  for (const MemberFact& eviction : evictions_of(model)) {
    if (eviction.protocol <= GroupProtocol::Consumer &&
        !is_error(eviction, kafka::ErrorCode::FencedInstanceId) &&
        cutoffs.include(eviction.group, eviction.arrived_us)) {
      Member& member = groups[eviction.group][eviction.member];
      member.evicted = member.heard = eviction;
    }
  }
  for (const Join& join : joins_of(model)) {
    // A first join that still waits when its member leaves gets this error, and ends no rebalance.
    const bool is_abandoned = is_error(join, kafka::ErrorCode::UnknownMemberId) &&
                              !has_member(groups, join.group, join.member);
    if ((join.error > 0 && !is_abandoned) || join.protocol > GroupProtocol::Consumer ||
        !cutoffs.include(join.group, join.arrived_us)) {
      continue;
    }
    Member& member = member_of(groups, join, join.group, join.member);
    member.join = join;
    member.first_join_us = std::min(member.first_join_us, join.arrived_us);
    member.join.handled_us = is_abandoned ? 0 : join.handled_us;
    const auto request = request_in<kafka::JoinGroupRequest>(model.exchanges[join.frame - 1]);
    const auto response = response_in<kafka::JoinGroupResponse>(model.exchanges[join.frame - 1]);
    member.assignor = response ? response->protocol_name.value_or("") : "";
    member.is_static = request && request->group_instance_id;
    member.joins += join.error == 0 ? 1 : 0;
    member.is_consumer = !request || request->protocol_type == "consumer";
    if (request && member.is_consumer && !request->protocols.empty()) {
      subscribe(member, subscribed_topics(request->protocols[0].metadata));
    }
  }
  for (const Exchange& exchange : model.exchanges) {
    read_member_request(model, cutoffs, groups, exchange);
  }
  for (const Leave& leave : leaves_of(model)) {
    if (cutoffs.include(leave.group, leave.arrived_us)) {
      member_of(groups, leave, leave.group, leave.member).left = leave;
    }
  }
  read_expirations(model, cutoffs, groups);
  return groups;
}

std::map<std::string, Members> share_members_of(const Model& model) {
  Groups groups;
  for (const Join& join : joins_of(model)) {
    if (join.protocol == GroupProtocol::Share && join.error == 0) {
      member_of(groups, join, join.group, join.member).join = join;
    }
  }
  for (const Exchange& exchange : model.exchanges) {
    if (const auto request = request_in<kafka::ShareGroupHeartbeatRequest>(exchange)) {
      read_epoch_heartbeat(model, groups, model.requests[exchange.frame - 1], *request,
                           response_in<kafka::ShareGroupHeartbeatResponse>(exchange));
    }
  }
  return groups;
}

std::map<std::string, int64_t> group_deletions(const Model& model) {
  std::map<std::string, int64_t> times_us;
  for (const Event& event : model.events) {
    if (const auto* state = std::get_if<kafka::evidence::GroupState>(&event.state);
        state != nullptr && !state->exists) {
      times_us[state->group] = event.time_us;
    }
  }
  for (const AdminChange& change : model.changes) {
    const auto response =
        response_in<kafka::DeleteGroupsResponse>(model.exchanges[change.frame - 1])
            .value_or(kafka::DeleteGroupsResponse{});
    for (const auto& result : response.results) {
      int64_t& deleted_us = times_us[result.group_id];
      deleted_us = std::max(deleted_us, result.error_code == 0 ? change.handled_us : 0);
    }
  }
  times_us.erase("");
  return times_us;
}

}  // namespace kraftlab
