#include "broker/core/txn/shard.h"

#include <algorithm>
#include <utility>

namespace kafka {

namespace {

void put_answer(TransactionResponse& response, ErrorCode error, const ProducerIdentity& producer) {
  std::visit(
      [&](auto& message) {
        message.error_code = static_cast<int16_t>(error);
        if constexpr (requires { message.producer_epoch; }) {
          message.producer_id = producer.id;
          message.producer_epoch = producer.epoch;
        }
      },
      response);
}

size_t transaction_bytes(std::string_view transactional_id, const Transaction& transaction) {
  size_t bytes = transactional_id_bytes + 2 * transactional_id.size();
  for (const auto& [topic, indexes] : transaction.partitions) {
    bytes += transaction_topic_bytes + topic.size() + indexes.size() * transaction_partition_bytes;
  }
  return bytes;
}

}  // namespace

void TransactionShard::set_error(TransactionResponse& response, ErrorCode error) {
  put_answer(response, error, {});
}

// ---- the log is the truth

void TransactionShard::apply(const TransactionRecord& record, TimeMs now_ms,
                             const TransactionPurpose& purpose) {
  Entry entry{.charge = {purpose.from}};
  if (auto known = transactions_.extract(record.transactional_id)) {
    timeouts_.erase({known.mapped().times_out_at_ms, known.key()});
    entry.charge = std::move(known.mapped().charge);
  }
  if (!record.transaction) {
    return resize(entry.charge, 0);
  }
  entry.transaction = *record.transaction;
  resize(entry.charge, transaction_bytes(record.transactional_id, entry.transaction));
  const Transaction& transaction = entry.transaction;
  if (transaction.state == TransactionState::Ongoing &&
      transaction.timeout_ms != never_times_out_ms) {
    // Its start is a date, and in the future if the clock of the coordinator before was ahead.
    const int64_t age_ms = std::max<int64_t>(0, now_ms.wall - transaction.started_at);
    entry.times_out_at_ms = now_ms + (transaction.timeout_ms - age_ms) + 1;
    timeouts_.emplace(entry.times_out_at_ms, record.transactional_id);
  }
  transactions_.emplace(record.transactional_id, std::move(entry));
}

// The coordinator before this one decided some transactions, and perhaps did not finish them.
void TransactionShard::activate(int64_t now_ms) {
  checked_ms_ = now_ms;
  for (const auto& [id, entry] : transactions_) {
    if (entry.transaction.is_decided()) {
      hand_over(id, entry.transaction, false);
    }
  }
}

void TransactionShard::hand_over(const std::string& transactional_id,
                                 const Transaction& transaction, bool again) {
  DecidedTransaction decided;
  decided.transactional_id = transactional_id;
  decided.partition = partition();
  decided.coordinator_epoch = leader_epoch();
  decided.producer = transaction.producer();
  decided.commit = transaction.state == TransactionState::PrepareCommit;
  decided.version = transaction.client_version;
  decided.again = again;
  if (!again) {
    decided.partitions = transaction.partitions;
  }
  ledger_.decided.push_back(std::move(decided));
}

void TransactionShard::stored(const TransactionPurpose& purpose, ErrorCode error, TimeMs /*now*/,
                              TransactionOutput& out) {
  for (const std::string& id : purpose.ids) {
    busy_.erase(id);
    const Transaction* transaction = find(id);
    if (transaction != nullptr && transaction->is_decided()) {
      hand_over(id, *transaction, error != ErrorCode::None);
    }
  }
  finish_parked(purpose, error, out);
}

// Its ids stay busy, because the records may still be committed.
void TransactionShard::timed_out(TransactionPurpose& purpose, ErrorCode error, TimeMs /*now*/,
                                 TransactionOutput& out) {
  finish_parked(purpose, error, out);
  purpose.parked_id = 0;
}

void TransactionShard::finish_parked(const TransactionPurpose& purpose, ErrorCode error,
                                     TransactionOutput& out) {
  const auto at = ledger_.parked.find(purpose.parked_id);
  if (at == ledger_.parked.end()) {
    return;
  }
  ParkedTransactionReply& parked = at->second;
  auto& response = std::get<AddPartitionsToTxnResponse>(parked.reply.response);
  for (auto& result : response.results_by_transaction) {
    if (error == ErrorCode::None || result.transactional_id != purpose.ids.front()) {
      continue;
    }
    for (auto& topic : result.topic_results) {
      for (auto& partition : topic.results_by_partition) {
        partition.partition_error_code = static_cast<int16_t>(error);
      }
    }
  }
  if (--parked.appends_left == 0) {
    out.reply(std::move(parked.reply));
    ledger_.parked.erase(at);
  }
}

void TransactionShard::abandon(ErrorCode error, TransactionOutput& out) {
  for (const auto& [token, decision] : under_way()) {
    finish_parked(decision.purpose, error, out);
  }
  for (auto& [id, entry] : transactions_) {
    resize(entry.charge, 0);
  }
}

void TransactionShard::store(const std::string& transactional_id, Transaction next,
                             TransactionPurpose purpose, std::optional<TransactionReply> reply,
                             TransactionOutput& out) {
  busy_.insert(transactional_id);
  purpose.ids = {transactional_id};
  append({.records = {{transactional_id, std::move(next), settings_.version()}},
          .reply = std::move(reply),
          .purpose = std::move(purpose)},
         out);
}

void TransactionShard::carry_out(const std::string& transactional_id, TransactionRuling ruling,
                                 TransactionReply reply, TransactionOutput& out,
                                 const ClientKey& from) {
  put_answer(reply.response, ruling.error, ruling.producer);
  if (ruling.next) {
    store(transactional_id, std::move(*ruling.next), {.from = from}, std::move(reply), out);
  } else {
    out.reply(std::move(reply));
  }
}

// ---- requests

TransactionMoment TransactionShard::moment(std::string_view transactional_id, TimeMs now_ms) const {
  return {.busy = is_busy(transactional_id),
          .version = settings_.version(),
          .now = now_ms.wall,
          .new_id = settings_.new_producer_id};
}

const Transaction* TransactionShard::find(std::string_view transactional_id) const {
  const auto at = transactions_.find(transactional_id);
  return at == transactions_.end() ? nullptr : &at->second.transaction;
}

void TransactionShard::init_producer(const std::string& transactional_id,
                                     const ProducerRequest& request, const ClientKey& from,
                                     TransactionReply reply, TimeMs now_ms,
                                     TransactionOutput& out) {
  const Transaction* known = find(transactional_id);
  const TransactionMoment at = moment(transactional_id, now_ms);
  TransactionRuling ruling;
  if (known != nullptr) {
    ruling = rule_init_producer(*known, at, request);
  } else if (at.busy) {
    ruling.error = ErrorCode::ConcurrentTransactions;
  } else if (!limit().admits(from, nullptr, transaction_bytes(transactional_id, {}))) {
    ruling.error = ErrorCode::CoordinatorNotAvailable;
  } else {
    ruling = rule_first_producer(at, request);
  }
  carry_out(transactional_id, std::move(ruling), std::move(reply), out, from);
}

ErrorCode TransactionShard::add_partitions(const std::string& transactional_id,
                                           const ProducerIdentity& producer,
                                           const TransactionPartitions& partitions,
                                           int16_t client_version, uint64_t parked_id,
                                           TimeMs now_ms, TransactionOutput& out) {
  const Transaction* known = find(transactional_id);
  if (known == nullptr) {
    return ErrorCode::InvalidProducerIdMapping;
  }
  TransactionRuling ruling = rule_add_partitions(*known, moment(transactional_id, now_ms), producer,
                                                 partitions, client_version);
  if (ruling.next) {
    store(transactional_id, std::move(*ruling.next), {.parked_id = parked_id}, std::nullopt, out);
  }
  return ruling.error;
}

void TransactionShard::add_offsets(const std::string& transactional_id,
                                   const ProducerIdentity& producer,
                                   const TransactionPartitions& partitions, TransactionReply reply,
                                   TimeMs now_ms, TransactionOutput& out) {
  const Transaction* known = find(transactional_id);
  carry_out(transactional_id,
            known == nullptr
                ? TransactionRuling{.error = ErrorCode::InvalidProducerIdMapping}
                : rule_add_partitions(*known, moment(transactional_id, now_ms), producer,
                                      partitions, transaction_version::plain),
            std::move(reply), out);
}

void TransactionShard::end(const std::string& transactional_id, const EndRequest& request,
                           TransactionReply reply, TimeMs now_ms, TransactionOutput& out) {
  const Transaction* known = find(transactional_id);
  carry_out(transactional_id,
            known == nullptr ? TransactionRuling{.error = ErrorCode::InvalidProducerIdMapping}
                             : rule_end(*known, moment(transactional_id, now_ms), request),
            std::move(reply), out);
}

void TransactionShard::complete(const std::string& transactional_id, TimeMs now_ms,
                                TransactionOutput& out) {
  const Transaction* known = find(transactional_id);
  if (known != nullptr && known->is_decided() && !is_busy(transactional_id)) {
    store(transactional_id, known->completed(now_ms.wall), {}, std::nullopt, out);
  }
}

}  // namespace kafka
