// Transaction: what the coordinator stores about one transactional id, and the steps from one state to
// the next.
//
//              AddPartitionsToTxn          EndTxn                  all markers written
//     Empty ---------------------> Ongoing ------> PrepareCommit ---------------------> CompleteCommit
//       ^                             |  `-------> PrepareAbort  ---------------------> CompleteAbort
//       |                             |                 ^                                    |
//       |                             `-----------------'                                    |
//       |                 timeout or a new producer: PrepareEpochFence                       |
//       `------------------------------- InitProducerId -------------------------------------'
//
// From a Complete state the next AddPartitionsToTxn leads to Ongoing again. An id that was unused
// for transactional.id.expiration.ms is Dead until its record is removed.
//
// Once PrepareCommit or PrepareAbort is stored, nothing changes the outcome any more. The
// coordinator, or its successor, continues until every partition has its marker.
//
// Each function returns the transaction after its step, and never changes the one it is called on.
// What a client may ask for in which state: rules.h. Note: notes/transactions.md
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "broker/base/types.h"

namespace kafka {

// Numbers as in the records of __transaction_state.
enum class TransactionState : int8_t {
  Empty = 0,
  Ongoing = 1,
  PrepareCommit = 2,
  PrepareAbort = 3,
  CompleteCommit = 4,
  CompleteAbort = 5,
  Dead = 6,
  PrepareEpochFence = 7,  // never stored: it is the first half of one step to PrepareAbort
};

std::string_view name(TransactionState state);
std::optional<TransactionState> transaction_state(std::string_view name);

// The timeout of a transaction that takes part in a two-phase commit (KIP-939). An external
// coordinator decides how it ends, and that may take any time.
inline constexpr int32_t never_times_out_ms = INT32_MAX;

// Levels of the feature transaction.version. From `epoch_bumps` on (KIP-890) every end of a transaction
// raises the producer's epoch, so that a late request of the last transaction is fenced.
namespace transaction_version {
inline constexpr int16_t plain = 0;
inline constexpr int16_t flexible_records = 1;
inline constexpr int16_t epoch_bumps = 2;
}  // namespace transaction_version

inline constexpr int16_t no_producer_epoch = -1;
// The last epoch that a producer gets. The one after it is left for fencing this producer.
inline constexpr int16_t last_client_epoch = INT16_MAX - 1;

struct ProducerIdentity {
  int64_t id = no_producer_id;
  int16_t epoch = no_producer_epoch;

  friend bool operator==(const ProducerIdentity&, const ProducerIdentity&) = default;
};

using TransactionPartitions = std::map<std::string, std::set<int32_t>>;  // by topic

struct Transaction {
  int64_t producer_id = no_producer_id;
  int64_t previous_producer_id = no_producer_id;
  int64_t next_producer_id = no_producer_id;  // from the completion on, when the epochs ran out
  int16_t producer_epoch = no_producer_epoch;
  int16_t last_producer_epoch =
      no_producer_epoch;  // not stored: a new coordinator does not know it
  int32_t timeout_ms = 0;
  TransactionState state = TransactionState::Empty;
  TransactionPartitions partitions = {};
  int64_t started_at = -1;  // both by the wall clock
  int64_t updated_at = -1;
  int16_t client_version = transaction_version::plain;

  friend bool operator==(const Transaction&, const Transaction&) = default;

  ProducerIdentity producer() const { return {producer_id, producer_epoch}; }
  bool epochs_ran_out() const { return producer_epoch >= last_client_epoch; }
  bool is_decided() const {
    return state == TransactionState::PrepareCommit || state == TransactionState::PrepareAbort;
  }
  bool is_complete() const {
    return state == TransactionState::CompleteCommit || state == TransactionState::CompleteAbort;
  }
  // Nothing happens to it until its producer does something.
  bool is_idle() const { return state == TransactionState::Empty || is_complete(); }
  bool has(const TransactionPartitions& others) const;

  // ---- steps
  // InitProducerId: the next epoch, `last` is the one that it continues, if any.
  Transaction with_next_epoch(int16_t last, int32_t new_timeout_ms, int64_t now) const;
  Transaction with_new_id(int64_t id, int16_t last, int32_t new_timeout_ms, int64_t now) const;
  // The same for a retry, which keeps the epoch.
  Transaction without_partitions(int32_t new_timeout_ms, int64_t now) const;
  Transaction with_partitions(const TransactionPartitions& more, int16_t version,
                              int64_t now) const;
  // `new_id`: for a producer whose epochs ran out.
  Transaction decided(bool commit, int16_t version, int64_t new_id, int64_t now) const;
  // Aborts in the name of the next epoch, so the producer's late requests are refused.
  Transaction fenced(int16_t version, int64_t new_id, int64_t now) const;
  Transaction completed(int64_t now) const;

 private:
  Transaction moved_to(TransactionState next, int64_t now) const;
};

}  // namespace kafka
