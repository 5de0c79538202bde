#include "broker/handlers/produced_transaction.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <tuple>
#include <utility>

#include "broker/config/broker_config.h"
#include "broker/handlers/partition_lookup.h"
#include "broker/node/coordinators/transaction_verification.h"
#include "protocol/record_batch.h"

namespace kafka {

namespace {

constexpr int16_t new_errors_since = 11;  // TRANSACTION_ABORTABLE
constexpr int16_t adds_partitions_since =
    12;  // and with each transaction the producer's epoch grows
constexpr int16_t ids_name_topics_since = 13;

// nullopt: another batch, or one that is refused later.
std::optional<BatchView> transactional_batch(const ProduceRequest::PartitionProduceData& data) {
  const auto batch = BatchView::of_header(data.records.bytes);
  return batch && batch->is_transactional() && batch->has_producer_id() ? std::optional(*batch)
                                                                        : std::nullopt;
}

// The coordinator's error, as clients of this version of Produce know it.
ErrorCode error_for_producer(ErrorCode error, int16_t version) {
  switch (error) {
    case ErrorCode::ProducerFenced:
      return ErrorCode::InvalidProducerEpoch;
    case ErrorCode::TransactionAbortable:
      return version < new_errors_since ? ErrorCode::InvalidTxnState : error;
    case ErrorCode::ClusterAuthorizationFailed:
      return ErrorCode::InvalidTxnState;
    case ErrorCode::ConcurrentTransactions:
      return version < adds_partitions_since ? ErrorCode::NotEnoughReplicas : error;
    case ErrorCode::CoordinatorLoadInProgress:
    case ErrorCode::CoordinatorNotAvailable:
    case ErrorCode::NetworkException:
    case ErrorCode::NotCoordinator:
      return ErrorCode::NotEnoughReplicas;
    default:
      return error;
  }
}

// What clients log. Apache Kafka explains only these two errors.
std::string explanation(ErrorCode error, ErrorCode answer) {
  if (error == ErrorCode::NotEnoughReplicas) {
    return fmt::format(
        "Unable to verify the partition has been added to the transaction. Underlying error: {}",
        name(answer));
  }
  return error == ErrorCode::InvalidTxnState ? "Partition was not added to the transaction" : "";
}

}  // namespace

Result<ProducedTransaction> ProducedTransaction::in(Node& node, const Access& access,
                                                    const Request& request,
                                                    const ProduceRequest& message) {
  ProducedTransaction found;
  for (size_t t = 0; t < message.topic_data.size(); ++t) {
    const auto& topic = message.topic_data[t];
    for (size_t p = 0; p < topic.partition_data.size(); ++p) {
      const auto batch = transactional_batch(topic.partition_data[p]);
      if (!batch) {
        continue;
      }
      if (!message.transactional_id) {
        return fail(ErrorCode::TransactionalIdAuthorizationFailed,
                    "a transactional batch comes without a transactional id");
      }
      if (!found.parts_) {
        TRY(access.check(ResourceType::TransactionalId, *message.transactional_id));
        found.parts_ = std::make_shared<Parts>(Parts{.list = {},
                                                     .transactional_id = *message.transactional_id,
                                                     .producer_id = batch->producer_id(),
                                                     .producer_epoch = batch->producer_epoch(),
                                                     .produce_version = request.version()});
      }
      Parts& parts = *found.parts_;
      if (std::pair(parts.producer_id, parts.producer_epoch) !=
          std::pair(batch->producer_id(), batch->producer_epoch())) {
        return fail(ErrorCode::InvalidProducerIdMapping,
                    "Transactional records contained more than one producer ID");
      }
      const TopicImage* by_id = parts.produce_version >= ids_name_topics_since
                                    ? node.image().topic(topic.topic_id)
                                    : nullptr;
      Part& part = parts.list.emplace_back(
          Part{t, p, {by_id == nullptr ? topic.name : by_id->name, topic.partition_data[p].index}});
      if (access.allows(ResourceType::Topic, part.partition.topic) ||
          part.partition.topic.empty()) {
        look_at(node, parts, part, batch->base_sequence());
      } else {  // the coordinator must not add it to the transaction
        part.error = ErrorCode::TopicAuthorizationFailed;
      }
    }
  }
  return found;
}

// Asks the log whether the transaction is open there.
void ProducedTransaction::look_at(Node& node, Parts& parts, Part& part, int32_t sequence) {
  const bool adds = parts.produce_version >= adds_partitions_since;
  parts.verified_only = adds || node.config().transaction_partition_verification_enable;
  if (!parts.verified_only) {
    return;
  }
  const auto partition = find_partition(node, part.partition.topic, part.partition.partition);
  if (!partition || !(*partition)->is_leader()) {
    part.led_here = false;  // the append says why not
    return;
  }
  const auto id = (*partition)
                      ->log()
                      .begin_verification(parts.producer_id, {.begun_ms = node.now_ms().wall,
                                                              .lowest_sequence = sequence,
                                                              .epoch = parts.producer_epoch,
                                                              .new_epochs = adds});
  part.verification = id.value_or(0);
  part.error = id ? ErrorCode::None : id.error().code;
  parts.has_question = parts.has_question || part.verification != 0;
}

void ProducedTransaction::ask(Node& node, std::function<void()> done) const {
  TransactionQuestion question{.transactional_id = parts_->transactional_id,
                               .producer_id = parts_->producer_id,
                               .producer_epoch = parts_->producer_epoch,
                               .verify_only = parts_->produce_version < adds_partitions_since,
                               .partitions = {}};
  for (const Part& part : parts_->list) {
    if (part.verification != 0) {
      question.partitions.push_back(part.partition);
    }
  }
  ask_transaction_coordinator(
      node, std::move(question),
      [parts = parts_, done = std::move(done)](const std::vector<ErrorCode>& errors) {
        settle(*parts, errors);
        done();
      });
}

void ProducedTransaction::settle(Parts& parts, const std::vector<ErrorCode>& errors) {
  auto error = errors.begin();
  for (Part& part : parts.list) {
    if (part.verification != 0) {
      part.answer = *error++;
      part.error = error_for_producer(part.answer, parts.produce_version);
    }
  }
}

const ProducedTransaction::Part* ProducedTransaction::find(size_t topic_index,
                                                           size_t partition_index) const {
  if (!parts_) {
    return nullptr;
  }
  const std::pair place(topic_index, partition_index);
  const auto place_of = [](const Part& part) {
    return std::pair(part.topic_index, part.partition_index);
  };
  const auto part = std::ranges::lower_bound(parts_->list, place, {}, place_of);
  return part == parts_->list.end() || place_of(*part) != place ? nullptr : &*part;
}

bool ProducedTransaction::came_early(size_t topic_index, size_t partition_index) const {
  const Part* part = find(topic_index, partition_index);
  return part != nullptr && !part->led_here;
}

Result<AppendTerms> ProducedTransaction::terms(size_t topic_index, size_t partition_index) const {
  const Part* part = find(topic_index, partition_index);
  if (part == nullptr) {
    return AppendTerms{};
  }
  if (part->error != ErrorCode::None) {
    return fail(part->error, explanation(part->error, part->answer));
  }
  return AppendTerms{.verified_only = parts_->verified_only, .verification = part->verification};
}

}  // namespace kafka
