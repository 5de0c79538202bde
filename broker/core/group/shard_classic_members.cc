// Requests of the classic protocol to consumer groups: what the shard does around
// consumer/classic_members.h. The functions return false for groups that are not of that kind.
#include <algorithm>
#include <iterator>
#include <utility>

#include "broker/core/group/consumer/classic_members.h"
#include "broker/core/group/consumer/migration.h"
#include "broker/core/group/shard.h"

namespace kafka {

namespace {

SyncGroupResponse failed_sync(ErrorCode error) {
  SyncGroupResponse response;
  response.error_code = static_cast<int16_t>(error);
  return response;
}

// The last member of the consumer protocol may be a static one that comes back as a classic member. It
// keeps its partitions, so a stable group turns classic without a rebalance.
void downgrade_if_last(const ConsumerGroup& group, const ConsumerMember* replaced,
                       const GroupSurroundings& around, GroupShard::Decision& decision) {
  if (replaced == nullptr || replaced->is_classic()) {
    return;
  }
  ConsumerGroup joined = group;
  joined.replay(decision.records, around.now_ms);
  if (can_downgrade(joined, {}, around.settings)) {
    const bool must_rebalance = joined.state_name() != "Stable";
    std::ranges::move(downgrade(joined, {}, must_rebalance, around.image, around.now_ms.wall),
                      std::back_inserter(decision.records));
    decision.purpose.downgrades = true;
  }
}

}  // namespace

bool GroupShard::join_consumer_group(const JoinGroupRequest& request, const Joiner& joiner,
                                     TimeMs now_ms, GroupOutput& out) {
  const std::string& id = request.group_id;
  if (is_deciding(id)) {
    renew_session(id, request.member_id, now_ms);
    postpone(id,
             {{joiner.reply_to, join_error(request.member_id, ErrorCode::None)},
              [this, request, joiner](TimeMs later_ms, GroupOutput& output) {
                join(request, joiner, later_ms, output);
              }},
             out);
    return true;
  }
  Entry* known = entry(id);
  if (known == nullptr || known->group.classic() != nullptr) {
    return false;
  }
  if (known->group.is_dead()) {
    out.reply(GroupReply{joiner.reply_to,
                         join_error(request.member_id, ErrorCode::CoordinatorNotAvailable)});
    return true;
  }
  if (known->group.is_empty() && known->group.keeps_offsets()) {  // it makes way for a classic one
    decide_for(id, {.records = known->group.tombstones()}, out);
    join_consumer_group(request, joiner, now_ms, out);
    return true;
  }
  ConsumerGroup* group = known->group.consumer();
  if (group == nullptr) {
    return false;
  }
  const auto refuse = [&](ErrorCode error) {
    out.reply(GroupReply{joiner.reply_to, join_error("", error)});
    return true;
  };
  if (const auto admitted = admit_classic_join(*group, request, settings_.consumer); !admitted) {
    return refuse(admitted.error().code);
  }
  JoinGroupRequest named = request;
  const bool is_new = request.member_id.empty();
  if (is_new) {
    named.member_id = joiner.new_member_id;
  }
  if (is_new && joiner.must_know_its_id() && !request.group_instance_id) {
    out.reply(
        GroupReply{joiner.reply_to, join_error(named.member_id, ErrorCode::MemberIdRequired)});
    return true;
  }
  if (group->member(named.member_id) == nullptr &&
      !has_room(id, joiner.client(), bytes_of(request))) {
    return refuse(ErrorCode::CoordinatorNotAvailable);
  }
  GroupSurroundings around = surroundings_of(id, now_ms);
  around.may_describe = joiner.may_use;
  auto decided =
      decide_classic_join(*group, named, is_new, joiner.client_id, joiner.client_host, around);
  if (!decided) {
    return refuse(decided.error().code);
  }
  group->note_checked(around.topics_version);
  group->deadlines().heard_from(named.member_id, request.session_timeout_ms, now_ms);
  group->deadlines().expect_action(named.member_id, request.rebalance_timeout_ms, true, now_ms);
  Decision decision{.records = std::move(decided->records),
                    .purpose = {.decided_by = named.member_id}};
  downgrade_if_last(*group, group->static_member(request.group_instance_id), around, decision);
  decision.reply = GroupReply{joiner.reply_to, std::move(decided->response)};
  decide_for(id, std::move(decision), out);
  return true;
}

bool GroupShard::sync_consumer_group(const SyncGroupRequest& request, const ReplyTo& reply_to,
                                     TimeMs now_ms, GroupOutput& out) {
  const std::string& id = request.group_id;
  if (is_deciding(id)) {
    renew_session(id, request.member_id, now_ms);
    postpone(id,
             {{reply_to, SyncGroupResponse()},
              [this, request, reply_to](TimeMs later_ms, GroupOutput& output) {
                sync(request, reply_to, later_ms, output);
              }},
             out);
    return true;
  }
  ConsumerGroup* group = group_as<ConsumerGroup>(id);
  if (group == nullptr) {
    return false;
  }
  auto answer = answer_classic_sync(*group, request, settings_.image());
  if (answer) {
    const ConsumerMember& member = *group->member(request.member_id);
    group->deadlines().heard_from(member.id, member.session_timeout_ms(0), now_ms);
    group->deadlines().action_done(member.id);
  }
  out.reply(GroupReply{reply_to, answer ? std::move(*answer) : failed_sync(answer.error().code)});
  return true;
}

ErrorCode GroupShard::heartbeat_in(ConsumerGroup& group, const HeartbeatRequest& request,
                                   TimeMs now_ms) {
  const bool needs_join = awaits_classic_join(group, surroundings_of(group.id(), now_ms));
  const ErrorCode error = check_classic_heartbeat(group, request, needs_join);
  if (error != ErrorCode::None && error != ErrorCode::RebalanceInProgress) {
    return error;
  }
  const ConsumerMember& member = *group.member(request.member_id);
  group.deadlines().heard_from(member.id, member.session_timeout_ms(0), now_ms);
  if (error == ErrorCode::RebalanceInProgress) {
    group.deadlines().expect_action(member.id, member.metadata.rebalance_timeout_ms, false, now_ms);
  }
  return error;
}

bool GroupShard::leave_consumer_group(const LeaveGroupRequest& request, const ReplyTo& reply_to,
                                      TimeMs now_ms, GroupOutput& out) {
  const std::string& id = request.group_id;
  if (is_deciding(id)) {
    postpone(id,
             {{reply_to, LeaveGroupResponse()},
              [this, request, reply_to](TimeMs later_ms, GroupOutput& output) {
                leave(request, reply_to, later_ms, output);
              }},
             out);
    return true;
  }
  const ConsumerGroup* group = group_as<ConsumerGroup>(id);
  if (group == nullptr) {
    return false;
  }
  LeaveGroupResponse response;
  const std::vector<std::string> leaving = leaving_members(*group, request, response);
  remove_from(*group, leaving, GroupReply{reply_to, std::move(response)}, now_ms, out);
  return true;
}

}  // namespace kafka
