// What a compacted log looks like: Apache Kafka's batches, and gaps that are no lost records.
#include "broker/core/log/segment_sizes.h"
#include "protocol/reduced_batch.h"
#include "tests/unit/core/log/cleaning_fixture.h"

namespace kafka {
namespace {

using Offsets = std::vector<int64_t>;

class CleanedLogTest : public CleaningFixture {
 protected:
  // Four segments that do not fit into one, each with three records of one key. Offset 11 stays.
  void fill_with_one_key() {
    config_->segment_bytes = 300;
    create();
    for (int i = 0; i < 12; ++i) {
      put("key", std::to_string(i));
      if (i % 3 == 2) {
        roll();
      }
    }
  }
};

TEST_F(CleanedLogTest, NoEmptyBatchEndsASegment) {
  fill_with_one_key();
  clean();
  EXPECT_EQ(records(), std::vector<std::string>{"11 key=11"});
  EXPECT_EQ(empty_batches(), Offsets{});
  EXPECT_EQ(log_->segment_count(), 5U);
  EXPECT_EQ(log_->segment_sizes().front().bytes, 0);
}

TEST_F(CleanedLogTest, TheBatchAtTheHighWatermarkKeepsItsHeaderUntilTheNextCleaning) {
  create();
  append(make_batch({}));  // without a key nothing stays of it
  append(make_batch({}));
  roll();
  clean();
  EXPECT_EQ(empty_batches(), Offsets{1});
  put("apple", "1");
  roll();
  clean();
  EXPECT_EQ(empty_batches(), Offsets{});
}

TEST_F(CleanedLogTest, NoEmptyBatchEndsACleaningBelowTheHighWatermark) {
  create();
  append(make_batch({}));
  roll();
  put("apple", "1");
  clean();
  EXPECT_EQ(empty_batches(), Offsets{});
  EXPECT_EQ(records(), std::vector<std::string>{"1 apple=1"});
}

TEST_F(CleanedLogTest, ACrashBeforeTheCheckpointMakesNoGapALoss) {
  fill_with_one_key();
  put("key", "12");
  begin_cleaning();
  while (log_->segment_sizes().front().bytes > 0) {
    step();
  }
  kill_and_reopen();
  EXPECT_EQ(log_->log_end_offset(), 13);
  EXPECT_EQ(records().size(), 10U);
  EXPECT_TRUE(log_->gaps().empty());
}

TEST_F(CleanedLogTest, ASegmentThatIsLostAboveTheCleanedPartIsNoticed) {
  files_.allow_changing_open_files();
  fill_with_one_key();
  clean();
  for (int i = 0; i < 2; ++i) {
    put("key", "later");
    roll();
  }
  value_of(log_->flush());
  value_of(files_.remove(file(12, ".log")));
  kill_and_reopen();
  EXPECT_EQ(log_->gaps(), (std::vector<OffsetRange>{{12, 13}}));
}

TEST_F(CleanedLogTest, ATruncationLowersTheCleanedMark) {
  fill_with_one_key();
  clean();
  EXPECT_TRUE(files_.exists(file(12, ".kraftlab-cleaned")));
  value_of(log_->truncate_to(11));
  EXPECT_TRUE(files_.exists(file(11, ".kraftlab-cleaned")));
  EXPECT_FALSE(files_.exists(file(12, ".kraftlab-cleaned")));
}

TEST_F(CleanedLogTest, EpochsWithoutBatchesSurviveAPowerLoss) {
  create();
  put("apple", "1");
  for (const int32_t epoch : {2, 5, 6}) {
    for (int i = 0; i < 3; ++i) {
      append(make_batch({}), epoch);
    }
  }
  roll();
  value_of(log_->flush());
  clean();
  EXPECT_EQ(empty_batches(), Offsets{9});
  log_.reset();  // with the recovery point 0
  SeededRandom random(1);
  files_.power_loss(random);
  kill_and_reopen();
  EXPECT_EQ(value_of(log_->end_of_epoch(0)), (OffsetAndEpoch{1, 0}));
  EXPECT_EQ(value_of(log_->end_of_epoch(2)), (OffsetAndEpoch{4, 2}));
  EXPECT_EQ(value_of(log_->end_of_epoch(5)), (OffsetAndEpoch{7, 5}));
}

TEST_F(CleanedLogTest, TheLargestTimestampIsThatOfARecordThatStays) {
  config_->segment_bytes = 100;
  create();
  for (const int64_t timestamp : {now + 900, now + 5, now + 7}) {
    BatchBuilder builder;
    builder.add(timestamp, bytes_of("key"), bytes_of("value"));
    append(builder.build());
  }
  roll();
  clean();
  EXPECT_EQ(value_of(log_->max_timestamp()), (TimestampAndOffset{now + 7, 2, 0}));
}

TEST_F(CleanedLogTest, AnEmptiedSegmentKeepsItsAgeForRetention) {
  fill_with_one_key();
  value_of(files_.set_modified(file(0, ".log"), now - 5'000));
  value_of(files_.set_modified(file(3, ".log"), now - 500));
  clean();
  config_->retention_ms = 1'000;
  value_of(log_->apply_retention(now, 12));
  EXPECT_EQ(log_->log_start_offset(), 3);
}

TEST_F(CleanedLogTest, TheLargestDeleteRetentionKeepsTombstonesForEver) {
  config_->delete_retention_ms = INT64_MAX;
  create();
  remove("pear");
  for (int round = 1; round <= 3; ++round) {
    put("other", "1");
    roll();
    clean(now + round * 1'000'000'000LL);
    EXPECT_EQ(records().front(), "0 pear");
  }
  const Bytes all = read_all();
  EXPECT_EQ(delete_horizon_of(value_of(BatchView::at_front_of(all))), std::nullopt);
}

TEST_F(CleanedLogTest, AHorizonThatOverflowedInAnEarlierReleaseRemovesNoTombstone) {
  config_->delete_retention_ms = INT64_MAX;
  create();
  BatchBuilder builder;
  builder.add(-1, bytes_of("pear"), std::nullopt);
  const Bytes tombstone = builder.build();
  const RecordView record{.offset = 0, .timestamp = -1, .key = bytes_of("pear")};
  Bytes overflowed;
  BatchReducer().append(value_of(BatchView::at_front_of(tombstone)), {&record, 1}, INT64_MIN + now,
                        overflowed);
  value_of(log_->append_as_follower(overflowed, now));
  roll();
  clean();
  EXPECT_EQ(records(), std::vector<std::string>{"0 pear"});
}

}  // namespace
}  // namespace kafka
