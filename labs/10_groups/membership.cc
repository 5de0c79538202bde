#include "labs/10_groups/membership.h"

#include <algorithm>
#include <map>

#include "labs/grader/model/group_view.h"
#include "labs/grader/model/topic_view.h"
#include "protocol/api/11_join_group.h"
#include "protocol/api/12_heartbeat.h"
#include "protocol/api/13_leave_group.h"
#include "protocol/api/14_sync_group.h"
#include "protocol/api/68_consumer_group_heartbeat.h"
#include "protocol/error.h"

namespace kraftlab {
namespace {

using kafka::ErrorCode;

// Who left the group, and when: a request that still waits is answered UNKNOWN_MEMBER_ID then.
std::map<std::string, int64_t> goodbyes_of(const Model& model) {
  std::map<std::string, int64_t> goodbyes;
  for_each<kafka::LeaveGroupRequest, kafka::LeaveGroupResponse>(
      model, [&](const Exchange& exchange, const kafka::LeaveGroupRequest& request, const auto*) {
        goodbyes.try_emplace(request.member_id, exchange.time_us);
        for (const auto& member : request.members) {
          goodbyes.try_emplace(member.member_id, exchange.time_us);
        }
      });
  for_each<kafka::ConsumerGroupHeartbeatRequest, kafka::ConsumerGroupHeartbeatResponse>(
      model, [&](const Exchange& exchange, const auto& request, const auto*) {
        if (request.member_epoch < 0) {
          goodbyes.try_emplace(request.member_id, exchange.time_us);
        }
      });
  return goodbyes;
}

template <class Request, class Response>
void note_removed(const Model& model, const std::map<std::string, int64_t>& goodbyes,
                  std::vector<Eviction>& evictions) {
  for_each<Request, Response>(
      model, [&](const Exchange& exchange, const Request& request, const Response* response) {
        const auto error =
            response != nullptr ? static_cast<ErrorCode>(response->error_code) : ErrorCode::None;
        const auto goodbye = goodbyes.find(request.member_id);
        const bool left = goodbye != goodbyes.end() && goodbye->second <= exchange.response_time_us;
        const bool removed =  // the second one is of the consumer protocol (KIP-848)
            error == ErrorCode::UnknownMemberId || error == ErrorCode::FencedMemberEpoch;
        if (removed && !request.member_id.empty() && !left) {
          evictions.push_back(
              {exchange.frame, exchange.header.client_id.value_or(""),
               msg("is answered {} to its {}", name(error), kafka::name(Request::key))});
        }
      });
}

// A client that is not polled in time leaves, and joins again with the next poll.
void note_return(const std::vector<Join>& joins, const Exchange& left,
                 std::vector<Eviction>& evictions) {
  const std::string client = left.header.client_id.value_or("");
  const auto back = std::ranges::find_if(
      joins, [&](const Join& join) { return join.client == client && join.frame > left.frame; });
  if (back != joins.end()) {
    evictions.push_back(
        {left.frame, client, msg("leaves the group and is back at frame {}", back->frame), true});
  }
}

}  // namespace

std::vector<Eviction> evictions_of(const Model& model) {
  std::vector<Eviction> evictions;
  const auto joins = joins_of(model);
  for_each<kafka::LeaveGroupRequest, kafka::LeaveGroupResponse>(
      model, [&](const Exchange& exchange, const auto&, const auto*) {
        note_return(joins, exchange, evictions);
      });
  for_each<kafka::ConsumerGroupHeartbeatRequest, kafka::ConsumerGroupHeartbeatResponse>(
      model, [&](const Exchange& exchange, const auto& request, const auto*) {
        if (request.member_epoch < 0) {
          note_return(joins, exchange, evictions);
        }
      });
  const auto goodbyes = goodbyes_of(model);
  note_removed<kafka::HeartbeatRequest, kafka::HeartbeatResponse>(model, goodbyes, evictions);
  note_removed<kafka::SyncGroupRequest, kafka::SyncGroupResponse>(model, goodbyes, evictions);
  note_removed<kafka::JoinGroupRequest, kafka::JoinGroupResponse>(model, goodbyes, evictions);
  note_removed<kafka::ConsumerGroupHeartbeatRequest, kafka::ConsumerGroupHeartbeatResponse>(
      model, goodbyes, evictions);
  for (const CommitSeen& commit : commits_of(model, "parcels")) {
    if (commit.error == static_cast<int16_t>(ErrorCode::UnknownMemberId)) {
      evictions.push_back({commit.frame,
                           model.exchanges.at(commit.frame - 1).header.client_id.value_or(""),
                           msg("is answered {} to its {}", "UNKNOWN_MEMBER_ID", "OffsetCommit")});
    }
  }
  std::ranges::stable_sort(evictions, {}, &Eviction::frame);
  return evictions;
}

}  // namespace kraftlab
