// AddPartitionsToTxn: makes partitions part of a transaction, before anything is written to them. The
// first one begins the transaction.
//
// If one of the partitions does not exist, none is added: that one gets UNKNOWN_TOPIC_OR_PARTITION, the
// others OPERATION_NOT_ATTEMPTED. The same holds if a client names an internal topic, or one that it may not write to, which gets
// TOPIC_AUTHORIZATION_FAILED.
//
//   v2  PRODUCER_FENCED    v3  flexible; the last version that clients send
//   v4  sent by partition leaders: several transactions at once, or only the question whether the
//       partitions belong to a transaction (KIP-890)    v5  TRANSACTION_ABORTABLE
#include "protocol/api/24_add_partitions_to_txn.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "broker/core/controller/image.h"
#include "broker/core/txn/coordinator.h"
#include "broker/handlers/access.h"
#include "broker/node/node.h"
#include "broker/node/scheduling/turns.h"

namespace kafka {

namespace {

using TransactionToGrow = AddPartitionsToTxnRequest::AddPartitionsToTxnTransaction;
using GrowthResult = AddPartitionsToTxnResponse::AddPartitionsToTxnResult;

TransactionToGrow only_transaction(AddPartitionsToTxnRequest& old) {
  return {.transactional_id = std::move(old.v3_and_below_transactional_id),
          .producer_id = old.v3_and_below_producer_id,
          .producer_epoch = old.v3_and_below_producer_epoch,
          .verify_only = false,
          .topics = std::move(old.v3_and_below_topics)};
}

constexpr int16_t sent_by_brokers_since = 4;

// The partition's error if the request is refused; OPERATION_NOT_ATTEMPTED: it is not to blame.
ErrorCode refusal_of(Node& node, const Access& access, int16_t version, const std::string& topic,
                     int32_t partition) {
  if (version < sent_by_brokers_since &&
      (is_internal_topic(topic) || !access.check(ResourceType::Topic, topic))) {
    return ErrorCode::TopicAuthorizationFailed;
  }
  return node.image().partition(topic, partition) == nullptr ? ErrorCode::UnknownTopicOrPartition
                                                             : ErrorCode::OperationNotAttempted;
}

Task add_partitions_to_txn(Node& node, ReplyTo to, Access access,
                           AddPartitionsToTxnRequest request) {
  std::vector<TransactionToGrow> whole;
  AddPartitionsToTxnResponse response;
  for (TransactionToGrow& transaction : request.transactions) {
    GrowthResult refused{transaction.transactional_id, {}};
    const Result<> allowed =
        to.api_version < sent_by_brokers_since
            ? access.check(ResourceType::TransactionalId, transaction.transactional_id)
            : Result<>();
    bool all_valid = allowed.has_value();
    for (const auto& topic : transaction.topics) {
      auto& results = refused.topic_results.emplace_back();
      results.name = topic.name;
      for (const int32_t partition : topic.partitions) {
        co_await node.turns().pause();
        const ErrorCode error =
            allowed ? refusal_of(node, access, to.api_version, topic.name, partition)
                    : allowed.error().code;
        all_valid &= error == ErrorCode::OperationNotAttempted;
        results.results_by_partition.push_back({partition, static_cast<int16_t>(error)});
      }
    }
    if (all_valid) {
      whole.push_back(std::move(transaction));
    } else {
      response.results_by_transaction.push_back(std::move(refused));
    }
  }
  node.run(node.transactions().add_partitions(whole, std::move(response), to, node.now_ms()));
}

}  // namespace

void handle_add_partitions_to_txn(Node& node, Request& request) {
  auto message = node.decode_or_close<AddPartitionsToTxnRequest>(request);
  if (!message) {
    return;
  }
  if (request.version() < sent_by_brokers_since) {
    message->transactions = {only_transaction(*message)};
  }
  node.in_turns(
      request.reply_to,
      add_partitions_to_txn(node, request.reply_to, Access(node, request), std::move(*message)));
}

}  // namespace kafka
