// The copy of a replica in another log directory: whatever happens to the original, the copy is its
// beginning, and in the end the same.
#include "broker/core/replica/future_replica.h"

#include "broker/core/log/log_directory.h"
#include "tests/unit/core/log/log_fixture.h"

namespace kafka {
namespace {

constexpr Uuid unique{0x0123456789abcdef, 0xfedcba9876543210};

class FutureReplicaTest : public LogTest {
 protected:
  FutureReplicaTest() {
    files_.put("/other/.keep", {});
    config_->segment_bytes = 500;
    create();
  }

  void begin() {
    LogOptions options;
    options.directory = "/other/" + *future_directory_name("orders-0", unique);
    options.config = config_;
    options.create = true;
    options.log_start_offset = log_->log_start_offset();
    options.now_ms = now;
    future_ = std::make_unique<FutureReplica>(value_of(Log::open(files_, options)));
  }

  // False when there is nothing more to copy.
  bool copy_portion(int32_t bytes_max = 300) {
    value_of(future_->follow(*log_, now));
    if (future_->lag(*log_) == 0) {
      return false;
    }
    const auto portion = value_of(future_->next(*log_, bytes_max));
    EXPECT_TRUE(future_->fits(portion, *log_));
    Bytes bytes(static_cast<size_t>(portion.records.length));
    value_of(files_.read_slice(portion.records, bytes));
    value_of(future_->append(bytes, now));
    return true;
  }
  void copy_all() {
    for (int portions = 0; copy_portion(); ++portions) {
      ASSERT_LT(portions, 1000);
    }
  }

  static Bytes all_of(Log& log) {
    Bytes all;
    int64_t offset = log.log_start_offset();
    while (offset < log.log_end_offset()) {
      const Bytes some = value_of(log.read_bytes(offset, 1 << 20, log.log_end_offset()));
      all.insert(all.end(), some.begin(), some.end());
      (void)value_of(
          for_each_batch(some, [&](const BatchView& batch) { offset = batch.next_offset(); }));
    }
    return all;
  }
  void expect_same() {
    copy_all();
    EXPECT_EQ(future_->log().log_start_offset(), log_->log_start_offset());
    EXPECT_EQ(future_->log().log_end_offset(), log_->log_end_offset());
    EXPECT_EQ(all_of(future_->log()), all_of(*log_));
  }
  void append_batches(int count, int32_t epoch = 0) {
    for (int i = 0; i < count; ++i) {
      append(make_batch({.records = 3}), epoch);
    }
  }

