#include "broker/core/group/shard.h"

#include <algorithm>
#include <utility>

#include "broker/base/check.h"
#include "protocol/saturating.h"

namespace kafka {

GroupShard::GroupShard(const GroupSettings& settings, GroupLedger& ledger)
    : settings_(settings), ledger_(ledger) {}

// ---- the log is the truth

void GroupShard::apply(const GroupRecord& record, TimeMs now_ms, const GroupPurpose& purpose) {
  if (const auto* offset = std::get_if<OffsetRecord>(&record)) {
    apply_offset(*offset, now_ms, purpose.from);
  } else if (const auto* classic = std::get_if<MetadataOfGroup>(&record)) {
    apply_group(*classic, now_ms, purpose.downgrades);
  } else {
    std::visit(
        [&]<class Keyed>(const Keyed& keyed) {
          using Kind = typename KindOf<Keyed>::type;
          if constexpr (HeartbeatGroup<Kind>) {
            apply_to<Kind>(keyed, now_ms, purpose.from);
          }
        },
        record);
  }
}

template <HeartbeatGroup Kind, class Keyed>
void GroupShard::apply_to(const Keyed& record, TimeMs now_ms, const ClientKey& from) {
  const std::string& id = record.key.group_id;
  if (!record.value && group_as<Kind>(id) == nullptr) {
    return;  // removes something of a group that was removed before
  }
  Entry& known = entry_of_kind<Kind>(id, now_ms, from);
  Kind& group = *known.group.as<Kind>();
  group.apply(record, now_ms);
  if (IsEpochRecord<Keyed> && !record.value) {
    return forget_group(id, now_ms);
  }
  if constexpr (std::is_same_v<Keyed, typename Kind::JoinRecord>) {
    if (record.value && active()) {
      begin_session(group, record.key.member_id, now_ms);
    }
  }
  count(known);  // its deadlines are queued by activate() or decision_over()
}

// A group that only had offsets changes its kind, and keeps them.
template <HeartbeatGroup Kind>
GroupShard::Entry& GroupShard::entry_of_kind(const std::string& group_id, TimeMs now_ms,
                                             const ClientKey& from) {
  const auto fresh = [&] { return AnyGroup(Kind(group_id, Kind::settings_in(settings_), now_ms)); };
  Entry* known = entry(group_id);
  if (known == nullptr) {
    return add_group(fresh(), from);
  }
  if (known->group.as<Kind>() == nullptr) {
    known->group = fresh();
  }
  return *known;
}

void GroupShard::apply_offset(const OffsetRecord& record, TimeMs now_ms, const ClientKey& from) {
  if (record.value) {
    pending_offsets_.outdate(record.key);
    count_offsets(group_with_offsets(record.key.group, now_ms, from),
                  offsets_.put(record.key, *record.value));
  } else {
    const int64_t growth = offsets_.remove(record.key) + pending_offsets_.remove(record.key);
    if (Entry* group = entry(record.key.group)) {
      count_offsets(*group, growth);
    }
  }
}

void GroupShard::apply_in_transaction(const GroupRecord& record, int64_t producer_id, TimeMs now_ms,
                                      const GroupPurpose& purpose) {
  const auto* offset = std::get_if<OffsetRecord>(&record);
  if (offset == nullptr || !offset->value) {
    return apply(record, now_ms, purpose);
  }
  count_offsets(group_with_offsets(offset->key.group, now_ms, purpose.from),
                pending_offsets_.put(producer_id, offset->key, *offset->value));
}

void GroupShard::transaction_ended(int64_t producer_id, bool committed, TimeMs now_ms) {
  for (auto& ended : pending_offsets_.end_transaction(producer_id, committed)) {
    const int64_t growth =
        ended.growth + (ended.counts ? offsets_.put(ended.key, std::move(ended.value)) : 0);
    count_offsets(group_with_offsets(ended.key.group, now_ms, {}), growth);
  }
}

// The first commit makes the group, if its consumer only keeps its offsets here.
GroupShard::Entry& GroupShard::group_with_offsets(const std::string& group_id, TimeMs now_ms,
                                                  const ClientKey& from) {
  Entry* known = entry(group_id);
  return known != nullptr ? *known : add_group(AnyGroup(Group(group_id, settings_, now_ms)), from);
}

void GroupShard::count_offsets(Entry& group, int64_t growth) {
  group.offset_bytes += growth;
  count(group);
}

// A group is made from its record while loading, and when it was one of the consumer protocol: otherwise
// the living group wrote it.
void GroupShard::apply_group(const MetadataOfGroup& record, TimeMs now_ms, bool downgrades) {
  if (!record.value) {
    const Entry* known = entry(record.key.group);
    if (known != nullptr && known->group.classic() != nullptr) {
      forget_group(record.key.group, now_ms);
    }
    return;
  }
  // A record of the classic group that it was, overtaken by its upgrade.
  const Entry* known = entry(record.key.group);
  if (known != nullptr && known->group.classic() == nullptr) {
    return;
  }
  if (!active() || downgrades) {
    Entry& restored = group_with_offsets(record.key.group, now_ms, {});
    restored.group = AnyGroup(Group::restored(record.key.group, *record.value, settings_, now_ms));
    count(restored);
    queue_wake(restored);
  }
}

void GroupShard::forget_group(const std::string& group_id, TimeMs now_ms) {
  Entry& known = *entry(group_id);
  if (known.offset_bytes == 0) {
    return remove_group(group_id);
  }
  known.group = AnyGroup(Group(group_id, settings_, now_ms));
  count(known);
}

// Heartbeats did not count while the partition was loading, however long that took.
void GroupShard::activate(int64_t now_ms) {
  for (auto& [id, entry] : groups_) {
    if (Group* classic = entry.group.classic()) {
      classic->restart_deadlines(now_ms);
    }
    entry.group.if_kind([&](HeartbeatGroup auto& group) {
      for (const auto& [member_id, member] : group.members()) {
        begin_session(group, member_id, now_ms);
      }
      group.deadlines().resume(now_ms);
    });
    queue_wake(entry);
  }
  next_deletion_check_ms_ = groups_.empty() ? no_deadline : now_ms;
  next_expiry_check_ms_ = add_sat(now_ms, settings_.offsets_retention_check_interval_ms);
}

void GroupShard::abandon(ErrorCode error, GroupOutput& out) {
  for (auto& [id, entry] : groups_) {
    if (Group* classic = entry.group.classic()) {
      GroupEffects effects;
      classic->abandon(error, effects);
      out.reply(std::move(effects.replies));
    }
    resize(entry.charge, 0);
  }
  ledger_.groups -= groups_.size();
  for (const auto& [token, decision] : under_way()) {
    finish_parked(decision.purpose, error, out);
  }
  for (auto& [id, waiting] : deciding_) {
    refuse(std::move(waiting), error, out);
  }
}

// ---- groups

GroupShard::Entry* GroupShard::entry(std::string_view group_id) {
  const auto at = groups_.find(group_id);
  return at == groups_.end() ? nullptr : &at->second;
}

const AnyGroup* GroupShard::find(std::string_view group_id) const {
  const auto at = groups_.find(group_id);
  return at == groups_.end() ? nullptr : &at->second.group;
}

GroupShard::Entry& GroupShard::add_group(AnyGroup group, const ClientKey& made_by) {
  std::string id = group.id();
  auto [at, fresh] =
      groups_.emplace(std::move(id), Entry{.group = std::move(group), .charge = {made_by}});
  CHECK(fresh, "group {} already exists", at->first);
  ledger_.groups += 1;
  GroupOutput none;
  settle(at->second, {}, std::nullopt, none);
  return at->second;
}

void GroupShard::remove_group(std::string_view group_id) {
  const auto at = groups_.find(group_id);
  if (at == groups_.end()) {
    return;
  }
  wakes_.erase({at->second.queued_at_ms, at->first});
  resize(at->second.charge, 0);
  ledger_.groups -= 1;
  groups_.erase(at);
}

void GroupShard::settle(Entry& entry, GroupEffects effects, std::optional<GroupReply> reply,
                        GroupOutput& out) {
  out.reply(std::move(effects.replies));
  for (GroupStore& store : effects.stores) {
    append_store(entry.group.id(), std::move(store), std::exchange(reply, std::nullopt), out);
  }
  if (reply) {
    out.reply(std::move(*reply));
  }
  count(entry);
  queue_wake(entry);
}

void GroupShard::queue_wake(Entry& entry) {
  const int64_t wake_at_ms = entry.group.wake_at_ms();
  if (wake_at_ms < entry.queued_at_ms) {
    wakes_.erase({entry.queued_at_ms, entry.group.id()});
    entry.queued_at_ms = wake_at_ms;
    wakes_.emplace(entry.queued_at_ms, entry.group.id());
  }
}

// ---- appends

// Only a later leader reads this record: the group itself goes on in stored().
void GroupShard::append_store(const std::string& group_id, GroupStore store,
                              std::optional<GroupReply> reply, GroupOutput& out) {
  Decision decision{.reply = std::move(reply)};
  decision.records.emplace_back(MetadataOfGroup{{group_id}, store.value});
  decision.purpose.group_id = group_id;
  decision.purpose.store = std::move(store);
  append(std::move(decision), out);
}

void GroupShard::stored(const GroupPurpose& purpose, ErrorCode error, TimeMs now_ms,
                        GroupOutput& out) {
  if (error != ErrorCode::None) {
    for (const std::string& id : purpose.deleting) {
      if (Entry* spared = entry(id); spared != nullptr && spared->group.is_dead()) {
        spared->group.revive(now_ms);
        count(*spared);
      }
    }
    if (purpose.follows_deletion) {
      next_deletion_check_ms_ = now_ms + removal_retry_ms;
    }
  }
  finish_parked(purpose, error, out);
  if (purpose.streams_memory && error == ErrorCode::None) {
    remember_heartbeat(purpose.decided_for, purpose);
  }
  if (purpose.share_change && error == ErrorCode::None) {
    send_share_change(purpose.share_change);
    if (purpose.share_change->blocks_group) {
      return;  // until share_change_over()
    }
  }
  Entry* undecided = error == ErrorCode::None ? nullptr : entry(purpose.decided_for);
  if (undecided != nullptr) {  // what it found out about the topics is lost
    undecided->group.if_kind([](HeartbeatGroup auto& group) { group.note_checked(0); });
  }
  if (error == ErrorCode::CoordinatorNotAvailable) {
    resume_deadlines(purpose.decided_for, now_ms);
  }
  if (!purpose.decided_for.empty()) {
    renew_session(purpose.decided_for, purpose.decided_by, now_ms);
    decision_over(purpose.decided_for, error == ErrorCode::None, now_ms, out);
  }
  hand_back_store(purpose, error, now_ms, out);
}

void GroupShard::timed_out(GroupPurpose& purpose, ErrorCode error, TimeMs now_ms,
                           GroupOutput& out) {
  finish_parked(purpose, error, out);
  purpose.parked_id = 0;
  hand_back_store(purpose, error, now_ms, out);
  purpose.store.reset();
  if (const auto waiting = deciding_.find(purpose.decided_for); waiting != deciding_.end()) {
    overdue_.insert(purpose.decided_for);
    renew_session(purpose.decided_for, std::exchange(purpose.decided_by, {}), now_ms);
    refuse(std::exchange(waiting->second, {}), error, out);
  }
}

void GroupShard::hand_back_store(const GroupPurpose& purpose, ErrorCode error, TimeMs now_ms,
                                 GroupOutput& out) {
  Entry* owner = purpose.store ? entry(purpose.group_id) : nullptr;
  if (owner != nullptr && owner->group.classic() != nullptr) {
    GroupEffects effects;
    owner->group.classic()->stored(*purpose.store, error, now_ms, effects);
    settle(*owner, std::move(effects), std::nullopt, out);
  }
}

void GroupShard::finish_parked(const GroupPurpose& purpose, ErrorCode error, GroupOutput& out) {
  const auto at = ledger_.parked.find(purpose.parked_id);
  if (at == ledger_.parked.end()) {
    return;
  }
  ParkedGroupReply& parked = at->second;
  if (error != ErrorCode::None) {
    for (auto& result : std::get<DeleteGroupsResponse>(parked.reply.response).results) {
      if (std::ranges::find(purpose.deleting, result.group_id) != purpose.deleting.end()) {
        result.error_code = static_cast<int16_t>(error);
      }
    }
  }
  if (--parked.appends_left == 0) {
    out.reply(std::move(parked.reply));
    ledger_.parked.erase(at);
  }
}

// ---- time

int64_t GroupShard::next_deadline_ms() const {
  return std::min({next_expiry_check_ms_, next_deletion_check_ms_,
                   wakes_.empty() ? no_deadline : wakes_.begin()->first});
}

void GroupShard::advance(TimeMs now_ms, GroupOutput& out) {
  while (!wakes_.empty() && wakes_.begin()->first <= now_ms) {
    const std::string group_id = wakes_.begin()->second;
    wakes_.erase(wakes_.begin());
    Entry& due = *entry(group_id);
    due.queued_at_ms = no_deadline;
    if (is_deciding(group_id)) {
      continue;  // decision_over() comes back to it
    }
    if (due.group.classic() == nullptr) {
      remove_silent_members(due, now_ms, out);
      continue;
    }
    GroupEffects effects;
    due.group.classic()->expire(now_ms, effects);
    settle(due, std::move(effects), std::nullopt, out);
  }
  if (next_deletion_check_ms_ <= now_ms) {
    next_deletion_check_ms_ = no_deadline;
    topics_deleted({}, out);
  }
  if (next_expiry_check_ms_ <= now_ms) {
    expire_offsets(now_ms, out);
    next_expiry_check_ms_ = add_sat(now_ms, settings_.offsets_retention_check_interval_ms);
  }
}

}  // namespace kafka
