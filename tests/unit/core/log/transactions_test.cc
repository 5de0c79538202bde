// Transactions in a log: where readers of committed data stop, which transactions they hear were
// aborted, and which markers and batches are refused. All of it also after restarts and truncation.
#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "broker/core/log/transaction_marker.h"
#include "tests/unit/core/log/log_fixture.h"

namespace kafka {
namespace {

constexpr int64_t ann = 100;  // producers
constexpr int64_t bob = 200;

bool operator==(const AbortedTransaction& aborted, std::array<int64_t, 4> expected) {
  return std::array{aborted.producer_id, aborted.first_offset, aborted.last_offset,
                    aborted.last_stable_offset} == expected;
}

class TransactionsTest : public LogTest {
 protected:
  static Bytes batch_of(int64_t producer, int32_t sequence, int records = 1, int16_t epoch = 0) {
    BatchBuilder builder({.transactional = true,
                          .producer_id = producer,
                          .producer_epoch = epoch,
                          .base_sequence = sequence});
    for (int i = 0; i < records; ++i) {
      builder.add(now, std::nullopt, bytes_of("value"));
    }
    return builder.build();
  }
  int64_t write(int64_t producer, int records = 1) {
    const int32_t sequence = std::exchange(sequences_[producer], sequences_[producer] + records);
    return append(batch_of(producer, sequence, records)).first_offset;
  }
  Result<AppendInfo> mark(const TransactionMarker& marker, int8_t version = 0) {
    Bytes bytes = encode_marker(marker, now);
    return log_->append_as_leader(bytes, 0, now,
                                  {.transaction_version = version, .by_coordinator = true});
  }
  int64_t end(int64_t producer, bool commits) {
    return value_of(mark({producer, 0, 1, commits})).first_offset;
  }
  int64_t commit(int64_t producer) { return end(producer, true); }
  int64_t abort(int64_t producer) { return end(producer, false); }
  ErrorCode error_of(const Result<AppendInfo>& result) {
    return result ? ErrorCode::None : result.error().code;
  }
  // With everything replicated, if nothing else is said.
  int64_t stable(int64_t high_watermark = INT64_MAX) {
    return value_of(log_->last_stable_offset(std::min(high_watermark, log_->log_end_offset())));
  }
  std::vector<AbortedTransaction> aborted(int64_t first = 0, int64_t last = INT64_MAX) {
    return value_of(log_->aborted_transactions(first, last));
  }