  std::unique_ptr<FutureReplica> future_;
};

TEST_F(FutureReplicaTest, ItGetsWhatIsWrittenMeanwhile) {
  append_batches(20);
  begin();
  for (int i = 0; i < 10; ++i) {
    ASSERT_TRUE(copy_portion());
    append_batches(1, 1);
  }
  EXPECT_GT(future_->lag(*log_), 0);
  expect_same();
  EXPECT_FALSE(copy_portion());
}

TEST_F(FutureReplicaTest, ACutOfTheOriginalIsFollowed) {
  append_batches(5, 1);
  append_batches(5, 2);
  begin();
  copy_all();
  EXPECT_TRUE(value_of(log_->truncate_to(15)));  // another leader never had epoch 2
  append_batches(7, 3);
  expect_same();
  EXPECT_EQ(value_of(future_->log().end_of_epoch(1)), (OffsetAndEpoch{15, 1}));
}

TEST_F(FutureReplicaTest, APortionThatWasReadBeforeACutIsNotTaken) {
  append_batches(5, 1);
  begin();
  value_of(future_->follow(*log_, now));
  const auto portion = value_of(future_->next(*log_, 300));
  EXPECT_TRUE(value_of(log_->truncate_to(0)));
  EXPECT_FALSE(future_->fits(portion, *log_));
}

TEST_F(FutureReplicaTest, RecordsThatWereDeletedGoFromTheCopyToo) {
  append_batches(20);
  begin();
  copy_all();
  const size_t segments = future_->log().segment_count();
  value_of(log_->delete_records_before(40, 60));  // inside of a batch
  expect_same();
  EXPECT_LT(future_->log().segment_count(), segments);
}

TEST_F(FutureReplicaTest, WhatIsDeletedBeforeItIsCopiedIsLeftOut) {
  append_batches(20);
  begin();
  ASSERT_TRUE(copy_portion());
  value_of(log_->delete_records_before(40, 60));
  ASSERT_LT(future_->log().log_end_offset(), 40);
  expect_same();
}

TEST_F(FutureReplicaTest, ALogThatBeginsAnewIsCopiedAnew) {
  append_batches(10);
  begin();
  copy_all();
  value_of(log_->truncate_fully_and_start_at(1000));
  append_batches(3, 4);
  expect_same();
  value_of(log_->truncate_fully_and_start_at(500));
  append_batches(3, 5);
  expect_same();
}

TEST_F(FutureReplicaTest, ACopyFromBeforeACrashIsCutWhereTheHistoriesPart) {
  append_batches(5, 1);
  append_batches(5, 2);
  begin();
  copy_all();
  // While nobody looked the original followed another leader.
  std::unique_ptr<Log> earlier = future_->take_log();
  EXPECT_TRUE(value_of(log_->truncate_to(15)));
  append_batches(9, 3);
  future_ = std::make_unique<FutureReplica>(std::move(earlier));
  value_of(future_->follow(*log_, now));
  EXPECT_EQ(future_->log().log_end_offset(), 15);
  expect_same();
}

TEST_F(FutureReplicaTest, ABatchLargerThanASegmentMayBeByNowIsCopied) {
  config_->segment_bytes = 1 << 20;
  append(make_batch({.records = 1, .value_bytes = 5000}));
  auto smaller = std::make_shared<LogConfig>(*config_);
  smaller->segment_bytes = 500;
  log_->set_config(smaller);
  append_batches(3);
  begin();
  expect_same();
}

TEST_F(FutureReplicaTest, DamageIsNotCopied) {
  append_batches(2);
  files_.flip_bit(file(0, ".log"), 70);
  begin();
  value_of(future_->follow(*log_, now));
  const auto portion = value_of(future_->next(*log_, 300));
  Bytes bytes(static_cast<size_t>(portion.records.length));
  value_of(files_.read_slice(portion.records, bytes));
  const Result<> appended = future_->append(bytes, now);
  ASSERT_FALSE(appended);
  EXPECT_EQ(appended.error().code, ErrorCode::CorruptMessage);
}

// What the records do not tell any more: a producer whose batches are deleted, and an epoch in
// which nothing was written.
TEST_F(FutureReplicaTest, ProducersAndEpochsComeAlong) {
  config_->retention_ms = -1;
  append(idempotent_batch(7, 0, 0, 3), 0);
  append_batches(5, 0);
  value_of(log_->roll(now));
  append_batches(2, 1);
  value_of(log_->delete_records_before(18, 24));
  value_of(log_->apply_retention(now, 24));
  log_->begin_leader_epoch(5);
  begin();
  copy_all();
  value_of(future_->log().take_over(*log_));
  value_of(future_->log().rename_directory("orders-0"));
  EXPECT_EQ(value_of(future_->log().end_of_epoch(4)), (OffsetAndEpoch{24, 1}));
  EXPECT_EQ(value_of(future_->log().producers()).size(), 1u);

  LogOptions options;
  options.directory = "/other/orders-0";
  options.config = config_;
  options.log_start_offset = 18;
  options.recovery_point = 24;
  options.clean_shutdown = true;  // after a crash, only the batches of the only segment count
  options.now_ms = now;
  const auto reopened = value_of(Log::open(files_, options));
  EXPECT_EQ(value_of(reopened->producers()).size(), 1u);
  EXPECT_EQ(reopened->log_end_offset(), 24);
}

}  // namespace
}  // namespace kafka
