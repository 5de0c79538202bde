// DescribeTransactions: state, producer, timeout and partitions of transactions that this broker
// coordinates. Of any other: NOT_COORDINATOR, or TRANSACTIONAL_ID_NOT_FOUND.
#include "protocol/api/65_describe_transactions.h"

#include <utility>

#include "broker/core/txn/coordinator.h"
#include "broker/handlers/access.h"
#include "broker/node/node.h"
#include "broker/node/scheduling/turns.h"

namespace kafka {

namespace {

Task describe_transactions(Node& node, ReplyTo to, Access access,
                           DescribeTransactionsRequest request) {
  DescribeTransactionsResponse response;
  for (const std::string& id : request.transactional_ids) {
    co_await node.turns().pause();
    if (const Result<> allowed = access.check(ResourceType::TransactionalId, id); !allowed) {
      response.transaction_states.push_back({static_cast<int16_t>(allowed.error().code), id});
      continue;
    }
    auto& state = response.transaction_states.emplace_back(node.transactions().describe(id));
    std::erase_if(state.topics, [&](const auto& topic) {
      return !access.allows(ResourceType::Topic, topic.topic);
    });
  }
  node.reply(to, response);
}

}  // namespace

void handle_describe_transactions(Node& node, Request& request) {
  auto message = node.decode_or_close<DescribeTransactionsRequest>(request);
  if (message) {
    node.in_turns(
        request.reply_to,
        describe_transactions(node, request.reply_to, Access(node, request), std::move(*message)));
  }
}

}  // namespace kafka
