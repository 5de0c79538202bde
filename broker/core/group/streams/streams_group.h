// StreamsGroup: the stream threads of one Kafka Streams application (KIP-1071). The coordinator knows the
// application's topology, creates its internal topics, and assigns its tasks.
//
//   group epoch        grows when members, topics or the number of standbys change
//   assignment epoch   the group epoch that the target assignment was made for
//   member epoch       the assignment epoch that the member has reached
//
//   Empty         no members
//   NotReady      topics are missing, or have the wrong number of partitions: nobody gets a task
//   Assigning     the group epoch is ahead of the assignment epoch: a new target is due
//   Reconciling   some member has not reached its target yet
//   Stable        every member has
//
// apply() alone changes what is replicated. heartbeat.h decides which records a request leads to.
//
// Note: notes/streams_groups.md
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "broker/base/time_ms.h"
#include "broker/core/group/member_deadlines.h"
#include "broker/core/group/records.h"
#include "broker/core/group/streams/member.h"
#include "broker/core/group/streams/settings.h"
#include "broker/core/group/streams/task_offsets.h"
#include "broker/core/group/streams/topology.h"
#include "protocol/api/89_streams_group_describe.h"

namespace kafka {

// What heartbeats leave behind besides records. A new coordinator starts without it.
struct StreamsMemory {
  std::shared_ptr<const TopologyPlan> plan;  // for the group's metadata hash
  uint64_t topics_version = 0;               // that the hash was compared with
  int64_t delayed_until_ms = INT64_MIN;      // the end of the initial rebalance delay
  int32_t endpoint_epoch = 0;  // grows when a member's endpoint, or the tasks behind it, change
  std::string shutdown_by;     // the first member that asked all to shut down
};

class StreamsGroup {
 public:
  static constexpr std::string_view type_name = "streams";
  using EpochRecord = StreamsEpochRecord;
  using JoinRecord = StreamsMemberRecord;
  using Description = StreamsGroupDescribeResponse::DescribedGroup;
  static const StreamsGroupSettings& settings_in(const auto& all) { return all.streams; }

  StreamsGroup(std::string id, const StreamsGroupSettings& settings, TimeMs now_ms);

  // ---- records of the log
  void apply(const StreamsEpochRecord& record, TimeMs now_ms);
  void apply(const TopologyRecord& record, TimeMs now_ms);
  void apply(const StreamsMemberRecord& record, TimeMs now_ms);
  void apply(const StreamsTargetEpochRecord& record, TimeMs now_ms);
  void apply(const TargetTasksRecord& record, TimeMs now_ms);
  void apply(const CurrentTasksRecord& record, TimeMs now_ms);

  // ---- what the log does not know
  MemberDeadlines& deadlines() { return deadlines_; }
  int64_t wake_at_ms() const { return deadlines_.earliest_ms(); }
  int32_t session_timeout_ms(std::string_view member_id, const MetadataImage& image) const;
  const StreamsMemory& memory() const { return memory_; }
  void remember(StreamsMemory memory);
  void remember(ReportedOffsets reported);
  ReportedOffsets offsets_of(const std::string& member_id) const;
  void note_checked(uint64_t topics_version) { memory_.topics_version = topics_version; }
  // The controller refused an internal topic. Members are told why, until the next attempt is due.
  void creation_failed(const std::string& topic, const std::string& why, int64_t retry_at_ms);
  const std::string* creation_error(const std::string& topic, int64_t now_ms) const;

