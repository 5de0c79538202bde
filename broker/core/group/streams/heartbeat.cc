#include "broker/core/group/streams/heartbeat.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <tuple>
#include <utility>

#include "broker/base/text.h"
#include "broker/core/group/consumer/topics.h"
#include "broker/core/group/epochs.h"
#include "broker/core/group/heartbeat_sender.h"
#include "broker/core/group/streams/endpoints.h"
#include "broker/core/group/streams/member_metadata.h"
#include "broker/core/group/streams/statuses.h"
#include "broker/core/group/streams/sticky_assignor.h"

namespace kafka {

namespace {

// Only looks at the group, and collects a decision.
class StreamsHeartbeat {
 public:
  StreamsHeartbeat(const StreamsGroup& group, const StreamsGroupHeartbeatRequest& request,
                   const StreamsSurroundings& around, HeartbeatSender<StreamsGroup> sender)
      : group_(group),
        request_(request),
        around_(around),
        known_(sender.replaced != nullptr ? sender.replaced : group.member(request.member_id)),
        member_(std::move(sender.member)),
        metadata_(group.metadata()),
        target_epoch_(group.assignment_epoch()),
        decision_{.memory = group.memory()} {
    if (request.active_tasks) {
      running_ = to_task_set(*request.active_tasks, *request.standby_tasks, *request.warmup_tasks);
    }
  }

  Result<StreamsDecision> decide() &&;

 private:
  bool joins() const { return request_.member_epoch == joining_epoch; }
  const Topology& topology() const { return new_topology_ ? *new_topology_ : *group_.topology(); }
  const TopologyPlan& plan() const { return *decision_.memory.plan; }
  std::vector<const StreamsMember*> everybody() const;
  const TaskSet* last_target_of(const StreamsMember& member) const {
    return group_.target_of(&member == &member_ && known_ != nullptr ? known_->id : member.id);
  }
  void tell(StreamsStatus::Code code, std::string detail) {
    decision_.response.status->push_back({code, std::move(detail)});
  }

  Result<> check_member() const;
  void leave();
  Result<> check_member_epoch() const;
  bool update_member();
  void update_offsets();
  Result<> update_topology();
  Result<> update_plan();
  Result<> check_running_tasks() const;
  void update_group_epoch(bool member_changed);
  bool is_target_due();
  void retarget();
  Result<> reconcile();
  void tell_tasks();

