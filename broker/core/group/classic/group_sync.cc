// SyncGroup, Heartbeat, and what happens when a value of the group has been stored.
#include <map>
#include <string_view>
#include <utility>

#include "broker/base/check.h"
#include "broker/core/group/classic/group.h"

namespace kafka {

namespace {

SyncGroupResponse sync_error(ErrorCode error) {
  SyncGroupResponse response;
  response.error_code = static_cast<int16_t>(error);
  return response;
}

bool differs(const std::optional<std::string>& said, const std::optional<std::string>& known) {
  return said && known && *said != *known;
}

}  // namespace

ErrorCode Group::check_member(std::string_view member_id,
                              const std::optional<std::string>& instance_id) const {
  if (instance_id) {
    const std::string* holder = members_.id_of_instance(*instance_id);
    if (holder == nullptr) {
      return ErrorCode::UnknownMemberId;
    }
    if (*holder != member_id) {
      return ErrorCode::FencedInstanceId;
    }
  }
  return members_.find(member_id) == nullptr ? ErrorCode::UnknownMemberId : ErrorCode::None;
}

ErrorCode Group::check_sync(const SyncGroupRequest& request) const {
  if (is(GroupState::Dead)) {
    return ErrorCode::CoordinatorNotAvailable;
  }
  const ErrorCode error = check_member(request.member_id, request.group_instance_id);
  if (error != ErrorCode::None) {
    return error;
  }
  if (request.generation_id != generation_) {
    return ErrorCode::IllegalGeneration;
  }
  if (differs(request.protocol_type, protocol_type_) ||
      differs(request.protocol_name, protocol_name_)) {
    return ErrorCode::InconsistentGroupProtocol;
  }
  return is(GroupState::PreparingRebalance) ? ErrorCode::RebalanceInProgress : ErrorCode::None;
}

void Group::sync(const SyncGroupRequest& request, const ReplyTo& reply_to, int64_t now_ms,
                 GroupEffects& effects) {
  static_cast<void>(now_ms);
  const ErrorCode error = check_sync(request);
  if (error != ErrorCode::None) {
    return effects.reply(reply_to, sync_error(error));
  }
  Member& member = *members_.find(request.member_id);
  sync_received(member.id);
  if (is(GroupState::Stable)) {
    SyncGroupResponse response;
    response.protocol_type = protocol_type_;
    response.protocol_name = protocol_name_;
    response.assignment = member.assignment;
    return effects.reply(reply_to, std::move(response));
  }
  if (const auto earlier = std::exchange(member.parked_sync, reply_to)) {
    effects.reply(*earlier, sync_error(ErrorCode::RebalanceInProgress));
  }
  if (leader_ == member.id) {
    store_assignment(request, effects);
  }
}

void Group::sync_received(const std::string& member_id) {
  awaiting_sync_.erase(member_id);
  if (awaiting_sync_.empty()) {
    sync_deadline_ms_ = no_deadline;
  }
}

// Stores the leader's assignment before any member gets it. Omitted members get an empty one.
void Group::store_assignment(const SyncGroupRequest& request, GroupEffects& effects) {
  GroupStore store{.reason = GroupStore::Reason::Assigned, .value = to_value()};
  std::map<std::string_view, const Bytes*> assignments;
  for (const auto& given : request.assignments) {
    assignments.emplace(given.member_id, &given.assignment);  // of two, the first counts
  }
  for (auto& member : store.value.members) {
    const auto given = assignments.find(member.member_id);
    member.assignment = given == assignments.end() ? Bytes{} : *given->second;
  }
  effects.stores.push_back(std::move(store));
  causes_are_told_ = true;
}

// After an error, each member keeps its last assignment. A cooperative member still reads those
// partitions, so an upgrade to the consumer protocol must know them (KAFKA-21645).
void Group::answer_syncs(ErrorCode error, int64_t now_ms, GroupEffects& effects) {
  for (auto& [id, member] : members_.all()) {
    const auto reply_to = std::exchange(member.parked_sync, std::nullopt);
    if (!reply_to) {
      continue;
    }
    SyncGroupResponse response = sync_error(error);
    if (error == ErrorCode::None) {
      response.assignment = member.assignment;
      response.protocol_type = protocol_type_;
      response.protocol_name = protocol_name_;
    }
    effects.reply(*reply_to, std::move(response));
    // While it was parked its session deadline may have passed without effect.
    set_session_deadline(member, now_ms, member.session_timeout_ms);
  }
}

ErrorCode Group::heartbeat(const HeartbeatRequest& request, int64_t now_ms) {
  if (is(GroupState::Dead)) {
    return ErrorCode::CoordinatorNotAvailable;
  }
  const ErrorCode error = check_member(request.member_id, request.group_instance_id);
  if (error != ErrorCode::None) {
    return error;
  }
  if (request.generation_id != generation_) {
    return ErrorCode::IllegalGeneration;
  }
  Member& member = *members_.find(request.member_id);
  set_session_deadline(member, now_ms, member.session_timeout_ms);
  return is(GroupState::PreparingRebalance) ? ErrorCode::RebalanceInProgress : ErrorCode::None;
}

ErrorCode Group::commit(std::string_view member_id, const std::optional<std::string>& instance_id,
                        int32_t generation, int64_t now_ms) {
  const bool in_use = !is(GroupState::Dead) && !is(GroupState::Empty);
  if (in_use && generation < 0 && member_id.empty() && !instance_id) {
    return ErrorCode::UnknownMemberId;
  }
  const ErrorCode error = may_commit_in_transaction(member_id, instance_id, generation);
  if (error != ErrorCode::None || generation < 0) {
    return error;
  }
  if (is(GroupState::CompletingRebalance)) {  // it may own other partitions in a moment
    return ErrorCode::RebalanceInProgress;
  }
  Member& member = *members_.find(member_id);
  set_session_deadline(member, now_ms, member.session_timeout_ms);
  return ErrorCode::None;
}

// Producers before TxnOffsetCommit v3 do not know the member and the generation that they work for.
ErrorCode Group::may_commit_in_transaction(std::string_view member_id,
                                           const std::optional<std::string>& instance_id,
                                           int32_t generation) const {
  if (is(GroupState::Dead)) {
    return ErrorCode::CoordinatorNotAvailable;
  }
  const bool names_nobody = member_id.empty() && !instance_id;
  if (generation < 0 && (is(GroupState::Empty) || names_nobody)) {
    return ErrorCode::None;
  }
  const ErrorCode error = check_member(member_id, instance_id);
  if (error != ErrorCode::None) {
    return error;
  }
  return generation == generation_ ? ErrorCode::None : ErrorCode::IllegalGeneration;
}

void Group::stored(const GroupStore& store, ErrorCode error, TimeMs now_ms, GroupEffects& effects) {
  switch (store.reason) {
    case GroupStore::Reason::Created:
    case GroupStore::Reason::Emptied:
      return;  // harmless: a restart would only restore members that soon expire
    case GroupStore::Reason::StaticRejoined:
      return static_rejoin_stored(store, error, now_ms, effects);
    case GroupStore::Reason::Assigned:
      break;
  }
  if (!is(GroupState::CompletingRebalance) || store.value.generation != generation_) {
    return;  // a member joined meanwhile; the next generation has begun
  }
  if (error != ErrorCode::None) {
    answer_syncs(error, now_ms, effects);
    return prepare_rebalance(now_ms, effects);
  }
  for (const auto& stored : store.value.members) {
    if (Member* member = members_.find(stored.member_id)) {
      members_.set_assignment(*member, stored.assignment);
    }
  }
  answer_syncs(ErrorCode::None, now_ms, effects);
  become(GroupState::Stable, now_ms);
}

void Group::static_rejoin_stored(const GroupStore& store, ErrorCode error, TimeMs now_ms,
                                 GroupEffects& effects) {
  Member* member = members_.find(store.new_member_id);
  if (member == nullptr || !is(GroupState::Stable)) {
    return;  // gone and answered, or part of a rebalance that will answer it
  }
  const auto reply_to = members_.take_join(*member);
  JoinGroupResponse response = joined(member->id);
  if (error != ErrorCode::None) {
    // Restores the previous member, so that memory and log agree.
    response = join_error("", error);
    response.generation_id = generation_;
    response.protocol_type = protocol_type_;
    response.protocol_name = protocol_name_;
    response.leader = store.leader_before;
    members_.set_protocols(*member, store.before->protocols);
    Member& former = members_.rename(store.new_member_id, store.before->id);
    former.rebalance_timeout_ms = store.before->rebalance_timeout_ms;
    former.session_timeout_ms = store.before->session_timeout_ms;
    leader_ = leader_ == store.new_member_id ? former.id : leader_;
    set_session_deadline(former, now_ms, former.session_timeout_ms);
  } else if (reply_to && reply_to->api_version >= 9) {
    response.skip_assignment = leader_ == member->id;
  } else {
    // Older clients cannot skip the assignment: they are not told that they lead.
    response.leader = store.leader_before;
    response.members.clear();
  }
  if (reply_to) {
    effects.reply(*reply_to, std::move(response));
  }
}

}  // namespace kafka
