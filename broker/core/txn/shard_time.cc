// Timeouts of open transactions, and the expiry of transactional ids that nobody uses.
//
// Both are checked at fixed intervals from the broker's start, as in Apache Kafka. So a transaction
// outlives its timeout by up to one interval, and its producer may still commit in that time.
#include <algorithm>
#include <utility>
#include <vector>

#include "broker/core/txn/shard.h"

namespace kafka {

int64_t TransactionShard::first_check_from(int64_t at_ms, int64_t interval_ms) const {
  const int64_t elapsed_ms = std::max(at_ms, checked_ms_ + 1) - settings_.started_ms;
  return settings_.started_ms + (elapsed_ms + interval_ms - 1) / interval_ms * interval_ms;
}

// The broker does not wake up for a check that would find nothing.
int64_t TransactionShard::next_timeout_check_ms() const {
  return timeouts_.empty()
             ? no_deadline
             : first_check_from(timeouts_.begin()->first, settings_.timeout_check_interval_ms);
}

int64_t TransactionShard::next_expiry_check_ms() const {
  return transactions_.empty() ? no_deadline
                               : first_check_from(checked_ms_, settings_.expiry_check_interval_ms);
}

int64_t TransactionShard::next_deadline_ms() const {
  return std::min(next_timeout_check_ms(), next_expiry_check_ms());
}

void TransactionShard::advance(TimeMs now_ms, TransactionOutput& out) {
  if (next_timeout_check_ms() <= now_ms) {
    abort_timed_out(now_ms, out);
  }
  if (next_expiry_check_ms() <= now_ms) {
    expire(now_ms, out);
  }
  checked_ms_ = now_ms;
}

// A transaction that is busy stays in timeouts_ and is looked at again at the next check.
void TransactionShard::abort_timed_out(TimeMs now_ms, TransactionOutput& out) {
  std::vector<std::string> due;
  for (const auto& [at_ms, id] : timeouts_) {
    if (at_ms > now_ms) {
      break;
    }
    due.push_back(id);
  }
  for (const std::string& id : due) {
    TransactionRuling ruling = rule_timeout(*find(id), moment(id, now_ms));
    if (ruling.next) {
      store(id, std::move(*ruling.next), {}, std::nullopt, out);
    }
  }
}

void TransactionShard::expire(TimeMs now_ms, TransactionOutput& out) {
  Decision tombstones{.is_divisible = true};
  for (const auto& [id, entry] : transactions_) {
    const Transaction& transaction = entry.transaction;
    if (transaction.is_idle() && !is_busy(id) &&
        transaction.updated_at <= now_ms.wall - settings_.expiration_ms) {
      busy_.insert(id);
      tombstones.records.push_back({id, std::nullopt});
      tombstones.purpose.ids.push_back(id);
    }
  }
  append(std::move(tombstones), out);
}

}  // namespace kafka
