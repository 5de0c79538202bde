// GroupShard: the groups and offsets of one partition of __consumer_offsets.
//
// Here are the rules of groups. How a shard is loaded, when records are applied and when replies leave
// is the same for all coordinators: core/coordinator/runtime.h.
//
// shard.cc          applying, storing, timers      shard_members.cc   classic groups' members
// shard_offsets.cc  commit, fetch, delete, expire  shard_consumers.cc consumer groups' members
// shard_admin.cc    describe, list, delete groups   shard_heartbeats.cc all kinds but the classic one
// shard_streams.cc  streams groups' members         shard_share_groups.cc share groups
//
// Note: notes/groups.md
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/base/loggers.h"
#include "broker/base/time_ms.h"
#include "broker/base/types.h"
#include "broker/core/coordinator/shard.h"
#include "broker/core/group/any_group.h"
#include "broker/core/group/classic/group.h"
#include "broker/core/group/consumer/heartbeat.h"
#include "broker/core/group/consumer/topics.h"
#include "broker/core/group/offset_store.h"
#include "broker/core/group/output.h"
#include "broker/core/group/pending_offsets.h"
#include "broker/core/group/streams/heartbeat.h"
#include "broker/core/shares.h"
#include "protocol/api/08_offset_commit.h"
#include "protocol/api/09_offset_fetch.h"
#include "protocol/api/16_list_groups.h"
#include "protocol/api/47_offset_delete.h"

namespace kafka {

// A reply that waits for several appends (DeleteGroups may touch many partitions).
struct ParkedGroupReply {
  GroupReply reply;
  size_t appends_left = 0;
};

// What the shards of one broker share, such as replies that wait for several of them.
struct GroupLedger {
  uint64_t next_parked_id = 1;
  size_t groups = 0;
  uint64_t topics_version = 1;       // grows when topics or their partitions change
  uint64_t topic_names_version = 1;  // when topics came or went for the last time
  MetadataHashes metadata_hashes;
  std::map<uint64_t, ParkedGroupReply> parked;
  std::vector<std::shared_ptr<ShareStateChange>> share_changes;  // for the node to send
};

// What an append of groups was for.
struct GroupPurpose {
  std::string group_id = {};               // with `store`
  std::optional<GroupStore> store = {};    // to hand back to the group
  std::vector<std::string> deleting = {};  // groups that are Dead until then
  uint64_t parked_id = 0;                  // in GroupLedger::parked
  ClientKey from = {};                     // who makes the group, if that is new
  std::string decided_for = {};            // a group whose other requests wait for this decision
  std::string decided_by = {};             // the member whose request waits for this decision
  bool follows_deletion = false;           // it removes the offsets of deleted topics
  bool downgrades = false;                 // it becomes a classic group
  std::optional<StreamsMemory> streams_memory = {};
  std::optional<ReportedOffsets> reported_offsets = {};
  std::shared_ptr<ShareStateChange> share_change = {};  // to send once it is stored
};

// A request to a HeartbeatGroup that has to wait for the decision before it.
struct PostponedRequest {
  GroupReply refusal;  // its response is there for the error
  std::function<void(TimeMs, GroupOutput&)> run;
};

void refuse(std::deque<PostponedRequest> waiting, ErrorCode error, GroupOutput& out);

struct OffsetCommitter {
  ReplyTo reply_to;
  ClientKey from = {};
  std::optional<OpenTransaction> transaction = {};  // of a TxnOffsetCommit
};

class GroupShard : public CoordinatorShard<GroupOutput, GroupPurpose> {
 public:
  GroupShard(const GroupSettings& settings, GroupLedger& ledger);

