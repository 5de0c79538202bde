// SimTransactor: a process that writes transactions, one after another, to the partitions of one topic.
//
//   FindCoordinator -> InitProducerId -> Produce ... -> EndTxn -> Produce ... -> EndTxn -> ...
//
// Sometimes it goes silent in the middle, as a process that hangs. When it goes on, it is somebody else:
// it asks for a new epoch, and what the old one still sends must not count. Two of them may share a
// transactional id; then each fences the other from time to time.
//
// If it consumes, each transaction also takes the next records of an input and commits its position in
// there (transactor_offsets.cc). The input is nothing but its offsets; record N of it becomes a record of
// the topic. So a position that is committed without the records, or the other way round, is a record
// that is missing in the topic or is there twice.
//
// Half of the transactions also write or delete keys of the compacted topic.
//
// What may be read of it is in transaction_history.h and keyed_history.h.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/txn/transaction.h"
#include "protocol/api/00_produce.h"
#include "protocol/api/28_txn_offset_commit.h"
#include "tests/sim/client.h"
#include "tests/sim/transaction_history.h"

namespace kafka::sim {

struct TransactorSettings {
  int number = 0;
  std::string transactional_id;
  std::string topic;
  int32_t partitions = 1;
  int32_t timeout_ms = 5'000;  // transaction.timeout.ms
  int64_t pause_ms_max = 100;  // between two transactions
  // After the faults: how long it leaves the id to the other producer that has it.
  int64_t yields_ms = 0;
  bool consumes = false;
  bool is_replayed = false;  // old requests of it may arrive once more
};

class SimTransactor final : public SimClient {
 public:
  SimTransactor(World& world, Wire& wire, Machine machine, const TransactorSettings& settings,
                std::vector<int32_t> brokers, TransactionHistory& history);

  void start();
  void stay() { restless_ = false; }  // no more silence, and nobody is fenced from now on
  void stop() { stopped_ = true; }    // after this transaction
  // In the middle of its next transaction, for good: others must not wait for it for ever.
  void die() { dies_ = true; }
  bool is_done() const { return stopped_ && !is_open_; }
  bool is_dying() const { return dies_; }
  const std::string& transactional_id() const { return settings_.transactional_id; }
  int64_t last_commit_us() const { return last_commit_us_; }
  std::string state() const;

 private:
  struct Record {
    std::optional<std::string> key;
    std::optional<std::string> value;
  };
  struct Batch {
    std::string topic;
    int32_t partition = 0;
    int32_t sequence = 0;
    std::vector<Record> records;
  };
  using Step = void (SimTransactor::*)();

  void find_coordinator();
  void init();
  // Offsets of the input, in a group that is named like the transactional id.
  void find_group();
  void fetch_position();
  void commit_position();
  void commit_late(const ProducerIdentity& producer);
  void group_failed(std::string_view what, ErrorCode error, Step step);
  TxnOffsetCommitRequest position_request(const ProducerIdentity& producer, int64_t position) const;

  void begin();
  Batch draw_keyed_batch();
  void write(size_t batch);
  void on_written(size_t batch, int32_t broker, const Result<ProduceResponse>& answer);
  void end();
  void on_ended(ErrorCode error, const ProducerIdentity& next);
  void go_silent();
  // As a process that has not heard that its time is over.
  void end_late(const ProducerIdentity& producer);
  // What an error of the coordinator means. `step` is asked again where that makes sense.
  void failed(std::string_view what, ErrorCode error, Step step);
  void begin_anew();
  void again(Step step);

  TransactorSettings settings_;
  TransactionHistory& history_;
  int32_t coordinator_ = -1;
  int32_t group_coordinator_ = -1;
  int64_t position_ = 0;  // in the input: the first record that no committed transaction has taken
  Step after_finding_ = nullptr;
  ProducerIdentity producer_;
  ProducerIdentity silent_;  // who it was before it went silent
  size_t transaction_ = 0;
  std::vector<Batch> batches_;
  int64_t taken_ = 0;  // records of the input by this transaction
  size_t unwritten_ = 0;
  bool commits_ = false;
  int end_attempts_ = 0;
  bool is_open_ = false;
  int run_ = 0;  // grows with each transaction; answers to older ones are void
  int64_t last_commit_us_ = -1;
  bool restless_ = true;
  bool stopped_ = false;
  bool dies_ = false;
  std::string doing_ = "nothing";
};

}  // namespace kafka::sim
