// TransactionCoordinator: all transactional ids that this broker coordinates, by partition of
// __transaction_state.
//
// The door of core/txn: it checks what holds for every request, finds the shard and passes the
// request on. A decided transaction leaves through take_decided(), and comes back with complete()
// when every partition has its marker.
//
// Note: notes/transactions.md
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/core/coordinator/runtime.h"
#include "broker/core/txn/shard.h"

namespace kafka {

class TransactionCoordinator : public CoordinatorRuntime<TransactionShard> {
 public:
  explicit TransactionCoordinator(TransactionSettings settings);

  // ---- requests of producers
  // Whether this broker answers for the id and does not know it: it needs a producer id.
  bool is_new(const std::string& transactional_id) const;
  TransactionOutput init_producer(const InitProducerIdRequest& request, const std::string& host,
                                  const ReplyTo& reply_to, TimeMs now_ms);
  // `transactions` name only partitions that exist; `response` holds the answers for the others.
  using PartitionsRequest = AddPartitionsToTxnRequest::AddPartitionsToTxnTransaction;
  TransactionOutput add_partitions(const std::vector<PartitionsRequest>& transactions,
                                   AddPartitionsToTxnResponse response, const ReplyTo& reply_to,
                                   TimeMs now_ms);
  // `offsets`: the group's partition of __consumer_offsets.
  TransactionOutput add_offsets(const AddOffsetsToTxnRequest& request,
                                const TransactionPartitions& offsets, const ReplyTo& reply_to,
                                TimeMs now_ms);
  TransactionOutput end(const EndTxnRequest& request, const ReplyTo& reply_to, TimeMs now_ms);

  // ---- markers
  // Each transaction that was decided since the last call.
  std::vector<DecidedTransaction> take_decided();
  bool has_decided() const { return !ledger_.decided.empty(); }
  // Whether this broker still has to finish it.
  bool is_pending(const DecidedTransaction& decided) const;
  TransactionOutput complete(const DecidedTransaction& decided, TimeMs now_ms);

  // ---- requests of administrators
  DescribeTransactionsResponse::TransactionState describe(
      const std::string& transactional_id) const;
  ListTransactionsResponse list(const ListTransactionsRequest& request, TimeMs now_ms) const;

 private:
  // The shard that answers for an id, or why there is none.
  Result<TransactionShard*> shard_for(const std::string& transactional_id,
                                      ShardAccess access = ShardAccess::Write) const;
  ErrorCode add(const PartitionsRequest& request, int16_t client_version, uint64_t parked_id,
                TimeMs now_ms, TransactionOutput& out);

  const TransactionSettings settings_;
  TransactionLedger ledger_;
};

}  // namespace kafka