  // ---- what the runtime calls (core/coordinator/shard.h)
  static constexpr std::string_view internal_topic = offsets_topic;
  static constexpr std::string_view logger = group_logger;
  static KeyAndValue encode(const GroupRecord& record) { return encode_group_record(record); }
  static Result<std::optional<GroupRecord>> decode(std::span<const uint8_t> key,
                                                   std::optional<std::span<const uint8_t>> value) {
    return decode_group_record(key, value);
  }
  static void set_error(GroupResponse& response, ErrorCode error);
  void apply(const GroupRecord& record, TimeMs now_ms, const GroupPurpose& purpose) override;
  void apply_in_transaction(const GroupRecord& record, int64_t producer_id, TimeMs now_ms,
                            const GroupPurpose& purpose) override;
  void transaction_ended(int64_t producer_id, bool committed, TimeMs now_ms) override;
  void activate(int64_t now_ms) override;
  void stored(const GroupPurpose& purpose, ErrorCode error, TimeMs now_ms,
              GroupOutput& out) override;
  void timed_out(GroupPurpose& purpose, ErrorCode error, TimeMs now_ms, GroupOutput& out) override;
  void abandon(ErrorCode error, GroupOutput& out) override;
  void topics_deleted(const std::vector<DeletedTopicId>& topics, GroupOutput& out) override;
  void advance(TimeMs now_ms, GroupOutput& out) override;
  int64_t next_deadline_ms() const override;

  // ---- members (shard_members.cc)
  void join(const JoinGroupRequest& request, const Joiner& joiner, TimeMs now_ms, GroupOutput& out);
  void sync(const SyncGroupRequest& request, const ReplyTo& reply_to, TimeMs now_ms,
            GroupOutput& out);
  ErrorCode heartbeat(const HeartbeatRequest& request, TimeMs now_ms);
  void leave(const LeaveGroupRequest& request, const ReplyTo& reply_to, TimeMs now_ms,
             GroupOutput& out);
  void rebalance_all(TimeMs now_ms, GroupOutput& out);

  // ---- members of streams groups (shard_streams.cc)
  void streams_heartbeat(const StreamsGroupHeartbeatRequest& request, const Joiner& joiner,
                         TimeMs now_ms, GroupOutput& out);
  void topic_creation_failed(const std::string& group_id, const std::string& topic,
                             const std::string& why, int64_t now_ms);

  // ---- members of consumer groups (shard_consumers.cc)
  void consumer_heartbeat(const ConsumerGroupHeartbeatRequest& request, const Joiner& joiner,
                          TimeMs now_ms, GroupOutput& out);

  // ---- share groups (shard_share_groups.cc)
  void share_heartbeat(const ShareGroupHeartbeatRequest& request, const Joiner& joiner,
                       TimeMs now_ms, GroupOutput& out);
  void alter_share_offsets(const AlterShareGroupOffsetsRequest& request, const Joiner& asker,
                           TimeMs now_ms, GroupOutput& out);
  void delete_share_offsets(const DeleteShareGroupOffsetsRequest& request, const Joiner& asker,
                            TimeMs now_ms, GroupOutput& out);
  void share_change_over(const ShareStateChange& change, TimeMs now_ms, GroupOutput& out);

  // ---- offsets (shard_offsets.cc)
  // Topics of `request` are known to exist; `response` already holds those that do not.
  void commit_offsets(const OffsetCommitRequest& request, OffsetCommitResponse response,
                      const OffsetCommitter& by, TimeMs now_ms, GroupOutput& out);
  // How many bytes the offsets of this request would add; 0 while there is much room.
  size_t growth_by(const OffsetCommitRequest& request) const;
  OffsetFetchResponse::OffsetFetchResponseGroup fetch_offsets(
      const OffsetFetchRequest::OffsetFetchRequestGroup& request, bool require_stable) const;
  Decision delete_offsets(const OffsetDeleteRequest& request, OffsetDeleteResponse response,
                          const ReplyTo& reply_to) const;

  // ---- administration (shard_admin.cc)
  // nullopt: no such group.
  std::optional<DescribeGroupsResponse::DescribedGroup> describe(std::string_view group_id) const;
  void list(const std::set<std::string>& states, const std::set<std::string>& types,
            std::vector<ListGroupsResponse::ListedGroup>& listed) const;
  ErrorCode may_delete(std::string_view group_id) const;
  // Appends tombstones for those that may go, on behalf of a parked reply (0: nobody asked), and
  // returns the errors of the others.
  std::map<std::string, ErrorCode> delete_groups(const std::vector<std::string>& group_ids,
                                                 uint64_t parked_id, TimeMs now_ms,
                                                 GroupOutput& out);

  // ---- when the limit on all groups is reached (room.cc)
  void remove_abandoned(const IsConnected& is_connected, TimeMs now_ms, GroupOutput& out);