  const StreamsGroup& group_;
  const StreamsGroupHeartbeatRequest& request_;
  const StreamsSurroundings& around_;
  // The member before this request, or the static member that it replaces. Null if it is new.
  const StreamsMember* known_;
  std::optional<TaskSet> running_;
  // As they will be after this request:
  StreamsMember member_;
  StreamsGroupMetadataValue metadata_;
  int32_t target_epoch_;
  std::optional<Topology> new_topology_;
  std::optional<TaskSet> new_target_;
  StreamsDecision decision_;
};

Result<StreamsDecision> StreamsHeartbeat::decide() && {
  TRY(check_member());
  std::string& shutdown_by = decision_.memory.shutdown_by;
  if (request_.shutdown_application && shutdown_by.empty()) {
    shutdown_by = member_.id;
  }
  decision_.response.member_id = member_.id;
  if (request_.member_epoch < joining_epoch) {
    leave();
    return std::move(decision_);
  }
  TRY(check_member_epoch());
  if (known_ != nullptr && known_->id != member_.id) {
    decision_.records = group_.replacement_of(known_->id, member_);
  }
  const bool member_changed = update_member();
  update_offsets();
  TRY(update_topology());
  TRY(update_plan());
  TRY(check_running_tasks());
  update_group_epoch(member_changed);
  if (is_target_due()) {
    retarget();
  }
  TRY(reconcile());
  tell_tasks();
  if (plan().obstacle) {
    tell(plan().obstacle->code,
         obstacle_detail(group_, plan(), around_, decision_.topics_to_create));
  }
  if (!shutdown_by.empty()) {
    tell(StreamsStatus::ShutdownApplication,
         fmt::format("Streams group member {} encountered a fatal error and requested a shutdown "
                     "for the entire application.",
                     shutdown_by));
  }
  if (auto detail = missing_tags_detail(member_, around_)) {
    tell(StreamsStatus::MissingClientTags, std::move(*detail));
  }
  return std::move(decision_);
}

// The members after this request; the sender is the last.
std::vector<const StreamsMember*> StreamsHeartbeat::everybody() const {
  std::vector<const StreamsMember*> members;
  for (const auto& [id, member] : group_.members()) {
    if (&member != known_) {
      members.push_back(&member);
    }
  }
  members.push_back(&member_);
  return members;
}

// ---- 1. the member and its topology

Result<> StreamsHeartbeat::check_member() const {
  if (!joins() && !group_.topology()) {
    return fail(ErrorCode::UnknownMemberId,
                fmt::format("Member {} is not a member of group {}.", member_.id, group_.id()));
  }
  if (known_ == nullptr && std::ssize(group_.members()) >= around_.settings.max_size) {
    return fail(ErrorCode::GroupMaxSizeReached,
                fmt::format("The streams group has reached its maximum capacity of {} members.",
                            around_.settings.max_size));
  }
  return {};
}

// A static member that will be back keeps its tasks until its session ends.
void StreamsHeartbeat::leave() {
  decision_.response.member_epoch = request_.member_epoch;
  if (request_.member_epoch == leaving_epoch) {
    decision_.records = group_.removal_of({member_.id});
    return;
  }
  member_.epoch = static_leaving_epoch;
  member_.revoking.clear();
  for (auto& [task, since] : member_.assigned) {
    since = 0;  // Its successor starts at epoch 0.
  }
  decision_.records.emplace_back(
      CurrentTasksRecord{{group_.id(), member_.id}, member_.assignment()});
}

Result<> StreamsHeartbeat::check_member_epoch() const {
  const int32_t sent = request_.member_epoch;
  if (joins() || sent == member_.epoch) {
    return {};
  }
  // The response with its new epoch may have been lost.
  const auto is_assigned = [&](const StreamsTask& task) { return member_.assigned.contains(task); };
  if (sent == member_.previous_epoch && sent < member_.epoch && running_ &&
      std::ranges::all_of(*running_, is_assigned)) {
    return {};
  }
  return fail(
      ErrorCode::FencedMemberEpoch,
      fmt::format("The streams group member has a {} member epoch ({}) than the one known by the "
                  "group coordinator ({}). The member must abandon all its partitions and rejoin.",
                  sent > member_.epoch ? "greater" : "smaller", sent, member_.epoch));
}

// Returns whether the group needs a new assignment.
bool StreamsHeartbeat::update_member() {
  auto& said = member_.metadata;
  take_metadata(request_, around_, said);
  if (known_ != nullptr && known_->metadata == said) {
    return false;
  }
  decision_.records.emplace_back(StreamsMemberRecord{{group_.id(), member_.id}, said});
  decision_.added_bytes += bytes_of(said);
  decision_.freed_bytes += known_ != nullptr ? bytes_of(known_->metadata) : 0;
  // A static member may return from another host or port, and move no task.
  const auto placement = [](const StreamsGroupMemberMetadataValue& of) {
    return std::tie(of.topology_epoch, of.rack_id, of.client_tags, of.process_id);
  };
  return known_ == nullptr || !request_.instance_id ||
         placement(known_->metadata) != placement(said);
}

void StreamsHeartbeat::update_offsets() {
  if (!request_.task_offsets && !request_.task_end_offsets) {
    return;
  }
  ReportedOffsets& reported = decision_.reported.emplace(group_.offsets_of(member_.id));
  decision_.freed_bytes += reported.bytes();
  if (const auto& list = request_.task_offsets) {
    reported.offsets = std::make_shared<const TaskOffsets>(to_task_offsets(*list));
  }
  if (const auto& list = request_.task_end_offsets) {
    reported.end_offsets = std::make_shared<const TaskOffsets>(to_task_offsets(*list));
  }
  decision_.added_bytes += reported.bytes();
}

// The first member's topology stays until the group is deleted.
Result<> StreamsHeartbeat::update_topology() {
  if (!group_.topology()) {
    new_topology_ = to_topology(*request_.topology);
    decision_.records.emplace_back(TopologyRecord{{group_.id()}, new_topology_});
    decision_.added_bytes += topology_bytes(*new_topology_);
  } else if (member_.metadata.topology_epoch < topology().epoch) {
    tell(StreamsStatus::StaleTopology,
         fmt::format("The member's topology epoch {} is behind the group's topology epoch {}.",
                     member_.metadata.topology_epoch, topology().epoch));
  } else if (request_.topology && !is_same_topology(to_topology(*request_.topology), topology())) {
    if (request_.topology->epoch == topology().epoch) {
      return fail(ErrorCode::StreamsInvalidTopologyEpoch,
                  fmt::format("The group has another topology with the epoch {}. Start every "
                              "instance with the same topology.",
                              topology().epoch));
    }
    return fail(ErrorCode::InvalidRequest, "Topology updates are not supported yet.");
  }
  return {};
}

// ---- 2. the topics and the group epoch

Result<> StreamsHeartbeat::update_plan() {
  StreamsMemory& memory = decision_.memory;
  if (memory.plan && memory.topics_version == around_.topics_version) {
    return {};
  }
  memory.topics_version = around_.topics_version;
  metadata_.metadata_hash = metadata_hash(required_topics(topology()), around_.image);
  if (!memory.plan || metadata_.metadata_hash != group_.metadata().metadata_hash) {
    auto planned = TRY(plan_topology(topology(), around_.image));
    memory.plan = std::make_shared<const TopologyPlan>(std::move(planned));
  }
  return {};
}

Result<> StreamsHeartbeat::check_running_tasks() const {
  if (!running_ || plan().obstacle) {
    return {};
  }
  for (const StreamsTask& task : *running_) {
    const auto planned = plan().tasks.find(task.subtopology);
    if (planned == plan().tasks.end()) {
      return fail(ErrorCode::InvalidRequest,
                  fmt::format("Subtopology {} does not exist in the topology.", task.subtopology));
    }
    if (task.partition < 0 || task.partition >= planned->second.count) {
      return fail(
          ErrorCode::InvalidRequest,
          fmt::format(
              "Task {} for subtopology {} is invalid. Number of tasks for this subtopology: {}",
              task.partition, task.subtopology, planned->second.count));
    }
  }
  return {};
}

void StreamsHeartbeat::update_group_epoch(bool member_changed) {
  metadata_.validated_topology_epoch = plan().obstacle ? -1 : topology().epoch;
  metadata_.last_assignment_configs.emplace().push_back(
      {"num.standby.replicas", std::to_string(around_.settings.standby_replicas)});
  if (const auto& tags = around_.settings.required_tags; !tags.empty()) {
    metadata_.last_assignment_configs->push_back(
        {"rack.aware.assignment.tags", join_with(",", tags)});
  }
  if (member_changed || metadata_ != group_.metadata()) {
    metadata_.epoch += 1;
    decision_.records.emplace_back(StreamsEpochRecord{{group_.id()}, metadata_});
  }
}

// ---- 3. the target assignment

// An empty group waits for more members, so that tasks do not move right after they have started.
// Apache Kafka assigns when that delay ends; here the next heartbeat does. Members see no difference.
bool StreamsHeartbeat::is_target_due() {
  const TimeMs now_ms = around_.now_ms;
  int64_t& delayed_until_ms = decision_.memory.delayed_until_ms;
  if (group_.members().empty() && delayed_until_ms <= now_ms) {
    delayed_until_ms = now_ms + around_.settings.initial_rebalance_delay_ms;
  }
  if (now_ms < delayed_until_ms) {
    tell(StreamsStatus::AssignmentDelayed,
         "Assignment delayed due to the configured initial rebalance delay.");
    return false;
  }
  if (metadata_.epoch <= target_epoch_) {
    return false;
  }
  if (!assignment_interval_is_over(group_.assignment_timestamp(),
                                   around_.settings.assignment_interval_ms, now_ms.wall)) {
    tell(StreamsStatus::AssignmentDelayed,
         "Assignment delayed due to the configured assignment interval.");
    return false;
  }
  return true;
}

void StreamsHeartbeat::retarget() {
  const std::vector<const StreamsMember*> members = everybody();
  std::vector<TaskCandidate> candidates;
  for (const StreamsMember* member : members) {
    const bool reports = member == &member_ && decision_.reported;
    candidates.push_back({member->metadata.process_id, last_target_of(*member),
                          (reports ? *decision_.reported : group_.offsets_of(member->id)).offsets});
  }
  std::vector<TaskSet> targets =
      assign_tasks(candidates, plan(), around_.settings.standby_replicas);
  for (size_t i = 0; i < members.size(); ++i) {
    const std::string& id = members[i]->id;
    const TaskSet* last = candidates[i].last_target;
    if (last == nullptr || *last != targets[i]) {
      decision_.records.emplace_back(
          TargetTasksRecord{{group_.id(), id}, task_lists<TargetTasksRecord::Value>(targets[i])});
      decision_.added_bytes += bytes_of(targets[i], id);
      decision_.freed_bytes += last != nullptr ? bytes_of(*last, id) : 0;
    }
  }
  new_target_ = std::move(targets.back());
  target_epoch_ = metadata_.epoch;
  decision_.records.emplace_back(
      StreamsTargetEpochRecord{{group_.id()}, {{target_epoch_, around_.now_ms.wall}}});
}

// ---- 4. the member's own tasks

Result<> StreamsHeartbeat::reconcile() {
  static const TaskSet none;
  const TaskSet* target = new_target_ ? &*new_target_ : last_target_of(member_);
  const auto is_free = [&](const StreamsTask& task) { return group_.is_free(task, member_); };
  const TaskReconciliation how{target_epoch_, target != nullptr ? *target : none,
                               running_ ? &*running_ : nullptr, is_free};
  auto next = TRY(reconcile_tasks(member_, how));
  if (next != member_) {
    member_ = std::move(next);
    decision_.records.emplace_back(
        CurrentTasksRecord{{group_.id(), member_.id}, member_.assignment()});
  }
  return {};
}

// ---- the response

void StreamsHeartbeat::tell_tasks() {
  StreamsGroupHeartbeatResponse& response = decision_.response;
  response.member_epoch = member_.epoch;
  response.heartbeat_interval_ms = around_.settings.heartbeat_interval_ms;
  response.task_offset_interval_ms = around_.settings.task_offset_interval_ms;
  response.acceptable_recovery_lag = around_.settings.acceptable_recovery_lag;
  const auto assigned = member_.assigned | std::views::keys;
  const bool changed = known_ == nullptr || known_->assigned != member_.assigned;
  // A member that reports other tasks may have missed a response (KAFKA-21255).
  if (joins() || changed || (running_ && !std::ranges::equal(*running_, assigned))) {
    list_tasks(assigned, response.active_tasks.emplace(), response.standby_tasks.emplace(),
               response.warmup_tasks.emplace());
  }
  int32_t& endpoint_epoch = decision_.memory.endpoint_epoch;
  const auto& endpoint = member_.metadata.user_endpoint;
  const bool endpoints_changed =
      (changed && endpoint) || (known_ != nullptr && known_->metadata.user_endpoint != endpoint);
  endpoint_epoch += endpoints_changed && !new_topology_ ? 1 : 0;  // a new group starts at 0
  response.endpoint_information_epoch = endpoint_epoch;
  if (endpoints_changed || request_.endpoint_information_epoch != endpoint_epoch) {
    response.partitions_by_user_endpoint = partitions_by_endpoint(
        group_.has_endpoints() ? everybody() : std::vector<const StreamsMember*>{&member_}, plan(),
        around_.image);
  }
}

}  // namespace

Result<StreamsDecision> decide_streams_heartbeat(const StreamsGroup& group,
                                                 const StreamsGroupHeartbeatRequest& request,
                                                 const StreamsSurroundings& around) {
  auto sender = TRY(find_sender(group, request));
  return StreamsHeartbeat(group, request, around, std::move(sender)).decide();
}

}  // namespace kafka
