// A replica that copies a compacted log learns the leader epochs whose batches are gone.
#include "tests/unit/core/replica/replication_fixture.h"

namespace kafka {
namespace {

class CompactedEpochsTest : public ReplicationTest {
 protected:
  CompactedEpochsTest() : ReplicationTest(3) {}

  // What compaction leaves of broker 1's log: epoch 1 from 0, 2 from 2, 4 from 5, 6 from 9 on.
  void lead_with_compacted_log() {
    Epochs epochs;
    for (const EpochStart& start : {EpochStart{1, 0}, {2, 2}, {4, 5}, {6, 9}}) {
      epochs.assign(start.epoch, start.start_offset);
    }
    for (const auto& [epoch, offset] : {EpochStart{1, 1}, {4, 7}, {6, 12}}) {
      append(1, epoch, offset, &epochs);
    }
    elect(1, 7, {1}, {1, 2});
  }

  void append(int broker, int32_t epoch, int64_t offset, const Epochs* epochs = nullptr) {
    BatchBuilder builder({.base_offset = offset, .partition_leader_epoch = epoch});
    builder.add(now_ms_, bytes_of("key"), bytes_of("value"));
    ASSERT_TRUE(at(broker).log().append_as_follower(builder.build(), now_ms_, epochs));
  }

  void catch_up(int broker, int leader) {
    for (int i = 0; i < 10 && log_of(broker) != log_of(leader); ++i) {
      fetch(broker);
    }
  }
};

TEST_F(CompactedEpochsTest, TheFollowerAnswersAsItsLeaderDoes) {
  lead_with_compacted_log();
  catch_up(2, 1);
  for (int restarts = 0; restarts < 2; ++restarts) {
    EXPECT_EQ(at(2).log().epoch_of_offset(0), 1);
    EXPECT_EQ(at(2).log().end_of_epoch(1), (OffsetAndEpoch{2, 1}));
    EXPECT_EQ(at(2).log().end_of_epoch(2), (OffsetAndEpoch{5, 2}));
    EXPECT_EQ(at(2).log().end_of_epoch(5), (OffsetAndEpoch{9, 4}));
    restart(2);
  }
}

TEST_F(CompactedEpochsTest, AsLeaderItRemovesWhatADeposedLeaderNeverCommitted) {
  lead_with_compacted_log();
  catch_up(2, 1);
  for (int64_t offset = 0; offset < 4; ++offset) {
    append(3, 1, offset);  // epoch 1 ended at offset 2
  }
  elect(2, 8, {2});
  fetch(3);
  EXPECT_EQ(at(3).log().log_end_offset(), 2);
}

TEST_F(CompactedEpochsTest, WithoutAGapTheFollowerOnlyFetches) {
  append(1, 1, 0);
  append(1, 3, 1);
  elect(1, 4, {1});
  fetch(2);
  EXPECT_EQ(at(2).log().log_end_offset(), 2);
}

}  // namespace
}  // namespace kafka
