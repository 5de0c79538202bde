// DescribeTransactions: state, producer, timeout and partitions of transactions that this broker
// coordinates. Of any other: NOT_COORDINATOR, or TRANSACTIONAL_ID_NOT_FOUND.
#include "protocol/api/65_describe_transactions.h"

#include <utility>

#include "broker/core/txn/coordinator.h"
#include "broker/node/node.h"
#include "broker/node/scheduling/turns.h"

namespace kafka {

namespace {

Task describe_transactions(Node& node, ReplyTo to, DescribeTransactionsRequest request) {
  DescribeTransactionsResponse response;
  for (const std::string& id : request.transactional_ids) {
    co_await node.turns().pause();
    response.transaction_states.push_back(node.transactions().describe(id));
  }
  node.reply(to, response);
}

}  // namespace

void handle_describe_transactions(Node& node, Request& request) {
  auto message = node.decode_or_close<DescribeTransactionsRequest>(request);
  if (message) {
    node.in_turns(request.reply_to,
                  describe_transactions(node, request.reply_to, std::move(*message)));
  }
}

}  // namespace kafka
