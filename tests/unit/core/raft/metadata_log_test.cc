#include "broker/core/raft/metadata_log.h"

#include <gtest/gtest.h>

#include "tests/sim/sim_files.h"

namespace kafka {
namespace {

Bytes metadata_batch_at(int64_t offset) {
  BatchBuilder builder({.base_offset = offset, .partition_leader_epoch = 1});
  return builder.add(0, std::nullopt, bytes_of("record")).build();
}

TEST(LogHistory, OnlyTheFirstFetchedBatchMaySkipOffsets) {
  LogHistory history;
  ASSERT_TRUE(history.append(metadata_batch_at(1), 1));
  EXPECT_EQ(history.end_offset(), 2);
  EXPECT_EQ(history.first_gap(), 0);
  EXPECT_FALSE(history.append(metadata_batch_at(3), 1));
  EXPECT_FALSE(history.load(metadata_batch_at(1)));
  EXPECT_TRUE(history.load(metadata_batch_at(3)));
}

// Three segments of one record each, and a snapshot after the first and after the last.
class TwoSnapshots : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(files_.make_directory("/data"));
    open();
    for (int64_t offset = 0; offset < 3; ++offset) {
      ASSERT_TRUE(log_->append_fetched(metadata_batch_at(offset), 0));
    }
    ASSERT_TRUE(log_->write_snapshot({1, 1}, Bytes(1000)));
    ASSERT_TRUE(log_->write_snapshot({3, 1}, Bytes(1000)));
  }
  void open() { log_ = MetadataLog::open(files_, "/data/log", {.segment_bytes = 100}, 0).value(); }

  SimFiles files_;
  std::unique_ptr<MetadataLog> log_;
};

TEST_F(TwoSnapshots, ANegativeLimitOfRetentionIsNone) {
  ASSERT_TRUE(log_->apply_retention(-1, -1, {.wall = INT64_MAX / 2}));
  EXPECT_EQ(log_->snapshots().size(), 2U);
}

TEST_F(TwoSnapshots, SnapshotsCountTowardsTheSize) {
  ASSERT_TRUE(log_->apply_retention(2000, -1, {}));
  EXPECT_EQ(log_->snapshots().size(), 1U);
}

TEST_F(TwoSnapshots, ARemovalOfOldSegmentsThatIsInterruptedLosesNoLaterOne) {
  ASSERT_TRUE(log_->append_fetched(metadata_batch_at(3), 0));
  files_.fail_next(FileOperation::Rename, "00000000000000000001.log");
  ASSERT_FALSE(log_->apply_retention(0, -1, {}));
  open();
  EXPECT_EQ(log_->end_offset(), 4);
}

TEST_F(TwoSnapshots, OneWhoseNameCannotBeSyncedLeavesNoFile) {
  ASSERT_TRUE(log_->append_fetched(metadata_batch_at(3), 0));
  const size_t files = files_.list("/data/log").value().size();
  files_.fail_next(FileOperation::Sync, "/data/log", 1);  // the first one is that of its content
  ASSERT_FALSE(log_->write_snapshot({4, 1}, Bytes(1000)));
  EXPECT_EQ(files_.list("/data/log").value().size(), files);
}

// A crash inside install_snapshot() leaves the fetched snapshot beside the old log.
TEST_F(TwoSnapshots, ALongerLogThatDivergedFromTheNewestOneIsDropped) {
  ASSERT_TRUE(log_->append_fetched(metadata_batch_at(3), 0));
  ASSERT_TRUE(log_->append_fetched(metadata_batch_at(4), 0));
  ASSERT_TRUE(log_->close());
  open();
  EXPECT_EQ(log_->end_offset(), 5);
  ASSERT_TRUE(log_->write_snapshot({4, 2}, Bytes(1000)));
  ASSERT_TRUE(log_->close());
  log_.reset();
  open();
  EXPECT_EQ(log_->end_offset(), 4);
  EXPECT_EQ(log_->snapshots(), (std::vector<SnapshotId>{{4, 2}}));
}

TEST_F(TwoSnapshots, ASnapshotBeforeTheFirstSegmentIsRemovedAtTheStart) {
  ASSERT_TRUE(log_->close());
  log_.reset();
  for (const char* name : {"00000000000000000000.log", "00000000000000000001.log"}) {
    ASSERT_TRUE(files_.remove(std::string("/data/log/") + name));
  }
  open();
  EXPECT_EQ(log_->snapshots().size(), 1U);
  EXPECT_EQ(log_->start().offset, 3);
}

}  // namespace
}  // namespace kafka
