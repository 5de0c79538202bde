// Heartbeats that no streams group accepts. The messages and their order are Apache Kafka's.
#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <set>
#include <string_view>
#include <utility>

#include "broker/base/text.h"
#include "broker/core/group/epochs.h"
#include "broker/core/group/limits.h"
#include "broker/core/group/streams/heartbeat.h"

namespace kafka {

namespace {

using ReportedTasks = std::optional<std::vector<StreamsGroupHeartbeatRequest::TaskIds>>;

struct RequestFault {
  bool applies;
  std::string_view message;
};

Result<> refuse_first(std::initializer_list<RequestFault> faults) {
  const auto* first = std::ranges::find_if(faults, &RequestFault::applies);
  return first == faults.end() ? Result<>()
                               : fail(ErrorCode::InvalidRequest, std::string(first->message));
}

bool is_too_long(const ReportedTasks& list) {
  if (!list) {
    return false;
  }
  size_t tasks = 0;
  return list->size() > subtopologies_max || std::ranges::any_of(*list, [&](const auto& entry) {
           tasks += entry.partitions.size();
           return tasks > partitions_per_topology_max ||
                  entry.subtopology_id.size() > topology_name_bytes_max;
         });
}

Result<> check_offsets(
    const std::optional<std::vector<StreamsGroupHeartbeatRequest::TaskOffset>>& list) {
  if (!list) {
    return {};
  }
  std::set<std::pair<std::string_view, int32_t>> seen;
  for (const auto& [subtopology, partition, offset] : *list) {
    if (seen.size() >= partitions_per_topology_max ||
        subtopology.size() > topology_name_bytes_max) {
      return fail(ErrorCode::InvalidRequest,
                  "The member reports more task offsets than a topology can have.");
    }
    if (!seen.emplace(subtopology, partition).second) {
      return fail(
          ErrorCode::InvalidRequest,
          fmt::format("Task offsets contain a duplicate entry for subtopology {} and partition {}.",
                      subtopology, partition));
    }
  }
  return {};
}

Result<> check_join(const StreamsGroupHeartbeatRequest& request) {
  const auto is_empty = [](const ReportedTasks& list) { return list && list->empty(); };
  return refuse_first({
      {request.rebalance_timeout_ms == -1, "RebalanceTimeoutMs must be provided in first request."},
      {!is_empty(request.active_tasks), "ActiveTasks must be empty when (re-)joining."},
      {!is_empty(request.standby_tasks), "StandbyTasks must be empty when (re-)joining."},
      {!is_empty(request.warmup_tasks), "WarmupTasks must be empty when (re-)joining."},
      {!request.topology, "Topology must be non-null when (re-)joining."},
  });
}

Result<> check_later_heartbeat(const StreamsGroupHeartbeatRequest& request) {
  if (request.member_epoch < static_leaving_epoch) {
    return fail(ErrorCode::InvalidRequest,
                fmt::format("MemberEpoch is {}, but must be greater than or equal to -2.",
                            request.member_epoch));
  }
  const bool reports = request.active_tasks.has_value();
  return refuse_first({
      {request.member_epoch == static_leaving_epoch && !request.instance_id,
       "InstanceId can't be null."},
      {request.standby_tasks.has_value() != reports || request.warmup_tasks.has_value() != reports,
       "If one task-type is non-null, all must be non-null."},
      {request.topology.has_value(), "Topology can only be provided when (re-)joining."},
      {is_too_long(request.active_tasks) || is_too_long(request.standby_tasks) ||
           is_too_long(request.warmup_tasks),
       "The member reports more tasks than a topology can have."},
  });
}

Result<> check_names(const StreamsGroupHeartbeatRequest& request) {
  return refuse_first({
      {trim(request.member_id).empty(), "MemberId can't be empty."},
      {trim(request.group_id).empty(), "GroupId can't be empty."},
      {request.instance_id && trim(*request.instance_id).empty(), "InstanceId can't be empty."},
      {request.rack_id && trim(*request.rack_id).empty(), "RackId can't be empty."},
      {request.member_id.size() > topology_name_bytes_max, "MemberId is too long."},
      {request.instance_id && request.instance_id->size() > topology_name_bytes_max,
       "InstanceId is too long."},
      {request.client_tags && request.client_tags->size() > client_tags_max,
       "The member has too many ClientTags."},
  });
}

}  // namespace

Result<> check_streams_heartbeat(const StreamsGroupHeartbeatRequest& request) {
  if (request.topology) {
    TRY(check_topology(*request.topology));
  }
  TRY(check_names(request));
  TRY(check_offsets(request.task_offsets));
  TRY(check_offsets(request.task_end_offsets));
  return request.member_epoch == joining_epoch ? check_join(request)
                                               : check_later_heartbeat(request);
}

}  // namespace kafka
