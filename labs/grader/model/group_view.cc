#include "labs/grader/model/group_view.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "protocol/api/11_join_group.h"
#include "protocol/api/12_heartbeat.h"
#include "protocol/api/13_leave_group.h"
#include "protocol/api/14_sync_group.h"
#include "protocol/api/68_consumer_group_heartbeat.h"
#include "protocol/api/76_share_group_heartbeat.h"
#include "protocol/api/88_streams_group_heartbeat.h"
#include "protocol/error.h"

namespace kraftlab {
namespace {

constexpr const char* session_timeout = "group.consumer.session.timeout.ms";

// The members of each group, and when each was last heard from: who dies does not say so.
class Present {
 public:
  explicit Present(int64_t session_timeout_us) : session_timeout_us_(session_timeout_us) {}

  void heard(const std::string& group, const std::string& member, int64_t time_us) {
    groups_[group][member] = time_us;
  }
  void gone(const std::string& group, const std::string& member) { groups_[group].erase(member); }
  size_t count(const std::string& group, int64_t time_us) {
    auto& members = groups_[group];
    std::erase_if(
        members, [&](const auto& member) { return time_us - member.second > session_timeout_us_; });
    return members.size();
  }

 private:
  int64_t session_timeout_us_;
  std::map<std::string, std::map<std::string, int64_t>> groups_;
};

// Calls `visit` with the fact, the request, and the response or null.
template <class Request, class Response>
void for_member_requests(const Model& model, GroupProtocol protocol, const auto& visit) {
  for_each<Request, Response>(
      model, [&](const Exchange& exchange, const Request& request, const Response* response) {
        MemberFact fact{model.fact_of(exchange), protocol, kafka::name(Request::key),
                        request.group_id, request.member_id};
        fact.error = response != nullptr ? response->error_code : no_answer;
        if constexpr (requires { response->member_id; }) {
          if (response != nullptr && fact.member.empty()) {
            fact.member = std::optional(response->member_id).value_or("");
          }
        }
        visit(fact, request, response);
      });
}

void for_epoch_heartbeats(const Model& model, const auto& visit) {
  for_member_requests<kafka::ConsumerGroupHeartbeatRequest, kafka::ConsumerGroupHeartbeatResponse>(
      model, GroupProtocol::Consumer, visit);
  for_member_requests<kafka::ShareGroupHeartbeatRequest, kafka::ShareGroupHeartbeatResponse>(
      model, GroupProtocol::Share, visit);
  for_member_requests<kafka::StreamsGroupHeartbeatRequest, kafka::StreamsGroupHeartbeatResponse>(
      model, GroupProtocol::Streams, visit);
}

template <class T>
std::vector<T> in_frame_order(std::vector<T> facts) {
  std::ranges::stable_sort(facts, {}, [](const T& fact) { return fact.frame.number; });
  return facts;
}

// Every request of a member that the coordinator may answer with "you are not a member".
std::vector<MemberFact> member_requests(const Model& model) {
  constexpr auto classic = GroupProtocol::Classic;
  std::vector<MemberFact> all;
  const auto add = [&](const MemberFact& fact, const auto&, const auto*) { all.push_back(fact); };
  for_member_requests<kafka::JoinGroupRequest, kafka::JoinGroupResponse>(model, classic, add);
  for_member_requests<kafka::SyncGroupRequest, kafka::SyncGroupResponse>(model, classic, add);
  for_member_requests<kafka::HeartbeatRequest, kafka::HeartbeatResponse>(model, classic, add);
  for_epoch_heartbeats(model, add);
  std::map<std::string, GroupProtocol> protocols;  // by member
  for (const MemberFact& fact : all) {
    protocols.try_emplace(fact.member, fact.protocol);
  }
  for (const Commit& commit : model.commits) {
    all.push_back({commit, protocols.try_emplace(commit.member, classic).first->second,
                   commit.transactional_id.empty() ? "OffsetCommit" : "TxnOffsetCommit",
                   commit.group, commit.member});
  }
  return in_frame_order(std::move(all));
}

}  // namespace

std::vector<Join> joins_of(const Model& model) {
  std::vector<Join> joins;
  Present present(int64_t{session_timeout_of(model.run)} * 1000);
  for_epoch_heartbeats(model, [&](const MemberFact& fact, const auto& request, const auto* answer) {
    if (fact.error == 0 && request.member_epoch >= 0) {
      present.heard(fact.group, fact.member, fact.arrived_us);
    } else {
      present.gone(fact.group, fact.member);
    }
    if (request.member_epoch == 0) {
      joins.push_back({fact, 0, 0, present.count(fact.group, fact.arrived_us),
                       fact.error == 0 ? answer->member_epoch : -1});
      if constexpr (requires { request.rebalance_timeout_ms; }) {
        joins.back().rebalance_timeout_ms = request.rebalance_timeout_ms;
        joins.back().is_static = !request.instance_id.value_or("").empty();
      }
    }
  });
  for_member_requests<kafka::JoinGroupRequest, kafka::JoinGroupResponse>(
      model, GroupProtocol::Classic,
      [&](const MemberFact& fact, const auto& request, const auto* answer) {
        const bool has_one_timeout = request.rebalance_timeout_ms < 0;  // version 0
        joins.push_back(
            {fact, request.session_timeout_ms,
             has_one_timeout ? request.session_timeout_ms : request.rebalance_timeout_ms,
             answer != nullptr ? answer->members.size() : 0,
             answer != nullptr ? answer->generation_id : -1,
             !request.group_instance_id.value_or("").empty()});
      });
  return in_frame_order(std::move(joins));
}

std::vector<Leave> leaves_of(const Model& model) {
  std::map<std::tuple<std::string, std::string, int>, std::set<uint64_t>> join_frames;
  const auto joins_like = [&](const MemberFact& fact) -> std::set<uint64_t>& {
    return join_frames[{fact.group, fact.client_id, fact.incarnation}];
  };
  for (const Join& join : joins_of(model)) {
    joins_like(join).insert(join.frame);
  }
  std::vector<Leave> leaves;
  const auto add = [&](const MemberFact& left) {
    const std::set<uint64_t>& joins = joins_like(left);
    const auto back = joins.upper_bound(left.frame);
    leaves.push_back({left, back != joins.end() ? Frame{*back} : Frame{}});
  };
  for_epoch_heartbeats(model, [&](const MemberFact& fact, const auto& request, const auto*) {
    if (request.member_epoch < 0) {
      add(fact);
    }
  });
  for_member_requests<kafka::LeaveGroupRequest, kafka::LeaveGroupResponse>(
      model, GroupProtocol::Classic, [&](MemberFact fact, const auto& request, const auto*) {
        if (request.members.empty()) {  // before version 3
          add(fact);
        }
        for (const auto& member : request.members) {
          fact.member = member.member_id;
          add(fact);
        }
      });
  return in_frame_order(std::move(leaves));
}

std::vector<MemberFact> evictions_of(const Model& model) {
  std::map<std::string, int64_t> left_us;  // by member: the first time
  for (const Leave& leave : leaves_of(model)) {
    left_us.try_emplace(leave.member, leave.arrived_us);
  }
  std::vector<MemberFact> evictions;
  std::set<std::string> told;
  for (const MemberFact& fact : member_requests(model)) {
    const auto error = static_cast<kafka::ErrorCode>(fact.error);
    const bool is_removed = error == kafka::ErrorCode::UnknownMemberId ||
                            error == kafka::ErrorCode::FencedMemberEpoch ||
                            error == kafka::ErrorCode::FencedInstanceId;
    // A request that still waits when its member leaves gets the same answer.
    const auto left = left_us.find(fact.member);
    const bool has_left = left != left_us.end() && left->second <= fact.handled_us;
    if (is_removed && !fact.member.empty() && !has_left && told.insert(fact.member).second) {
      evictions.push_back(fact);
    }
  }
  return evictions;
}

std::map<std::string, std::string> with_session_timeout(int32_t session_timeout_ms) {
  const std::string heartbeats = std::to_string(session_timeout_ms / 5);
  return {{"group.min.session.timeout.ms", "500"},
          {"group.consumer.min.session.timeout.ms", "500"},
          {session_timeout, std::to_string(session_timeout_ms)},
          {"group.consumer.min.heartbeat.interval.ms", heartbeats},
          {"group.consumer.heartbeat.interval.ms", heartbeats}};
}

int32_t session_timeout_of(const RunData& run) {
  constexpr int32_t default_ms = 45'000;
  const auto found = run.broker.find(session_timeout);
  return found == run.broker.end() ? default_ms : std::stoi(found->second);
}

}  // namespace kraftlab
