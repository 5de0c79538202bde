#include "broker/tools/transactions/hanging.h"

#include <algorithm>
#include <set>
#include <span>

#include "broker/client/admin/topic_admin.h"

namespace kafka {

namespace {

constexpr size_t partitions_per_request = 500;

ToolResult<std::vector<TopicPartition>> partitions_to_search(AdminClient& client,
                                                             const HangingSearch& search) {
  if (search.partition) {
    return std::vector<TopicPartition>{{*search.topic, *search.partition}};
  }
  std::vector<std::string> names;
  if (search.topic) {
    names = {*search.topic};
  } else {
    const auto topics = TRY(list_topics(client));
    for (const TopicListing& topic : topics) {
      names.push_back(topic.name);
    }
  }
  std::vector<TopicPartition> partitions;
  const auto topics = TRY(describe_topics(client, names));
  for (const TopicDescription& topic : topics) {
    for (const auto& partition : topic.partitions) {
      if (!search.broker || std::ranges::count(partition.replica_nodes, *search.broker) > 0) {
        partitions.push_back({topic.name.value_or(""), partition.partition_index});
      }
    }
  }
  return partitions;
}

ToolResult<std::vector<HangingTransaction>> long_open(AdminClient& client,
                                                      const HangingSearch& search,
                                                      std::span<const TopicPartition> partitions) {
  std::vector<HangingTransaction> open;
  while (!partitions.empty()) {
    const auto some = partitions.first(std::min(partitions.size(), partitions_per_request));
    partitions = partitions.subspan(some.size());
    const auto producers =
        TRY(describe_producers(client, {some.begin(), some.end()}, search.broker));
    for (const auto& [partition, active] : producers) {
      for (const ActiveProducer& producer : active) {
        if (producer.current_txn_start_offset >= 0 &&
            search.now_ms - producer.last_timestamp > search.older_than_ms) {
          open.push_back({partition, producer});
        }
      }
    }
  }
  return open;
}

// The partitions in which the coordinators will end a transaction, by producer id.
ToolResult<std::map<int64_t, std::set<TopicPartition>>> expected_markers(
    AdminClient& client, const std::vector<HangingTransaction>& open) {
  ListTransactionsRequest request;
  for (const HangingTransaction& transaction : open) {
    request.producer_id_filters.push_back(transaction.producer.producer_id);
  }
  std::map<int64_t, std::set<TopicPartition>> expected;
  const auto listings = TRY(list_transactions(client, request));
  for (const TransactionListing& listing : listings) {
    const auto description = describe_transaction(client, listing.transaction.transactional_id);
    if (description) {
      const auto partitions = description->partitions();
      expected[listing.transaction.producer_id].insert(partitions.begin(), partitions.end());
    } else if (description.error().code != ErrorCode::TransactionalIdNotFound) {
      return std::unexpected(description.error());
    }
  }
  return expected;
}

}  // namespace

ToolResult<std::vector<HangingTransaction>> find_hanging(AdminClient& client,
                                                         const HangingSearch& search) {
  const auto partitions = TRY(partitions_to_search(client, search));
  auto open = long_open(client, search, partitions);
  if (!open || open->empty()) {
    return open;
  }
  const auto expected = TRY(expected_markers(client, *open));
  std::erase_if(*open, [&](const HangingTransaction& transaction) {
    const auto known = expected.find(transaction.producer.producer_id);
    return known != expected.end() && known->second.contains(transaction.partition);
  });
  return open;
}

}  // namespace kafka
