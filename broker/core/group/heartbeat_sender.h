// Finds the member that sends a heartbeat to a consumer group or a streams group.
//
// A static member has an instance id (KIP-345). When it stops, it leaves with epoch -2 and keeps its
// assignment. Its next process joins with a new member id, and takes that assignment over.
#pragma once

#include <fmt/format.h>

#include <string>
#include <utility>

#include "broker/core/group/epochs.h"
#include "protocol/result.h"

namespace kafka {

template <class Kind>
struct HeartbeatSender {
  using GroupMember = typename Kind::Members::mapped_type;

  GroupMember member;                     // as the group has it, or a new one
  const GroupMember* replaced = nullptr;  // the static member whose place it takes
};

// INVALID_REQUEST, UNRELEASED_INSTANCE_ID
template <class Kind>
Result<HeartbeatSender<Kind>> find_joining_static_member(const Kind& group,
                                                         const std::string& member_id,
                                                         const std::string& instance_id) {
  using Sender = HeartbeatSender<Kind>;
  const auto* known = group.member(member_id);
  const auto* holder = group.static_member(instance_id);
  if (known != nullptr && known != holder) {
    const auto& other = known->metadata.instance_id;
    return fail(ErrorCode::InvalidRequest,
                fmt::format("Member {} with instance id {} cannot join the group because the "
                            "member id is already used by a {}.",
                            member_id, instance_id,
                            other ? "static member with instance id " + *other
                                  : std::string("dynamic member")));
  }
  if (holder == nullptr) {
    return Sender{typename Sender::GroupMember{member_id}};
  }
  bool is_released = holder->epoch == static_leaving_epoch;
  if (known != nullptr && !is_released) {  // It was fenced, or the response to its join was lost.
    return Sender{*known};
  }
  if constexpr (requires { holder->is_classic(); }) {
    is_released = is_released || holder->is_classic();  // The classic protocol has no epoch -2.
  }
  if (!is_released) {
    return fail(ErrorCode::UnreleasedInstanceId,
                fmt::format("Static member {} with instance id {} cannot join the group because "
                            "the instance id is owned by {} member.",
                            member_id, instance_id, holder->id));
  }
  Sender sender{*holder, known == nullptr ? holder : nullptr};
  sender.member.id = member_id;
  sender.member.epoch = sender.member.previous_epoch = joining_epoch;
  return sender;
}

// UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID, and the errors of a static member's join.
template <class Kind>
Result<HeartbeatSender<Kind>> find_sender(const Kind& group, const auto& request) {
  using Sender = HeartbeatSender<Kind>;
  const std::string& id = request.member_id;
  const bool joins = request.member_epoch == joining_epoch;
  if (!request.instance_id) {
    if (const auto* known = group.member(id)) {
      return Sender{*known};
    }
    if (joins) {
      return Sender{typename Sender::GroupMember{id}};
    }
    return fail(ErrorCode::UnknownMemberId,
                fmt::format("Member {} is not a member of group {}.", id, group.id()));
  }
  const std::string& instance_id = *request.instance_id;
  if (joins) {
    return find_joining_static_member(group, id, instance_id);
  }
  const auto* holder = group.static_member(instance_id);
  if (holder == nullptr) {
    return fail(ErrorCode::UnknownMemberId, fmt::format("Instance id {} is unknown.", instance_id));
  }
  if (holder->id != id) {
    return fail(ErrorCode::FencedInstanceId,
                fmt::format("Static member {} with instance id {} was fenced by member {}.", id,
                            instance_id, holder->id));
  }
  return Sender{*holder};
}

}  // namespace kafka
