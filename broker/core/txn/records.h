// The records of __transaction_state: one per transactional id, the newest counts, null removes it.
//
//   value version 0   before transaction.version 1
//   value version 1   flexible; adds what KIP-890 needs: the ids before and after, the client's version
//
// Note: notes/transactions.md
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "broker/base/types.h"
#include "broker/core/coordinator/result.h"
#include "broker/core/txn/transaction.h"
#include "protocol/result.h"

namespace kafka {

struct TransactionRecord {
  std::string transactional_id;
  std::optional<Transaction> transaction;
  int16_t transaction_version = transaction_version::epoch_bumps;  // decides the value's version
};

KeyAndValue encode_transaction_record(const TransactionRecord& record);

// nullopt: a record of another type. CORRUPT_MESSAGE and others: bytes that are none.
Result<std::optional<TransactionRecord>> decode_transaction_record(
    std::span<const uint8_t> key, std::optional<std::span<const uint8_t>> value);

}  // namespace kafka
