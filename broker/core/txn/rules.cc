#include "broker/core/txn/rules.h"

#include <utility>

namespace kafka {

namespace {

TransactionRuling answer(ErrorCode error) {
  return {.error = error};
}

// The client asks again, and by then the controller has sent more producer ids.
constexpr ErrorCode no_id_yet = ErrorCode::CoordinatorLoadInProgress;

// From the decision until the last marker nothing else can happen to a transaction, either.
bool is_busy(const Transaction& transaction, const TransactionMoment& moment) {
  return moment.busy || transaction.is_decided();
}

// A client that names its id and epoch is fenced unless nobody came after it.
bool may_go_on(const Transaction& transaction, const ProducerIdentity& expected) {
  return expected.id == transaction.producer_id ||
         (expected.id == transaction.previous_producer_id && expected.epoch >= last_client_epoch);
}

TransactionRuling next_producer(const Transaction& transaction, const TransactionMoment& moment,
                                const ProducerRequest& request) {
  const int16_t epoch = transaction.producer_epoch;
  std::optional<Transaction> next;
  if (transaction.epochs_ran_out()) {
    if (request.expected && request.expected->epoch != epoch) {
      return answer(ErrorCode::UnknownServerError);  // Apache Kafka throws here, even for a retry
    }
    const int64_t id = moment.new_id();
    if (id == no_producer_id) {
      return answer(no_id_yet);
    }
    next = transaction.with_new_id(id, request.expected ? epoch : no_producer_epoch,
                                   request.timeout_ms, moment.now);
  } else if (!request.expected) {
    next = transaction.with_next_epoch(no_producer_epoch, request.timeout_ms, moment.now);
  } else if (epoch == no_producer_epoch || request.expected->epoch == epoch) {
    next = transaction.with_next_epoch(epoch, request.timeout_ms, moment.now);
  } else if (request.expected->epoch == transaction.last_producer_epoch) {
    next = transaction.without_partitions(request.timeout_ms, moment.now);  // a retry
  } else {
    return answer(ErrorCode::ProducerFenced);
  }
  const ProducerIdentity producer = next->producer();
  return {.next = std::move(next), .producer = producer};
}

// The id that follows the end of a transaction: no_producer_id while the old one has epochs left.
// nullopt: one is needed, and the broker has none.
std::optional<int64_t> next_id(const Transaction& transaction, const TransactionMoment& moment,
                               int16_t version) {
  if (version < transaction_version::epoch_bumps || !transaction.epochs_ran_out()) {
    return no_producer_id;
  }
  const int64_t id = moment.new_id();
  return id == no_producer_id ? std::nullopt : std::optional(id);
}

TransactionRuling decide(const Transaction& transaction, const TransactionMoment& moment,
                         const EndRequest& request) {
  const auto id = next_id(transaction, moment, request.client_version);
  if (!id) {
    return answer(no_id_yet);
  }
  Transaction next = transaction.decided(request.commit, request.client_version, *id, moment.now);
  const ProducerIdentity producer = next.completed(moment.now).producer();
  const bool bumps = request.client_version >= transaction_version::epoch_bumps;
  return {.next = std::move(next), .producer = bumps ? producer : ProducerIdentity{}};
}

// Whether the last transaction ended as the client asks.
bool agrees(const Transaction& transaction, bool commit) {
  return transaction.state ==
         (commit ? TransactionState::CompleteCommit : TransactionState::CompleteAbort);
}

// Nothing changes, but the answer waits until the transaction is stored once more. A coordinator that was
// replaced and has not heard of it cannot store anything. Otherwise it would judge by its last transaction
// what the producer has begun since with the next coordinator. (Apache Kafka answers at once.)
TransactionRuling answer_if_current(const Transaction& transaction, ErrorCode error) {
  return {.error = error, .next = transaction};
}

// Before KIP-890 the epoch stays, so a second EndTxn with the same outcome counts as a retry.
TransactionRuling rule_end_without_bump(const Transaction& transaction,
                                        const TransactionMoment& moment,
                                        const EndRequest& request) {
  if (request.producer.id != transaction.producer_id) {
    return answer(ErrorCode::InvalidProducerIdMapping);
  }
  if (request.producer.epoch != transaction.producer_epoch) {
    return answer(ErrorCode::ProducerFenced);
  }
  if (is_busy(transaction, moment)) {
    return answer(ErrorCode::ConcurrentTransactions);
  }
  if (transaction.state == TransactionState::Ongoing) {
    return decide(transaction, moment, request);
  }
  return answer_if_current(transaction, agrees(transaction, request.commit)
                                            ? ErrorCode::None
                                            : ErrorCode::InvalidTxnState);
}

// Since KIP-890 each end raises the epoch, so the epoch tells a retry from the next transaction's end:
//
//                    the same epoch        the epoch before (a retry)
//   Ongoing          decided               fenced
//   Empty            abort: decided        fenced
//   Complete...      abort: decided        the same outcome: None, and who goes on
//                                          a commit after an abort: fenced
//
// Whatever is not in the table is INVALID_TXN_STATE. An abort of nothing is valid: the client cannot
// know whether its first partition was added before an error. After a timeout, the producer's own
// abort looks like a retry, and tells it the new epoch.
TransactionRuling rule_end_with_bump(const Transaction& transaction,
                                     const TransactionMoment& moment, const EndRequest& request) {
  // First of all: the producer may have the id that it gets when this step is over.
  if (is_busy(transaction, moment)) {
    return answer(ErrorCode::ConcurrentTransactions);
  }
  const ProducerIdentity& producer = request.producer;
  const bool after_overflow = producer.id == transaction.previous_producer_id &&
                              producer.epoch == last_client_epoch &&
                              transaction.producer_epoch == 0;
  if (producer.id != transaction.producer_id && !after_overflow) {
    return answer(ErrorCode::InvalidProducerIdMapping);
  }
  const bool retry = after_overflow || transaction.producer_epoch == producer.epoch + 1;
  const bool is_current = producer.epoch == transaction.producer_epoch;
  if (!is_current && !(retry && transaction.is_complete())) {
    return answer(ErrorCode::ProducerFenced);
  }
  if (is_current && (transaction.state == TransactionState::Ongoing || !request.commit)) {
    return decide(transaction, moment, request);
  }
  if (is_current) {
    return answer_if_current(transaction, ErrorCode::InvalidTxnState);
  }
  if (!agrees(transaction, request.commit)) {  // the outcome of an earlier epoch never changes
    // A commit meets an abort if the transaction has timed out. Clients recover from being fenced.
    return answer(request.commit ? ErrorCode::ProducerFenced : ErrorCode::InvalidTxnState);
  }
  return {.producer = transaction.producer()};
}

// Who may add partitions, or ask about them.
ErrorCode check_producer(const Transaction& transaction, const ProducerIdentity& producer) {
  if (producer.id != transaction.producer_id) {
    return ErrorCode::InvalidProducerIdMapping;
  }
  return producer.epoch == transaction.producer_epoch ? ErrorCode::None : ErrorCode::ProducerFenced;
}

}  // namespace

TransactionRuling rule_first_producer(const TransactionMoment& moment,
                                      const ProducerRequest& request) {
  const Transaction first{.producer_id = moment.new_id()};
  return first.producer_id == no_producer_id ? answer(no_id_yet)
                                             : next_producer(first, moment, request);
}

TransactionRuling rule_init_producer(const Transaction& transaction,
                                     const TransactionMoment& moment,
                                     const ProducerRequest& request) {
  if (is_busy(transaction, moment)) {
    return answer(ErrorCode::ConcurrentTransactions);
  }
  if (request.expected && !may_go_on(transaction, *request.expected)) {
    return answer(ErrorCode::ProducerFenced);
  }
  if (transaction.state == TransactionState::Ongoing) {
    return rule_timeout(transaction, moment);
  }
  return next_producer(transaction, moment, request);
}

TransactionRuling rule_add_partitions(const Transaction& transaction,
                                      const TransactionMoment& moment,
                                      const ProducerIdentity& producer,
                                      const TransactionPartitions& partitions,
                                      int16_t client_version) {
  // First of all: the producer may have the id that it gets when this step is over.
  if (is_busy(transaction, moment)) {
    return answer(ErrorCode::ConcurrentTransactions);
  }
  if (const ErrorCode error = check_producer(transaction, producer); error != ErrorCode::None) {
    return answer(error);
  }
  if (transaction.state == TransactionState::Ongoing && transaction.has(partitions)) {
    return {};
  }
  return {.next = transaction.with_partitions(partitions, client_version, moment.now)};
}

ErrorCode rule_verify(const Transaction& transaction, const ProducerIdentity& producer) {
  const ErrorCode error = check_producer(transaction, producer);
  return error == ErrorCode::None && transaction.is_decided() ? ErrorCode::ConcurrentTransactions
                                                              : error;
}

TransactionRuling rule_end(const Transaction& transaction, const TransactionMoment& moment,
                           const EndRequest& request) {
  return request.client_version >= transaction_version::epoch_bumps
             ? rule_end_with_bump(transaction, moment, request)
             : rule_end_without_bump(transaction, moment, request);
}

TransactionRuling rule_timeout(const Transaction& transaction, const TransactionMoment& moment) {
  if (moment.busy) {
    return answer(ErrorCode::ConcurrentTransactions);
  }
  const auto id = next_id(transaction, moment, moment.version);
  if (!id) {
    return answer(no_id_yet);
  }
  return {.error = ErrorCode::ConcurrentTransactions,
          .next = transaction.fenced(moment.version, *id, moment.now)};
}

}  // namespace kafka
