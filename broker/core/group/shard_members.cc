// Membership requests: each goes to its group; groups come to be with the first JoinGroup.
#include <algorithm>
#include <utility>

#include "broker/core/group/limits.h"
#include "broker/core/group/shard.h"

namespace kafka {

namespace {

size_t bytes_of(const GroupProtocols& protocols) {
  size_t bytes = member_bytes;
  for (const auto& protocol : protocols) {
    bytes += protocol.name.size() + protocol.metadata.size();
  }
  return bytes;
}

// A known member only replaces its protocols.
size_t growth_of(const Group* group, const JoinGroupRequest& request) {
  const Member* known = group != nullptr ? group->members().find(request.member_id) : nullptr;
  const size_t bytes = bytes_of(request.protocols);
  return bytes - std::min(bytes, known != nullptr ? bytes_of(known->protocols) : 0);
}

// The leader's assignments replace those of the last generation.
size_t growth_of(const Group& group, const SyncGroupRequest& request) {
  size_t added = 0;
  size_t replaced = 0;
  for (const auto& part : request.assignments) {
    added += part.assignment.size();
  }
  for (auto member = group.members().all().begin();
       replaced < added && member != group.members().all().end(); ++member) {
    replaced += member->second.assignment.size();
  }
  return added - std::min(added, replaced);
}

// A group as it is at its first contact: the record that makes it known before it has a generation.
GroupStore created(const Group& group) {
  GroupStore store{.reason = GroupStore::Reason::Created};
  store.value.protocol.reset();
  store.value.leader.reset();
  store.value.current_state_timestamp = group.state_since_ms();
  return store;
}

}  // namespace

size_t bytes_of(const JoinGroupRequest& request) {
  return bytes_of(request.protocols);
}

void GroupShard::join(const JoinGroupRequest& request, const Joiner& joiner, TimeMs now_ms,
                      GroupOutput& out) {
  const auto refuse = [&](ErrorCode error) {
    out.reply(GroupReply{joiner.reply_to, join_error(request.member_id, error)});
  };
  if (join_consumer_group(request, joiner, now_ms, out)) {
    return;
  }
  Entry* existing = entry(request.group_id);
  if (existing != nullptr && existing->group.classic() == nullptr) {
    return out.reply(
        GroupReply{joiner.reply_to, join_error("", ErrorCode::InconsistentGroupProtocol)});
  }
  if (existing == nullptr && !request.member_id.empty()) {
    return refuse(ErrorCode::UnknownMemberId);
  }
  const Group* known = existing != nullptr ? existing->group.classic() : nullptr;
  if (!has_room(request.group_id, joiner.client(), growth_of(known, request))) {
    return refuse(ErrorCode::CoordinatorNotAvailable);
  }
  GroupEffects effects;
  if (existing != nullptr) {
    existing->group.classic()->join(request, joiner, now_ms, effects);
    return settle(*existing, std::move(effects), std::nullopt, out);
  }
  Group group(request.group_id, settings_, now_ms);
  group.join(request, joiner, now_ms, effects);
  const bool came_in = !group.members().empty() || group.pending_members() != 0;
  if (!came_in) {  // refused: leave no empty group behind
    out.reply(std::move(effects.replies));
    return;
  }
  effects.stores.push_back(created(group));
  settle(add_group(AnyGroup(std::move(group)), joiner.client()), std::move(effects), std::nullopt,
         out);
}

void GroupShard::sync(const SyncGroupRequest& request, const ReplyTo& reply_to, TimeMs now_ms,
                      GroupOutput& out) {
  const auto refuse = [&](ErrorCode error) {
    SyncGroupResponse response;
    response.error_code = static_cast<int16_t>(error);
    out.reply(GroupReply{reply_to, std::move(response)});
  };
  if (sync_consumer_group(request, reply_to, now_ms, out)) {
    return;
  }
  Entry* existing = entry(request.group_id);
  if (existing == nullptr || existing->group.classic() == nullptr) {
    return refuse(ErrorCode::UnknownMemberId);
  }
  const Group& group = *existing->group.classic();
  const Member* sender = group.members().find(request.member_id);
  if (sender != nullptr &&
      !has_room(request.group_id, {sender->client_host, reply_to.connection_id},
                growth_of(group, request))) {
    return refuse(ErrorCode::CoordinatorNotAvailable);
  }
  GroupEffects effects;
  existing->group.classic()->sync(request, reply_to, now_ms, effects);
  settle(*existing, std::move(effects), std::nullopt, out);
}

ErrorCode GroupShard::heartbeat(const HeartbeatRequest& request, TimeMs now_ms) {
  Entry* existing = entry(request.group_id);
  if (existing == nullptr ||
      (existing->group.classic() == nullptr && existing->group.consumer() == nullptr)) {
    return ErrorCode::UnknownMemberId;
  }
  if (is_deciding(request.group_id)) {
    renew_session(request.group_id, request.member_id, now_ms);
    return ErrorCode::None;  // the next one will tell
  }
  // A heartbeat only moves a deadline away: wakes_ stays right, just too early.
  ConsumerGroup* consumers = existing->group.consumer();
  return consumers != nullptr ? heartbeat_in(*consumers, request, now_ms)
                              : existing->group.classic()->heartbeat(request, now_ms);
}

void GroupShard::leave(const LeaveGroupRequest& request, const ReplyTo& reply_to, TimeMs now_ms,
                       GroupOutput& out) {
  if (leave_consumer_group(request, reply_to, now_ms, out)) {
    return;
  }
  Entry* existing = entry(request.group_id);
  if (existing == nullptr || existing->group.classic() == nullptr) {
    LeaveGroupResponse response;
    for (const auto& who : request.members) {
      response.members.push_back(
          {who.member_id, who.group_instance_id, static_cast<int16_t>(ErrorCode::UnknownMemberId)});
    }
    out.reply(GroupReply{reply_to, std::move(response)});
    return;
  }
  GroupEffects effects;
  LeaveGroupResponse response = existing->group.classic()->leave(request, now_ms, effects);
  settle(*existing, std::move(effects), GroupReply{reply_to, std::move(response)}, out);
}

void GroupShard::rebalance_all(TimeMs now_ms, GroupOutput& out) {
  for (auto& [id, entry] : groups_) {
    if (Group* classic = entry.group.classic()) {
      GroupEffects effects;
      classic->rebalance(GroupCause::What::Asked, now_ms, effects);
      settle(entry, std::move(effects), std::nullopt, out);
    }
    // A new epoch: the next heartbeat computes a new assignment.
    entry.group.if_kind([&]<HeartbeatGroup Kind>(Kind& group) {
      typename Kind::EpochRecord record{{group.id()}};
      if constexpr (std::is_same_v<Kind, StreamsGroup>) {
        record.value = group.metadata();
        record.value->epoch += 1;
      } else {
        record.value = {{group.epoch() + 1, group.metadata_hash()}};
      }
      if (group.state_name() == "Stable" && !is_deciding(group.id())) {
        decide_for(group.id(), {.records = {std::move(record)}}, out);
      }
    });
  }
}

}  // namespace kafka
