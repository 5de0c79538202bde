// Group: the classic consumer group, as a state machine.
//
//   state               | what happens                                | next state
//   --------------------+---------------------------------------------+--------------------
//   Empty               | the first JoinGroup                         | PreparingRebalance
//                       | the group is deleted                        | Dead
//   PreparingRebalance  | all members rejoined, or the time is up     | CompletingRebalance
//                       | no member rejoined                          | Empty
//   CompletingRebalance | the leader's assignment is stored           | Stable
//                       | a join, leave, death or missing SyncGroup   | PreparingRebalance
//   Stable              | a join, leave or death                      | PreparingRebalance
//   Dead                | the deletion could not be stored            | Empty
//
// PreparingRebalance collects JoinGroups (parked). When all members have rejoined, the group elects
// a protocol and a leader, starts the next generation and answers all of them. The leader gets
// every member's subscription and computes the assignment. CompletingRebalance parks SyncGroups
// until the leader's assignment is stored. Then each member gets its part. The group is Stable
// until a member joins, leaves or stops sending heartbeats.
//
// Pure: time and new member ids come in; replies and values to store go out through GroupEffects. A
// stored value takes effect in stored(), after its record is durable, never before. Deadlines are
// plain fields; wake_at_ms() is never later than the earliest of them.
//
// group.cc        states, generations, deadlines     group_join.cc   JoinGroup
// group_sync.cc   SyncGroup, Heartbeat, stored()     group_leave.cc  LeaveGroup
// group_view.cc   what others may ask about a group
//
// Note: notes/groups.md
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "broker/base/time_ms.h"
#include "broker/core/group/classic/members.h"
#include "broker/core/group/consumer/settings.h"
#include "broker/core/group/limits.h"
#include "broker/core/group/output.h"
#include "broker/core/group/share/settings.h"
#include "broker/core/group/streams/settings.h"
#include "broker/core/shares.h"
#include "protocol/api/12_heartbeat.h"
#include "protocol/api/15_describe_groups.h"
#include "protocol/error.h"

namespace kafka {

enum class GroupState : uint8_t { Empty, PreparingRebalance, CompletingRebalance, Stable, Dead };

// "PreparingRebalance": as DescribeGroups and ListGroups show it.
std::string_view name(GroupState state);

// The broker's settings that groups read, under Kafka's names.
struct GroupSettings {
  int32_t initial_rebalance_delay_ms = 3'000;
  int32_t min_session_timeout_ms = 6'000;
  int32_t max_session_timeout_ms = 1'800'000;
  int32_t max_size = INT32_MAX;
  int32_t offset_metadata_max_bytes = 4'096;
  int64_t offsets_retention_ms = 7LL * 24 * 60 * 60 * 1000;
  int64_t offsets_retention_check_interval_ms = 600'000;
  size_t bytes_max = groups_bytes_max;
  StreamsGroupSettings streams = {};
  ConsumerGroupSettings consumer = {};
  ShareGroupSettings share = {};
  std::function<const MetadataImage&()> image = no_metadata;  // the topics that exist

  static const MetadataImage& no_metadata();
};

// Why a group rebalanced, for observers.
struct GroupCause {
  enum class What : uint8_t {
    Joined,
    Rejoined,  // it has another subscription, is the leader, or is a static member that restarted
    Left,
    Expired,     // no heartbeat within its session timeout, or it did not rejoin in time
    Asked,       // requested from outside the group
    Downgraded,  // it was a consumer group (KIP-848), and has only classic members left
  };
  What what = What::Joined;
  std::string member_id;
};
std::string_view name(GroupCause::What what);  // "joined"

// Whether a client has the right on a topic that its request needs.
using TopicFilter = std::function<bool(std::string_view topic)>;

// What the broker knows about the sender of a JoinGroup, besides the request's fields.
struct Joiner {
  ReplyTo reply_to;
  std::string client_id;
  std::string client_host;
  std::string new_member_id;  // for a member that has none yet
  TopicFilter may_use = {};   // empty: it may use every topic
  // From v4 on a new dynamic member first gets its id and must rejoin with it (KIP-394). So a
  // client that gives up leaves no unused member in the group.
  bool must_know_its_id() const { return reply_to.api_version >= 4; }
  ClientKey client() const { return {client_host, reply_to.connection_id}; }
};

// A value of this group that must be stored, and what it was for.
struct GroupStore {
  enum class Reason : uint8_t {
    Created,         // the first contact of a new group
    Assigned,        // the leader's SyncGroup
    StaticRejoined,  // a static member is back under a new member id
    Emptied,         // the last member is gone
  };
  Reason reason = Reason::Created;
  GroupMetadataValue value = {};