  std::map<int64_t, int32_t> sequences_;
};

// ---- The last stable offset ----

TEST_F(TransactionsTest, TheOldestOpenTransactionHoldsTheLastStableOffset) {
  create();
  write(ann);  // 0
  write(bob);  // 1
  EXPECT_EQ(stable(), 0);
  commit(ann);  // 2
  EXPECT_EQ(stable(), 1);
  append(make_batch({.records = 5}));
  EXPECT_EQ(stable(), 1);
  abort(bob);  // 8
  EXPECT_EQ(stable(), 9);
}

TEST_F(TransactionsTest, AMarkerCountsOnceTheHighWatermarkHasPassedIt) {
  create();
  write(ann, 3);
  commit(ann);  // 3
  EXPECT_EQ(stable(2), 0);
  EXPECT_EQ(stable(3), 0);
  EXPECT_EQ(stable(4), 4);
}

TEST_F(TransactionsTest, AnOpenTransactionHoldsTheLastStableOffsetAfterEveryKindOfRestart) {
  create();
  write(bob);
  commit(bob);
  write(ann);  // 2
  value_of(log_->roll(now));
  write(bob);
  commit(bob);
  for (const bool clean : {true, false, true}) {
    SCOPED_TRACE(clean);
    if (clean) {
      value_of(log_->close());
    }
    reopen(clean);
    EXPECT_EQ(stable(), 2);
  }
  write(ann);
  commit(ann);
  EXPECT_EQ(stable(), log_->log_end_offset());
}

// The snapshot says that the transaction is over. But the next leader may not have the marker.
TEST_F(TransactionsTest, AMarkerThatMayBeLostStillCountsForNothingAfterARestart) {
  create();
  write(bob);
  commit(bob);  // 1
  write(ann);   // 2
  value_of(log_->roll(now));
  write(ann);   // 3
  commit(ann);  // 4
  for (const bool clean : {true, false}) {
    SCOPED_TRACE(clean);
    value_of(clean ? log_->close() : log_->checkpoint());
    options_.high_watermark = 4;
    reopen(clean);
    EXPECT_EQ(stable(4), 2);
    EXPECT_EQ(stable(5), 5);
  }
}

TEST_F(TransactionsTest, TruncationOpensATransactionAgain) {
  create();
  write(ann, 2);
  write(bob);  // 2
  abort(bob);  // 3
  abort(ann);  // 4
  ASSERT_EQ(stable(), 5);
  value_of(log_->truncate_to(4));
  EXPECT_EQ(stable(), 0);
  ASSERT_EQ(aborted().size(), 1u);
  EXPECT_EQ(aborted()[0].producer_id, bob);
  value_of(log_->truncate_to(3));
  EXPECT_TRUE(aborted().empty());
  value_of(log_->truncate_to(0));
  EXPECT_EQ(stable(), 0);
  append(make_batch({}));
  EXPECT_EQ(stable(), 1);
}

TEST_F(TransactionsTest, RecordsOfAnOpenTransactionMayBeDeleted) {
  create();
  write(ann, 5);
  value_of(log_->delete_records_before(3, 5));
  EXPECT_EQ(stable(), 3);
  value_of(log_->delete_records_before(5, 5));
  EXPECT_EQ(stable(), 5);
  append(make_batch({.records = 2}));
  EXPECT_EQ(stable(), 5);
  kill_and_reopen();  // its batch is still in the active segment, where Apache Kafka finds it, too
  EXPECT_EQ(stable(), 5);
  write(ann);
  EXPECT_EQ(stable(), 5);
  abort(ann);
  EXPECT_EQ(stable(), 9);
}

TEST_F(TransactionsTest, RetentionDoesNotWaitForAnOpenTransaction) {
  config_->retention_ms = 1000;
  create();
  write(ann);
  value_of(log_->roll(now));
  write(bob);
  value_of(log_->apply_retention(now + 2000, 1));
  EXPECT_EQ(log_->log_start_offset(), 1);
  EXPECT_EQ(stable(), 1);
  abort(bob);              // 2
  EXPECT_EQ(stable(), 1);  // ann's is still open
  abort(ann);
  EXPECT_EQ(stable(), 4);
  ASSERT_EQ(aborted(1).size(), 2u);
  EXPECT_TRUE((aborted(1)[1] == std::array<int64_t, 4>{ann, 0, 3, 4}));
}

// ---- Aborted transactions ----

TEST_F(TransactionsTest, ReadersHearOfTheAbortedTransactionsWithinWhatTheyRead) {
  create();
  write(ann);   // 0
  write(bob);   // 1
  write(ann);   // 2
  abort(ann);   // 3
  commit(bob);  // 4
  write(bob);   // 5
  write(ann);   // 6
  value_of(log_->roll(now));
  abort(ann);  // 7
  abort(bob);  // 8
  const auto all = aborted();
  ASSERT_EQ(all.size(), 3u);
  EXPECT_TRUE((all[0] == std::array<int64_t, 4>{ann, 0, 3, 1}));
  EXPECT_TRUE((all[1] == std::array<int64_t, 4>{ann, 6, 7, 5}));
  EXPECT_TRUE((all[2] == std::array<int64_t, 4>{bob, 5, 8, 9}));
  EXPECT_EQ(aborted(3).size(), 3u);
  EXPECT_EQ(aborted(4).size(), 2u);
  EXPECT_EQ(aborted(8).size(), 1u);
  EXPECT_EQ(aborted(0, 5).size(), 1u);
  EXPECT_EQ(aborted(4, 5).size(), 0u);
  EXPECT_EQ(aborted(0, 6).size(), 2u);  // bob's began at 5, ann's later
}

TEST_F(TransactionsTest, AReadThatEndsInsideOfAnAbortedTransactionNamesIt) {
  config_->index_interval_bytes = 100;
  create();
  append(make_batch({.records = 3, .timestamp = now}));
  for (int i = 0; i < 50; ++i) {
    write(ann);
  }
  abort(ann);
  for (const int64_t offset : {0, 3, 20, 52}) {
    const LogRead read = value_of(log_->read(offset, 200, INT64_MAX, true));
    const auto found = value_of(log_->aborted_in(read, offset));
    EXPECT_EQ(found.size(), 1u) << offset;
  }
  // The end of a read is known as exactly as the index is dense.
  append(make_batch({.value_bytes = 500, .timestamp = now}));
  append(make_batch({.value_bytes = 500, .timestamp = now}));
  write(bob);
  abort(bob);
  const LogRead read = value_of(log_->read(54, 100, INT64_MAX, true));
  EXPECT_TRUE(value_of(log_->aborted_in(read, 54)).empty());
}

TEST_F(TransactionsTest, TheIndexHasApacheKafkasBytes) {
  create();
  write(ann);
  abort(ann);
  const Bytes expected = {0, 0,                      // version
                          0, 0, 0, 0, 0, 0, 0, 100,  // producer id
                          0, 0, 0, 0, 0, 0, 0, 0,    // first offset
                          0, 0, 0, 0, 0, 0, 0, 1,    // last offset
                          0, 0, 0, 0, 0, 0, 0, 2};   // last stable offset
  EXPECT_EQ(files_.contents(file(0, ".txnindex")), expected);
}

TEST_F(TransactionsTest, ALogWithoutAbortedTransactionsHasNoIndexOfThem) {
  create();
  write(ann);
  commit(ann);
  close_and_reopen();
  EXPECT_TRUE(aborted().empty());
  EXPECT_FALSE(files_.exists(file(0, ".txnindex")));
}

TEST_F(TransactionsTest, AMarkerWhoseEntryIsRefusedIsTakenBack) {
  create();
  write(ann);
  Bytes marker = encode_marker({ann, 0, 1, false}, now);
  set_base_offset(marker, 1);
  set_partition_leader_epoch(marker, 0);
  files_.space_left(std::ssize(marker) + 10);
  EXPECT_FALSE(log_->append_as_follower(marker, now));
  EXPECT_FALSE(log_->broken());
  EXPECT_EQ(log_->log_end_offset(), 1);
  EXPECT_EQ(value_of(log_->last_stable_offset(1)), 0);
  EXPECT_TRUE(aborted().empty());
  files_.space_left(INT64_MAX);
  value_of(log_->append_as_follower(marker, now));
  close_and_reopen();
  EXPECT_EQ(aborted().size(), 1u);
}

TEST_F(TransactionsTest, TheIndexIsMadeAnewFromTheBatchesAfterAnUncleanStop) {
  files_.allow_changing_open_files();
  create();
  write(ann);
  write(bob);
  abort(ann);
  value_of(log_->roll(now));
  abort(bob);
  write(ann);
  abort(ann);
  const auto before = aborted();
  ASSERT_EQ(before.size(), 3u);
  for (const int64_t base : {0, 3}) {
    ASSERT_TRUE(files_.exists(file(base, ".txnindex"))) << base;
    value_of(files_.remove(file(base, ".txnindex")));
  }
  kill_and_reopen();
  EXPECT_EQ(aborted(), before);
}

TEST_F(TransactionsTest, WhatAPowerLossLeftOfTheIndexHidesNothing) {
  create();
  const auto abort_some = [&](int count) {
    for (; count > 0; --count) {
      write(ann);
      abort(ann);
    }
  };
  abort_some(3);
  value_of(log_->flush());
  abort_some(9);
  const auto before = aborted();
  Bytes index = files_.contents(file(0, ".txnindex"));
  const auto entry = index.begin() + 3 * AbortedTransaction::bytes;
  std::fill(entry, entry + 3 * AbortedTransaction::bytes, 0);
  files_.put(file(0, ".txnindex"), index);
  kill_and_reopen();
  EXPECT_EQ(aborted(), before);
}

// What the log says must be what its batches say, whatever happened to it.
class TransactionsModel : public TransactionsTest, public testing::WithParamInterface<uint64_t> {
 protected:
  struct Told {
    int64_t stable = 0;
    std::vector<AbortedTransaction> aborted;
  };

