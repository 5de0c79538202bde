// EndTxn: commits or aborts a transaction. The answer leaves when the decision is stored. The markers
// follow (node/coordinators/transaction_markers.h); until they are written, the next transaction is
// told CONCURRENT_TRANSACTIONS.
//
//   v2  PRODUCER_FENCED    v3  flexible    v4  TRANSACTION_ABORTABLE
//   v5  the epoch grows with each transaction, and the answer says it; the producer gets a new id when
//       its epochs ran out (KIP-890)
#include "protocol/api/26_end_txn.h"

#include "broker/core/txn/coordinator.h"
#include "broker/node/node.h"

namespace kafka {

void handle_end_txn(Node& node, Request& request) {
  if (const auto message = node.decode_or_close<EndTxnRequest>(request)) {
    node.run(node.transactions().end(*message, request.reply_to, node.now_ms()));
  }
}

}  // namespace kafka