  // ---- for questions
  const AnyGroup* find(std::string_view group_id) const;
  // GROUP_ID_NOT_FOUND: there is no such group, or it is of another kind.
  Error not_found(std::string_view group_id, std::string_view type_name) const;
  template <class Kind>
  Result<const Kind*> find_as(std::string_view group_id) const {
    const AnyGroup* group = find(group_id);
    if (group == nullptr || group->as<Kind>() == nullptr) {
      return std::unexpected(not_found(group_id, Kind::type_name));
    }
    return group->as<Kind>();
  }
  const OffsetStore& offsets() const { return offsets_; }

 private:
  struct Entry {
    AnyGroup group;
    StateCharge charge;
    int64_t offset_bytes = 0;
    int64_t queued_at_ms = no_deadline;  // its place in wakes_
  };

  Entry* entry(std::string_view group_id);
  template <class Kind>
  Kind* group_as(std::string_view group_id) {
    Entry* known = entry(group_id);
    return known == nullptr ? nullptr : known->group.as<Kind>();
  }
  Entry& add_group(AnyGroup group, const ClientKey& made_by);
  void count(Entry& entry);
  // Whether a client may add so many bytes to a group, and create the group if it is new.
  bool has_room(std::string_view group_id, const ClientKey& from, size_t bytes) const;
  void remove_group(std::string_view group_id);
  // Its records are gone. If it still has offsets, it goes on as a group of these.
  void forget_group(const std::string& group_id, TimeMs now_ms);
  void apply_offset(const OffsetRecord& record, TimeMs now_ms, const ClientKey& from);
  Entry& group_with_offsets(const std::string& group_id, TimeMs now_ms, const ClientKey& from);
  void count_offsets(Entry& group, int64_t growth);
  void apply_group(const MetadataOfGroup& record, TimeMs now_ms, bool downgrades);
  template <HeartbeatGroup Kind, class Keyed>
  void apply_to(const Keyed& record, TimeMs now_ms, const ClientKey& from);
  template <HeartbeatGroup Kind>
  Entry& entry_of_kind(const std::string& group_id, TimeMs now_ms, const ClientKey& from);
  void queue_wake(Entry& entry);
  void hand_back_store(const GroupPurpose& purpose, ErrorCode error, TimeMs now_ms,
                       GroupOutput& out);
  void append_store(const std::string& group_id, GroupStore store, std::optional<GroupReply> reply,
                    GroupOutput& out);
  // Takes over what an event on a group brought about: replies, stores, deadlines, bytes.
  void settle(Entry& entry, GroupEffects effects, std::optional<GroupReply> reply,
              GroupOutput& out);
  void finish_parked(const GroupPurpose& purpose, ErrorCode error, GroupOutput& out);
  // shard_heartbeats.cc: one decision at a time for each HeartbeatGroup.
  bool is_deciding(std::string_view group_id) const { return deciding_.contains(group_id); }
  void postpone(const std::string& group_id, PostponedRequest request, GroupOutput& out);
  void decide_for(const std::string& group_id, Decision decision, GroupOutput& out);
  void decision_over(const std::string& group_id, bool stored, TimeMs now_ms, GroupOutput& out);
  // A request counts as a sign of life when it arrives, even if it has to wait or is refused.
  void renew_session(std::string_view group_id, const std::string& member_id, int64_t now_ms);
  void resume_deadlines(std::string_view group_id, int64_t now_ms);
  template <class Response>
  void postpone_heartbeat(auto handle, const auto& request, const Joiner& joiner, TimeMs now_ms,
                          GroupOutput& out) {
    const auto run = [=, this](TimeMs later_ms, GroupOutput& output) {
      (this->*handle)(request, joiner, later_ms, output);
    };
    if constexpr (requires { request.member_id; }) {
      renew_session(request.group_id, request.member_id, now_ms);
    }
    postpone(request.group_id, {{joiner.reply_to, Response()}, run}, out);
  }
  struct Admission {
    std::string_view type_name;
    int32_t member_epoch = 0;
    ClientKey from;
    size_t bytes = 0;          // that a new member adds
    bool may_convert = false;  // a new member may change the kind of the existing group
  };
  Result<> admit_heartbeat(const std::string& group_id, const Admission& asked) const;
  void begin_session(HeartbeatGroup auto& group, const std::string& member_id, int64_t now_ms) {
    const int32_t timeout_ms = group.session_timeout_ms(member_id, settings_.image());
    group.deadlines().heard_from(member_id, timeout_ms, now_ms);
  }
  void remove_silent_members(Entry& due, TimeMs now_ms, GroupOutput& out);
  // Gives a streams group what a heartbeat leaves behind besides its records.
  void remember_heartbeat(const std::string& group_id, const GroupPurpose& purpose);
  Result<StreamsDecision> decide_streams(const StreamsGroupHeartbeatRequest& request,
                                         const Joiner& joiner, TimeMs now_ms) const;
  // One for each HeartbeatGroup.
  void remove_from(const StreamsGroup& group, const std::vector<std::string>& members,
                   std::optional<GroupReply> reply, TimeMs now_ms, GroupOutput& out);
  void remove_from(const ConsumerGroup& group, const std::vector<std::string>& members,
                   std::optional<GroupReply> reply, TimeMs now_ms, GroupOutput& out);
  void remove_from(const ShareGroup& group, const std::vector<std::string>& members,
                   std::optional<GroupReply> reply, TimeMs now_ms, GroupOutput& out);
  // shard_share_groups.cc
  // Whether an administrator's request has to wait. It also waits for a change of the delivery
  // state that the last member began.
  bool must_wait_for_share_group(const std::string& group_id);
  Result<const ShareGroup*> idle_share_group(const std::string& group_id) const;
  void change_share_state(const ShareGroup& group, ShareStateChange wanted, const Joiner& asker,
                          GroupResponse response, GroupOutput& out);
  void send_share_change(std::shared_ptr<ShareStateChange> change);
  std::vector<const TopicImage*> topics_with_share_state(std::string_view group_id) const;
  // Members of consumer groups that speak the classic protocol. True: the request was one of theirs.
  bool join_consumer_group(const JoinGroupRequest& request, const Joiner& joiner, TimeMs now_ms,
                           GroupOutput& out);
  bool sync_consumer_group(const SyncGroupRequest& request, const ReplyTo& reply_to, TimeMs now_ms,
                           GroupOutput& out);
  bool leave_consumer_group(const LeaveGroupRequest& request, const ReplyTo& reply_to,
                            TimeMs now_ms, GroupOutput& out);
  ErrorCode heartbeat_in(ConsumerGroup& group, const HeartbeatRequest& request, TimeMs now_ms);
  GroupSurroundings surroundings_of(const std::string& group_id, TimeMs now_ms) const;
  void expire_offsets(TimeMs now_ms, GroupOutput& out);
  bool expired_offsets_of(const AnyGroup& group, TimeMs now_ms,
                          std::vector<GroupRecord>& tombstones) const;
  void append_tombstones(std::vector<GroupRecord> tombstones, std::vector<std::string> deleting,
                         GroupOutput& out);
  ErrorCode may_commit(const OffsetCommitRequest& request, const OffsetCommitter& by,
                       TimeMs now_ms);
  ErrorCode may_commit_partitions(const CommitsByEpoch auto& group,
                                  const OffsetCommitRequest& request) const;
  bool is_of_deleted_topic(const Uuid& topic_id) const;
  void for_each_offset(auto&& visit) const;
  bool is_committing(std::string_view group_id) const;
  bool in_flight(std::string_view group, std::string_view topic, int32_t partition) const;
  std::vector<GroupRecord> tombstones_of(const std::string& group_id) const;

  const GroupSettings& settings_;
  GroupLedger& ledger_;
  std::map<std::string, Entry, std::less<>> groups_;
  std::map<std::string, std::deque<PostponedRequest>, std::less<>> deciding_;  // by group
  std::set<std::string, std::less<>> overdue_;  // those of them whose decision has timed out
  OffsetStore offsets_;
  PendingOffsets pending_offsets_;
  std::set<std::pair<int64_t, std::string>> wakes_;  // not later than the groups' deadlines
  int64_t next_expiry_check_ms_ = no_deadline;
  int64_t next_deletion_check_ms_ = no_deadline;  // for offsets of deleted topics
};

// What a request adds to what its group keeps, at most.
size_t bytes_of(const JoinGroupRequest& request);

}  // namespace kafka
