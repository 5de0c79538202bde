// The share coordinator, with appends that wait or fail and requests that arrive late.
#include "broker/core/share/state_shard.h"

#include <gtest/gtest.h>

namespace kafka::test {
namespace {

class ShareStates : public testing::Test {
 protected:
  ShareStates() {
    coordinator_.set_partition_count(1);
    ShareStateOutput none;
    coordinator_.begin_loading(0, 0, none);
    coordinator_.finish_loading(0, 0);
    commit(ask<InitializeShareState>({.state_epoch = 2, .start_offset = no_offset}));
  }

  template <class Api>
  ShareStateOutput ask(const typename Api::Question& question) {
    return coordinator_.ask<Api>({"g", {Uuid{0, 1}, 0}}, question, {}, {});
  }
  ShareStateOutput write(int64_t start_offset) {
    return ask<WriteShareState>({.state_epoch = 2, .start_offset = start_offset});
  }
  ShareStateOutput commit(ShareStateOutput out, ErrorCode error = ErrorCode::None) {
    for (const auto& append : std::exchange(out.appends, {})) {
      coordinator_.appended(append, error, {}, out);
    }
    return out;
  }
  template <class Api>
  static auto answer_in(const ShareStateOutput& out) {
    return std::get<typename Api::Response>(out.replies.at(0).response).results[0].partitions[0];
  }
  int64_t start_offset() {
    return answer_in<SummarizeShareState>(ask<SummarizeShareState>({})).start_offset;
  }

  bool topic_exists_ = true;
  ShareCoordinator coordinator_{
      {.bytes_max = 100'000, .exists = [this](const auto&) { return topic_exists_; }}};
};

TEST_F(ShareStates, LateRequestsUndoNothing) {
  commit(write(10));
  commit(write(5));
  commit(ask<InitializeShareState>({.state_epoch = 2, .start_offset = no_offset}));
  EXPECT_EQ(start_offset(), 10);
}

TEST_F(ShareStates, ARepeatedInitializationKeepsTheProgressWhateverItsStartOffset) {
  for (const int32_t epoch : {3, 4}) {
    const InitializeShareState::Question first{.state_epoch = epoch, .start_offset = epoch - 3};
    commit(ask<InitializeShareState>(first));
    EXPECT_EQ(start_offset(), first.start_offset);
    commit(ask<ReadShareState>({}));
    commit(ask<WriteShareState>({.state_epoch = epoch, .start_offset = 50}));
    commit(ask<InitializeShareState>(first));
    EXPECT_EQ(start_offset(), 50);
    commit(coordinator_.snapshot_all(0, epoch, {}));
    commit(ask<InitializeShareState>(first));
    EXPECT_EQ(start_offset(), 50);
  }
}

TEST_F(ShareStates, ASecondResetWithTheSameEpochCountsWhileNoLeaderUsesTheState) {
  for (const int64_t offset : {20, 0}) {
    commit(ask<InitializeShareState>({.state_epoch = 3, .start_offset = offset}));
    EXPECT_EQ(start_offset(), offset);
  }
}

TEST_F(ShareStates, ALateWriteDoesNotLowerTheCountOfFinishedRecords) {
  for (const int32_t count : {7, 3}) {
    commit(ask<WriteShareState>(
        {.state_epoch = 2, .start_offset = 10, .delivery_complete_count = count}));
  }
  const auto summary = answer_in<SummarizeShareState>(ask<SummarizeShareState>({}));
  EXPECT_EQ(summary.delivery_complete_count, 7);
}

TEST_F(ShareStates, ANewLeaderGetsTheWriteBeforeItsReadAndFencesTheOneAfterIt) {
  const auto before = write(10);
  const auto read = ask<ReadShareState>({.leader_epoch = 1});
  EXPECT_TRUE(read.replies.empty());
  EXPECT_EQ(ErrorCode{answer_in<WriteShareState>(write(20)).error_code},
            ErrorCode::FencedLeaderEpoch);
  commit(before);
  EXPECT_EQ(answer_in<ReadShareState>(commit(read)).start_offset, 10);
}

TEST_F(ShareStates, TheLogIsRedundantOnlyOnceAllSnapshotsAreStored) {
  commit(coordinator_.snapshot_all(0, 7, {}), ErrorCode::NotEnoughReplicas);
  EXPECT_EQ(coordinator_.shard(0)->redundant_below(), 0);
  const auto pending = write(10);
  const auto snapshots = coordinator_.snapshot_all(0, 8, {});
  commit(pending);
  EXPECT_EQ(coordinator_.shard(0)->redundant_below(), 0);
  commit(snapshots);
  EXPECT_EQ(coordinator_.shard(0)->redundant_below(), 8);
  EXPECT_EQ(start_offset(), 10);
}

TEST_F(ShareStates, LoadedStateAboveTheLimitRefusesOnlyLargeGrowth) {
  ShareStateOutput none;
  ShareStateShard& shard = coordinator_.begin_loading(0, 1, none);
  for (int32_t partition = 0; partition < 2'000; ++partition) {
    shard.apply(ShareSnapshotRecord{{"g", Uuid{0, 1}, partition}, {{.state_epoch = 2}}}, {}, {});
  }
  coordinator_.finish_loading(0, 0);
  const auto write_ranges = [&](int64_t count) {
    WriteShareState::Question question{.state_epoch = 2};
    for (int64_t i = 0; i < count; ++i) {
      question.state_batches.push_back({2 * i, 2 * i, 2, 1});
    }
    return ErrorCode{answer_in<WriteShareState>(commit(ask<WriteShareState>(question))).error_code};
  };
  EXPECT_EQ(write_ranges(3), ErrorCode::None);
  EXPECT_EQ(write_ranges(1'000), ErrorCode::CoordinatorNotAvailable);
  commit(write(10));
  EXPECT_EQ(start_offset(), 10);
  const auto added =
      commit(coordinator_.ask<InitializeShareState>({"new", {Uuid{0, 1}, 0}}, {}, {}, {}));
  EXPECT_EQ(answer_in<InitializeShareState>(added).error_code, 0);
}

TEST_F(ShareStates, AnIdleCoordinatorWritesNothing) {
  commit(coordinator_.snapshot_all(0, 1, {}));
  EXPECT_TRUE(coordinator_.snapshot_all(0, 2, {}).appends.empty());
}

TEST_F(ShareStates, TheStateOfADeletedTopicIsRemoved) {
  commit(write(10));
  topic_exists_ = false;
  ShareStateOutput out;
  coordinator_.topics_deleted({{"t", Uuid{0, 1}}}, out);
  commit(out);
  topic_exists_ = true;
  EXPECT_EQ(start_offset(), no_offset);
}

TEST(ShareKey, AGroupIdMayContainColons) {
  const ShareKey key{"a:b", {Uuid{1, 2}, 3}};
  EXPECT_EQ(ShareKey::parse(key.text()), key);
  for (const char* wrong : {"", "g", "g:0", "g:topic:0", "::"}) {
    EXPECT_FALSE(ShareKey::parse(wrong)) << wrong;
  }
}

}  // namespace
}  // namespace kafka::test
