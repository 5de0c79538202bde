// ListTransactions: the transactional ids that this broker coordinates; clients ask every broker.
//
//   v1  only transactions that are open for longer than a time (KIP-994)
//   v2  only ids that match a pattern (KIP-1152)
#include "protocol/api/66_list_transactions.h"

#include "broker/core/txn/coordinator.h"
#include "broker/handlers/access.h"
#include "broker/node/node.h"

namespace kafka {

void handle_list_transactions(Node& node, Request& request) {
  const auto message = node.decode_or_close<ListTransactionsRequest>(request);
  if (!message) {
    return;
  }
  const Access access(node, request);
  ListTransactionsResponse response = node.transactions().list(*message, node.now_ms());
  std::erase_if(response.transaction_states, [&](const auto& state) {
    return !access.allows(ResourceType::TransactionalId, state.transactional_id);
  });
  node.reply(request.reply_to, response);
}

}  // namespace kafka
