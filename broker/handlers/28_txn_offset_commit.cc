// TxnOffsetCommit: a producer commits a group's offsets as part of its transaction. The response
// says that they are in __consumer_offsets. Readers see them from the commit marker on.
//
// The coordinator of the transaction has to know that a marker belongs there, too. So it is asked
// before the first offsets of each transaction are appended.
//
//   v2  committed_leader_epoch (KIP-320)    v3  flexible; member and generation are checked (KIP-447)
//   v4  TRANSACTION_ABORTABLE, where INVALID_TXN_STATE was (KIP-890)
//   v5  adds the group's partition to the transaction; AddOffsetsToTxn did it before (KIP-890)
//   v6  topic ids; UNKNOWN_TOPIC_ID, GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH (KIP-1319)
#include "protocol/api/28_txn_offset_commit.h"

#include <utility>

#include "broker/config/broker_config.h"
#include "broker/core/group/coordinator.h"
#include "broker/handlers/08_offset_commit.h"
#include "broker/handlers/partition_lookup.h"
#include "broker/node/coordinators/transaction_verification.h"
#include "broker/node/node.h"

namespace kafka {

namespace {

constexpr int16_t abortable_since = 4;
constexpr int16_t adds_offsets_since = 5;

OffsetCommitRequest as_offset_commit(TxnOffsetCommitRequest message) {
  OffsetCommitRequest request;
  request.group_id = std::move(message.group_id);
  request.generation_id_or_member_epoch = message.generation_id_or_member_epoch;
  request.member_id = std::move(message.member_id);
  request.group_instance_id = std::move(message.group_instance_id);
  for (auto& topic : message.topics) {
    auto& same = request.topics.emplace_back();
    same.name = std::move(topic.name);
    same.topic_id = topic.topic_id;
    for (auto& partition : topic.partitions) {
      same.partitions.push_back({partition.partition_index, partition.committed_offset,
                                 partition.committed_leader_epoch,
                                 std::move(partition.committed_metadata)});
    }
  }
  return request;
}

// What the transaction's coordinator says, in errors that this API had in the client's version.
ErrorCode error_for_committer(ErrorCode error, int16_t version) {
  switch (error) {
    case ErrorCode::ProducerFenced:
      return ErrorCode::InvalidProducerEpoch;
    case ErrorCode::TransactionAbortable:
      return version < abortable_since ? ErrorCode::InvalidTxnState : error;
    case ErrorCode::ConcurrentTransactions:
      return version < adds_offsets_since ? ErrorCode::CoordinatorLoadInProgress : error;
    case ErrorCode::NetworkException:  // the client retries without another FindCoordinator
    case ErrorCode::NotCoordinator:    // of the transaction, not of the group
      return ErrorCode::CoordinatorLoadInProgress;
    default:
      return error;
  }
}

void refuse_offsets(Node& node, KnownOffsets offsets, ErrorCode error) {
  for (const auto& topic : offsets.request.topics) {
    auto& answered = offsets.response.topics.emplace_back();
    answered.name = topic.name;
    answered.topic_id = topic.topic_id;
    for (const auto& partition : topic.partitions) {
      answered.partitions.push_back({partition.partition_index, static_cast<int16_t>(error)});
    }
  }
  answer_offsets(node, std::move(offsets));
}

// Whether the coordinator of the transaction has to be asked. INVALID_PRODUCER_EPOCH: the offsets come
// too late.
Result<bool> begin_offset_verification(Node& node, OffsetCommitter& by,
                                       const TopicPartition& home) {
  const bool adds = by.reply_to.api_version >= adds_offsets_since;
  OpenTransaction& transaction = *by.transaction;
  transaction.verified_only = adds || node.config().transaction_partition_verification_enable;
  const auto partition = find_partition(node, home.topic, home.partition);
  if (!transaction.verified_only || !partition || !(*partition)->is_leader()) {
    return false;  // without the partition the group coordinator refuses
  }
  const auto verification =
      TRY((*partition)
              ->log()
              .begin_verification(transaction.producer_id, {.begun_ms = node.now_ms().wall,
                                                            .epoch = transaction.producer_epoch,
                                                            .new_epochs = adds}));
  transaction.verification = verification;
  return verification != 0;
}

void verify_and_commit(Node& node, KnownOffsets offsets, const std::string& transactional_id) {
  const TopicPartition home{
      std::string(GroupShard::internal_topic),
      partition_of_key(offsets.request.group_id, std::max(node.groups().partition_count(), 1))};
  const auto asks = begin_offset_verification(node, offsets.by, home);
  if (!asks) {
    refuse_offsets(node, std::move(offsets), asks.error().code);
    return;
  }
  if (!*asks) {
    commit_to_group(node, std::move(offsets));
    return;
  }
  const OffsetCommitter& by = offsets.by;
  TransactionQuestion question{.transactional_id = transactional_id,
                               .producer_id = by.transaction->producer_id,
                               .producer_epoch = by.transaction->producer_epoch,
                               .verify_only = by.reply_to.api_version < adds_offsets_since,
                               .partitions = {home}};
  ask_transaction_coordinator(
      node, std::move(question),
      [&node, offsets = std::move(offsets)](const std::vector<ErrorCode>& errors) mutable {
        const ErrorCode error =
            error_for_committer(errors.front(), offsets.by.reply_to.api_version);
        error == ErrorCode::None ? commit_to_group(node, std::move(offsets))
                                 : refuse_offsets(node, std::move(offsets), error);
      });
}

}  // namespace

void handle_txn_offset_commit(Node& node, Request& request) {
  auto message = node.decode_or_close<TxnOffsetCommitRequest>(request);
  if (!message) {
    return;
  }
  const OpenTransaction transaction{.producer_id = message->producer_id,
                                    .producer_epoch = message->producer_epoch};
  const std::string transactional_id = message->transactional_id;
  commit_known_offsets(node, request, as_offset_commit(std::move(*message)),
                       [transaction, transactional_id](Node& serving, KnownOffsets offsets) {
                         offsets.by.transaction = transaction;
                         verify_and_commit(serving, std::move(offsets), transactional_id);
                       });
}

}  // namespace kafka
