// Background work on a log, while an operator moves it, replaces it or changes a setting.
#include "tests/unit/node/log_cleaner_fixture.h"

namespace kafka {
namespace {

class LogActivities : public LogCleanerTest {
 protected:
  // A log of 100 records with one key.
  void SetUp() override {
    config_.log_cleaner_backoff_ms = 10;
    broker_ = start_cleaning();
    broker_->fill(0, 100);
    bytes_ = log().size_bytes();
  }
  void begin_cleaning() {
    broker_->cleaner().start();
    broker_->run_event();
    ASSERT_NE(log().cleaning(), nullptr);
  }
  void begin_move() {
    Storage& storage = broker_->storage();
    ASSERT_TRUE(storage.begin_move(partition(), *storage.find_directory("/b"), broker_->now_ms()));
  }
  void copy_everything() {
    FutureReplica& copy = *partition().future();
    ASSERT_TRUE(copy.follow(log(), broker_->now_ms()));
    while (copy.lag(log()) > 0) {
      const auto records = log().read_bytes(copy.log().log_end_offset(), 1 << 20, INT64_MAX);
      ASSERT_TRUE(records && copy.append(*records, broker_->now_ms()));
    }
  }
  void restart() {
    broker_->cleaner().stop();
    broker_->close();
    broker_.reset();
    broker_ = start_cleaning();
  }
  Partition& partition() { return broker_->partition(0); }
  Log& log() { return broker_->log(0); }

  std::unique_ptr<CleaningBroker> broker_;
  int64_t bytes_ = 0;
};

TEST_F(LogActivities, AMoveEndsACleaningAndNoneBeginsUntilItIsCanceled) {
  begin_cleaning();
  begin_move();
  broker_->run_for(100);
  EXPECT_EQ(log().size_bytes(), bytes_);
  broker_->storage().cancel_move(partition(), broker_->now_ms());
  broker_->run_until_cleaned(0, 100);
}

TEST_F(LogActivities, AResumedMoveKeepsItsCopyAndTheCleanerWaitsUntilItHasEnded) {
  begin_move();
  copy_everything();
  restart();
  ASSERT_NE(partition().future(), nullptr);
  EXPECT_EQ(partition().future()->lag(log()), 0);
  broker_->cleaner().start();
  broker_->run_for(100);
  EXPECT_EQ(log().size_bytes(), bytes_);
  ASSERT_TRUE(broker_->storage().finish_move(partition(), broker_->now_ms()));
  broker_->fill(0, 1);
  broker_->run_until_cleaned(0, 101);
}

// The cleaner removes neither the first nor the last batch of the copy's segment.
TEST_F(LogActivities, ACopyThatWasOfflineDuringACleaningBeginsAgain) {
  broker_->replace(0);
  broker_->put(0, "first", "stays");
  broker_->fill(0, 100);
  begin_move();
  copy_everything();
  ASSERT_TRUE(partition().end_move()->log().close());  // as if its directory had failed
  broker_->cleaner().start();
  broker_->run_until_cleaned(0, 101);
  restart();
  ASSERT_NE(partition().future(), nullptr);
  EXPECT_EQ(partition().future()->log().size_bytes(), 0);
}

TEST_F(LogActivities, WhatReplacedTruncatedRecordsDuringAMoveIsDirtyAfterIt) {
  broker_->cleaner().start();
  broker_->run_until_cleaned(0, 100);
  begin_move();
  ASSERT_TRUE(partition().truncate_to(50));
  const int64_t cleaned_to = log().cleaned_to();
  ASSERT_LT(cleaned_to, 100);
  broker_->fill(0, 100);
  copy_everything();
  ASSERT_TRUE(broker_->storage().finish_move(partition(), broker_->now_ms()));
  EXPECT_EQ(log().cleaned_to(), cleaned_to);
}

TEST_F(LogActivities, ACleaningEndsWhenASettingSparesItsRecords) {
  const LogConfig compacted = log().config();
  LogConfig deleted = compacted;
  deleted.compact = false;
  LogConfig lagging = compacted;
  lagging.min_compaction_lag_ms = 3'600'000;
  begin_cleaning();
  for (const LogConfig& sparing : {deleted, lagging}) {
    log().set_config(std::make_shared<LogConfig>(sparing));
    broker_->run_for(100);
    EXPECT_EQ(log().size_bytes(), bytes_);
    log().set_config(std::make_shared<LogConfig>(compacted));
    for (int event = 0; event < 100 && log().cleaning() == nullptr; ++event) {
      broker_->run_event();
    }
  }
  log().set_config(std::make_shared<LogConfig>(compacted));
  EXPECT_NE(log().cleaning(), nullptr) << "the same settings end nothing";
}

TEST_F(LogActivities, TheSuccessorOfADamagedLogIsCompacted) {
  auto segment = files_.open(log().directory() + "/00000000000000000000.log", OpenMode::Existing);
  ASSERT_TRUE(segment && (*segment)->write_at(bytes_ - 2, bytes_of("x")));
  broker_->cleaner().start();
  broker_->run_for(100);
  ASSERT_FALSE(log().may_be_cleaned());
  broker_->replace(0);
  broker_->fill(0, 100);
  broker_->run_until_cleaned(0, 100);
}

TEST_F(LogActivities, AFlushDoesNotCountForTheSuccessorOfItsLog) {
  broker_->storage().flush_changed(broker_->now_ms());
  broker_->replace(0);
  broker_->fill(0, 100);
  broker_->run_event();
  EXPECT_EQ(log().recovery_point(), 0);
  broker_->storage().flush_changed(broker_->now_ms());
  broker_->run_event();
  EXPECT_EQ(log().recovery_point(), 100);
}

TEST_F(LogActivities, ARaisedThrottleEndsThePauseOfTheCleaner) {
  config_.log_cleaner_io_max_bytes_per_second = 1;
  begin_cleaning();
  broker_->run_for(100);
  ASSERT_EQ(log().cleaned_to(), 0);
  config_.log_cleaner_io_max_bytes_per_second = 1e9;
  broker_->cleaner().reconfigure();
  EXPECT_LT(broker_->run_until_cleaned(0, 100), 100);
}

TEST_F(LogActivities, ALoweredBackoffWakesTheCleaner) {
  config_.log_cleaner_backoff_ms = 3'600'000;
  broker_->cleaner().start();
  broker_->run_until_cleaned(0, 100);
  broker_->run_for(100);
  broker_->fill(0, 100);
  config_.log_cleaner_backoff_ms = 10;
  broker_->cleaner().reconfigure();
  EXPECT_LT(broker_->run_until_cleaned(0, 200), 100);
}

}  // namespace
}  // namespace kafka