  // StaticRejoined only: the previous member, which is restored if storing fails.
  std::optional<Member> before = {};
  std::string new_member_id = {};
  std::string leader_before = {};
};

struct GroupEffects {
  std::vector<GroupReply> replies;
  std::vector<GroupStore> stores;

  void reply(const ReplyTo& to, GroupResponse response) {
    replies.push_back({to, std::move(response)});
  }
};

class Group {
 public:
  static constexpr std::string_view type_name = "classic";

  Group(std::string id, const GroupSettings& settings, TimeMs now_ms);
  // Restores the group from its record; each member's session timeout starts now. The group
  // rebalances if the record names no leader, or has more members than group.max.size now allows.
  static Group restored(std::string id, const GroupMetadataValue& value,
                        const GroupSettings& settings, TimeMs now_ms);
  void restart_deadlines(int64_t now_ms);
  void renew_session(std::string_view member_id, int64_t now_ms);

  // Requests. An immediate answer is returned; later answers go through effects.
  void join(const JoinGroupRequest& request, const Joiner& joiner, TimeMs now_ms,
            GroupEffects& effects);
  void sync(const SyncGroupRequest& request, const ReplyTo& reply_to, int64_t now_ms,
            GroupEffects& effects);
  ErrorCode heartbeat(const HeartbeatRequest& request, int64_t now_ms);
  LeaveGroupResponse leave(const LeaveGroupRequest& request, TimeMs now_ms, GroupEffects& effects);
  // May this member commit offsets? A commit counts as a heartbeat.
  ErrorCode commit(std::string_view member_id, const std::optional<std::string>& instance_id,
                   int32_t generation, int64_t now_ms);
  ErrorCode may_commit_in_transaction(std::string_view member_id,
                                      const std::optional<std::string>& instance_id,
                                      int32_t generation) const;

  // A stored value is now durable, or its append failed.
  void stored(const GroupStore& store, ErrorCode error, TimeMs now_ms, GroupEffects& effects);

  // Starts a rebalance of a stable group, as if a member had joined or left.
  void rebalance(GroupCause::What why, TimeMs now_ms, GroupEffects& effects);

  // Handles every deadline that is due.
  void expire(TimeMs now_ms, GroupEffects& effects);
  int64_t wake_at_ms() const { return wake_at_ms_; }

  // A group that is being deleted is Dead until its tombstone is stored; a failure restores it.
  void begin_deletion(TimeMs now_ms);
  void revive(TimeMs now_ms);
  // This broker is no longer its coordinator: every parked request is told so.
  void abandon(ErrorCode error, GroupEffects& effects);

  // Questions.
  const std::string& id() const { return id_; }
  GroupState state() const { return state_; }
  bool is(GroupState state) const { return state_ == state; }
  bool is_dead() const { return is(GroupState::Dead); }
  // The group has no members and no pending members.
  bool is_empty() const { return is(GroupState::Empty) && pending_.empty(); }
  std::string_view state_name() const { return name(state_); }
  int32_t generation() const { return generation_; }
  const std::optional<std::string>& protocol_type() const { return protocol_type_; }
  const std::optional<std::string>& protocol_name() const { return protocol_name_; }
  const std::string& leader() const { return leader_; }
  const MemberTable& members() const { return members_; }
  size_t pending_members() const { return pending_.size(); }
  int64_t state_since_ms() const { return state_since_ms_; }
  // The memory that clients control: members, their metadata, assignments and names.
  size_t bytes() const { return members_.bytes() + pending_bytes_; }
  // Why the current or the next generation began; at most causes_max entries.
  const std::vector<GroupCause>& causes() const { return causes_; }
  GroupMetadataValue to_value() const;
  DescribeGroupsResponse::DescribedGroup describe() const;
  bool uses_consumer_protocol() const;
  // Is the topic in some member's subscription? Unreadable subscriptions count as all topics.
  bool subscribed_to(const std::string& topic) const;
  std::vector<GroupRecord> tombstones() const;
  ErrorCode may_delete() const;
  ErrorCode may_delete_offsets() const;
  // When an offset of this group starts to age: nullopt while it must not expire.
  std::optional<int64_t> offset_age_starts_ms(int64_t commit_timestamp_ms) const;

