#include "broker/tools/transactions/transaction_admin.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "broker/client/admin/ask_coordinator.h"
#include "broker/client/admin/offsets.h"
#include "protocol/api/22_init_producer_id.h"
#include "protocol/api/27_write_txn_markers.h"

namespace kafka {

namespace {

// The broker's error, in the sentence that Kafka's client puts in front of it.
std::unexpected<ToolError> failed_with(int16_t code, std::string message) {
  return std::unexpected(server_error(code, std::move(message)));
}

std::string sentence_of_describe(const std::string& id, int16_t code) {
  const auto why = [&] {
    switch (static_cast<ErrorCode>(code)) {
      case ErrorCode::TransactionalIdAuthorizationFailed:
        return "due to authorization failure";
      case ErrorCode::TransactionalIdNotFound:
        return "because the ID could not be found";
      default:
        return "due to unexpected error";
    }
  }();
  return fmt::format("DescribeTransactions request for transactionalId `{}` failed {}", id, why);
}

std::string sentence_of_abort(const AbortTransaction& what, int16_t code) {
  const std::string request = "WriteTxnMarkers request with " + what.to_string() + " failed ";
  switch (static_cast<ErrorCode>(code)) {
    case ErrorCode::ClusterAuthorizationFailed:
      return request + "due to cluster authorization error";
    case ErrorCode::InvalidProducerEpoch:
      return request + "due an invalid producer epoch";
    case ErrorCode::TransactionCoordinatorFenced:
      return request + fmt::format(
                           "since the provided coordinator epoch {} has been fenced by the active "
                           "coordinator",
                           what.coordinator_epoch);
    default:
      return request + "due to unexpected error: " + default_sentence(static_cast<ErrorCode>(code));
  }
}

ToolResult<std::map<int32_t, std::vector<TopicPartition>>> by_broker(
    AdminClient& client, const std::vector<TopicPartition>& partitions,
    std::optional<int32_t> broker) {
  if (broker) {
    return std::map<int32_t, std::vector<TopicPartition>>{{*broker, partitions}};
  }
  const auto leaders = TRY(find_leaders(client, partitions));
  std::map<int32_t, std::vector<TopicPartition>> groups;
  for (const TopicPartition& partition : partitions) {
    const auto leader = leaders.find(partition);
    if (leader == leaders.end()) {
      return std::unexpected(
          server_error(static_cast<int16_t>(ErrorCode::UnknownTopicOrPartition)));
    }
    if (leader->second < 0) {
      return std::unexpected(server_error(static_cast<int16_t>(ErrorCode::LeaderNotAvailable)));
    }
    groups[leader->second].push_back(partition);
  }
  return groups;
}

DescribeProducersRequest request_for(const std::vector<TopicPartition>& partitions) {
  DescribeProducersRequest request;
  for (const TopicPartition& partition : partitions) {
    if (request.topics.empty() || request.topics.back().name != partition.topic) {
      request.topics.push_back({partition.topic, {}});
    }
    request.topics.back().partition_indexes.push_back(partition.partition);
  }
  return request;
}

// The only partition of the answer; nullopt if it does not fit the question.
std::optional<int16_t> marker_error(const WriteTxnMarkersResponse& response) {
  const bool fits = response.markers.size() == 1 && response.markers[0].topics.size() == 1 &&
                    response.markers[0].topics[0].partitions.size() == 1;
  return fits ? std::optional(response.markers[0].topics[0].partitions[0].error_code)
              : std::nullopt;
}

}  // namespace

ToolResult<std::vector<TransactionListing>> list_transactions(
    AdminClient& client, const ListTransactionsRequest& request) {
  std::vector<TransactionListing> listings;
  const auto brokers = TRY(client.live_nodes());
  for (const int32_t broker : brokers) {
    auto response = TRY(client.ask_again<ListTransactionsResponse>(
        broker, request, [](const ListTransactionsResponse& answer) {
          return answer.error_code == static_cast<int16_t>(ErrorCode::CoordinatorLoadInProgress);
        }));
    if (response.error_code != 0) {
      return failed_with(response.error_code,
                         fmt::format("ListTransactions request sent to broker {} failed with an "
                                     "unexpected exception",
                                     broker));
    }
    for (auto& transaction : response.transaction_states) {
      listings.push_back({broker, std::move(transaction)});
    }
  }
  std::ranges::sort(listings, {}, [](const TransactionListing& listing) {
    return std::tie(listing.transaction.transactional_id, listing.coordinator);
  });
  return listings;
}

std::vector<TopicPartition> TransactionDescription::partitions() const {
  std::vector<TopicPartition> all;
  for (const auto& topic : state.topics) {
    for (const int32_t partition : topic.partitions) {
      all.push_back({topic.topic, partition});
    }
  }
  std::ranges::sort(all);
  return all;
}

ToolResult<TransactionDescription> describe_transaction(AdminClient& client,
                                                        const std::string& id) {
  const DescribeTransactionsRequest request{{id}};
  const auto error_of = [](const DescribeTransactionsResponse& answer) {
    return answer.transaction_states.empty()
               ? static_cast<int16_t>(ErrorCode::TransactionalIdNotFound)
               : answer.transaction_states.front().error_code;
  };
  auto response = TRY(ask_coordinator<DescribeTransactionsResponse, CoordinatorType::Transaction>(
      client, id, request, error_of));
  if (const int16_t code = error_of(response); code != 0) {
    return failed_with(code, sentence_of_describe(id, code));
  }
  const auto coordinator = TRY(client.coordinator(id, CoordinatorType::Transaction));
  return TransactionDescription{coordinator.id, std::move(response.transaction_states.front())};
}

ToolResult<ActiveProducers> describe_producers(AdminClient& client,
                                               const std::vector<TopicPartition>& partitions,
                                               std::optional<int32_t> broker) {
  using Responses = std::vector<DescribeProducersResponse>;
  const auto round = [&]() -> ToolResult<Responses> {
    Responses responses;
    const auto groups = TRY(by_broker(client, partitions, broker));
    for (const auto& [id, asked] : groups) {
      auto response = TRY(client.ask_once<DescribeProducersResponse>(id, request_for(asked)));
      responses.push_back(std::move(response));
    }
    return responses;
  };
  auto responses = TRY(client.with_rerouting(round, [](const Responses&) { return false; }));
  ActiveProducers producers;
  for (auto& response : responses) {
    for (auto& topic : response.topics) {
      for (auto& partition : topic.partitions) {
        if (partition.error_code != 0) {
          return std::unexpected(server_error(partition.error_code, partition.error_message));
        }
        producers[{topic.name, partition.partition_index}] = std::move(partition.active_producers);
      }
    }
  }
  return producers;
}

std::string AbortTransaction::to_string() const {
  return fmt::format(
      "AbortTransactionSpec(topicPartition={}, producerId={}, producerEpoch={}, "
      "coordinatorEpoch={})",
      kafka::to_string(partition), producer_id, producer_epoch, coordinator_epoch);
}

ToolResult<> abort_transaction(AdminClient& client, const AbortTransaction& what) {
  WriteTxnMarkersRequest request;
  request.markers.push_back({.producer_id = what.producer_id,
                             .producer_epoch = what.producer_epoch,
                             .topics = {{what.partition.topic, {what.partition.partition}}},
                             .coordinator_epoch = what.coordinator_epoch});
  const auto round = [&]() -> ToolResult<WriteTxnMarkersResponse> {
    const auto leader = TRY(by_broker(client, {what.partition}, std::nullopt));
    return client.ask_once<WriteTxnMarkersResponse>(leader.begin()->first, request);
  };
  const auto has_moved = [](const WriteTxnMarkersResponse& answer) {
    return is_leader_changing(static_cast<ErrorCode>(marker_error(answer).value_or(0)));
  };
  const auto response = TRY(client.with_rerouting(round, has_moved));
  const auto code = marker_error(response);
  if (!code) {
    return tool_failure("org.apache.kafka.common.KafkaException",
                        "WriteTxnMarkers response included unexpected entries");
  }
  if (*code != 0) {
    return failed_with(*code, sentence_of_abort(what, *code));
  }
  return {};
}

ToolResult<> terminate_transaction(AdminClient& client, const std::string& id) {
  InitProducerIdRequest request;
  request.transactional_id = id;
  request.transaction_timeout_ms = client.request_timeout_ms();
  constexpr int16_t before_two_phase_commit = 5;
  const auto response = TRY(ask_coordinator<InitProducerIdResponse, CoordinatorType::Transaction>(
      client, id, request, [](const InitProducerIdResponse& answer) { return answer.error_code; },
      before_two_phase_commit));
  if (response.error_code != 0) {
    return failed_with(response.error_code,
                       fmt::format("InitProducerId request for transactionalId `{}` failed due to "
                                   "unexpected error",
                                   id));
  }
  return {};
}

}  // namespace kafka
