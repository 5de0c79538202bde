#include "broker/core/log/survivors.h"

#include <algorithm>
#include <utility>

#include "protocol/saturating.h"

namespace kafka {

namespace {

// A negative horizon is a sum that overflowed, in a log of an earlier release.
std::optional<int64_t> valid_horizon_of(const BatchView& batch) {
  const auto horizon = delete_horizon_of(batch);
  return horizon && *horizon >= 0 ? horizon : std::nullopt;
}

}  // namespace

// ---- The last offset of each key ----

Result<bool> KeyScan::add(const BatchView& batch) {
  if (batch.is_control()) {
    transactions_.pass_marker(batch);
  } else if (!transactions_.pass_data(batch) && batch.last_offset() >= first_dirty_) {
    TRY(reader_.open(batch));
    RecordView record;
    while (true) {
      const auto more = TRY(reader_.next(record));
      if (!more) {
        break;
      }
      if (record.key && record.offset >= first_dirty_ && !keys_.put(*record.key, record.offset)) {
        reached(record.offset);
        return false;
      }
    }
  }
  reached(batch.next_offset());
  return true;
}

// ---- What stays ----

LastBatches::LastBatches(const std::vector<ProducerStates::LastBatch>& producers) {
  for (const ProducerStates::LastBatch& last : producers) {
    producers_.emplace(last.producer_id, last);
  }
}

bool LastBatches::contains(const BatchView& batch) const {
  const auto last = producers_.find(batch.producer_id());
  if (!batch.has_producer_id() || last == producers_.end()) {
    return false;
  }
  return last->second.last_offset != no_offset
             ? batch.last_offset() == last->second.last_offset
             : batch.is_control() && batch.producer_epoch() == last->second.epoch;
}

Survivors::Survivors(const KeyMap& keys, Rules rules,
                     const std::vector<ProducerStates::LastBatch>& producers,
                     std::vector<AbortedTransaction> aborted)
    : keys_(keys),
      rules_(std::move(rules)),
      last_batches_(producers),
      transactions_(std::move(aborted)) {}

// If delete.retention.ms means "never", the batch gets no horizon, as in Apache Kafka.
std::optional<int64_t> Survivors::new_horizon() const {
  const int64_t horizon = add_sat(rules_.wall_ms, rules_.delete_retention_ms);
  return horizon < INT64_MAX ? std::optional(horizon) : std::nullopt;
}

bool Survivors::horizon_is_over(const BatchView& batch) const {
  const auto horizon = valid_horizon_of(batch);
  return horizon && *horizon <= rules_.wall_ms;
}

bool Survivors::stays(const BatchView& batch, const RecordView& record) const {
  if (batch.is_control() || record.offset >= rules_.scanned_to) {
    return true;
  }
  if (!record.key) {
    return false;
  }
  const auto last_offset = keys_.find(*record.key);
  const bool is_last = !last_offset || record.offset >= *last_offset;
  return is_last && (record.value || !horizon_is_over(batch));
}

bool Survivors::is_superseded(const BatchView& header) {
  constexpr int64_t ranges_max = 1 << 20;
  const int64_t from = rules_.scanned_from;
  const int64_t to = rules_.scanned_to;
  if (header.is_control() || header.base_offset() < from || header.last_offset() >= to ||
      header.last_offset() < header.base_offset()) {
    return false;
  }
  const int64_t width = (to - from) / ranges_max + 1;
  const auto range_of = [&](int64_t offset) { return (std::min(offset, to) - from) / width; };
  if (has_last_.empty()) {
    has_last_.resize(static_cast<size_t>(range_of(to) + 1));
    keys_.for_each_offset([&](int64_t offset) { has_last_.begin()[range_of(offset)] = true; });
  }
  const auto first = has_last_.begin() + range_of(header.base_offset());
  const auto end = has_last_.begin() + range_of(header.last_offset()) + 1;
  return std::find(first, end, true) == end;
}

Result<> Survivors::collect(const BatchView& batch) {
  TRY(reader_.open(batch));
  RecordView record;
  while (true) {
    const auto more = TRY(reader_.next(record));
    if (!more) {
      return {};
    }
    if (stays(batch, record)) {
      kept_.push_back(record);
    }
  }
}

// True for aborted data, and for a marker that ends nothing any more.
bool Survivors::pass(const BatchView& batch) {
  return batch.is_control() ? transactions_.pass_marker(batch) : transactions_.pass_data(batch);
}

void Survivors::add_unless_surplus(const BatchView& batch, Bytes& output) {
  if (!std::ranges::binary_search(rules_.surplus_batches, batch.base_offset())) {
    pass(batch);
    output.insert(output.end(), batch.bytes().begin(), batch.bytes().end());
  }
}

Result<> Survivors::add(const BatchView& batch, Bytes& output) {
  if (!rules_.surplus_batches.empty()) {
    add_unless_surplus(batch, output);
    return {};
  }
  const bool is_marker = batch.is_control();
  const bool has_ended = pass(batch);
  kept_.clear();
  if (has_ended ? is_marker && !horizon_is_over(batch) : !is_superseded(batch)) {
    TRY(collect(batch));
  }
  if (kept_.empty()) {
    if (last_batches_.contains(batch) || batch.next_offset() == rules_.high_watermark) {
      BatchReducer::append_empty(batch, output);
    }
    return {};
  }
  const bool waits_for_horizon =
      is_marker ? has_ended
                : std::ranges::any_of(kept_, [](const RecordView& r) { return !r.value; });
  const auto horizon = valid_horizon_of(batch);
  const bool begins_to_wait = waits_for_horizon && !horizon;
  if (kept_.size() == static_cast<size_t>(batch.count()) && !begins_to_wait) {
    output.insert(output.end(), batch.bytes().begin(), batch.bytes().end());
    return {};
  }
  reducer_.append(batch, kept_, begins_to_wait ? new_horizon() : horizon, output);
  return {};
}

}  // namespace kafka
