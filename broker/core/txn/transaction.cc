#include "broker/core/txn/transaction.h"

#include <algorithm>
#include <array>

#include "broker/base/check.h"

namespace kafka {

namespace {

constexpr std::array<std::string_view, 8> transaction_state_names = {
    "Empty",          "Ongoing",       "PrepareCommit", "PrepareAbort",
    "CompleteCommit", "CompleteAbort", "Dead",          "PrepareEpochFence"};

}  // namespace

std::string_view name(TransactionState state) {
  return transaction_state_names.at(static_cast<size_t>(state));
}

std::optional<TransactionState> transaction_state(std::string_view name) {
  const auto found = std::ranges::find(transaction_state_names, name);
  return found == transaction_state_names.end() ? std::nullopt
                                                : std::optional(static_cast<TransactionState>(
                                                      found - transaction_state_names.begin()));
}

bool Transaction::has(const TransactionPartitions& others) const {
  return std::ranges::all_of(others, [&](const auto& topic) {
    const auto known = partitions.find(topic.first);
    return known != partitions.end() && std::ranges::includes(known->second, topic.second);
  });
}

Transaction Transaction::moved_to(TransactionState next, int64_t now) const {
  Transaction after = *this;
  after.state = next;
  after.previous_producer_id = producer_id;
  after.updated_at = now;
  return after;
}

// ---- InitProducerId

Transaction Transaction::without_partitions(int32_t new_timeout_ms, int64_t now) const {
  Transaction after = moved_to(TransactionState::Empty, now);
  after.timeout_ms = new_timeout_ms;
  after.partitions.clear();
  after.started_at = -1;
  return after;
}

Transaction Transaction::with_next_epoch(int16_t last, int32_t new_timeout_ms, int64_t now) const {
  CHECK(!epochs_ran_out(), "producer {} has no epoch after {}", producer_id, producer_epoch);
  Transaction after = without_partitions(new_timeout_ms, now);
  after.producer_epoch = static_cast<int16_t>(producer_epoch + 1);
  after.last_producer_epoch = last;
  return after;
}

Transaction Transaction::with_new_id(int64_t id, int16_t last, int32_t new_timeout_ms,
                                     int64_t now) const {
  Transaction after = without_partitions(new_timeout_ms, now);
  after.producer_id = id;
  after.producer_epoch = 0;
  after.last_producer_epoch = last;
  return after;
}

// ---- a transaction's way

Transaction Transaction::with_partitions(const TransactionPartitions& more, int16_t version,
                                         int64_t now) const {
  Transaction after = moved_to(TransactionState::Ongoing, now);
  if (state != TransactionState::Ongoing) {
    after.started_at = now;
  }
  for (const auto& [topic, indexes] : more) {
    after.partitions[topic].insert(indexes.begin(), indexes.end());
  }
  after.client_version = version;
  return after;
}

// A transaction may end before it has a partition: then it starts now.
Transaction Transaction::decided(bool commit, int16_t version, int64_t new_id, int64_t now) const {
  Transaction after =
      moved_to(commit ? TransactionState::PrepareCommit : TransactionState::PrepareAbort, now);
  after.started_at = state == TransactionState::Ongoing ? started_at : now;
  after.next_producer_id = new_id;
  after.client_version = version;
  if (version >= transaction_version::epoch_bumps) {
    after.last_producer_epoch = producer_epoch;
    if (producer_epoch < INT16_MAX) {
      after.producer_epoch = static_cast<int16_t>(producer_epoch + 1);
    }
  }
  return after;
}

// The epoch grows by one in every version. With epoch bumps this is the abort that the producer could
// have asked for, so the producer may still "retry" it and continue with the new epoch. Without them
// no request leads to the new epoch.
Transaction Transaction::fenced(int16_t version, int64_t new_id, int64_t now) const {
  if (version >= transaction_version::epoch_bumps) {
    return decided(false, version, new_id, now);
  }
  Transaction after = decided(false, transaction_version::plain, no_producer_id, now);
  after.last_producer_epoch = no_producer_epoch;
  if (producer_epoch < INT16_MAX) {
    after.producer_epoch = static_cast<int16_t>(producer_epoch + 1);
  }
  return after;
}

Transaction Transaction::completed(int64_t now) const {
  Transaction after =
      moved_to(state == TransactionState::PrepareCommit ? TransactionState::CompleteCommit
                                                        : TransactionState::CompleteAbort,
               now);
  if (client_version >= transaction_version::epoch_bumps && next_producer_id != no_producer_id) {
    after.producer_id = next_producer_id;
    after.producer_epoch = 0;
  }
  after.next_producer_id = no_producer_id;
  after.partitions.clear();
  return after;
}

}  // namespace kafka
