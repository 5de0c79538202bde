// AnyGroup: a group of one of the kinds, and what the shard asks of all of them.
//
//   Group           classic groups, and groups that only have committed offsets
//   ConsumerGroup   the consumer protocol (KIP-848)
//   StreamsGroup    Kafka Streams applications (KIP-1071)
//   ShareGroup      queues: members share partitions, and acknowledge single records (KIP-932)
//
// Each kind is a state machine of its own, and knows nothing of the others. They share the offset store.
// A new kind is a HeartbeatGroup in GroupKinds, with its own GroupShard::remove_from().
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <variant>
#include <vector>

#include "broker/core/group/classic/group.h"
#include "broker/core/group/consumer/consumer_group.h"
#include "broker/core/group/share/share_group.h"
#include "broker/core/group/streams/streams_group.h"

namespace kafka {

using GroupKinds = std::variant<Group, ConsumerGroup, StreamsGroup, ShareGroup>;

template <class Kind, class Record>
concept Applies = requires(Kind group, Record record, TimeMs now_ms) {
  group.apply(record, now_ms);
};

// A kind whose members only send heartbeats, and whose state changes only by apply(record). It has:
//
//   EpochRecord            its tombstone removes the group
//   JoinRecord             describes a member, whose session begins with it
//   Description            what describe(image) returns
//   settings_in()          its part of GroupSettings, for its constructor
//   members(), deadlines(), session_timeout_ms(), note_checked()
//   may_commit(), may_fetch_offsets()     unless the kind keeps no committed offsets
template <class Kind>
concept HeartbeatGroup = Applies<Kind, typename Kind::EpochRecord>;

template <class Kind>
concept CommitsByEpoch = HeartbeatGroup<Kind> && requires {
  &Kind::may_fetch_offsets;
};

// KindOf<Record>::type: the HeartbeatGroup that applies a record; void if none does.
template <class Record, class Kinds = GroupKinds>
struct KindOf : std::type_identity<void> {};
template <class Record, class Kind, class... Others>
struct KindOf<Record, std::variant<Kind, Others...>>
    : std::conditional_t<Applies<Kind, Record>, std::type_identity<Kind>,
                         KindOf<Record, std::variant<Others...>>> {};

template <class Record>
concept IsEpochRecord = std::is_same_v<Record, typename KindOf<Record>::type::EpochRecord>;

class AnyGroup {
  auto ask(auto&& question) const { return std::visit(question, group_); }

 public:
  explicit AnyGroup(GroupKinds group) : group_(std::move(group)) {}

  // Null if it is of another kind.
  template <class Kind>
  Kind* as() {
    return std::get_if<Kind>(&group_);
  }
  template <class Kind>
  const Kind* as() const {
    return std::get_if<Kind>(&group_);
  }
  Group* classic() { return as<Group>(); }
  const Group* classic() const { return as<Group>(); }
  ConsumerGroup* consumer() { return as<ConsumerGroup>(); }
  const ConsumerGroup* consumer() const { return as<ConsumerGroup>(); }

  // Calls `act` if it accepts the group's kind: [](HeartbeatGroup auto& group) { ... }
  void if_kind(auto&& act) {
    std::visit([&](auto& group) { call_if_accepted(act, group); }, group_);
  }
  void if_kind(auto&& act) const {
    ask([&](const auto& group) { call_if_accepted(act, group); });
  }

  std::string_view type_name() const {
    return ask([](const auto& group) { return group.type_name; });
  }
  // If it does, it becomes a classic group once it is empty and a classic member joins.
  bool keeps_offsets() const {
    return classic() != nullptr ||
           ask([]<class Kind>(const Kind&) { return CommitsByEpoch<Kind>; });
  }
  const std::string& id() const {
    return std::visit([](const auto& group) -> const std::string& { return group.id(); }, group_);
  }
  bool is_dead() const {
    return ask([](const auto& group) { return group.is_dead(); });
  }
  bool is_empty() const {
    return ask([](const auto& group) { return group.is_empty(); });
  }
  size_t bytes() const {
    return ask([](const auto& group) { return group.bytes(); });
  }
  int64_t wake_at_ms() const {
    return ask([](const auto& group) { return group.wake_at_ms(); });
  }
  int64_t state_since_ms() const {
    return ask([](const auto& g) { return g.state_since_ms(); });
  }
  std::string_view state_name() const {
    return ask([](const auto& g) { return g.state_name(); });
  }
  ErrorCode may_delete() const {
    return ask([](const auto& group) { return group.may_delete(); });
  }
  ErrorCode may_delete_offsets() const {
    return ask([](const auto& group) { return group.may_delete_offsets(); });
  }
  bool subscribed_to(const std::string& topic) const {
    return ask([&](const auto& group) { return group.subscribed_to(topic); });
  }
  std::optional<int64_t> offset_age_starts_ms(int64_t commit_timestamp_ms) const {
    return ask([&](const auto& group) { return group.offset_age_starts_ms(commit_timestamp_ms); });
  }
  // The records that remove the group itself; those of its offsets are the offset store's.
  std::vector<GroupRecord> tombstones() const {
    return ask([](const auto& group) { return group.tombstones(); });
  }

  void begin_deletion(TimeMs now_ms) {
    std::visit([&](auto& group) { group.begin_deletion(now_ms); }, group_);
  }
  void revive(TimeMs now_ms) {
    std::visit([&](auto& group) { group.revive(now_ms); }, group_);
  }

 private:
  static void call_if_accepted(auto& act, auto& group) {
    if constexpr (requires { act(group); }) {
      act(group);
    }
  }

  GroupKinds group_;
};

}  // namespace kafka
