#include "broker/core/txn/coordinator.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "broker/base/pattern.h"
#include "broker/core/txn/limits.h"

namespace kafka {

namespace {

using PartitionsAnswer = AddPartitionsToTxnResponse::AddPartitionsToTxnResult;

TransactionOutput refusal(TransactionReply reply, ErrorCode error) {
  TransactionOutput out;
  TransactionShard::set_error(reply.response, error);
  out.reply(std::move(reply));
  return out;
}

TransactionPartitions partitions_of(const TransactionCoordinator::PartitionsRequest& request) {
  TransactionPartitions partitions;
  for (const auto& topic : request.topics) {
    partitions[topic.name].insert(topic.partitions.begin(), topic.partitions.end());
  }
  return partitions;
}

// The same error for every partition, or what `error_of(topic, partition)` says.
template <class ErrorOf>
PartitionsAnswer answer_each(const TransactionCoordinator::PartitionsRequest& request,
                             ErrorOf&& error_of) {
  PartitionsAnswer answer;
  answer.transactional_id = request.transactional_id;
  for (const auto& topic : request.topics) {
    auto& result = answer.topic_results.emplace_back();
    result.name = topic.name;
    for (const int32_t partition : topic.partitions) {
      const ErrorCode error = error_of(topic.name, partition);
      result.results_by_partition.push_back({partition, static_cast<int16_t>(error)});
    }
  }
  return answer;
}

// What a partition's leader asks before it appends the first records of a transaction.
PartitionsAnswer verify(const Result<TransactionShard*>& shard,
                        const TransactionCoordinator::PartitionsRequest& request) {
  const Transaction* known = shard ? (*shard)->find(request.transactional_id) : nullptr;
  ErrorCode error = ErrorCode::InvalidProducerIdMapping;
  if (!shard) {
    error = shard.error().code;
  } else if (known != nullptr) {
    error = rule_verify(*known, {request.producer_id, request.producer_epoch});
  }
  return answer_each(request, [&](const std::string& topic, int32_t partition) {
    const bool missing = error == ErrorCode::None && !known->has({{topic, {partition}}});
    return missing ? ErrorCode::TransactionAbortable : error;
  });
}

}  // namespace

TransactionCoordinator::TransactionCoordinator(TransactionSettings settings)
    : CoordinatorRuntime(settings.bytes_max,
                         [this] { return std::make_unique<TransactionShard>(settings_, ledger_); }),
      settings_(std::move(settings)) {}

Result<TransactionShard*> TransactionCoordinator::shard_for(const std::string& transactional_id,
                                                            ShardAccess access) const {
  if (transactional_id.empty() || transactional_id.size() > transactional_id_bytes_max) {
    return fail(ErrorCode::InvalidRequest, "a transactional id is empty or too long");
  }
  return CoordinatorRuntime::shard_for(transactional_id, access);
}

// ---- requests of producers

bool TransactionCoordinator::is_new(const std::string& transactional_id) const {
  const auto shard = shard_for(transactional_id);
  return shard && (*shard)->find(transactional_id) == nullptr;
}

TransactionOutput TransactionCoordinator::init_producer(const InitProducerIdRequest& request,
                                                        const std::string& host,
                                                        const ReplyTo& reply_to, TimeMs now_ms) {
  TransactionReply reply{reply_to, InitProducerIdResponse{}};
  const std::string& id = *request.transactional_id;
  if (id.empty()) {
    return refusal(std::move(reply), ErrorCode::InvalidRequest);
  }
  if (request.enable2_pc && !settings_.two_phase_commit) {
    return refusal(std::move(reply), ErrorCode::TransactionalIdAuthorizationFailed);
  }
  if (request.keep_prepared_txn) {  // not built in Apache Kafka 4.3 either
    return refusal(std::move(reply), ErrorCode::UnsupportedVersion);
  }
  const int32_t timeout_ms =
      request.enable2_pc ? never_times_out_ms : request.transaction_timeout_ms;
  if (!request.enable2_pc && (timeout_ms <= 0 || timeout_ms > settings_.max_timeout_ms)) {
    return refusal(std::move(reply), ErrorCode::InvalidTransactionTimeout);
  }
  const auto shard = shard_for(id);
  if (!shard) {
    return refusal(std::move(reply), shard.error().code);
  }
  ProducerRequest producer{.timeout_ms = timeout_ms};
  if (request.producer_id != no_producer_id) {
    producer.expected = {request.producer_id, request.producer_epoch};
  }
  TransactionOutput out;
  (*shard)->init_producer(id, producer, {host, reply_to.connection_id}, std::move(reply), now_ms,
                          out);
  return out;
}

TransactionOutput TransactionCoordinator::add_partitions(
    const std::vector<PartitionsRequest>& transactions, AddPartitionsToTxnResponse response,
    const ReplyTo& reply_to, TimeMs now_ms) {
  constexpr int16_t asked_by_brokers_since = 4;  // for clients that know KIP-890
  const int16_t client_version = reply_to.api_version >= asked_by_brokers_since
                                     ? transaction_version::epoch_bumps
                                     : transaction_version::plain;
  TransactionOutput out;
  const uint64_t parked_id = ++ledger_.last_parked_id;
  for (const PartitionsRequest& request : transactions) {
    if (request.verify_only) {
      response.results_by_transaction.push_back(
          verify(shard_for(request.transactional_id), request));
      continue;
    }
    const ErrorCode error = add(request, client_version, parked_id, now_ms, out);
    response.results_by_transaction.push_back(
        answer_each(request, [&](const std::string&, int32_t) { return error; }));
  }
  TransactionReply reply{reply_to, std::move(response)};
  if (out.appends.empty()) {
    out.reply(std::move(reply));
  } else {
    ledger_.parked.emplace(parked_id, ParkedTransactionReply{std::move(reply), out.appends.size()});
  }
  return out;
}

ErrorCode TransactionCoordinator::add(const PartitionsRequest& request, int16_t client_version,
                                      uint64_t parked_id, TimeMs now_ms, TransactionOutput& out) {
  const auto shard = shard_for(request.transactional_id);
  return shard ? (*shard)->add_partitions(
                     request.transactional_id, {request.producer_id, request.producer_epoch},
                     partitions_of(request), client_version, parked_id, now_ms, out)
               : shard.error().code;
}

TransactionOutput TransactionCoordinator::add_offsets(const AddOffsetsToTxnRequest& request,
                                                      const TransactionPartitions& offsets,
                                                      const ReplyTo& reply_to, TimeMs now_ms) {
  TransactionReply reply{reply_to, AddOffsetsToTxnResponse{}};
  const auto shard = shard_for(request.transactional_id);
  if (!shard) {
    return refusal(std::move(reply), shard.error().code);
  }
  TransactionOutput out;
  (*shard)->add_offsets(request.transactional_id, {request.producer_id, request.producer_epoch},
                        offsets, std::move(reply), now_ms, out);
  return out;
}

TransactionOutput TransactionCoordinator::end(const EndTxnRequest& request, const ReplyTo& reply_to,
                                              TimeMs now_ms) {
  constexpr int16_t bumps_since = 5;
  TransactionReply reply{reply_to, EndTxnResponse{}};
  const auto shard = shard_for(request.transactional_id);
  if (!shard) {
    return refusal(std::move(reply), shard.error().code);
  }
  const EndRequest end{.producer = {request.producer_id, request.producer_epoch},
                       .commit = request.committed,
                       .client_version = reply_to.api_version >= bumps_since
                                             ? transaction_version::epoch_bumps
                                             : transaction_version::plain};
  TransactionOutput out;
  (*shard)->end(request.transactional_id, end, std::move(reply), now_ms, out);
  return out;
}

// ---- markers

std::vector<DecidedTransaction> TransactionCoordinator::take_decided() {
  return std::exchange(ledger_.decided, {});
}

// By partition and not by id: after the topic has grown, the id belongs to another partition, and
// readers of committed data still wait for these markers.
bool TransactionCoordinator::is_pending(const DecidedTransaction& decided) const {
  const TransactionShard* owner = shard(decided.partition);
  if (owner == nullptr || !owner->active() || owner->leader_epoch() != decided.coordinator_epoch) {
    return false;
  }
  const Transaction* known = owner->find(decided.transactional_id);
  return known != nullptr && known->is_decided() && known->producer() == decided.producer;
}

TransactionOutput TransactionCoordinator::complete(const DecidedTransaction& decided,
                                                   TimeMs now_ms) {
  TransactionOutput out;
  if (is_pending(decided)) {
    shards().at(decided.partition)->complete(decided.transactional_id, now_ms, out);
  }
  return out;
}

// ---- requests of administrators

DescribeTransactionsResponse::TransactionState TransactionCoordinator::describe(
    const std::string& transactional_id) const {
  DescribeTransactionsResponse::TransactionState state;
  state.transactional_id = transactional_id;
  if (const auto shard = shard_for(transactional_id, ShardAccess::Read)) {
    (*shard)->describe(state);
  } else {
    state.error_code = static_cast<int16_t>(shard.error().code);
  }
  return state;
}

ListTransactionsResponse TransactionCoordinator::list(const ListTransactionsRequest& request,
                                                      TimeMs now_ms) const {
  ListTransactionsResponse response;
  if (!std::ranges::all_of(shards(), [](const auto& each) { return each.second->is_readable(); })) {
    response.error_code = static_cast<int16_t>(ErrorCode::CoordinatorLoadInProgress);
    return response;
  }
  std::optional<Pattern> pattern;
  if (!request.transactional_id_pattern.value_or("").empty()) {
    auto parsed = Pattern::parse(*request.transactional_id_pattern);
    if (!parsed) {
      response.error_code = static_cast<int16_t>(parsed.error().code);
      return response;
    }
    pattern = std::move(*parsed);
  }
  for (const std::string& state : request.state_filters) {
    if (!transaction_state(state)) {
      response.unknown_state_filters.push_back(state);
    }
  }
  const auto passes = [](const auto& filter, const auto& value) {
    return filter.empty() || std::ranges::find(filter, value) != filter.end();
  };
  for (const auto& [partition, shard] : shards()) {
    shard->for_each([&](const std::string& id, const Transaction& transaction) {
      const bool long_enough = request.duration_filter < 0 ||
                               now_ms.wall - transaction.started_at > request.duration_filter;
      if (long_enough && (!pattern || pattern->matches(id)) &&
          passes(request.state_filters, name(transaction.state)) &&
          passes(request.producer_id_filters, transaction.producer_id)) {
        response.transaction_states.push_back(
            {id, transaction.producer_id, std::string(name(transaction.state))});
      }
    });
  }
  return response;
}

}  // namespace kafka
