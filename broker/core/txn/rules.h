// The rules of transactions: what a client is told in which state, and what is stored first.
//
//   busy: an earlier step of this transactional id is on its way into the log. Most requests get
//   CONCURRENT_TRANSACTIONS then, and clients ask again.
//
// The current producer is the one that InitProducerId answered last. Others with the same
// transactional id have an older epoch, and get PRODUCER_FENCED from their next request on.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "broker/core/txn/transaction.h"
#include "protocol/error.h"

namespace kafka {

struct TransactionRuling {
  ErrorCode error = ErrorCode::None;     // the answer
  std::optional<Transaction> next = {};  // is stored before the answer leaves
  ProducerIdentity producer = {};        // id and epoch, if the answer has them
};

// Each call takes an unused producer id. no_producer_id: the broker is waiting for more ids.
using NewProducerId = std::function<int64_t()>;

// The context that all requests share at this moment.
struct TransactionMoment {
  bool busy = false;
  int16_t version = transaction_version::epoch_bumps;  // the cluster's finalized level
  int64_t now = 0;                                     // by the wall clock
  const NewProducerId& new_id;
};

struct ProducerRequest {
  int32_t timeout_ms = 0;
  std::optional<ProducerIdentity> expected = {};  // to continue after an error (KIP-360)
};

// InitProducerId for an unknown transactional id.
TransactionRuling rule_first_producer(const TransactionMoment& moment,
                                      const ProducerRequest& request);

// An open transaction is aborted first: CONCURRENT_TRANSACTIONS, and the client asks again.
TransactionRuling rule_init_producer(const Transaction& transaction,
                                     const TransactionMoment& moment,
                                     const ProducerRequest& request);

TransactionRuling rule_add_partitions(const Transaction& transaction,
                                      const TransactionMoment& moment,
                                      const ProducerIdentity& producer,
                                      const TransactionPartitions& partitions,
                                      int16_t client_version);

// Whether this producer may write to partitions of its transaction at all. The caller checks which
// partitions belong to it. Stores nothing, so it also works while the transaction is busy.
ErrorCode rule_verify(const Transaction& transaction, const ProducerIdentity& producer);

struct EndRequest {
  ProducerIdentity producer;
  bool commit = false;
  int16_t client_version = transaction_version::plain;
};

TransactionRuling rule_end(const Transaction& transaction, const TransactionMoment& moment,
                           const EndRequest& request);

// An open transaction timed out.
TransactionRuling rule_timeout(const Transaction& transaction, const TransactionMoment& moment);

}  // namespace kafka
