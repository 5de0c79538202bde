// What others may ask about a streams group.
#include <algorithm>
#include <ranges>

#include "broker/core/group/streams/streams_group.h"

namespace kafka {

namespace {

using Described = StreamsGroupDescribeResponse;

// `plan`: null while the topology is not ready. The topics then have the partitions that the application sent.
std::vector<Described::TopicInfo> described(const std::vector<Topology::TopicInfo>& topics,
                                            const TopologyPlan* plan) {
  std::vector<Described::TopicInfo> shown;
  for (const auto& topic : topics) {
    const int32_t partitions = plan != nullptr ? plan->partitions.at(topic.name) : topic.partitions;
    shown.push_back({topic.name, partitions, topic.replication_factor, {}});
    for (const auto& [key, value] : topic.topic_configs) {
      shown.back().topic_configs.push_back({key, value});
    }
  }
  std::ranges::sort(shown, {}, &Described::TopicInfo::name);
  return shown;
}

Described::Topology described(const Topology& topology, const TopologyPlan* plan) {
  std::vector<Described::Subtopology> shown;
  for (const Subtopology& part : topology.subtopologies) {
    shown.push_back({part.subtopology_id, part.source_topics, part.repartition_sink_topics,
                     described(part.state_changelog_topics, plan),
                     described(part.repartition_source_topics, plan)});
    std::ranges::sort(shown.back().source_topics);
    std::ranges::sort(shown.back().repartition_sink_topics);
  }
  std::ranges::sort(shown, {}, &Described::Subtopology::subtopology_id);
  return {topology.epoch, std::move(shown)};
}

std::vector<Described::TaskOffset> described(const TaskOffsets* offsets) {
  std::vector<Described::TaskOffset> shown;
  if (offsets != nullptr) {
    for (const auto& [task, offset] : *offsets) {
      shown.push_back({task.subtopology, task.partition, offset});
    }
  }
  return shown;
}

Described::Member described(const StreamsMember& member, const TaskSet* target,
                            const ReportedOffsets& reported) {
  const auto& metadata = member.metadata;
  Described::Member shown{.member_id = member.id,
                          .member_epoch = member.epoch,
                          .instance_id = metadata.instance_id,
                          .rack_id = metadata.rack_id,
                          .client_id = metadata.client_id,
                          .client_host = metadata.client_host,
                          .topology_epoch = metadata.topology_epoch,
                          .process_id = metadata.process_id};
  if (const auto& endpoint = metadata.user_endpoint) {
    shown.user_endpoint = {endpoint->host, endpoint->port};
  }
  for (const auto& [key, value] : metadata.client_tags) {
    shown.client_tags.push_back({key, value});
  }
  shown.task_offsets = described(reported.offsets.get());
  shown.task_end_offsets = described(reported.end_offsets.get());
  OwnedTasks held = member.assigned;  // until it confirms that it closed them
  held.insert(member.revoking.begin(), member.revoking.end());
  shown.assignment = task_lists<Described::Assignment>(held | std::views::keys);
  if (target != nullptr) {
    shown.target_assignment = task_lists<Described::Assignment>(*target);
  }
  return shown;
}

}  // namespace

std::string_view StreamsGroup::state_name() const {
  if (deleting_) {
    return "Dead";
  }
  if (members_.empty()) {
    return "Empty";
  }
  if (!topology_ || topology_->epoch != metadata_.validated_topology_epoch) {
    return "NotReady";
  }
  if (metadata_.epoch > assignment_epoch()) {
    return "Assigning";
  }
  const bool reconciled = std::ranges::all_of(members_, [&](const auto& entry) {
    return entry.second.is_reconciled_to(assignment_epoch());
  });
  return reconciled ? "Stable" : "Reconciling";
}

const StreamsMember* StreamsGroup::member(std::string_view member_id) const {
  const auto found = members_.find(member_id);
  return found == members_.end() ? nullptr : &found->second;
}

const StreamsMember* StreamsGroup::static_member(
    const std::optional<std::string>& instance_id) const {
  const auto found = instance_id ? static_members_.find(*instance_id) : static_members_.end();
  return found == static_members_.end() ? nullptr : member(found->second);
}

const TaskSet* StreamsGroup::target_of(std::string_view member_id) const {
  const auto found = targets_.find(member_id);
  return found == targets_.end() ? nullptr : &found->second;
}

// The threads of a process share one state directory, so only one of them may have a task, in any role.
bool StreamsGroup::is_free(const StreamsTask& task, const StreamsMember& asking) const {
  if (task.role == TaskRole::Active && owners_.contains(task)) {
    return false;
  }
  const auto is_in_process = [&](const std::string& id) {
    return member(id)->metadata.process_id == asking.metadata.process_id;
  };
  for (const TaskRole role : task_roles) {
    if (asking.assigned.contains(task.as(role))) {
      continue;  // The member's own task changes its role.
    }
    const auto owners = owners_.find(task.as(role));
    if (owners != owners_.end() && std::ranges::any_of(owners->second, is_in_process)) {
      return false;
    }
  }
  return true;
}

StreamsGroup::Description StreamsGroup::describe(const MetadataImage& /*image*/) const {
  Description shown{.group_id = id_,
                    .group_state = std::string(state_name()),
                    .group_epoch = metadata_.epoch,
                    .assignment_epoch = assignment_epoch()};
  shown.assignor_name = "sticky";
  if (topology_) {
    const bool is_ready = memory_.plan && !memory_.plan->obstacle;
    shown.topology = described(*topology_, is_ready ? memory_.plan.get() : nullptr);
  }
  for (const auto& [member_id, member] : members_) {
    shown.members.push_back(described(member, target_of(member_id), offsets_of(member_id)));
  }
  return shown;
}

// ---- offsets

ErrorCode StreamsGroup::may_fetch_offsets(const std::optional<std::string>& member_id,
                                          int32_t epoch) const {
  if (!member_id && epoch < 0) {  // an administrator
    return ErrorCode::None;
  }
  const StreamsMember* asking = member(member_id.value_or(""));
  if (asking == nullptr) {
    return ErrorCode::UnknownMemberId;
  }
  return asking->epoch == epoch ? ErrorCode::None : ErrorCode::StaleMemberEpoch;
}

ErrorCode StreamsGroup::may_commit(std::string_view member_id, int32_t epoch, int16_t api_version,
                                   bool in_transaction) const {
  if (epoch < 0 && (members_.empty() || (in_transaction && member_id.empty()))) {
    return ErrorCode::None;  // an administrator, or a producer that names no member
  }
  const StreamsMember* committing = member(member_id);
  if (committing == nullptr) {
    return ErrorCode::UnknownMemberId;
  }
  if (!in_transaction && api_version < 9) {
    return ErrorCode::UnsupportedVersion;
  }
  return epoch > committing->epoch ? ErrorCode::StaleMemberEpoch : ErrorCode::None;
}

ErrorCode StreamsGroup::may_commit(std::string_view member_id, int32_t epoch,
                                   std::string_view topic, const Uuid& /*topic_id*/,
                                   int32_t partition) const {
  const StreamsMember* committing = member(member_id);
  if (committing == nullptr || committing->epoch == epoch) {
    return ErrorCode::None;
  }
  const auto reader = readers_.find(topic);
  const auto had_it = [&](const OwnedTasks& owned) {
    const auto since = owned.find({TaskRole::Active, reader->second, partition});
    return since != owned.end() && since->second <= epoch;
  };
  return reader != readers_.end() && (had_it(committing->assigned) || had_it(committing->revoking))
             ? ErrorCode::None
             : ErrorCode::StaleMemberEpoch;
}

}  // namespace kafka
