// What kafka-transactions.sh asks a cluster about transactions and their producers.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/base/types.h"
#include "broker/client/admin/admin_client.h"
#include "protocol/api/61_describe_producers.h"
#include "protocol/api/65_describe_transactions.h"
#include "protocol/api/66_list_transactions.h"

namespace kafka {

struct TransactionListing {
  int32_t coordinator = -1;
  ListTransactionsResponse::TransactionState transaction;
};

// Of all coordinators, sorted by transactional id. `request` holds the filters.
[[nodiscard]] ToolResult<std::vector<TransactionListing>> list_transactions(
    AdminClient& client, const ListTransactionsRequest& request);

struct TransactionDescription {
  int32_t coordinator = -1;
  DescribeTransactionsResponse::TransactionState state;

  [[nodiscard]] std::vector<TopicPartition> partitions() const;
};

// TRANSACTIONAL_ID_NOT_FOUND when no coordinator knows the id.
[[nodiscard]] ToolResult<TransactionDescription> describe_transaction(AdminClient& client,
                                                                      const std::string& id);

using ActiveProducer = DescribeProducersResponse::ProducerState;
using ActiveProducers = std::map<TopicPartition, std::vector<ActiveProducer>>;

// What the partitions remember of their producers: on their leaders, or on one broker.
[[nodiscard]] ToolResult<ActiveProducers> describe_producers(
    AdminClient& client, const std::vector<TopicPartition>& partitions,
    std::optional<int32_t> broker);

// Which transaction to abort in one partition, past its coordinator.
struct AbortTransaction {
  TopicPartition partition;
  int64_t producer_id = -1;
  int16_t producer_epoch = -1;
  int32_t coordinator_epoch = -1;

  [[nodiscard]] std::string to_string() const;
};
[[nodiscard]] ToolResult<> abort_transaction(AdminClient& client, const AbortTransaction& what);

// Aborts the open transaction of an id, if there is one, and fences its producer.
[[nodiscard]] ToolResult<> terminate_transaction(AdminClient& client, const std::string& id);

}  // namespace kafka
