#include "broker/core/log/producer_state.h"

#include <algorithm>
#include <utility>

#include "broker/base/check.h"
#include "broker/core/log/big_endian.h"
#include "broker/core/log/transaction_marker.h"
#include "protocol/crc32c.h"

namespace kafka {

namespace {

constexpr int16_t snapshot_version = 1;
constexpr size_t snapshot_header_bytes = 10;
constexpr size_t snapshot_crc_from = 6;
constexpr size_t snapshot_entry_bytes = 46;

// Sequences run from 0 to 2^31-1 and start again at 0.
int32_t sequence_before(int32_t sequence, int32_t steps) {
  const int64_t range = int64_t{INT32_MAX} + 1;
  return static_cast<int32_t>((int64_t{sequence} - steps % range + range) % range);
}

bool follows(int32_t last, int32_t next) {
  return next == (last == INT32_MAX ? 0 : last + 1);
}

Result<> check_epoch(const BatchView& batch, int16_t known) {
  return batch.producer_epoch() >= known
             ? Result<>{}
             : fail(ErrorCode::InvalidProducerEpoch,
                    fmt::format("producer {} now has epoch {}, but the batch has epoch {}",
                                batch.producer_id(), known, batch.producer_epoch()));
}

Result<> check_verification(const BatchView& batch, const AppendTerms& terms,
                            const Verifications::Verification* pending) {
  const bool verified = pending != nullptr && pending->id == terms.verification;
  return verified || !terms.verified_only
             ? Result<>{}
             : fail(ErrorCode::InvalidTxnState,
                    fmt::format("the records of producer {} are not part of an open transaction",
                                batch.producer_id()));
}

// Of batches that wait for their verification, the first one has to be appended first.
Result<> check_first_sequence(const BatchView& batch, bool knows_batches,
                              const Verifications::Verification* pending) {
  const int32_t sequence = batch.base_sequence();
  if (pending == nullptr || (sequence <= pending->lowest_sequence &&
                             (sequence == 0 || knows_batches || !pending->new_epochs))) {
    return {};
  }
  return fail(ErrorCode::OutOfOrderSequenceNumber,
              fmt::format("producer {} begins its transaction with sequence {} instead of {}",
                          batch.producer_id(), sequence,
                          pending->new_epochs ? 0 : pending->lowest_sequence));
}

}  // namespace

int32_t ProducerStates::Batch::first_sequence() const {
  return last_sequence < 0 ? -1 : sequence_before(last_sequence, offset_delta);
}

void ProducerStates::Producer::remember(const Batch& batch) {
  if (batch_count == remembered_batches) {
    std::shift_left(batches.begin(), batches.end(), 1);
    --batch_count;
  }
  batches[batch_count++] = batch;
}

// ---- Checking ----

std::optional<ProducerStates::AppendedBatch> ProducerStates::Producer::duplicate_of(
    const BatchView& batch) const {
  if (batch.producer_epoch() != epoch) {
    return std::nullopt;
  }
  for (const Batch& known : std::span(batches).first(batch_count)) {
    if (known.first_sequence() == batch.base_sequence() &&
        known.last_sequence == batch.last_sequence()) {
      return AppendedBatch{known.last_offset - known.offset_delta, known.last_offset,
                           known.timestamp};
    }
  }
  return std::nullopt;
}

Result<> ProducerStates::Producer::check_sequence(const BatchView& batch) const {
  if (batch.producer_epoch() > epoch && batch.base_sequence() != 0) {
    return fail(ErrorCode::OutOfOrderSequenceNumber,
                fmt::format("producer {} begins its epoch {} with sequence {} instead of 0",
                            batch.producer_id(), batch.producer_epoch(), batch.base_sequence()));
  }
  if (batch.producer_epoch() == epoch && !follows(last_sequence(), batch.base_sequence())) {
    return fail(ErrorCode::OutOfOrderSequenceNumber,
                fmt::format("producer {} sends sequence {} after {}", batch.producer_id(),
                            batch.base_sequence(), last_sequence()));
  }
  return {};
}

// The coordinator repeats a marker if it did not get the answer. With one epoch for each transaction a
// marker of the current epoch must be such a repetition, unless there is no next epoch.
Result<> ProducerStates::Producer::check_marker(const BatchView& batch,
                                                int8_t transaction_version) const {
  constexpr int8_t new_epochs_since = 2;
  TRY(check_epoch(batch, epoch));
  if (transaction_version >= new_epochs_since && batch.producer_epoch() == epoch &&
      transaction_start_offset != no_offset && epoch != INT16_MAX) {
    return fail(
        ErrorCode::InvalidProducerEpoch,
        fmt::format("the open transaction of producer {} has epoch {}, and so has the marker",
                    batch.producer_id(), epoch));
  }
  const auto marker = marker_in(batch);
  if (marker && marker->coordinator_epoch < coordinator_epoch) {
    return fail(
        ErrorCode::TransactionCoordinatorFenced,
        fmt::format("the coordinator of producer {} now has epoch {}, but the marker has epoch {}",
                    batch.producer_id(), coordinator_epoch, marker->coordinator_epoch));
  }
  return {};
}

const ProducerStates::Producer* ProducerStates::find(int64_t producer_id) const {
  const auto found = producers_.find(producer_id);
  return found == producers_.end() || found->second.epoch < 0 ? nullptr : &found->second;
}

Result<std::optional<ProducerStates::AppendedBatch>> ProducerStates::check(
    const BatchView& batch, const AppendTerms& terms,
    const Verifications::Verification* pending) const {
  if (!batch.has_producer_id()) {
    return std::nullopt;
  }
  const Producer* producer = find(batch.producer_id());
  if (batch.is_control()) {
    TRY(producer == nullptr ? Result<>{}
                            : producer->check_marker(batch, terms.transaction_version));
    return std::nullopt;
  }
  const bool has_sequence = !terms.by_coordinator && batch.base_sequence() >= 0;
  if (producer != nullptr) {
    if (const auto original = has_sequence ? producer->duplicate_of(batch) : std::nullopt) {
      return original;
    }
    TRY(check_epoch(batch, producer->epoch));
  }
  const bool is_open = producer != nullptr && producer->transaction_start_offset != no_offset;
  if (batch.is_transactional() && !(is_open && batch.producer_epoch() == producer->epoch)) {
    TRY(check_verification(batch, terms, pending));
  }
  if (has_sequence) {
    TRY(check_first_sequence(batch, producer != nullptr && producer->batch_count > 0, pending));
    TRY(producer == nullptr ? Result<>{} : producer->check_sequence(batch));
  }
  if (terms.must_start_at_zero && has_sequence && batch.base_sequence() != 0) {
    return fail(ErrorCode::OutOfOrderSequenceNumber,
                fmt::format("producer {} begins an empty partition with sequence {} instead of 0",
                            batch.producer_id(), batch.base_sequence()));
  }
  if (is_open && !batch.is_transactional()) {
    return fail(ErrorCode::InvalidTxnState,
                fmt::format("producer {} has an open transaction, and the batch is not part of one",
                            batch.producer_id()));
  }
  return std::nullopt;
}

Result<bool> ProducerStates::has_open_transaction(int64_t producer_id, int16_t epoch) const {
  const Producer* producer = find(producer_id);
  if (producer != nullptr && epoch < producer->epoch) {
    return fail(ErrorCode::InvalidProducerEpoch, fmt::format("producer {} now has epoch {}, not {}",
                                                             producer_id, producer->epoch, epoch));
  }
  return producer != nullptr && producer->epoch == epoch &&
         producer->transaction_start_offset != no_offset;
}

// ---- Updating ----

std::optional<AbortedTransaction> ProducerStates::update(const BatchView& batch) {
  if (!batch.has_producer_id()) {
    return std::nullopt;
  }
  if (batch.is_control()) {
    return update_by_marker(batch);
  }
  Producer& producer = producer_for(batch.producer_id());
  if (producer.epoch != batch.producer_epoch()) {
    producer.epoch = batch.producer_epoch();
    producer.batch_count = 0;
  }
  producer.remember({.last_sequence = batch.base_sequence() < 0 ? -1 : batch.last_sequence(),
                     .offset_delta = batch.last_offset_delta(),
                     .last_offset = batch.last_offset(),
                     .timestamp = batch.max_timestamp()});
  producer.last_timestamp = batch.max_timestamp();
  if (batch.is_transactional() && producer.transaction_start_offset == no_offset) {
    producer.transaction_start_offset = batch.base_offset();
    unstable_.begin(batch.base_offset());
  }
  return std::nullopt;
}

// The end of a transaction. Its epoch may be one above the data's: it fences what came before.
std::optional<AbortedTransaction> ProducerStates::update_by_marker(const BatchView& batch) {
  const auto marker = marker_in(batch);
  if (!marker) {
    return std::nullopt;
  }
  Producer& producer = producer_for(batch.producer_id());
  if (producer.epoch < batch.producer_epoch()) {
    producer.epoch = batch.producer_epoch();
    producer.batch_count = 0;
  }
  producer.last_timestamp = batch.max_timestamp();
  producer.coordinator_epoch = marker->coordinator_epoch;
  const int64_t first_offset = std::exchange(producer.transaction_start_offset, no_offset);
  if (first_offset == no_offset) {
    return std::nullopt;  // the transaction wrote nothing here
  }
  const int64_t last_stable_offset = unstable_.end(first_offset, batch.base_offset());
  if (marker->commits) {
    return std::nullopt;
  }
  return AbortedTransaction{batch.producer_id(), first_offset, batch.base_offset(),
                            last_stable_offset};
}

void ProducerStates::recall(const ProducerStates& earlier) {
  for (auto& [id, producer] : producers_) {
    const auto known = earlier.producers_.find(id);
    if (known == earlier.producers_.end() || producer.batch_count == 0 ||
        known->second.batch_count == 0 || known->second.epoch != producer.epoch ||
        known->second.newest().last_offset != producer.newest().last_offset) {
      continue;
    }
    const Batch newest = producer.newest();  // the snapshot's time: a cleaner may change the log's
    producer.batches = known->second.batches;
    producer.batch_count = known->second.batch_count;
    producer.batches[producer.batch_count - 1] = newest;
  }
}

bool ProducerStates::know_markers() const {
  return std::ranges::any_of(
      producers_, [](const auto& entry) { return entry.second.coordinator_epoch != no_epoch; });
}

bool ProducerStates::agrees_with(const ProducerStates& earlier, int64_t from) const {
  return std::ranges::all_of(producers_, [&](const auto& entry) {
    const auto& [id, producer] = entry;
    if (producer.batch_count == 0 || producer.newest().last_offset < from) {
      return true;
    }
    const auto known = earlier.producers_.find(id);
    return known != earlier.producers_.end() && known->second.batch_count > 0 &&
           known->second.newest().last_offset == producer.newest().last_offset;
  });
}

ProducerStates::Producer& ProducerStates::producer_for(int64_t producer_id) {
  if (producers_.size() >= producers_max && !producers_.contains(producer_id)) {
    forget_longest_idle();
  }
  return producers_[producer_id];
}

// Makes room for a tenth of the bound, so that a flood of producers pays for the search rarely.
void ProducerStates::forget_longest_idle() {
  std::vector<int64_t> times;
  for (const auto& [id, producer] : producers_) {
    times.push_back(producer.last_timestamp);
  }
  size_t left = times.size() / 10 + 1;
  const auto tenth = times.begin() + static_cast<ptrdiff_t>(left - 1);
  std::ranges::nth_element(times, tenth);
  std::erase_if(producers_, [&, limit = *tenth](const auto& entry) {
    const bool idle = entry.second.last_timestamp <= limit &&
                      entry.second.transaction_start_offset == no_offset && left > 0;
    left -= idle ? 1 : 0;
    return idle;
  });
}

void ProducerStates::expire(const ProducerExpiry& check) {
  std::erase_if(producers_, [&](const auto& entry) {
    const Producer& producer = entry.second;
    return producer.transaction_start_offset == no_offset &&
           producer.last_timestamp <= check.timestamp_max &&
           (producer.batch_count == 0 || producer.newest().last_offset < check.end_offset);
  });
}

std::vector<ProducerInfo> ProducerStates::list() const {
  std::vector<ProducerInfo> rows;
  rows.reserve(producers_.size());
  for (const auto& [id, producer] : producers_) {
    rows.push_back({.producer_id = id,
                    .producer_epoch = producer.epoch,
                    .last_sequence = producer.last_sequence(),
                    .last_timestamp = producer.last_timestamp,
                    .coordinator_epoch = producer.coordinator_epoch,
                    .current_transaction_start_offset = producer.transaction_start_offset});
  }
  return rows;
}

std::vector<ProducerStates::LastBatch> ProducerStates::last_batches() const {
  std::vector<LastBatch> batches;
  batches.reserve(producers_.size());
  for (const auto& [id, producer] : producers_) {
    batches.push_back(
        {.producer_id = id,
         .last_offset = producer.batch_count == 0 ? no_offset : producer.newest().last_offset,
         .epoch = producer.epoch});
  }
  return batches;
}

Bytes ProducerStates::encode_snapshot() const {
  Bytes bytes(snapshot_header_bytes + producers_.size() * snapshot_entry_bytes);
  store_big_endian(bytes.data(), snapshot_version);
  store_big_endian(bytes.data() + 6, static_cast<int32_t>(producers_.size()));
  uint8_t* out = bytes.data() + snapshot_header_bytes;
  for (const auto& [id, producer] : producers_) {
    const Batch last = producer.batch_count == 0 ? Batch{} : producer.newest();
    store_big_endian(out, id);
    store_big_endian(out + 8, producer.epoch);
    store_big_endian(out + 10, last.last_sequence);
    store_big_endian(out + 14, last.last_offset);
    store_big_endian(out + 22, last.offset_delta);
    store_big_endian(out + 26, producer.last_timestamp);
    store_big_endian(out + 34, producer.coordinator_epoch);
    store_big_endian(out + 38, producer.transaction_start_offset);
    out += snapshot_entry_bytes;
  }
  store_big_endian(bytes.data() + 2, crc32c(std::span(bytes).subspan(snapshot_crc_from)));
  return bytes;
}

Result<ProducerStates> ProducerStates::decode_snapshot(std::span<const uint8_t> bytes) {
  const auto corrupt = [](std::string_view why) {
    return fail(ErrorCode::CorruptMessage, fmt::format("a producer snapshot {}", why));
  };
  if (bytes.size() < snapshot_header_bytes) {
    return corrupt("is shorter than its header");
  }
  if (load_big_endian<int16_t>(bytes.data()) != snapshot_version) {
    return corrupt("has an unknown version");
  }
  if (load_big_endian<uint32_t>(bytes.data() + 2) != crc32c(bytes.subspan(snapshot_crc_from))) {
    return corrupt("does not match its checksum");
  }
  const auto count = load_big_endian<int32_t>(bytes.data() + 6);
  if (count < 0 ||
      bytes.size() != snapshot_header_bytes + static_cast<size_t>(count) * snapshot_entry_bytes) {
    return corrupt("has a size that does not fit its number of entries");
  }
  ProducerStates states;
  const uint8_t* in = bytes.data() + snapshot_header_bytes;
  for (int32_t i = 0; i < count; ++i, in += snapshot_entry_bytes) {
    Producer& producer = states.producers_[load_big_endian<int64_t>(in)];
    producer.epoch = load_big_endian<int16_t>(in + 8);
    producer.last_timestamp = load_big_endian<int64_t>(in + 26);
    producer.coordinator_epoch = load_big_endian<int32_t>(in + 34);
    producer.transaction_start_offset = load_big_endian<int64_t>(in + 38);
    if (producer.transaction_start_offset != no_offset) {
      states.unstable_.begin(producer.transaction_start_offset);
    }
    const Batch last{.last_sequence = load_big_endian<int32_t>(in + 10),
                     .offset_delta = load_big_endian<int32_t>(in + 22),
                     .last_offset = load_big_endian<int64_t>(in + 14),
                     .timestamp = producer.last_timestamp};
    if (last.last_offset >= 0) {
      producer.remember(last);
    }
  }
  return states;
}

}  // namespace kafka
