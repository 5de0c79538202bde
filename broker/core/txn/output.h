// What the transaction coordinator's events leave to do: the answers and appends that every coordinator
// has (core/coordinator/result.h), and markers to write.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "broker/core/coordinator/result.h"
#include "broker/core/txn/records.h"
#include "protocol/api/22_init_producer_id.h"
#include "protocol/api/24_add_partitions_to_txn.h"
#include "protocol/api/25_add_offsets_to_txn.h"
#include "protocol/api/26_end_txn.h"

namespace kafka {

using TransactionResponse = std::variant<InitProducerIdResponse, AddPartitionsToTxnResponse,
                                         AddOffsetsToTxnResponse, EndTxnResponse>;
using TransactionReply = CoordinatorReply<TransactionResponse>;
using TransactionAppend = CoordinatorAppend<TransactionRecord>;

struct TransactionOutput : CoordinatorOutput<TransactionRecord, TransactionResponse> {
  // Says the errors in words that the version of the request has.
  void reply(TransactionReply reply);
};

// A decided transaction: each partition gets a marker, then the coordinator is told.
struct DecidedTransaction {
  std::string transactional_id;
  int32_t partition = -1;          // of __transaction_state, where it is stored
  int32_t coordinator_epoch = -1;  // the leader epoch of that partition
  ProducerIdentity producer = {};
  bool commit = false;
  int16_t version = transaction_version::plain;
  TransactionPartitions partitions = {};
  bool again = false;  // its markers are written, but the Complete record could not be stored
};

}  // namespace kafka