  // ---- questions
  const std::string& id() const { return id_; }
  std::string_view state_name() const;
  // The group epoch, and the topics and configurations that it stands for.
  const StreamsGroupMetadataValue& metadata() const { return metadata_; }
  int32_t assignment_epoch() const { return target_metadata_.assignment_epoch; }
  int64_t assignment_timestamp() const { return target_metadata_.assignment_timestamp; }
  const std::optional<Topology>& topology() const { return topology_; }
  using Members = std::map<std::string, StreamsMember, std::less<>>;
  const Members& members() const { return members_; }
  const StreamsMember* member(std::string_view member_id) const;
  const StreamsMember* static_member(const std::optional<std::string>& instance_id) const;
  bool has_endpoints() const { return members_with_endpoint_ > 0; }
  const TaskSet* target_of(std::string_view member_id) const;  // null: none yet
  // May the member start the task now?
  bool is_free(const StreamsTask& task, const StreamsMember& asking) const;
  Description describe(const MetadataImage& image) const;
  // The records with which `successor`, a copy of a static member, takes that member's place.
  std::vector<GroupRecord> replacement_of(const std::string& member_id,
                                          const StreamsMember& successor) const;
  std::vector<GroupRecord> removal_of(const std::vector<std::string>& member_ids) const;
  std::vector<GroupRecord> tombstones() const;

  // Offsets. A commit may carry an older member epoch, if the partition's task was the member's then.
  ErrorCode may_fetch_offsets(const std::optional<std::string>& member_id, int32_t epoch) const;
  ErrorCode may_commit(std::string_view member_id, int32_t epoch, int16_t api_version,
                       bool in_transaction) const;
  ErrorCode may_commit(std::string_view member_id, int32_t epoch, std::string_view topic,
                       const Uuid& topic_id, int32_t partition) const;

  // ---- what all kinds of groups are asked (core/group/any_group.h)
  bool is_dead() const { return deleting_; }
  bool is_empty() const { return members_.empty() && !deleting_; }
  void begin_deletion(TimeMs) { deleting_ = true; }
  void revive(TimeMs) { deleting_ = false; }
  ErrorCode may_delete() const {
    return members_.empty() ? may_delete_offsets() : ErrorCode::NonEmptyGroup;
  }
  ErrorCode may_delete_offsets() const {
    return deleting_ ? ErrorCode::GroupIdNotFound : ErrorCode::None;
  }
  bool subscribed_to(const std::string& topic) const {
    return !members_.empty() && readers_.contains(topic);
  }
  std::optional<int64_t> offset_age_starts_ms(int64_t commit_ms) const { return commit_ms; }
  int64_t state_since_ms() const { return created_ms_; }
  size_t bytes() const { return bytes_; }

 private:
  struct CreationError {
    std::string why;
    int64_t retry_at_ms = 0;
  };

  StreamsMember& member_or_new(const std::string& member_id, TimeMs now_ms);
  void set_tasks(StreamsMember& member, const StreamsGroupCurrentMemberAssignmentValue& value);
  void watch_revocation(const StreamsMember& member, TimeMs now_ms);
  void add_removal(const std::string& member_id, std::vector<GroupRecord>& records) const;

  std::string id_;
  const StreamsGroupSettings* settings_;
  int64_t created_ms_;
  StreamsGroupMetadataValue metadata_ = {.epoch = 1};
  StreamsGroupTargetAssignmentMetadataValue target_metadata_ = {.assignment_epoch = 1};
  std::optional<Topology> topology_;
  std::map<std::string, std::string, std::less<>> readers_;  // input topic -> subtopology
  Members members_;
  std::map<std::string, std::string> static_members_;  // instance id -> member id
  size_t members_with_endpoint_ = 0;
  std::map<std::string, TaskSet, std::less<>> targets_;
  // Of tasks that are assigned or being closed. While a compacted log is read, an active task may
  // have several.
  std::map<StreamsTask, std::set<std::string>> owners_;
  MemberDeadlines deadlines_;
  StreamsMemory memory_;
  std::map<std::string, ReportedOffsets> reported_offsets_;  // by member
  std::map<std::string, CreationError> creation_errors_;  // by topic
  size_t bytes_ = 0;
  bool deleting_ = false;
};

// The memory that a group needs for these.
size_t bytes_of(const StreamsGroupMemberMetadataValue& metadata);
size_t bytes_of(const TaskSet& target, std::string_view member_id);

}  // namespace kafka
