// The consumer group protocol (KIP-848). A heartbeat's response names the member's target
// assignment. The member revokes the partitions that the target lacks, takes the new ones, and
// confirms that in a heartbeat.
#include <algorithm>

#include "broker/client/common/text.h"
#include "broker/client/consumer/group_worker.h"
#include "protocol/api/68_consumer_group_heartbeat.h"

namespace kafka {

namespace {

class ConsumerMembership final : public Membership {
 public:
  explicit ConsumerMembership(GroupWorker& group) : group_(group), config_(group.state().config) {}

  ToolResult<int64_t> step() override {
    look_at_metadata();
    if (steady_clock_ms() >= next_heartbeat_ms_) {
      TRY(heartbeat());
    }
    reconcile();
    return next_heartbeat_ms_;
  }

  ToolResult<> leave(const std::string& /*reason*/) override {
    constexpr int32_t leaves = -1;
    constexpr int32_t leaves_for_a_while = -2;  // a static member keeps its partitions
    const bool has_joined = epoch_ > 0;
    start_over();
    if (!has_joined) {
      return {};
    }
    const ConsumerGroupHeartbeatRequest request{config_.group_id, member_id_,
                                                config_.instance_id ? leaves_for_a_while : leaves,
                                                config_.instance_id};
    const auto response = TRY(group_.coordinator().ask<ConsumerGroupHeartbeatResponse>(request));
    return is_fenced(response.error_code)
               ? ToolResult<>()
               : group_.coordinator().check(response.error_code, response.error_message);
  }

  bool refresh_identity() override { return epoch_ > 0 && heartbeat() && epoch_ > 0; }

  MemberIdentity identity() const override { return {member_id_, epoch_}; }

 private:
  using Owned = std::vector<ConsumerGroupHeartbeatRequest::TopicPartitions>;

  static bool is_fenced(int16_t code) {
    return code == std::to_underlying(ErrorCode::FencedMemberEpoch) ||
           code == std::to_underlying(ErrorCode::UnknownMemberId);
  }

  void start_over() {
    epoch_ = 0;
    target_.reset();
    owned_.clear();
    report_soon();
  }

  void report_soon() {
    sends_all_fields_ = true;
    next_heartbeat_ms_ = 0;
  }

  void look_at_metadata() {
    ConsumerState& state = group_.state();
    const std::scoped_lock lock(state.mutex);
    if (std::exchange(seen_view_ms_, state.view.requested_ms) == state.view.requested_ms) {
      return;
    }
    if (const auto before = std::exchange(topics_, state.subscribed_topics()); topics_ != before) {
      report_soon();
    }
    for (const auto& [name, topic] : state.view.topics) {
      names_[topic.id] = name;
    }
  }

  ToolResult<> heartbeat() {
    ConsumerGroupHeartbeatRequest request{config_.group_id, member_id_, epoch_,
                                          config_.instance_id};
    if (std::exchange(sends_all_fields_,
                      true)) {  // sends_all_fields_ stays set if the response is lost.
      request.rack_id = config_.rack;
      request.rebalance_timeout_ms = config_.poll_interval_max_ms;
      request.subscribed_topic_names.emplace(topics_.begin(), topics_.end());
      request.server_assignor = config_.remote_assignor;
      request.topic_partitions = owned_;
    }
    auto response = TRY(group_.coordinator().ask<ConsumerGroupHeartbeatResponse>(request));
    if (is_fenced(response.error_code)) {
      group_.lose_partitions();
      start_over();
      return {};
    }
    TRY(group_.coordinator().check(response.error_code, response.error_message));
    if (response.assignment || epoch_ == 0) {
      target_.emplace();
      auto given = response.assignment.value_or(ConsumerGroupHeartbeatResponse::Assignment{});
      for (auto& [topic_id, partitions] : given.topic_partitions) {
        std::ranges::sort(partitions);
        target_->push_back({topic_id, partitions});
      }
      std::ranges::sort(*target_, {}, &Owned::value_type::topic_id);
    }
    is_announced_ = is_announced_ && epoch_ != 0;
    member_id_ = response.member_id.value_or(member_id_);
    epoch_ = response.member_epoch;
    sends_all_fields_ = false;
    next_heartbeat_ms_ = steady_clock_ms() + response.heartbeat_interval_ms;
    return {};
  }

  // Moves the assignment toward the target. A topic whose name is still unknown waits for metadata.
  void reconcile() {
    if (!target_) {
      return;
    }
    Owned known;
    PartitionSet wanted;
    for (const auto& topic : *target_) {
      if (!names_.contains(topic.topic_id)) {
        group_.state().metadata.request_update();
        continue;
      }
      known.push_back(topic);
      for (const int32_t partition : topic.partitions) {
        wanted.insert({names_.at(topic.topic_id), partition});
      }
    }
    // Copy the target, because the commit in revoke() may send a heartbeat that changes it.
    const std::optional<Owned> target = target_;
    if (!group_.revoke(without(group_.assigned(), wanted)) || target != target_) {
      return;
    }
    const PartitionSet added = without(wanted, group_.assigned());
    if (known != owned_ || !added.empty() || !is_announced_) {
      group_.assign(added);
      is_announced_ = true;
      owned_ = known;
      report_soon();
    }
  }

  GroupWorker& group_;
  const ConsumerConfig& config_;
  std::string member_id_ = new_random_id();
  int32_t epoch_ = 0;
  int64_t next_heartbeat_ms_ = 0;
  bool sends_all_fields_ = true;  // Whether the next heartbeat must carry all fields.
  // Whether the tool has been told of an assignment since the member joined.
  bool is_announced_ = false;
  int64_t seen_view_ms_ = 0;
  std::set<std::string> topics_;
  std::map<Uuid, std::string> names_;
  std::optional<Owned> target_;
  Owned owned_;
};

}  // namespace

std::unique_ptr<Membership> make_consumer_membership(GroupWorker& group) {
  return std::make_unique<ConsumerMembership>(group);
}

}  // namespace kafka
