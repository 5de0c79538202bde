// Asks a transaction's coordinator whether partitions belong to the open transaction of a producer.
//
//   producer                    partition's leader                transaction's coordinator
//      | --- first batch ----------> |                                   |
//      |                             | --- AddPartitionsToTxn ---------> |  "yes": it will have a marker
//      |                             | <-------------------------------- |  written here, too
//      | <-- appended -------------- |
//
// Without the question, a batch that was delayed on its way could open a transaction here that no
// coordinator knows. Nobody would end it, and readers of committed data would wait for ever (KIP-890).
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "broker/base/types.h"
#include "protocol/error.h"

namespace kafka {

class Node;

struct TransactionQuestion {
  std::string transactional_id;
  int64_t producer_id = no_producer_id;
  int16_t producer_epoch = -1;
  // The client has added the partitions to its transaction itself. Otherwise the coordinator does it now.
  bool verify_only = false;
  std::vector<TopicPartition> partitions;
};

// `done` runs once, now or later, with the error of each partition, in their order. The coordinator may be busy
// with the end of the last transaction: CONCURRENT_TRANSACTIONS. If it is to add partitions, it is asked
// again for a moment.
// If it cannot be reached: COORDINATOR_NOT_AVAILABLE or NETWORK_EXCEPTION.
void ask_transaction_coordinator(Node& node, TransactionQuestion question,
                                 std::function<void(std::vector<ErrorCode>)> done);

}  // namespace kafka
