// The classic group protocol. An eager member gives up all partitions before it joins. A
// cooperative one keeps them, gives up what its new assignment lacks, and joins again (KIP-429).
#include <algorithm>

#include "broker/client/consumer/group_worker.h"
#include "protocol/api/11_join_group.h"
#include "protocol/api/12_heartbeat.h"
#include "protocol/api/13_leave_group.h"
#include "protocol/api/14_sync_group.h"
#include "protocol/consumer_protocol.h"

namespace kafka {

// The user data of Java's StickyAssignor, whose members own nothing while they join.
struct StickyUserData {
  static constexpr int16_t min_version = 0;
  static constexpr int16_t max_version = 0;
  static constexpr int16_t flexible_since = never_flexible;

  std::vector<ConsumerProtocolSubscription::TopicPartition> previous;
  int32_t generation = -1;

  static constexpr void wire(auto& m, auto& w) {
    w("previous", m.previous);
    w("generation", m.generation);
  }
};

namespace {

template <class T>
ToolResult<T> as_tool_result(Result<T> result) {
  if (!result) {
    return std::unexpected(client_error(result.error()));
  }
  return std::move(*result);
}

template <class Entry>
PartitionSet partitions_in(const std::vector<Entry>& entries) {
  PartitionSet partitions;
  for (const Entry& entry : entries) {
    for (const int32_t partition : entry.partitions) {
      partitions.insert({entry.topic, partition});
    }
  }
  return partitions;
}

Result<Subscriber> subscriber_of(const JoinGroupResponse::JoinGroupResponseMember& member,
                                 Assignor assignor) {
  const auto said = TRY(decode_subscription(member.metadata));
  Subscriber subscriber{member.member_id,
                        member.group_instance_id,
                        {said.topics.begin(), said.topics.end()},
                        partitions_in(said.owned_partitions),
                        said.generation_id};
  if (assignor == Assignor::Sticky && said.user_data) {
    if (const auto sticky = decode<StickyUserData>(*said.user_data, 0)) {
      subscriber.owned = partitions_in(sticky->previous);
      subscriber.generation = sticky->generation;
    }
  }
  return subscriber;
}

PartitionCounts counts_in(const ClusterView& view, const std::set<std::string>& topics) {
  PartitionCounts counts;
  for (const std::string& topic : topics) {
    counts[topic] = view.partition_count(topic);
  }
  return counts;
}

class ClassicMembership final : public Membership {
 public:
  explicit ClassicMembership(GroupWorker& group)
      : group_(group),
        config_(group.state().config),
        is_cooperative_(config_.assignors == std::vector{Assignor::CooperativeSticky}) {}

  ToolResult<int64_t> step() override {
    if (is_synced_ && steady_clock_ms() >= next_heartbeat_ms_) {
      const auto response = TRY(group_.coordinator().ask<HeartbeatResponse>(
          HeartbeatRequest{config_.group_id, generation_, member_id_, config_.instance_id}));
      TRY(handle(response.error_code));
      next_heartbeat_ms_ = steady_clock_ms() + config_.heartbeat_interval_ms;
    }
    look_at_metadata();
    if (must_join_ && group_.revoke(is_cooperative_ ? without(group_.assigned(), assignment_)
                                                    : group_.assigned())) {
      TRY(join());
      return 0;
    }
    return is_synced_ ? next_heartbeat_ms_ : INT64_MAX;
  }

  // A static member sends no LeaveGroup. It stays in the group until its session times out.
  ToolResult<> leave(const std::string& reason) override {
    const std::string member_id = std::exchange(member_id_, "");
    forget_generation();
    if (member_id.empty() || config_.instance_id) {
      return {};
    }
    const BrokerLink* link = TRY(group_.coordinator().connect());
    LeaveGroupRequest request{config_.group_id, member_id, {}};
    if (link->offers(ApiKey::LeaveGroup, 3)) {
      request = {config_.group_id, "", {{member_id, std::nullopt, reason}}};
    }
    const auto response = TRY(group_.coordinator().ask<LeaveGroupResponse>(request));
    return handle(response.error_code);
  }

  bool refresh_identity() override {
    next_heartbeat_ms_ = 0;  // The next heartbeat's response tells whether to join again.
    return false;
  }

  MemberIdentity identity() const override { return {member_id_, generation_}; }

 private:
  // Handles an error code. It succeeds for the errors that joining the group again resolves.
  ToolResult<> handle(int16_t code) {
    const auto error = static_cast<ErrorCode>(code);
    if (error == ErrorCode::RebalanceInProgress) {
      must_join_ = true;
      return {};
    }
    if (error == ErrorCode::UnknownMemberId || error == ErrorCode::IllegalGeneration) {
      member_id_ = error == ErrorCode::UnknownMemberId ? "" : member_id_;
      forget_generation();
      group_.lose_partitions();
      return {};
    }
    return group_.coordinator().check(code);
  }

  void forget_generation() {
    generation_ = -1;
    is_synced_ = false;
    must_join_ = true;
  }

  // Sets must_join_ if the subscribed topics or their partition counts have changed.
  void look_at_metadata() {
    ConsumerState& state = group_.state();
    const std::scoped_lock lock(state.mutex);
    if (std::exchange(seen_view_ms_, state.view.requested_ms) == state.view.requested_ms) {
      return;
    }
    const auto before = std::exchange(topics_, state.subscribed_topics());
    must_join_ =
        must_join_ || topics_ != before ||
        (state.view.requested_ms > counted_ms_ && counts_in(state.view, group_topics_) != counts_);
  }

