#include "labs/grader/model/group_view.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "protocol/api/11_join_group.h"
#include "protocol/api/68_consumer_group_heartbeat.h"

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

std::vector<Join> consumer_joins(const History& history) {
  std::vector<Join> joins;
  Present present(int64_t{session_timeout_of(history.run)} * 1000);
  for_each<kafka::ConsumerGroupHeartbeatRequest, kafka::ConsumerGroupHeartbeatResponse>(
      history, [&](const Exchange& exchange, const kafka::ConsumerGroupHeartbeatRequest& request,
                   const kafka::ConsumerGroupHeartbeatResponse* response) {
        const std::string& group = request.group_id;
        const bool is_well = response != nullptr && response->error_code == 0;
        const std::string member =
            is_well && response->member_id ? *response->member_id : request.member_id;
        if (is_well && request.member_epoch >= 0) {
          present.heard(group, member, exchange.time_us);
        } else {
          present.gone(group, member);
        }
        if (request.member_epoch == 0) {
          joins.push_back({.frame = exchange.frame,
                           .client = exchange.header.client_id.value_or(""),
                           .group = group,
                           .request = kafka::name(kafka::ConsumerGroupHeartbeatRequest::key),
                           .rebalance_timeout_ms = request.rebalance_timeout_ms,
                           .members = present.count(group, exchange.time_us),
                           .generation = is_well ? response->member_epoch : -1,
                           .error = response != nullptr ? response->error_code : int16_t{-1}});
        }
      });
  return joins;
}

}  // namespace

std::vector<Join> joins_of(const History& history) {
  std::vector<Join> joins = consumer_joins(history);
  for_each<kafka::JoinGroupRequest, kafka::JoinGroupResponse>(
      history, [&](const Exchange& exchange, const kafka::JoinGroupRequest& request,
                   const kafka::JoinGroupResponse* response) {
        joins.push_back({.frame = exchange.frame,
                         .client = exchange.header.client_id.value_or(""),
                         .group = request.group_id,
                         .request = kafka::name(kafka::JoinGroupRequest::key),
                         .session_timeout_ms = request.session_timeout_ms,
                         .rebalance_timeout_ms = request.rebalance_timeout_ms,
                         .members = response != nullptr ? response->members.size() : 0,
                         .generation = response != nullptr ? response->generation_id : -1,
                         .error = response != nullptr ? response->error_code : int16_t{-1}});
      });
  std::ranges::sort(joins, {}, &Join::frame);
  return joins;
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