  // Reads the whole log with other code: one pass, no index, no snapshot.
  Told by_batches(int64_t high_watermark) {
    std::map<int64_t, int64_t> open;  // producer -> first offset
    Told told{.stable = high_watermark, .aborted = {}};
    const Bytes all = read_all();
    value_of(for_each_batch(all, [&](const BatchView& batch) {
      const auto marker = marker_in(batch);
      if (!marker) {
        if (batch.is_transactional()) {
          open.try_emplace(batch.producer_id(), batch.base_offset());
        }
        return;
      }
      const auto begun = open.extract(batch.producer_id());
      if (begun && batch.base_offset() >= high_watermark) {
        told.stable = std::min(told.stable, begun.mapped());
      }
      if (begun && !marker->commits) {
        int64_t stable = batch.next_offset();
        for (const auto& [producer, first] : open) {
          stable = std::min(stable, first);
        }
        told.aborted.push_back({batch.producer_id(), begun.mapped(), batch.base_offset(), stable});
      }
    }));
    for (const auto& [producer, first] : open) {
      told.stable = std::min(told.stable, first);
    }
    return told;
  }

  void write_something(SeededRandom& random) {
    const int64_t producer = static_cast<int64_t>(random.below(4)) + 1;
    switch (random.below(5)) {
      case 0:
        end(producer, random.below(2) == 0);
        break;
      case 1:
        append(make_batch({.records = static_cast<int>(random.below(3)) + 1}));
        break;
      default:
        append(batch_of(producer, -1, static_cast<int>(random.below(3)) + 1));
    }
  }

