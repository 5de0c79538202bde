#include "tests/sim/mixed_member.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

#include "protocol/api/10_find_coordinator.h"
#include "protocol/api/12_heartbeat.h"
#include "protocol/api/13_leave_group.h"
#include "protocol/api/14_sync_group.h"
#include "protocol/consumer_protocol.h"
#include "tests/sim/plan.h"

namespace kafka::sim {

namespace {

constexpr int64_t mixed_heartbeat_ms = 700;
constexpr int64_t join_timeout_ms = 12'000;
constexpr const char* assignor = "custom";

}  // namespace

SimMixedMember::SimMixedMember(World& world, Wire& wire, Machine machine, int number,
                               std::vector<int32_t> brokers, MixedGroup& group,
                               SessionHistory& sessions)
    : SimClient(world, wire, machine, fmt::format("mixed member {}", number), std::move(brokers)),
      group_(group),
      sessions_(sessions) {}

std::string SimMixedMember::state() const {
  return fmt::format("{} ({}) has {} in epoch {}, last failure: {}", name_,
                     life_.is_classic ? "classic" : "consumer", life_.owned, life_.epoch,
                     last_failure_);
}

void SimMixedMember::begin_life() {
  life_ = {.is_classic = world_.one_in(2)};
  life_.ends_us = world_.now_us() + world_.between(1'000'000, 15'000'000);
  if (world_.one_in(4)) {
    life_.instance_id = name_;
  }
  if (!life_.is_classic) {
    life_.member_id = fmt::format("{} life {}", name_, ++lives_);
  }
  continue_after(world_.between(10, 1'500));
}

void SimMixedMember::continue_after(int64_t ms) {
  after(ms, [this] {
    if (coordinator_ < 0) {
      find_coordinator();
    } else if (is_restless_ && world_.now_us() > life_.ends_us) {
      leave();
    } else if (!life_.is_classic) {
      consumer_heartbeat();
    } else if (life_.must_join || (life_.may_have_assigned_arbitrarily && !is_restless_)) {
      join();
    } else {
      classic_heartbeat();
    }
  });
}

void SimMixedMember::find_coordinator() {
  FindCoordinatorRequest request;
  request.coordinator_keys = {MixedGroup::id};
  ask<FindCoordinatorRequest, FindCoordinatorResponse>(
      some_broker(), request,
      [this](const Result<FindCoordinatorResponse>& answer) {
        if (answer && answer->coordinators.at(0).error_code == 0) {
          coordinator_ = answer->coordinators[0].node_id;
        }
        continue_after(retry_ms);
      },
      "find");
}

SessionHistory::Heartbeat SimMixedMember::heartbeat_now() const {
  return {life_.member_id, coordinator_, world_.now_us()};
}

// A late join of an earlier process may take a static member's place, so only the others must stay.
void SimMixedMember::note_renewed(const SessionHistory::Heartbeat& heartbeat) {
  if (!life_.instance_id) {
    sessions_.renewed(heartbeat);
  }
}

void SimMixedMember::failed(std::string_view what, ErrorCode error) {
  last_failure_ = fmt::format("{} got {}", what, name(error));
  switch (error) {
    case ErrorCode::UnknownMemberId:
    case ErrorCode::FencedInstanceId:
      if (life_.is_classic) {
        life_.member_id.clear();
      }
      [[fallthrough]];
    case ErrorCode::RebalanceInProgress:
    case ErrorCode::IllegalGeneration:
    case ErrorCode::FencedMemberEpoch:
    case ErrorCode::UnreleasedInstanceId:
    case ErrorCode::GroupIdNotFound:
      life_.must_join = true;
      life_.epoch = 0;
      life_.owned.clear();
      break;
    default:
      if (!is_retriable(error)) {
        unexpected_error(what, error);
      }
      coordinator_ = -1;
  }
  continue_after(2 * retry_ms);
}

// ---- the consumer protocol

ConsumerGroupHeartbeatRequest SimMixedMember::heartbeat_request(int32_t epoch) const {
  ConsumerGroupHeartbeatRequest request;
  request.group_id = MixedGroup::id;
  request.member_id = life_.member_id;
  request.member_epoch = epoch;
  request.instance_id = life_.instance_id;
  request.rebalance_timeout_ms = patient_rebalance_timeout_ms;
  request.subscribed_topic_names = {group_.topic};
  request.topic_partitions.emplace();
  if (!life_.owned.empty()) {
    request.topic_partitions->push_back({life_.topic_id, {life_.owned.begin(), life_.owned.end()}});
  }
  return request;
}

void SimMixedMember::consumer_heartbeat() {
  ask<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>(
      coordinator_, heartbeat_request(life_.epoch),
      [this, heartbeat = heartbeat_now()](const Result<ConsumerGroupHeartbeatResponse>& answer) {
        const ErrorCode error = error_of(answer);
        if (life_.epoch == 0 && (error == ErrorCode::None || error == ErrorCode::GroupIdNotFound) &&
            std::exchange(group_.has_arbitrary_assignment, false)) {
          world_.reach(Situation::ConsumerMeetsArbitraryAssignment);
        }
        if (error != ErrorCode::None) {
          sessions_.answered(heartbeat, error);
          return failed("ConsumerGroupHeartbeat", error);
        }
        note_renewed(heartbeat);
        life_.epoch = answer->member_epoch;
        life_.owned.clear();
        for (const auto& of_topic : answer->assignment.value().topic_partitions) {
          life_.topic_id = of_topic.topic_id;
          life_.owned.insert(of_topic.partitions.begin(), of_topic.partitions.end());
        }
        continue_after(mixed_heartbeat_ms);
      });
}

// ---- the classic protocol

void SimMixedMember::join() {
  life_.must_join = true;
  life_.owned.clear();
  JoinGroupRequest request;
  request.group_id = MixedGroup::id;
  request.session_timeout_ms = member_session_timeout_ms;
  request.rebalance_timeout_ms = patient_rebalance_timeout_ms;
  request.member_id = life_.member_id;
  request.group_instance_id = life_.instance_id;
  request.protocol_type = "consumer";
  ConsumerProtocolSubscription subscription;
  subscription.topics = {group_.topic};
  request.protocols.push_back({assignor, encode_subscription(subscription, 1).value()});
  ask<JoinGroupRequest, JoinGroupResponse>(
      coordinator_, request,
      [this](const Result<JoinGroupResponse>& answer) {
        const ErrorCode error = error_of(answer);
        if (error != ErrorCode::None && error != ErrorCode::MemberIdRequired) {
          return failed("JoinGroup", error);
        }
        life_.member_id = answer->member_id;
        error == ErrorCode::None ? sync(*answer) : join();
      },
      "join", join_timeout_ms);
}

// An arbitrary assignment may give a partition to several members or to none, and may name partitions
// that do not exist.
Bytes SimMixedMember::assignment_for(size_t member, size_t members, bool is_arbitrary) {
  ConsumerProtocolAssignment::TopicPartition part{group_.topic, {}};
  for (int32_t index = -1; index <= group_.partitions; ++index) {
    const bool exists = index >= 0 && index < group_.partitions;
    if (is_arbitrary ? world_.one_in(exists ? 2 : 6)
                     : exists && static_cast<size_t>(index) % members == member) {
      part.partitions.push_back(index);
    }
  }
  ConsumerProtocolAssignment assignment;
  assignment.assigned_partitions.push_back(std::move(part));
  if (is_arbitrary && world_.one_in(6)) {
    assignment.assigned_partitions.push_back({"no-such-topic", {0}});
  }
  return encode_assignment(assignment, 1).value();
}

void SimMixedMember::sync(const JoinGroupResponse& joined) {
  life_.epoch = joined.generation_id;
  SyncGroupRequest request;
  request.group_id = MixedGroup::id;
  request.generation_id = life_.epoch;
  request.member_id = life_.member_id;
  request.group_instance_id = life_.instance_id;
  request.protocol_type = "consumer";
  request.protocol_name = assignor;
  const size_t members = joined.members.size();  // 0 for all but a leader
  const bool is_arbitrary = members > 0 && is_restless_ && world_.one_in(2);
  // A static leader that returns to a stable group keeps what its earlier process has assigned.
  const bool may_be_arbitrary = is_arbitrary || joined.skip_assignment;
  for (size_t i = 0; i < members; ++i) {
    request.assignments.push_back(
        {joined.members[i].member_id, assignment_for(i, members, is_arbitrary)});
  }
  ask<SyncGroupRequest, SyncGroupResponse>(
      coordinator_, request,
      [=, this, heartbeat = heartbeat_now()](const Result<SyncGroupResponse>& answer) {
        if (const ErrorCode error = error_of(answer); error != ErrorCode::None) {
          return failed("SyncGroup", error);
        }
        note_renewed(heartbeat);
        life_.must_join = false;
        life_.may_have_assigned_arbitrarily = may_be_arbitrary;
        if (members > 0) {
          group_.has_arbitrary_assignment = is_arbitrary;
        }
        take(answer->assignment);
        continue_after(mixed_heartbeat_ms);
      },
      "join", join_timeout_ms);
}

void SimMixedMember::take(const Bytes& assignment) {
  if (assignment.empty()) {
    return;
  }
  const auto decoded = decode_assignment(assignment);
  if (!decoded) {
    throw Violation("an assignment that can be read", decoded.error().message);
  }
  for (const auto& part : decoded->assigned_partitions) {
    life_.owned.insert(part.partitions.begin(), part.partitions.end());
  }
}

// A coordinator that cannot look at the group returns no error, so that proves no session.
void SimMixedMember::classic_heartbeat() {
  HeartbeatRequest request;
  request.group_id = MixedGroup::id;
  request.generation_id = life_.epoch;
  request.member_id = life_.member_id;
  request.group_instance_id = life_.instance_id;
  ask<HeartbeatRequest, HeartbeatResponse>(
      coordinator_, request,
      [this, heartbeat = heartbeat_now()](const Result<HeartbeatResponse>& answer) {
        const ErrorCode error = error_of(answer);
        sessions_.answered(heartbeat, error);
        error == ErrorCode::None ? continue_after(mixed_heartbeat_ms) : failed("Heartbeat", error);
      });
}

// Or it dies without a word. A static member keeps its place for the next process.
void SimMixedMember::leave() {
  sessions_.leaves(life_.member_id);
  const bool dies = world_.one_in(4);
  if (!dies && !life_.is_classic) {
    ask<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>(
        coordinator_, heartbeat_request(life_.instance_id ? -2 : -1), [](const auto&) {}, "leave");
  } else if (!dies && !life_.instance_id) {
    LeaveGroupRequest request;
    request.group_id = MixedGroup::id;
    request.members.push_back({life_.member_id, std::nullopt, std::nullopt});
    ask<LeaveGroupRequest, LeaveGroupResponse>(coordinator_, request, [](const auto&) {}, "leave");
  }
  begin_life();
}

}  // namespace kafka::sim
