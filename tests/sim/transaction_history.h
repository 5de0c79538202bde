// TransactionHistory: what transactional producers did, against what readers of committed records are
// given.
//
//   early read          a record of a transaction whose commit nobody had asked for
//   aborted read        a record of a transaction that was aborted
//   changed read        an offset gave one value to one reader and another to another
//   lost transaction    its producer was told that it is committed, and records of it are not there
//   half a transaction  some of its records are there after all has healed, others are not
//   doubled, reordered  by transactional id: its transactions follow each other
//   input lost, doubled a transaction's records are there and its position in the input was not
//                       committed, or the other way round (transactor.h)
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/txn/transaction.h"
#include "tests/sim/history.h"
#include "tests/sim/world.h"

namespace kafka::sim {

class TransactionHistory {
 public:
  enum class Outcome : uint8_t {
    Open,
    Asked,  // for its commit: what became of that is not known
    Committed,
    Aborted,
  };

  // What the inside of the cluster has to say to it (checker.h).
  std::function<void(const PartitionId&, int64_t offset)> on_read;
  std::function<void(const ProducerIdentity& next, bool committed)> on_ended;
  std::function<bool(const std::string& group, int32_t broker)> coordinates;
  std::function<bool(const PartitionId&, int32_t broker)> leads;

  // `input`: what it takes first of its input; -1: it has none.
  size_t begin(std::string transactional_id, int64_t input = -1);
  // The value to write.
  std::string add_record(size_t transaction, const PartitionId& partition);
  void set_outcome(size_t transaction, Outcome outcome) {
    transactions_.at(transaction).outcome = outcome;
  }

  // A reader of committed records was given this.
  void read(const PartitionId& partition, int64_t offset, std::string_view value);
  // Everything was read from the beginning, after the faults.
  void check_complete() const;

  int64_t committed() const;
  int64_t read_count() const { return read_count_; }

 private:
  struct Transaction {
    std::string id;
    Outcome outcome = Outcome::Open;
    std::vector<PartitionId> records = {};  // where each was written to
    int64_t input = -1;
  };
  struct Place {
    size_t transaction;
    size_t record;
  };
  Place place_of(const PartitionId& partition, int64_t offset, std::string_view value) const;
  void check_inputs(const std::vector<std::set<size_t>>& found) const;
  void check_order(const PartitionId& partition,
                   const std::map<int64_t, std::string>& records) const;

  std::vector<Transaction> transactions_;
  std::map<PartitionId, std::map<int64_t, std::string>> seen_;
  int64_t read_count_ = 0;
};

}  // namespace kafka::sim