 private:
  // group.cc
  void become(GroupState state, TimeMs now_ms);
  bool can_rebalance() const;
  void note_cause(GroupCause::What what, const std::string& member_id);
  void rebalance_or_complete(TimeMs now_ms, GroupEffects& effects);
  void prepare_rebalance(TimeMs now_ms, GroupEffects& effects);
  void complete_join_if_all_came(TimeMs now_ms, GroupEffects& effects);
  void complete_join(TimeMs now_ms, GroupEffects& effects);
  void drop_absent_dynamic_members(GroupEffects& effects);
  bool elect_joined_leader();
  void begin_generation(TimeMs now_ms);
  void answer_joins(int64_t now_ms, GroupEffects& effects);
  void initial_delay_over(TimeMs now_ms, GroupEffects& effects);
  void sync_time_over(TimeMs now_ms, GroupEffects& effects);
  void member_time_over(const std::string& member_id, TimeMs now_ms, GroupEffects& effects);
  // Answers the member's parked requests, so that no request stays unanswered.
  void remove_member(const std::string& member_id, GroupEffects& effects);
  void add_pending(const std::string& member_id, int64_t now_ms, int32_t timeout_ms);
  void erase_pending(const std::string& member_id);
  void remove_and_go_on(const std::string& member_id, TimeMs now_ms, GroupEffects& effects);
  bool all_joined() const;
  void set_session_deadline(Member& member, int64_t now_ms, int32_t timeout_ms);
  void set_deadline(int64_t& deadline_ms, int64_t now_ms, int32_t timeout_ms);
  void find_wake_time();
  void learn_subscriptions();

  // group_join.cc
  bool has_room_for(const std::string& member_id) const;
  void join_new(const JoinGroupRequest& request, const Joiner& joiner, TimeMs now_ms,
                GroupEffects& effects);
  void join_known(const JoinGroupRequest& request, const Joiner& joiner, TimeMs now_ms,
                  GroupEffects& effects);
  void add_member(const JoinGroupRequest& request, const Joiner& joiner,
                  const std::string& member_id, TimeMs now_ms, GroupEffects& effects);
  void rejoin(Member& member, const JoinGroupRequest& request, const Joiner& joiner, TimeMs now_ms,
              GroupEffects& effects);
  void replace_static(const std::string& old_id, const JoinGroupRequest& request,
                      const Joiner& joiner, TimeMs now_ms, GroupEffects& effects);
  void update_member(Member& member, const JoinGroupRequest& request, const Joiner& joiner,
                     GroupEffects& effects);
  JoinGroupResponse joined(const std::string& member_id) const;
  std::vector<JoinGroupResponse::JoinGroupResponseMember> subscriptions() const;
  void refuse_parked(Member& member, ErrorCode error, GroupEffects& effects);

  // group_sync.cc
  ErrorCode check_sync(const SyncGroupRequest& request) const;
  void sync_received(const std::string& member_id);
  void store_assignment(const SyncGroupRequest& request, GroupEffects& effects);
  void answer_syncs(ErrorCode error, int64_t now_ms, GroupEffects& effects);
  void static_rejoin_stored(const GroupStore& store, ErrorCode error, TimeMs now_ms,
                            GroupEffects& effects);

  // group_leave.cc
  ErrorCode leave_one(const LeaveGroupRequest::MemberIdentity& who, GroupEffects& effects);

  // Is this request from a member, and from the right holder of its instance id?
  ErrorCode check_member(std::string_view member_id,
                         const std::optional<std::string>& instance_id) const;

  std::string id_;
  const GroupSettings* settings_;
  GroupState state_ = GroupState::Empty;
  GroupState previous_state_ = GroupState::Dead;
  int64_t state_since_ms_ = -1;  // -1: an old record that did not say
  int32_t generation_ = 0;
  std::optional<std::string> protocol_type_;  // "consumer", "connect"; nullopt: offsets only
  std::optional<std::string> protocol_name_;  // the assignor that was elected
  std::string leader_;                        // "" for none
  MemberTable members_;
  std::map<std::string, int64_t> pending_;  // ids given out and not yet used -> deadline
  size_t pending_bytes_ = 0;
  std::set<std::string> awaiting_sync_;  // members of this generation without SyncGroup
  // Topics of all subscriptions of this generation; nullopt when they cannot be read.
  std::optional<std::set<std::string>> subscribed_topics_;

  static constexpr size_t causes_max = 10;
  std::vector<GroupCause> causes_;
  bool causes_are_told_ = false;  // they are stored: the next cause belongs to another rebalance

  int64_t join_deadline_ms_ = no_deadline;
  int64_t sync_deadline_ms_ = no_deadline;
  int64_t wake_at_ms_ = no_deadline;
  // The first rebalance of an Empty group waits for more members (KIP-134).
  bool initial_delay_running_ = false;
  bool member_added_in_delay_ = false;
  int32_t initial_delay_ms_ = 0;
  int32_t initial_remaining_ms_ = 0;
};

// A JoinGroup that failed.
JoinGroupResponse join_error(std::string member_id, ErrorCode error);

}  // namespace kafka
