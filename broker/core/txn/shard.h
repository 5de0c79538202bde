// TransactionShard: the transactional ids in one partition of __transaction_state.
//
// shard.cc       requests, and what the log tells        shard_time.cc   timeouts, expiry
// shard_view.cc  describe and list
//
// How a shard is loaded, when records are applied and when replies leave is the same for all
// coordinators: core/coordinator/runtime.h. Which request is granted when: rules.h.
//
// Note: notes/transactions.md
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/base/time_ms.h"
#include "broker/core/coordinator/shard.h"
#include "broker/core/txn/limits.h"
#include "broker/core/txn/output.h"
#include "broker/core/txn/rules.h"
#include "protocol/api/65_describe_transactions.h"
#include "protocol/api/66_list_transactions.h"

namespace kafka {

struct TransactionSettings {
  int32_t max_timeout_ms = 900'000;
  bool two_phase_commit = false;  // producers may ask for transactions without a timeout
  int64_t timeout_check_interval_ms = 10'000;
  int64_t expiration_ms = 7LL * 24 * 60 * 60 * 1000;
  int64_t expiry_check_interval_ms = 3'600'000;
  int64_t started_ms = 0;  // both checks come at whole intervals after it
  size_t bytes_max = transactions_bytes_max;
  // The cluster's finalized transaction.version.
  std::function<int16_t()> version = [] { return transaction_version::epoch_bumps; };
  NewProducerId new_producer_id = [next = int64_t{0}]() mutable { return next++; };
};

// A reply to several transactions at once; it waits for the append of each.
struct ParkedTransactionReply {
  TransactionReply reply;
  size_t appends_left = 0;
};

// What the shards of one broker share.
struct TransactionLedger {
  std::vector<DecidedTransaction> decided;  // node/coordinators/transaction_markers.h takes them
  std::map<uint64_t, ParkedTransactionReply> parked;
  uint64_t last_parked_id = 0;
};

// What an append of transactions was for.
struct TransactionPurpose {
  std::vector<std::string> ids = {};  // busy until then
  uint64_t parked_id = 0;             // in TransactionLedger::parked
  ClientKey from = {};                // the client that a new id counts for
};

class TransactionShard : public CoordinatorShard<TransactionOutput, TransactionPurpose> {
 public:
  TransactionShard(const TransactionSettings& settings, TransactionLedger& ledger)
      : settings_(settings), ledger_(ledger) {}

  // ---- what the runtime calls (core/coordinator/shard.h)
  static constexpr std::string_view internal_topic = transactions_topic;
  static constexpr std::string_view logger =
      "kafka.coordinator.transaction.TransactionStateManager";
  static KeyAndValue encode(const TransactionRecord& record) {
    return encode_transaction_record(record);
  }
  static Result<std::optional<TransactionRecord>> decode(
      std::span<const uint8_t> key, std::optional<std::span<const uint8_t>> value) {
    return decode_transaction_record(key, value);
  }
  static void set_error(TransactionResponse& response, ErrorCode error);
  void apply(const TransactionRecord& record, TimeMs now_ms,
             const TransactionPurpose& purpose) override;
  void activate(int64_t now_ms) override;
  void stored(const TransactionPurpose& purpose, ErrorCode error, TimeMs now_ms,
              TransactionOutput& out) override;
  void timed_out(TransactionPurpose& purpose, ErrorCode error, TimeMs now_ms,
                 TransactionOutput& out) override;
  void abandon(ErrorCode error, TransactionOutput& out) override;
  void advance(TimeMs now_ms, TransactionOutput& out) override;
  int64_t next_deadline_ms() const override;

  // ---- requests
  void init_producer(const std::string& transactional_id, const ProducerRequest& request,
                     const ClientKey& from, TransactionReply reply, TimeMs now_ms,
                     TransactionOutput& out);
  // The reply `parked_id` waits for the append, if this makes one.
  ErrorCode add_partitions(const std::string& transactional_id, const ProducerIdentity& producer,
                           const TransactionPartitions& partitions, int16_t client_version,
                           uint64_t parked_id, TimeMs now_ms, TransactionOutput& out);
  void add_offsets(const std::string& transactional_id, const ProducerIdentity& producer,
                   const TransactionPartitions& partitions, TransactionReply reply, TimeMs now_ms,
                   TransactionOutput& out);
  void end(const std::string& transactional_id, const EndRequest& request, TransactionReply reply,
           TimeMs now_ms, TransactionOutput& out);
  // All markers of a decided transaction are written.
  void complete(const std::string& transactional_id, TimeMs now_ms, TransactionOutput& out);

  // ---- for questions
  const Transaction* find(std::string_view transactional_id) const;
  void describe(DescribeTransactionsResponse::TransactionState& state) const;
  using Visit = std::function<void(const std::string& id, const Transaction& transaction)>;
  void for_each(const Visit& visit) const;

 private:
  struct Entry {
    Transaction transaction;
    StateCharge charge;
    int64_t times_out_at_ms = no_deadline;  // by the steady clock; its place in timeouts_
  };

  TransactionMoment moment(std::string_view transactional_id, TimeMs now_ms) const;
  bool is_busy(std::string_view transactional_id) const { return busy_.contains(transactional_id); }
  void store(const std::string& transactional_id, Transaction next, TransactionPurpose purpose,
             std::optional<TransactionReply> reply, TransactionOutput& out);
  // Stores what was ruled, and answers then; or answers at once.
  void carry_out(const std::string& transactional_id, TransactionRuling ruling,
                 TransactionReply reply, TransactionOutput& out, const ClientKey& from = {});
  void hand_over(const std::string& transactional_id, const Transaction& transaction, bool again);
  void finish_parked(const TransactionPurpose& purpose, ErrorCode error, TransactionOutput& out);
  int64_t first_check_from(int64_t at_ms, int64_t interval_ms) const;
  int64_t next_timeout_check_ms() const;
  int64_t next_expiry_check_ms() const;
  void abort_timed_out(TimeMs now_ms, TransactionOutput& out);
  void expire(TimeMs now_ms, TransactionOutput& out);

  const TransactionSettings& settings_;
  TransactionLedger& ledger_;
  std::map<std::string, Entry, std::less<>> transactions_;
  std::set<std::string, std::less<>> busy_;             // a step is on its way into the log
  std::set<std::pair<int64_t, std::string>> timeouts_;  // of open transactions
  int64_t checked_ms_ = 0;                              // no check up to this time is left to do
};

}  // namespace kafka
