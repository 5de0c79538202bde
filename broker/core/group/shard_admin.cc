// What administrators ask: describe, list and delete groups.
#include <algorithm>
#include <utility>

#include "broker/base/check.h"
#include "broker/base/text.h"
#include "broker/core/group/shard.h"

namespace kafka {

namespace {

// Apache Kafka finds NotReady only as "not_ready", although its own admin client sends "NotReady".
bool is_among(std::string_view state, const std::set<std::string>& states) {
  return states.contains(lower_case(state)) ||
         (state == "NotReady" && states.contains("not_ready"));
}

void set_missing(int16_t& code, ErrorCode error) {
  code = code == 0 ? static_cast<int16_t>(error) : code;
}

struct ErrorSetter {
  ErrorCode error;

  void operator()(auto& response) const {  // JoinGroup, SyncGroup, OffsetDelete
    response = {};
    response.error_code = static_cast<int16_t>(error);
  }
  void operator()(LeaveGroupResponse& response) const {
    response.error_code = static_cast<int16_t>(error);
    response.members.clear();
  }
  void operator()(OffsetCommitResponse& response) const { set_each_partition(response); }
  void operator()(TxnOffsetCommitResponse& response) const { set_each_partition(response); }
  void set_each_partition(auto& response) const {
    for (auto& topic : response.topics) {
      for (auto& partition : topic.partitions) {
        set_missing(partition.error_code, error);
      }
    }
  }
  void operator()(DeleteGroupsResponse& response) const {
    for (auto& result : response.results) {
      set_missing(result.error_code, error);
    }
  }
};

}  // namespace

void GroupShard::set_error(GroupResponse& response, ErrorCode error) {
  std::visit(ErrorSetter{error}, response);
}

std::optional<DescribeGroupsResponse::DescribedGroup> GroupShard::describe(
    std::string_view group_id) const {
  const AnyGroup* group = find(group_id);
  return group == nullptr || group->classic() == nullptr
             ? std::nullopt
             : std::optional(group->classic()->describe());
}

void GroupShard::list(const std::set<std::string>& states, const std::set<std::string>& types,
                      std::vector<ListGroupsResponse::ListedGroup>& listed) const {
  for (const auto& [id, entry] : groups_) {
    const Group* classic = entry.group.classic();
    const std::string_view state = entry.group.state_name();
    const std::string type(entry.group.type_name());
    if ((states.empty() || is_among(state, states)) && (types.empty() || types.contains(type))) {
      auto& group = listed.emplace_back();
      group.group_id = id;
      group.protocol_type = classic != nullptr ? classic->protocol_type().value_or("") : type;
      group.group_state = state;
      group.group_type = type;
    }
  }
}

ErrorCode GroupShard::may_delete(std::string_view group_id) const {
  const AnyGroup* group = find(group_id);
  return group == nullptr ? ErrorCode::GroupIdNotFound : group->may_delete();
}

std::map<std::string, ErrorCode> GroupShard::delete_groups(
    const std::vector<std::string>& group_ids, uint64_t parked_id, TimeMs now_ms,
    GroupOutput& out) {
  std::map<std::string, ErrorCode> errors;
  Decision decision;
  decision.purpose.parked_id = parked_id;
  for (const std::string& id : group_ids) {
    // A member may be about to join, or a share group's state is not deleted yet.
    const bool is_busy = is_deciding(id) || (may_delete(id) == ErrorCode::None &&
                                             !topics_with_share_state(id).empty());
    const ErrorCode error = is_busy ? ErrorCode::CoordinatorLoadInProgress : may_delete(id);
    if (error != ErrorCode::None) {
      errors.emplace(id, error);
      continue;
    }
    entry(id)->group.begin_deletion(now_ms);
    std::ranges::move(tombstones_of(id), std::back_inserter(decision.records));
    decision.purpose.deleting.push_back(id);
  }
  append(std::move(decision), out);
  return errors;
}

// Of all its offsets, those of open transactions and those on their way included, and of the group.
std::vector<GroupRecord> GroupShard::tombstones_of(const std::string& group_id) const {
  std::set<std::pair<std::string, int32_t>> keys;
  for (const auto& [topic, partitions] : offsets_.of(group_id)) {
    for (const auto& [partition, offset] : partitions) {
      keys.emplace(topic, partition);
    }
  }
  for (const OffsetCommitKey& pending : pending_offsets_.of(group_id)) {
    keys.emplace(pending.topic, pending.partition);
  }
  for (const auto& [token, decision] : under_way()) {
    for (const GroupRecord& record : *decision.records) {
      const auto* offset = std::get_if<OffsetRecord>(&record);
      if (offset != nullptr && offset->key.group == group_id) {
        keys.emplace(offset->key.topic, offset->key.partition);
      }
    }
  }
  std::vector<GroupRecord> tombstones;
  for (const auto& [topic, partition] : keys) {
    tombstones.push_back(offset_tombstone(group_id, topic, partition));
  }
  std::ranges::move(find(group_id)->tombstones(), std::back_inserter(tombstones));
  return tombstones;
}

}  // namespace kafka
