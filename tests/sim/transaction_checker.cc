#include "tests/sim/transaction_checker.h"

#include <fmt/format.h>

#include <utility>

#include "tests/sim/world.h"

namespace kafka::sim {

namespace {

std::string text_of(const ProducerIdentity& producer) {
  return fmt::format("{}/{}", producer.id, producer.epoch);
}

}  // namespace

void TransactionChecker::on_committed(const TopicPartition& partition, const BatchView& batch) {
  if (partition.topic == transactions_topic) {
    (void)for_each_record(batch.bytes(), [&](const RecordView& record) {
      const auto decoded = record.key ? decode_transaction_record(*record.key, record.value)
                                      : Result<std::optional<TransactionRecord>>();
      if (decoded && *decoded) {
        note(**decoded);
      }
    });
    return;
  }
  if (!batch.is_transactional()) {
    return;
  }
  const ProducerIdentity producer{batch.producer_id(), batch.producer_epoch()};
  std::map<int64_t, int16_t>& open = open_[partition];
  const auto at = open.find(producer.id);
  if (const auto marker = marker_in(batch)) {
    if (at != open.end() && at->second >= producer.epoch) {
      throw Violation(
          "a marker ends no later transaction",
          fmt::format("{}: the one at {} is of {}, and epoch {} is open", to_string(partition),
                      batch.base_offset(), text_of(producer), at->second));
    }
    open.erase(producer.id);
    markers_.push_back({partition, *marker});
    return;
  }
  if (at != open.end() && at->second != producer.epoch) {
    throw Violation(
        "transactions are not mixed",
        fmt::format("{}: {} writes at {} into the transaction of epoch {}", to_string(partition),
                    text_of(producer), batch.base_offset(), at->second));
  }
  open[producer.id] = producer.epoch;
}

void TransactionChecker::note(const TransactionRecord& record) {
  const std::string& id = record.transactional_id;
  if (!record.transaction) {
    throw Violation("an id stays", fmt::format("{:.40} is removed long before it expires", id));
  }
  const Transaction& now = *record.transaction;
  const auto known = transactions_.find(id);
  if (known != transactions_.end() && known->second.is_decided()) {
    const Transaction& decided = known->second;
    const bool commits = decided.state == TransactionState::PrepareCommit;
    if (now.state != decided.state && now.state != (commits ? TransactionState::CompleteCommit
                                                            : TransactionState::CompleteAbort)) {
      throw Violation(
          "a decision lasts",
          fmt::format("{} was {} as {}, and is {} as {}", id, name(decided.state),
                      text_of(decided.producer()), name(now.state), text_of(now.producer())));
    }
    if (now.is_complete()) {
      completed_.emplace_back(id, decided);
    }
  }
  if (now.is_decided()) {
    decisions_[{now.producer_id, now.producer_epoch}] =
        now.state == TransactionState::PrepareCommit;
  }
  transactions_[id] = now;
}

void TransactionChecker::check_marker(const Written& written) const {
  const TransactionMarker& marker = written.marker;
  const auto decision = decisions_.find({marker.producer_id, marker.producer_epoch});
  if (decision == decisions_.end() || decision->second != marker.commits) {
    throw Violation("a marker says what the coordinator has decided",
                    fmt::format("{}: {}/{} {}, and the decision is {}",
                                to_string(written.partition), marker.producer_id,
                                marker.producer_epoch, marker.commits ? "commits" : "aborts",
                                decision == decisions_.end() ? "not stored"
                                : decision->second           ? "to commit"
                                                             : "to abort"));
  }
}

void TransactionChecker::check_complete(const std::string& id, const Transaction& decided) const {
  for (const auto& [topic, indexes] : decided.partitions) {
    for (const int32_t index : indexes) {
      const auto partition = open_.find({topic, index});
      if (partition == open_.end()) {
        continue;
      }
      const auto open = partition->second.find(decided.producer_id);
      if (open != partition->second.end() && open->second <= decided.producer_epoch) {
        throw Violation("a complete transaction has all its markers",
                        fmt::format("{} is complete as {}, and epoch {} is open in {}-{}", id,
                                    text_of(decided.producer()), open->second, topic, index));
      }
    }
  }
}

void TransactionChecker::settle() {
  for (const Written& written : std::exchange(markers_, {})) {
    check_marker(written);
  }
  for (const auto& [id, decided] : std::exchange(completed_, {})) {
    check_complete(id, decided);
  }
}

void TransactionChecker::on_ended(const ProducerIdentity& next, bool committed) const {
  const auto decision = decisions_.find({next.id, next.epoch});
  if (decision == decisions_.end() || decision->second != committed) {
    throw Violation(
        "a producer is told what is stored",
        fmt::format("its transaction was {}, it goes on as {}, and the log does not say so",
                    committed ? "committed" : "aborted", text_of(next)));
  }
}

bool TransactionChecker::are_over(std::string& why) const {
  for (const auto& [id, transaction] : transactions_) {
    if (!transaction.is_idle()) {
      why = fmt::format("{} is {} as {}", id, name(transaction.state),
                        text_of(transaction.producer()));
      return false;
    }
  }
  return true;
}

}  // namespace kafka::sim