  void restart(SeededRandom& random) {
    const uint64_t way = random.below(3);
    if (way == 0) {
      value_of(log_->close());
    } else if (way == 1) {
      value_of(log_->checkpoint());
    } else {
      files_.power_loss(random);
    }
    reopen(way == 0);
  }

  int64_t high_watermark_ = 0;
};

// A broker that stops drops the flushes that still wait for its disk.
TEST_P(TransactionsModel, ACleanStopSyncsWhatADroppedFlushHadTakenOn) {
  SeededRandom random(GetParam());
  create();
  write(ann);
  abort(ann);
  const auto before = aborted();
  value_of(log_->prepare_flush());
  value_of(log_->close());
  files_.power_loss(random);
  kill_and_reopen();
  EXPECT_EQ(log_->log_end_offset(), 2);
  EXPECT_EQ(aborted(), before);
}

// No later flush looks below the recovery point.
TEST_P(TransactionsModel, AnIndexThatIsRebuiltBelowTheRecoveryPointIsDurable) {
  files_.allow_changing_open_files();
  SeededRandom random(GetParam());
  create();
  write(ann);
  abort(ann);
  const auto before = aborted();
  value_of(log_->close());
  value_of(files_.remove(file(0, ".txnindex")));
  options_.changed_from = 0;
  kill_and_reopen();
  options_.changed_from = INT64_MAX;
  files_.power_loss(random);
  kill_and_reopen();
  EXPECT_EQ(aborted(), before);
}

TEST_P(TransactionsModel, LogAndBatchesAgree) {
  SeededRandom random(GetParam());
  config_->index_interval_bytes = 100;
  config_->segment_bytes = 1500;
  create();
  value_of(log_->flush());  // the directory has its name
  for (int step = 0; step < 300; ++step) {
    write_something(random);
    if (random.below(3) == 0) {
      high_watermark_ += static_cast<int64_t>(
          random.below(static_cast<uint64_t>(log_->log_end_offset() - high_watermark_ + 1)));
      log_->on_high_watermark(high_watermark_);
    }
    if (random.below(20) == 0) {
      options_.high_watermark = high_watermark_;
      restart(random);
    } else if (random.below(30) == 0) {
      value_of(log_->truncate_to(std::max(high_watermark_, log_->log_end_offset() - 5)));
    }
    high_watermark_ = std::min(high_watermark_, log_->log_end_offset());
    const Told told = by_batches(high_watermark_);
    ASSERT_EQ(stable(high_watermark_), told.stable) << "step " << step;
    ASSERT_EQ(aborted(), told.aborted) << "step " << step;
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, TransactionsModel, testing::Range<uint64_t>(1, 11));

// ---- What is refused ----

TEST_F(TransactionsTest, AnOldCoordinatorsMarkerIsFenced) {
  create();
  write(ann);
  value_of(mark({ann, 0, 7, true}));
  write(ann);
  EXPECT_EQ(error_of(mark({ann, 0, 6, false})), ErrorCode::TransactionCoordinatorFenced);
  EXPECT_EQ(stable(), 2);
  kill_and_reopen();
  EXPECT_EQ(error_of(mark({ann, 0, 6, false})), ErrorCode::TransactionCoordinatorFenced);
  EXPECT_EQ(error_of(mark({ann, 0, 8, true})), ErrorCode::None);
}

TEST_F(TransactionsTest, AMarkerOfAnOldProducerEpochIsRefused) {
  create();
  append(batch_of(ann, 0, 1, 3));
  EXPECT_EQ(error_of(mark({ann, 2, 1, false})), ErrorCode::InvalidProducerEpoch);
  EXPECT_EQ(error_of(mark({ann, 3, 1, false})), ErrorCode::None);
}

// transaction.version 2: a late marker of the last transaction has the epoch of the next one.
TEST_F(TransactionsTest, AMarkerThatComesTwiceDoesNotEndTheNextTransaction) {
  create();
  append(batch_of(ann, 0));
  EXPECT_EQ(error_of(mark({ann, 0, 1, true}, 2)), ErrorCode::InvalidProducerEpoch);
  EXPECT_EQ(error_of(mark({ann, 1, 1, true}, 2)), ErrorCode::None);
  EXPECT_EQ(error_of(mark({ann, 1, 1, true}, 2)), ErrorCode::None);  // nothing is open: harmless
  append(batch_of(ann, 0, 1, 1));
  EXPECT_EQ(error_of(mark({ann, 1, 1, true}, 2)), ErrorCode::InvalidProducerEpoch);
  EXPECT_EQ(stable(), 3);
}

TEST_F(TransactionsTest, ATransactionHasOnlyTransactionalRecords) {
  create();
  append(batch_of(ann, 0));
  EXPECT_EQ(append_error(idempotent_batch(ann, 0, 1)), ErrorCode::InvalidTxnState);
  append(batch_of(ann, 1));
  commit(ann);
  append(idempotent_batch(ann, 0, 2));
}

TEST_F(TransactionsTest, ACoordinatorWritesInItsClientsNameWithoutSequences) {
  create();
  const AppendTerms terms{.by_coordinator = true};
  for (int i = 0; i < 3; ++i) {
    Bytes offsets = batch_of(ann, -1, 2, 5);
    EXPECT_EQ(value_of(log_->append_as_leader(offsets, 0, now, terms)).first_offset, i * 2);
  }
  Bytes late = batch_of(ann, -1, 1, 4);
  EXPECT_EQ(log_->append_as_leader(late, 0, now, terms).error().code,
            ErrorCode::InvalidProducerEpoch);
  EXPECT_EQ(stable(), 0);
}

// ---- Verification ----

class VerificationTest : public TransactionsTest {
 protected:
  void SetUp() override { create(); }

  uint64_t begin(int32_t sequence = 0, int16_t epoch = 0, bool new_epochs = false) {
    return value_of(log_->begin_verification(
        ann,
        {.begun_ms = now, .lowest_sequence = sequence, .epoch = epoch, .new_epochs = new_epochs}));
  }
  ErrorCode write_verified(uint64_t id, int32_t sequence = 0, int16_t epoch = 0) {
    Bytes batch = batch_of(ann, sequence, 1, epoch);
    return error_of(
        log_->append_as_leader(batch, 0, now, {.verified_only = true, .verification = id}));
  }
};

TEST_F(VerificationTest, TheFirstBatchNeedsTheCoordinatorsConsentAndTheOthersDoNot) {
  EXPECT_EQ(write_verified(0), ErrorCode::InvalidTxnState);
  const uint64_t id = begin();
  EXPECT_NE(id, 0u);
  EXPECT_EQ(begin(), id);
  EXPECT_EQ(write_verified(id), ErrorCode::None);
  EXPECT_EQ(begin(1), 0u);
  EXPECT_EQ(write_verified(0, 1), ErrorCode::None);
}

TEST_F(VerificationTest, AMarkerMeanwhileMakesTheConsentWorthless) {
  const uint64_t id = begin();
  abort(ann);
  EXPECT_EQ(write_verified(id), ErrorCode::InvalidTxnState);
  EXPECT_EQ(stable(), 1);
}

TEST_F(VerificationTest, OffsetsThatACoordinatorWritesNeedTheConsent) {
  const AppendTerms terms{.by_coordinator = true, .verified_only = true, .verification = begin()};
  Bytes offsets = batch_of(ann, 0);
  EXPECT_EQ(error_of(log_->append_as_leader(offsets, 0, now, terms)), ErrorCode::None);
  abort(ann);
  Bytes late = batch_of(ann, 0);
  EXPECT_EQ(error_of(log_->append_as_leader(late, 0, now, terms)), ErrorCode::InvalidTxnState);
}

TEST_F(VerificationTest, TheLastTransactionsMarkerLeavesTheNextOnesQuestionOpen) {
  const uint64_t id = begin(0, 1, true);
  value_of(mark({ann, 1, 1, true}, 2));
  EXPECT_EQ(write_verified(id, 0, 1), ErrorCode::None);
}

TEST_F(VerificationTest, AnEarlierMarkerThatComesTwiceLeavesTheQuestionOpen) {
  value_of(mark({ann, 1, 1, false}, 2));
  const uint64_t id = begin(0, 2, true);
  value_of(mark({ann, 1, 1, false}, 2));
  EXPECT_EQ(write_verified(id, 0, 2), ErrorCode::None);
}

TEST_F(VerificationTest, ALateBatchOfAFencedProducerLeavesItsSuccessorsQuestionOpen) {
  const uint64_t fenced = begin(0, 1, true);
  const uint64_t successor = begin(0, 4, true);
  EXPECT_EQ(write_verified(fenced, 0, 1), ErrorCode::None);
  EXPECT_EQ(write_verified(successor, 0, 4), ErrorCode::None);
}

TEST_F(VerificationTest, TheBatchWithTheLowestSequenceComesFirst) {
  write(bob);  // An empty log would accept only sequence 0.
  const uint64_t id = begin(5);
  EXPECT_EQ(begin(3), id);
  EXPECT_EQ(write_verified(id, 5), ErrorCode::OutOfOrderSequenceNumber);
  EXPECT_EQ(write_verified(id, 3), ErrorCode::None);
}

TEST_F(VerificationTest, AnOldEpochIsNotAskedAbout) {
  append(batch_of(ann, 0, 1, 3));
  const auto asked = log_->begin_verification(ann, {.epoch = 2});
  ASSERT_FALSE(asked);
  EXPECT_EQ(asked.error().code, ErrorCode::InvalidProducerEpoch);
}

}  // namespace
}  // namespace kafka
