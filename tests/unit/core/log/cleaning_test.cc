// Compaction: what stays of a log, and what a cleaning does when the log changes meanwhile.
#include <algorithm>

#include "broker/core/log/deletion_queue.h"
#include "broker/core/log/segment_sizes.h"
#include "tests/unit/core/log/cleaning_fixture.h"

namespace kafka {
namespace {

using Texts = std::vector<std::string>;

class CleaningTest : public CleaningFixture {};

TEST_F(CleaningTest, TheLastRecordOfEachKeyStaysAtItsOffset) {
  create();
  put({{"apple", "1"}, {"pear", "2"}, {"apple", "3"}});
  put("plum", "4");
  put("apple", "5");
  roll();
  put("plum", "6");  // the active segment is not compacted
  put("plum", "7");
  clean();
  EXPECT_EQ(records(), (Texts{"1 pear=2", "3 plum=4", "4 apple=5", "5 plum=6", "6 plum=7"}));
  EXPECT_EQ(log_->cleaned_to(), 5);
  EXPECT_EQ(log_->log_start_offset(), 0);
  close_and_reopen();
  EXPECT_EQ(records().size(), 5u);
}

TEST_F(CleaningTest, ATombstoneStaysUntilDeleteRetentionHasPassedSinceItsFirstCleaning) {
  config_->delete_retention_ms = 1'000;
  create();
  put("pear", "1");
  remove("pear");
  put("apple", "1");
  roll();
  clean(now + 500'000);
  EXPECT_EQ(records(), (Texts{"1 pear", "2 apple=1"}));
  const auto clean_again = [&](int64_t wall_ms) {
    put("other", "1");
    roll();
    clean(wall_ms);
  };
  clean_again(now + 500'999);
  EXPECT_EQ(records(), (Texts{"1 pear", "2 apple=1", "3 other=1"}));
  clean_again(now + 501'000);
  EXPECT_EQ(records(), (Texts{"2 apple=1", "4 other=1"}));
}

TEST_F(CleaningTest, LargeSupersededBatchesAreSkippedAndTheirNeighborsStay) {
  const std::string large(5'000, 'x');
  settings_.portion_bytes = 12'000;
  settings_.piece_bytes = 30'000;
  create();
  put("apple", large);
  put("pear", large);
  put("apple", large);
  put({{"apple", large}, {"plum", "1"}});
  put("pear", "2");
  roll();
  put("apple", large);
  put("apple", large);
  put("apple", "3");
  roll();
  clean();
  EXPECT_EQ(records(), (Texts{"4 plum=1", "5 pear=2", "8 apple=3"}));
  close_and_reopen();
  EXPECT_EQ(records().size(), 3u);
}

TEST_F(CleaningTest, TheOtherThreadWritesTheSurvivorsAPortionAtATime) {
  settings_.portion_bytes = 300;
  settings_.piece_bytes = 1 << 20;
  create();
  for (int i = 0; i < 200; ++i) {
    put(i < 100 ? "same" : std::to_string(i), "value");
  }
  roll();
  begin_cleaning();
  const auto scan = value_of(log_->cleaning()->next(now));
  scan->run(files_);
  value_of(log_->cleaning()->take(*scan));
  const auto copy = value_of(log_->cleaning()->next(now));
  const int64_t writes_before = files_.count(FileOperation::Write);
  copy->run(files_);
  EXPECT_EQ(copy->written.size(), 101U);
  EXPECT_EQ(std::ssize(files_.contents(file(0, ".log.cleaned"))), copy->written_bytes());
  EXPECT_GE(files_.count(FileOperation::Write) - writes_before, copy->written_bytes() / 600);
  value_of(log_->cleaning()->take(*copy));
  while (step()) {
  }
  EXPECT_EQ(records().size(), 101U);
}

TEST_F(CleaningTest, APieceEndsWhenTheCoreThreadHasEnoughToIndex) {
  constexpr size_t batches = CleaningWork::written_batches_max + 100;
  settings_ = {};
  settings_.portion_bytes = 1'000;
  config_->segment_bytes = 1 << 30;
  create();
  for (size_t i = 0; i < batches; ++i) {
    put(std::to_string(i), "value");
  }
  roll();
  begin_cleaning();
  size_t most = 0;
  while (const auto work = value_of(log_->cleaning()->next(now))) {
    work->run(files_);
    value_of(log_->cleaning()->take(*work));
    most = std::max(most, work->written.size());
  }
  Cleaning::finish(*log_);
  EXPECT_LT(most, batches);
  close_and_reopen();
  EXPECT_EQ(records().size(), batches);
}

TEST_F(CleaningTest, AFullDiskEndsTheCleaningAndLeavesNoCopy) {
  create();
  for (int i = 0; i < 30; ++i) {
    put("key" + std::to_string(i % 20), "value");
  }
  roll();
  files_.space_left(500);
  EXPECT_THROW(clean(), std::runtime_error);
  log_->stop_cleaning();
  EXPECT_FALSE(files_.exists(file(0, ".log.cleaned")));
  EXPECT_EQ(records().size(), 30U);
  files_.space_unlimited();
  clean();
  EXPECT_EQ(records().size(), 20U);
}

TEST_F(CleaningTest, SmallSegmentsBecomeOne) {
  create();
  for (int i = 0; i < 9; ++i) {
    put("key" + std::to_string(i % 3), std::to_string(i));
    roll();
  }
  clean();
  EXPECT_EQ(log_->segment_count(), 2u);
  EXPECT_EQ(records(), (Texts{"6 key0=6", "7 key1=7", "8 key2=8"}));
}

TEST_F(CleaningTest, AFullKeyMapCompactsUpToWhereItReached) {
  settings_.key_map_bytes_max = 16 * static_cast<int64_t>(KeyMap::slot_bytes);
  settings_.key_map_load_factor = 0.5;  // eight keys
  create();
  for (int i = 0; i < 40; ++i) {
    put("key" + std::to_string(i % 20), std::to_string(i));
  }
  roll();
  clean();
  EXPECT_EQ(log_->cleaned_to(), 8);
  EXPECT_EQ(records().size(), 40u);
  for (int i = 0; i < 4; ++i) {
    clean();
  }
  EXPECT_EQ(log_->cleaned_to(), 40);
  EXPECT_EQ(records().size(), 20u);
}

TEST_F(CleaningTest, ABatchWithMoreKeysThanTheMapHoldsIsCompactedInSeveralRounds) {
  settings_.key_map_bytes_max = 0;
  create();
  std::vector<KeyedText> many;
  for (int i = 0; i < 100; ++i) {
    many.push_back({"key" + std::to_string(i % 50), std::to_string(i)});
  }
  put(many);
  roll();
  clean();
  EXPECT_GT(log_->cleaned_to(), 0);
  EXPECT_EQ(records().size(), 100U);
  for (int round = 0; round < 100 && log_->cleaned_to() < 100; ++round) {
    clean();
  }
  Texts last;
  for (int i = 50; i < 100; ++i) {
    last.push_back(fmt::format("{0} key{1}={0}", i, i % 50));
  }
  EXPECT_EQ(records(), last);
}

TEST_F(CleaningTest, TheLastBatchOfAProducerKeepsItsHeader) {
  create();
  append(idempotent_batch(7, 0, 0, 3));
  append(idempotent_batch(7, 0, 3, 2));
  append(idempotent_batch(8, 0, 0));
  roll();
  put("apple", "1");
  clean();
  EXPECT_EQ(records(), Texts{"6 apple=1"});
  for (const std::string& path : files_.paths_under(directory)) {
    if (path.ends_with(".snapshot")) {
      value_of(files_.remove(path));
    }
  }
  kill_and_reopen();
  const auto producers = value_of(log_->producers());
  ASSERT_EQ(producers.size(), 2u);
  EXPECT_EQ(producers[0].last_sequence, 4);
  EXPECT_EQ(producers[1].last_sequence, 0);
}

// ---- Which log is compacted, and when ----

TEST_F(CleaningTest, ALogIsDueWhenEnoughOfItIsDirty) {
  create();
  const auto part = [&](int64_t wall_ms = now) {
    return value_of(Cleaning::find_dirty_part(*log_, log_->log_end_offset(), wall_ms));
  };
  put("apple", "1");
  EXPECT_FALSE(part().is_due(0));  // only the active segment
  roll();
  EXPECT_TRUE(part().is_due(0.5));
  clean();
  EXPECT_FALSE(part().is_due(0));
  put("apple", "1");
  roll();
  EXPECT_DOUBLE_EQ(part().ratio(), 0.5);
  EXPECT_FALSE(part().is_due(0.5));
  EXPECT_TRUE(part().is_due(0.4));
  config_->min_compaction_lag_ms = 1'000;
  EXPECT_FALSE(part(now + 999).is_due(0));
  EXPECT_TRUE(part(now + 1'000).is_due(0));
  config_->min_compaction_lag_ms = 0;
  config_->max_compaction_lag_ms = 2'000;
  EXPECT_FALSE(part(now + 2'000).is_due(1));
  EXPECT_TRUE(part(now + 2'001).is_due(1));
}

TEST_F(CleaningTest, NothingAboveTheStableOffsetIsCompacted) {
  create();
  for (int i = 0; i < 6; ++i) {
    put("apple", std::to_string(i));
    if (i % 2 == 1) {
      roll();
    }
  }
  const auto part = value_of(Cleaning::find_dirty_part(*log_, 3, now));
  EXPECT_EQ(part.end, 2);
}

// ---- The log changes meanwhile ----

TEST_F(CleaningTest, ASegmentThatIsRemovedEndsTheCleaning) {
  DeletionQueue deletions;
  options_.deletions = &deletions;
  create();
  for (int i = 0; i < 40; ++i) {
    put("key" + std::to_string(i % 4), std::to_string(i));
    if (i % 10 == 9) {
      roll();
    }
  }
  for (int steps = 0; steps < 9; ++steps) {  // four scans, four copies and the fsync
    SCOPED_TRACE(steps);
    begin_cleaning();
    std::shared_ptr<CleaningWork> under_way;
    for (int i = 0; i <= steps && log_->cleaning() != nullptr; ++i) {
      under_way = value_of(log_->cleaning()->next(now));
      ASSERT_NE(under_way, nullptr);
      if (i < steps) {
        under_way->run(files_);
        value_of(log_->cleaning()->take(*under_way));
      }
    }
    value_of(log_->delete_records_before(log_->log_start_offset() + 1, log_->log_end_offset()));
    value_of(log_->truncate_fully_and_start_at(log_->log_end_offset()));
    EXPECT_EQ(log_->cleaning(), nullptr);
    value_of(deletions.run(files_, now + 100'000));
    under_way->run(files_);  // the files that it reads and writes are open
    EXPECT_TRUE(under_way->outcome.has_value()) << under_way->outcome.error().message;
    for (const std::string& path : files_.paths_under(directory)) {
      EXPECT_FALSE(path.ends_with(".cleaned") || path.ends_with(".swap")) << path;
    }
    for (int i = 0; i < 40; ++i) {
      put("key" + std::to_string(i % 4), std::to_string(i));
      if (i % 10 == 9) {
        roll();
      }
    }
    begin_cleaning();
    EXPECT_FALSE(log_->cleaning()->has_given(*under_way));
    log_->stop_cleaning();
  }
}

TEST_F(CleaningTest, ClientsWriteMeanwhile) {
  create();
  for (int i = 0; i < 20; ++i) {
    put("key" + std::to_string(i % 5), std::to_string(i));
  }
  roll();
  begin_cleaning();
  for (int i = 20; step(); ++i) {
    put("key" + std::to_string(i % 5), std::to_string(i));
    if (i % 4 == 0) {
      roll();
    }
  }
  EXPECT_EQ(log_->cleaned_to(), 20);
  EXPECT_EQ(records().front(), "15 key0=15");
  const auto before = table();
  clean();
  EXPECT_EQ(table(), before);
}

TEST_F(CleaningTest, ASegmentThatEndsInsideOfABatchIsNotCompacted) {
  create();
  put("apple", "1");
  put("pear", "2");
  const size_t first = files_.contents(file(0, ".log")).size() / 2;
  roll();
  put("apple", "3");
  for (const size_t left : {first + 62, first + 60, first + 30, first + 16, first + 5}) {
    SCOPED_TRACE(left);
    begin_cleaning();
    files_.cut(file(0, ".log"), left);
    Result<std::shared_ptr<CleaningWork>> work;
    Result<> taken;
    do {
      work = log_->cleaning()->next(now);
      if (work && *work != nullptr) {
        (*work)->run(files_);
        taken = log_->cleaning()->take(**work);
      }
    } while (work && *work != nullptr && taken);
    EXPECT_FALSE(work.has_value() && taken.has_value());
    log_->stop_cleaning();
    EXPECT_EQ(files_.contents(file(0, ".log")).size(), left);
  }
}

}  // namespace
}  // namespace kafka
