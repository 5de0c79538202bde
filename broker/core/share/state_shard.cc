#include "broker/core/share/state_shard.h"

#include <algorithm>
#include <utility>

#include "broker/base/java_text.h"

namespace kafka {

namespace {

using Ruling = ShareStateShard::Ruling;

ShareKey key_of(const ShareStateRecord& record) {
  return std::visit(
      [](const auto& one) {
        return ShareKey{one.key.group_id, {one.key.topic_id, one.key.partition}};
      },
      record);
}

bool is_about(const ShareStateRecord& record, const ShareKey& key) {
  return std::visit(
      [&](const auto& one) {
        return TopicIdPartition{one.key.topic_id, one.key.partition} == key.partition &&
               one.key.group_id == key.group_id;
      },
      record);
}

ShareSnapshotRecord snapshot_of(const ShareKey& key, std::optional<ShareState> state) {
  return {{key.group_id, key.partition.topic_id, key.partition.partition}, std::move(state)};
}

size_t bytes_of(const std::string& group_id, const ShareState& state) {
  constexpr size_t entry_bytes = 200;
  return entry_bytes + group_id.size() + state.state_batches.size() * sizeof(StateBatch);
}

// Only brokers talk to this coordinator, so each group counts as a client.
ClientKey client_of(const ShareKey& key) {
  return {.connection_id = static_cast<uint32_t>(java_hash(key.group_id))};
}

Result<> check_share_epoch(int32_t epoch, const std::string& kind) {
  if (epoch < 0) {
    return fail(ErrorCode::InvalidRequest, "The " + kind + " epoch cannot be a negative number.");
  }
  return {};
}

}  // namespace

// ---- the rules

Result<> ShareStateShard::check_key(const ShareKey& key) const {
  if (key.partition.partition < 0) {
    return fail(ErrorCode::InvalidRequest, "The partition id cannot be a negative number.");
  }
  if (!context_.exists(key.partition)) {
    return fail(ErrorCode::UnknownTopicOrPartition);
  }
  if (under_way().size() >= share_writes_under_way_max) {
    return fail(ErrorCode::CoordinatorLoadInProgress);
  }
  return {};
}

Result<Ruling> ShareStateShard::decide(const ShareKey& key,
                                       const InitializeShareState::Question& question,
                                       TimeMs now_ms) const {
  TRY(check_share_epoch(question.state_epoch, "state"));
  TRY(check_key(key));
  const std::optional<Entry> known = latest(key);
  if (!known && !limit().admits(client_of(key), nullptr, bytes_of(key.group_id, {}))) {
    return fail(ErrorCode::CoordinatorNotAvailable, "The share coordinator has no room.");
  }
  if (known && question.state_epoch < known->state.state_epoch) {
    return fail(ErrorCode::FencedStateEpoch);
  }
  ShareState state{.state_epoch = question.state_epoch,
                   .leader_epoch = no_epoch,
                   .start_offset = question.start_offset,
                   .delivery_complete_count = question.start_offset == no_offset ? -1 : 0};
  // A first attempt that arrives after its retry must not erase what the group has done since
  // (KAFKA-21516). Until a leader uses the state, the same epoch can still move the start offset:
  // a group coordinator of Apache Kafka 4.4 sends two resets in a row with one epoch.
  if (known && question.state_epoch == known->state.state_epoch &&
      (question.start_offset == no_offset || known->is_in_use())) {
    state = known->state;
  }
  state.snapshot_epoch = known ? known->state.snapshot_epoch + 1 : 0;
  state.create_timestamp = state.write_timestamp = now_ms.wall;
  return Ruling{InitializeShareState::response_of(key), {snapshot_of(key, std::move(state))}};
}

Result<Ruling> ShareStateShard::decide(const ShareKey& key,
                                       const ReadShareState::Question& question,
                                       TimeMs now_ms) const {
  TRY(check_share_epoch(question.leader_epoch, "leader"));
  const std::optional<Entry> known = latest(key);
  if (!known && key.partition.partition >= 0) {
    return fail(ErrorCode::InvalidRequest,
                "Read operation on uninitialized share partition not allowed.");
  }
  TRY(check_key(key));
  const ShareState& state = known->state;
  if (question.leader_epoch < state.leader_epoch) {
    return fail(ErrorCode::FencedLeaderEpoch);
  }
  ReadShareState::Answer answer{.state_epoch = state.state_epoch,
                                .start_offset = state.start_offset};
  append_batches(answer.state_batches, state.state_batches);
  Ruling ruling{ReadShareState::response_of(key, std::move(answer))};
  // The record fences earlier leaders, and the answer waits until everything in it is committed.
  if (question.leader_epoch > state.leader_epoch || is_changing(key)) {
    const ShareUpdateValue update{.leader_epoch = question.leader_epoch,
                                  .start_offset = state.start_offset,
                                  .delivery_complete_count = state.delivery_complete_count};
    ruling.records.push_back(record_of(key, *known, update, now_ms));
  }
  return ruling;
}

Result<Ruling> ShareStateShard::decide(const ShareKey& key,
                                       const WriteShareState::Question& question,
                                       TimeMs now_ms) const {
  TRY(check_share_epoch(question.leader_epoch, "leader"));
  TRY(check_share_epoch(question.state_epoch, "state"));
  const std::optional<Entry> known = latest(key);
  if (!known && key.partition.partition >= 0) {
    return fail(ErrorCode::InvalidRequest,
                "Write operation on uninitialized share partition not allowed.");
  }
  TRY(check_key(key));
  const ShareState& state = known->state;
  if (question.leader_epoch < state.leader_epoch) {
    return fail(ErrorCode::FencedLeaderEpoch);
  }
  if (question.state_epoch < state.state_epoch) {
    return fail(ErrorCode::FencedStateEpoch);
  }
  // A late write must not lower the start offset: the ranges below it are forgotten.
  // Nor may it lower the count of finished records above the same start offset.
  const auto [start_offset, finished_count] =
      std::max(std::pair(question.start_offset, question.delivery_complete_count),
               std::pair(state.start_offset, state.delivery_complete_count));
  ShareUpdateValue update{.leader_epoch = state.leader_epoch,
                          .start_offset = start_offset,
                          .delivery_complete_count = finished_count};
  append_batches(update.state_batches, question.state_batches);
  if (!has_room(key, *known, update)) {
    return fail(ErrorCode::CoordinatorNotAvailable, "The share coordinator has no room.");
  }
  return Ruling{WriteShareState::response_of(key),
                {record_of(key, *known, std::move(update), now_ms)}};
}

Result<Ruling> ShareStateShard::decide(const ShareKey& key, const DeleteShareState::Question&,
                                       TimeMs /*now_ms*/) const {
  TRY(check_key(key));
  Ruling ruling{DeleteShareState::response_of(key)};
  if (entries_.contains(key) || is_changing(key)) {
    ruling.records.emplace_back(snapshot_of(key, std::nullopt));
  }
  return ruling;
}

Result<Ruling> ShareStateShard::decide(const ShareKey& key, const SummarizeShareState::Question&,
                                       TimeMs /*now_ms*/) const {
  TRY(check_key(key));
  SummarizeShareState::Answer answer{.start_offset = no_offset};
  if (const auto known = entries_.find(key); known != entries_.end()) {
    const ShareState& state = known->second.state;
    answer = {.state_epoch = state.state_epoch,
              .leader_epoch = state.leader_epoch,
              .start_offset = state.start_offset,
              .delivery_complete_count = state.delivery_complete_count};
  }
  return Ruling{SummarizeShareState::response_of(key, answer)};
}

// A write that does not enlarge the state always has room, so that a group can finish its records.
bool ShareStateShard::has_room(const ShareKey& key, const Entry& entry,
                               const ShareUpdateValue& update) const {
  const size_t before = entry.state.state_batches.size();
  const size_t added_max = 2 * update.state_batches.size();  // a range can split another one
  if (before + added_max <= share_state_batches_max &&
      !limit().is_exceeded_by(added_max * sizeof(StateBatch))) {
    return true;
  }
  if (update.state_batches.size() > share_state_batches_max) {
    return false;
  }
  ShareState next = entry.state;
  apply_update(next, update);
  const size_t after = next.state_batches.size();
  return after <= before ||
         (after <= share_state_batches_max &&
          limit().admits(client_of(key), nullptr, (after - before) * sizeof(StateBatch)));
}

ShareStateRecord ShareStateShard::record_of(const ShareKey& key, Entry entry,
                                            ShareUpdateValue update, TimeMs now_ms) const {
  if (entry.updates < context_.updates_per_snapshot) {
    update.snapshot_epoch = entry.state.snapshot_epoch;
    return ShareUpdateRecord{{key.group_id, key.partition.topic_id, key.partition.partition},
                             std::move(update)};
  }
  apply_update(entry.state, update);
  entry.state.snapshot_epoch += 1;
  entry.state.create_timestamp = entry.state.write_timestamp = now_ms.wall;
  return snapshot_of(key, std::move(entry.state));
}

// ---- records

// A pruned log may begin with updates whose snapshot is deleted. A newer snapshot follows them.
void ShareStateShard::replay(const Record& record, std::optional<Entry>& entry) {
  if (const auto* snapshot = std::get_if<ShareSnapshotRecord>(&record)) {
    entry = snapshot->value ? std::optional(Entry{*snapshot->value}) : std::nullopt;
  } else if (const auto& update = std::get<ShareUpdateRecord>(record).value; update && entry) {
    apply_update(entry->state, *update);
    entry->updates += 1;
  }
}

void ShareStateShard::apply(const Record& record, TimeMs /*now_ms*/, const Purpose& purpose) {
  ShareKey key = key_of(record);
  std::optional<Entry> entry;
  StateCharge charge{client_of(key)};
  if (auto known = entries_.extract(key)) {
    entry = std::move(known.mapped());
    charge = entry->charge;
  }
  replay(record, entry);
  resize(charge, entry ? bytes_of(key.group_id, entry->state) : 0);
  if (entry) {
    entry->charge = std::move(charge);
    entries_.emplace(std::move(key), std::move(*entry));
  }
  changed_since_snapshots_ = changed_since_snapshots_ || purpose == Purpose::Change;
}

std::optional<ShareStateShard::Entry> ShareStateShard::latest(const ShareKey& key) const {
  const auto known = entries_.find(key);
  auto entry = known == entries_.end() ? std::nullopt : std::optional(known->second);
  for (const auto& [token, decision] : under_way()) {
    for (const Record& record : *decision.records) {
      if (is_about(record, key)) {
        replay(record, entry);
      }
    }
  }
  return entry;
}

bool ShareStateShard::is_changing(const ShareKey& key) const {
  return std::ranges::any_of(under_way(), [&](const auto& decision) {
    return std::ranges::any_of(*decision.second.records,
                               [&](const Record& record) { return is_about(record, key); });
  });
}

KeyAndValue ShareStateShard::encode(const Record& record) {
  return std::visit([](const auto& keyed) { return encode_keyed(keyed, 0); }, record);
}

Result<std::optional<ShareStateRecord>> ShareStateShard::decode(
    std::span<const uint8_t> key, std::optional<std::span<const uint8_t>> value) {
  const auto type = TRY(decode_record_type(key));
  return decode_keyed<Record>(type, key, value);
}

void ShareStateShard::set_error(Response& response, ErrorCode error, std::string_view message) {
  std::visit(
      [&](auto& one) {
        auto& answer = one.results.front().partitions.front();
        answer = {.partition = answer.partition,
                  .error_code = static_cast<int16_t>(error),
                  .error_message = std::string(message.empty() ? describe(error) : message)};
      },
      response);
}

void ShareStateShard::abandon(ErrorCode /*error*/, Output& /*out*/) {
  for (auto& [key, entry] : entries_) {
    resize(entry.charge, 0);
  }
}

// ---- keeping the log short

void ShareStateShard::topics_deleted(const std::vector<DeletedTopicId>& /*topics*/, Output& out) {
  std::vector<Record> tombstones;
  for (const auto& [key, entry] : entries_) {
    if (!context_.exists(key.partition)) {
      tombstones.emplace_back(snapshot_of(key, std::nullopt));
    }
  }
  append({.records = std::move(tombstones), .is_divisible = true}, out);
}

void ShareStateShard::snapshot_all(int64_t log_end_offset, TimeMs now_ms, Output& out) {
  if (is_snapshotting_ || !std::exchange(changed_since_snapshots_, false)) {
    return;
  }
  std::map<ShareKey, std::optional<Entry>> all(entries_.begin(), entries_.end());
  for (const auto& [token, decision] : under_way()) {
    for (const Record& record : *decision.records) {
      replay(record, all[key_of(record)]);
    }
  }
  std::vector<Record> snapshots;
  for (auto& [key, entry] : all) {
    std::optional<ShareState> state;
    if (entry && context_.exists(key.partition)) {
      state = std::move(entry->state);
      state->snapshot_epoch += 1;
      state->write_timestamp = now_ms.wall;
    }
    snapshots.emplace_back(snapshot_of(key, std::move(state)));
  }
  snapshots_from_ = log_end_offset;
  is_snapshotting_ = !snapshots.empty();
  append({.records = std::move(snapshots), .purpose = Purpose::Pruning, .is_divisible = true}, out);
}

void ShareStateShard::stored(const Purpose& purpose, ErrorCode error, TimeMs /*now_ms*/,
                             Output& /*out*/) {
  if (purpose != Purpose::Pruning) {
    return;
  }
  is_snapshotting_ = false;
  if (error != ErrorCode::None) {
    snapshots_from_ = 0;
    changed_since_snapshots_ = true;
  }
}

}  // namespace kafka