  ToolResult<> join() {
    is_synced_ = false;
    JoinGroupRequest request{
        config_.group_id, config_.session_timeout_ms, config_.poll_interval_max_ms,
        member_id_,       config_.instance_id,        "consumer"};
    for (const Assignor assignor : config_.assignors) {
      auto metadata = TRY(as_tool_result(subscription_for(assignor)));
      request.protocols.push_back({std::string(protocol_name(assignor)), std::move(metadata)});
    }
    // How much longer than the rebalance timeout the client waits for JoinGroup, as in Java.
    constexpr int64_t join_margin_ms = 5000;
    const int64_t wait_ms = std::max<int64_t>(
        0, config_.poll_interval_max_ms + join_margin_ms - config_.network.request_timeout_ms);
    const auto response = TRY(group_.coordinator().ask<JoinGroupResponse>(
        request, JoinGroupRequest::max_version, wait_ms));
    if (response.error_code == std::to_underlying(ErrorCode::MemberIdRequired)) {
      member_id_ = response.member_id;
      return {};
    }
    if (response.error_code != 0) {
      return handle(response.error_code);
    }
    member_id_ = response.member_id;
    generation_ = response.generation_id;
    return sync(response);
  }

  Result<Bytes> subscription_for(Assignor assignor) {
    using Entry = ConsumerProtocolSubscription::TopicPartition;
    ConsumerProtocolSubscription subscription{{topics_.begin(), topics_.end()},
                                              std::nullopt,
                                              by_topic<Entry>(group_.assigned()),
                                              generation_,
                                              config_.rack};
    if (assignor == Assignor::Sticky && !assignment_.empty()) {
      subscription.user_data =
          TRY(encode(StickyUserData{by_topic<Entry>(assignment_), assigned_generation_}, 0));
    }
    return encode_subscription(subscription, ConsumerProtocolSubscription::max_version);
  }

  ToolResult<> sync(const JoinGroupResponse& joined) {
    SyncGroupRequest request{config_.group_id,    generation_, member_id_,
                             config_.instance_id, "consumer",  joined.protocol_name};
    group_topics_.clear();
    counts_.clear();
    if (joined.leader == member_id_) {
      TRY(lead(joined, request));
    }
    const auto response = TRY(group_.coordinator().ask<SyncGroupResponse>(request));
    if (response.error_code != 0) {
      return handle(response.error_code);
    }
    assignment_.clear();
    if (!response.assignment.empty()) {
      const auto given = TRY(as_tool_result(decode_assignment(response.assignment)));
      assignment_ = partitions_in(given.assigned_partitions);
    }
    assigned_generation_ = generation_;
    is_synced_ = true;
    next_heartbeat_ms_ = steady_clock_ms() + config_.heartbeat_interval_ms;
    const PartitionSet owned = group_.assigned();
    must_join_ = !without(owned, assignment_).empty();
    group_.assign(without(assignment_, owned));
    return {};
  }

  ToolResult<> lead(const JoinGroupResponse& joined, SyncGroupRequest& request) {
    const auto assignor = assignor_named(joined.protocol_name.value_or(""));
    if (!assignor) {
      return tool_failure(kafka_exception, "The coordinator selected an unknown assignor.");
    }
    std::vector<Subscriber> members;
    for (const auto& member : joined.members) {
      auto subscriber = TRY(as_tool_result(subscriber_of(member, *assignor)));
      group_topics_.insert(subscriber.topics.begin(), subscriber.topics.end());
      members.push_back(std::move(subscriber));
    }
    const BrokerLink* link = TRY(group_.coordinator().connect());
    const HostPort address = link->connection().address();
    const auto view =
        TRY(fetch_cluster_view(group_.coordinator().channel(), address, group_topics_, false));
    counts_ = counts_in(view, group_topics_);
    counted_ms_ = steady_clock_ms();
    group_.state().metadata.watch(group_topics_);
    if (std::ranges::any_of(counts_, [](const auto& topic) { return topic.second == 0; })) {
      group_.state().metadata.request_update();  // this broker may not know a new topic yet
    }
    if (joined.skip_assignment) {  // a static leader has restarted (KIP-814)
      return {};
    }
    for (const auto& [member_id, share] : assign_partitions(*assignor, members, counts_)) {
      const ConsumerProtocolAssignment assignment{
          by_topic<ConsumerProtocolAssignment::TopicPartition>(share), std::nullopt};
      auto bytes = TRY(
          as_tool_result(encode_assignment(assignment, ConsumerProtocolAssignment::max_version)));
      request.assignments.push_back({member_id, std::move(bytes)});
    }
    return {};
  }

  GroupWorker& group_;
  const ConsumerConfig& config_;
  bool is_cooperative_;
  std::string member_id_;
  int32_t generation_ = -1;
  bool must_join_ = true;
  bool is_synced_ = false;
  int64_t next_heartbeat_ms_ = 0;
  int64_t seen_view_ms_ = 0;
  std::set<std::string> topics_;
  PartitionSet assignment_;
  int32_t assigned_generation_ = -1;

  // The topics and partition counts that this member used when it last assigned as the leader.
  std::set<std::string> group_topics_;
  PartitionCounts counts_;
  int64_t counted_ms_ = 0;
};

}  // namespace

std::unique_ptr<Membership> make_classic_membership(GroupWorker& group) {
  return std::make_unique<ClassicMembership>(group);
}

}  // namespace kafka
