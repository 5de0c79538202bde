// Logs that are not as the broker left them: files that were cut, exchanged, deleted or
// damaged. The rule: an offset that a record had is never given to another one, and what is
// left can be read.
#include <algorithm>
#include <numeric>

#include "broker/core/log/file_names.h"
#include "broker/core/log/producer_state.h"
#include "broker/core/log/segment_sizes.h"
#include "tests/unit/core/log/log_fixture.h"

namespace kafka {
namespace {

class LostRecordsTest : public LogTest {
 protected:
  // Another disk, and nothing known of the one before.
  void start_anew() {
    log_.reset();
    files_ = SimFiles();
    files_.put("/data/.keep", {});
    options_.recovery_point = options_.high_watermark = options_.log_start_offset = 0;
  }
  void append_records(int count, size_t value_bytes = 10) {
    for (int i = 0; i < count; ++i) {
      append(make_batch({.value_bytes = value_bytes, .timestamp = now + i}));
    }
  }
  void checkpoint() {
    value_of(log_->checkpoint());
    value_of(log_->flush());
  }
  void cut(int64_t base_offset, size_t size) {
    Bytes bytes = files_.contents(file(base_offset, ".log"));
    ASSERT_LE(size, bytes.size());
    bytes.resize(size);
    files_.put(file(base_offset, ".log"), bytes);
  }
  // The .log file of a partition with `records` records.
  Bytes log_of_another_partition(int records, size_t value_bytes = 10) {
    SimFiles files;
    files.put("/data/.keep", {});
    LogOptions options;
    options.directory = "/data/other-0";
    options.config = config_;
    options.create = true;
    const auto log = value_of(Log::open(files, options));
    for (int i = 0; i < records; ++i) {
      Bytes batch = make_batch({.value_bytes = value_bytes});
      value_of(log->append_as_leader(batch, 0, now));
    }
    return files.contents("/data/other-0/" + segment_file_name(0, ".log"));
  }
  // Three segments and more, of ten records each.
  void create_with_segments(int records) {
    config_->segment_bytes = 800;
    create();
    append_records(records);
    ASSERT_GT(log_->segment_count(), 3u);
  }
  std::vector<int64_t> segment_bases() {
    std::vector<int64_t> bases;
    for (const SegmentSize& segment : log_->segment_sizes()) {
      bases.push_back(segment.base_offset);
    }
    return bases;
  }
  void remove_segment(int64_t base_offset) {
    for (const std::string& path : files_.paths_under(directory)) {
      if (path.starts_with(file(base_offset, "."))) {
        files_.allow_changing_open_files();
        value_of(files_.remove(path));
      }
    }
  }
  static std::vector<int64_t> numbers(int64_t from, int64_t end) {
    std::vector<int64_t> all(static_cast<size_t>(end - from));
    std::iota(all.begin(), all.end(), from);
    return all;
  }
};

// ---- The end of the log is lost ----

TEST_F(LostRecordsTest, AFileCutBelowTheRecoveryPointKeepsItsWholeBatches) {
  create();
  append_records(4, 9'000);
  checkpoint();
  cut(0, files_.contents(file(0, ".log")).size() - 3'000);
  kill_and_reopen();
  EXPECT_EQ(offsets(), numbers(0, 3));
  EXPECT_EQ(append(make_batch({})).first_offset, 4) << "offset 3 had a record before";
  EXPECT_EQ(offsets(), (std::vector<int64_t>{0, 1, 2, 4}));
  close_and_reopen();
  EXPECT_EQ(offsets(), (std::vector<int64_t>{0, 1, 2, 4}));
}

TEST_F(LostRecordsTest, NoOffsetIsUsedTwiceWhereverTheFileIsCut) {
  create();
  append_records(12, 700);
  checkpoint();
  const Bytes whole = files_.contents(file(0, ".log"));
  const size_t batch_bytes = whole.size() / 12;
  const SimFiles untouched = files_;
  for (size_t size = 0; size < whole.size(); size += 13) {
    SCOPED_TRACE(size);
    files_ = SimFiles();
    for (const std::string& path : untouched.paths_under(directory)) {
      files_.put(path, untouched.contents(path));
    }
    cut(0, size);
    log_.reset();
    options_.recovery_point = 12;
    options_.clean_shutdown = size % 2 == 0;
    log_ = value_of(Log::open(files_, options_));
    ASSERT_EQ(log_->log_end_offset(), static_cast<int64_t>(size / batch_bytes));
    ASSERT_EQ(log_->used_offsets_end(), 12);
    ASSERT_EQ(append(make_batch({})).first_offset, 12);
    std::vector<int64_t> left = numbers(0, static_cast<int64_t>(size / batch_bytes));
    left.push_back(12);
    ASSERT_EQ(offsets(), left);
  }
}

// Nothing was synced yet; the high watermark knows of the others. A batch that is torn after a
// crash was being written: its offsets are free.
TEST_F(LostRecordsTest, OffsetsBehindTheRecoveryPointAreNotUsedTwiceEither) {
  create();
  append_records(5, 100);
  const size_t batch_bytes = files_.contents(file(0, ".log")).size() / 5;
  cut(0, 2 * batch_bytes);
  options_.high_watermark = 4;
  kill_and_reopen();
  EXPECT_EQ(append(make_batch({})).first_offset, 4);
  options_.high_watermark = 0;
  append(make_batch({.records = 7, .value_bytes = 100}));
  cut(0, files_.contents(file(0, ".log")).size() - 1);
  kill_and_reopen();
  EXPECT_EQ(log_->log_end_offset(), 5);
  EXPECT_EQ(append(make_batch({})).first_offset, 5);
}

TEST_F(LostRecordsTest, ALogWithoutItsLastSegmentsGoesOnBehindThem) {
  for (const bool clean : {false, true}) {
    start_anew();
    create_with_segments(40);
    value_of(log_->close());
    const std::vector<int64_t> bases = segment_bases();
    remove_segment(bases.back());
    remove_segment(bases[bases.size() - 2]);
    reopen(clean);
    EXPECT_EQ(offsets(), numbers(0, bases[bases.size() - 2]));
    EXPECT_EQ(append(make_batch({})).first_offset, 40);
  }
}

TEST_F(LostRecordsTest, AnEmptiedOrVanishedDirectoryGoesOnBehindWhatItHad) {
  files_.allow_changing_open_files();
  create();
  append_records(9);
  checkpoint();
  remove_segment(0);
  kill_and_reopen();
  EXPECT_EQ(append(make_batch({})).first_offset, 9);
  value_of(remove_tree(files_, directory));
  options_.recovery_point = 10;
  create();
  EXPECT_EQ(append(make_batch({})).first_offset, 10);
  EXPECT_EQ(offsets(), numbers(10, 11));
}

// An empty batch is what a cleaner leaves, too: clients and followers know it.
TEST_F(LostRecordsTest, ReadersAreTakenPastWhatIsLost) {
  create();
  append_records(3);
  options_.high_watermark = 3'000'000'000;
  kill_and_reopen();
  value_of(log_->skip_lost_offsets(2, now));
  EXPECT_EQ(log_->log_end_offset(), 3'000'000'000);
  EXPECT_EQ(log_->recovery_point(), log_->log_end_offset());
  const Bytes found = value_of(log_->read_bytes(3, 1'000, INT64_MAX));
  const auto batch = value_of(BatchView::at_front_of(found));
  EXPECT_EQ(batch.count(), 0);
  EXPECT_EQ(batch.next_offset(), 3'000'000'000);
  EXPECT_EQ(value_of(log_->last_epoch()), 2);
  options_.high_watermark = 0;
  kill_and_reopen();
  EXPECT_EQ(append(make_batch({})).first_offset, 3'000'000'000);
}

TEST_F(LostRecordsTest, AFollowerTakesItsLeadersRecordsAtLostOffsets) {
  create();
  append_records(3);
  options_.high_watermark = 6;
  kill_and_reopen();
  value_of(log_->append_as_follower(make_batch({.base_offset = 3, .leader_epoch = 1}), now));
  EXPECT_EQ(append(make_batch({})).first_offset, 4);
}

TEST_F(LostRecordsTest, TheMetadataLogGoesOnWhereItsFileEnds) {
  create();
  append_records(5);
  const size_t size = files_.contents(file(0, ".log")).size();
  cut(0, size - 3);
  options_.reuses_lost_offsets = true;
  kill_and_reopen();
  EXPECT_EQ(append(make_batch({})).first_offset, 4);
}

// ---- Another file under the marker of a clean stop ----

TEST_F(LostRecordsTest, ALongerFileOfAnotherPartitionIsReadToItsEnd) {
  create();
  append_records(1);
  value_of(log_->close());
  files_.put(file(0, ".log"), log_of_another_partition(8));
  reopen(true);
  EXPECT_EQ(offsets(), numbers(0, 8));
  EXPECT_EQ(append(make_batch({})).first_offset, 8);
  EXPECT_EQ(log_->refetch_from(), 0) << "another replica has the right records";
}

TEST_F(LostRecordsTest, AFileThatBeginsBelowItsNameDoesNotBecomeTwoSegmentsOfThatName) {
  create();
  append_records(3);
  value_of(log_->roll(now));
  append_records(5);
  value_of(log_->close());
  files_.put(file(3, ".log"), log_of_another_partition(9));
  reopen(true);
  for (const SegmentSize& segment : log_->segment_sizes()) {
    EXPECT_EQ(segment.bytes, std::ssize(files_.contents(file(segment.base_offset, ".log"))));
  }
  EXPECT_EQ(log_->segment_count(), segment_bases().size());
  EXPECT_EQ(log_->refetch_from(), 3);
  EXPECT_GE(append(make_batch({})).first_offset, 8);
}

TEST_F(LostRecordsTest, AShorterFileOfAnotherPartitionDoesNotFreeOffsets) {
  for (const size_t value_bytes : {10, 2'000}) {
    start_anew();
    create();
    append_records(8, 300);
    value_of(log_->close());
    files_.put(file(0, ".log"), log_of_another_partition(3, value_bytes));
    reopen(true);
    EXPECT_EQ(offsets(), numbers(0, 3));
    EXPECT_EQ(append(make_batch({})).first_offset, 8);
  }
}

// Of a segment with another base offset not even the first batch belongs here.
TEST_F(LostRecordsTest, ASegmentWithOffsetsOfAnotherOneIsNotServed) {
  create_with_segments(40);
  value_of(log_->close());
  const std::vector<int64_t> bases = segment_bases();
  files_.put(file(bases[2], ".log"), files_.contents(file(bases[0], ".log")));
  kill_and_reopen();
  ASSERT_EQ(log_->gaps().size(), 1u);
  EXPECT_EQ(log_->gaps()[0], (OffsetRange{bases[2], bases[3]}));
  std::vector<int64_t> left = numbers(0, bases[2]);
  std::ranges::copy(numbers(bases[3], 40), std::back_inserter(left));
  EXPECT_EQ(offsets(), left);
}

// ---- A gap in the middle, or at the beginning ----

TEST_F(LostRecordsTest, MissingSegmentsAreNamedAndReadersGoOnBehindThem) {
  for (const size_t missing : {0, 1, 2}) {
    SCOPED_TRACE(missing);
    start_anew();
    create_with_segments(40);
    value_of(log_->close());
    const std::vector<int64_t> bases = segment_bases();
    remove_segment(bases[missing]);
    log_.reset();
    options_.recovery_point = 40;
    options_.clean_shutdown = false;
    log_ = value_of(Log::open(files_, options_));
    ASSERT_EQ(log_->gaps(), (std::vector{OffsetRange{bases[missing], bases[missing + 1]}}));
    std::vector<int64_t> left = numbers(0, bases[missing]);
    std::ranges::copy(numbers(bases[missing + 1], 40), std::back_inserter(left));
    EXPECT_EQ(offsets(), left);
    EXPECT_EQ(log_->refetch_from(), bases[missing]);
    EXPECT_EQ(append(make_batch({})).first_offset, 40);
  }
}

TEST_F(LostRecordsTest, ACutSegmentInTheMiddleIsReadToItsLastWholeBatch) {
  create_with_segments(40);
  value_of(log_->close());
  const std::vector<int64_t> bases = segment_bases();
  cut(bases[1], files_.contents(file(bases[1], ".log")).size() - 5);
  kill_and_reopen();
  EXPECT_EQ(log_->gaps(), (std::vector{OffsetRange{bases[2] - 1, bases[2]}}));
  EXPECT_EQ(offsets().size(), 39u);
}

TEST_F(LostRecordsTest, RetentionLeavesNothingToComplainOf) {
  create_with_segments(40);
  config_->retention_bytes = 1'500;
  EXPECT_GT(value_of(log_->apply_retention(now, 40)).count(), 0);
  const int64_t start = log_->log_start_offset();
  options_.log_start_offset = 0;  // a crash before the checkpoint
  options_.recovery_point = 40;
  options_.clean_shutdown = false;
  log_.reset();
  log_ = value_of(Log::open(files_, options_));
  EXPECT_EQ(log_->log_start_offset(), start);
  EXPECT_TRUE(log_->gaps().empty());
}

// Apache Kafka's, which left a checkpoint.
TEST_F(LostRecordsTest, WhereACleanerHasBeenNothingIsMissed) {
  create_with_segments(40);
  value_of(log_->close());
  remove_segment(segment_bases()[1]);
  files_.put("/data/cleaner-offset-checkpoint", bytes_of("0\n1\norders 0 40\n"));
  kill_and_reopen();
  EXPECT_TRUE(log_->gaps().empty());
  EXPECT_FALSE(log_->refetch_from().has_value());
}

TEST_F(LostRecordsTest, ACleanedLogWithoutItsFirstSegmentIsFetchedAgain) {
  create_with_segments(40);
  value_of(log_->close());
  const std::vector<int64_t> bases = segment_bases();
  remove_segment(bases[0]);
  files_.put("/data/cleaner-offset-checkpoint", bytes_of("0\n1\norders 0 40\n"));
  kill_and_reopen();
  EXPECT_EQ(log_->gaps(), (std::vector{OffsetRange{0, bases[1]}}));
  EXPECT_EQ(log_->refetch_from(), 0);
}

TEST_F(LostRecordsTest, ABatchThatWasCutIsMissedWhereACleanerHasBeen) {
  create_with_segments(40);
  value_of(log_->close());
  const std::vector<int64_t> bases = segment_bases();
  cut(bases[1], files_.contents(file(bases[1], ".log")).size() - 5);
  files_.put("/data/cleaner-offset-checkpoint", bytes_of("0\n1\norders 0 40\n"));
  kill_and_reopen();
  EXPECT_EQ(log_->gaps(), (std::vector{OffsetRange{bases[2] - 1, bases[2]}}));
  EXPECT_EQ(log_->refetch_from(), bases[2] - 1);
}

// What a leader sends of a compacted topic has gaps, and a restart must not take them for lost.
TEST_F(LostRecordsTest, GapsThatALeaderSentStayInsideOfSegments) {
  config_->segment_bytes = 500;
  create();
  for (int64_t offset = 0; offset < 200; offset += 5) {
    value_of(log_->append_as_follower(make_batch({.base_offset = offset, .leader_epoch = 0}), now));
  }
  ASSERT_GT(log_->segment_count(), 3u);
  value_of(log_->close());
  const std::vector<int64_t> before = offsets();
  kill_and_reopen();
  EXPECT_TRUE(log_->gaps().empty());
  EXPECT_EQ(offsets(), before);
}

// ---- Damage where nothing is read at the start ----

TEST_F(LostRecordsTest, AFlippedBitBelowTheRecoveryPointCostsNothingBehindIt) {
  create();
  append_records(20);
  checkpoint();
  const auto size = static_cast<int64_t>(files_.contents(file(0, ".log")).size());
  value_of(files_.remove(std::string(directory) + "/leader-epoch-checkpoint"));  // so all is read
  for (const int64_t position : {int64_t{65}, size / 2 + 66}) {
    files_.flip_bit(file(0, ".log"), position);
  }
  kill_and_reopen();
  EXPECT_EQ(log_->log_end_offset(), 20);
  EXPECT_EQ(log_->cut_bytes(), 0);
}

TEST_F(LostRecordsTest, SectorsOfZerosCostTheBatchesThatTheyHit) {
  for (const bool has_epochs : {true, false}) {
    start_anew();
    create();
    append_records(40, 300);
    checkpoint();
    Bytes bytes = files_.contents(file(0, ".log"));
    const size_t batch_bytes = bytes.size() / 40;
    std::fill_n(bytes.begin() + static_cast<ptrdiff_t>(10 * batch_bytes + 5), 512, 0);
    files_.put(file(0, ".log"), bytes);
    if (!has_epochs) {  // all is read at the start
      value_of(files_.remove(std::string(directory) + "/leader-epoch-checkpoint"));
    }
    kill_and_reopen();
    EXPECT_EQ(log_->log_end_offset(), 40);
    if (!has_epochs) {
      EXPECT_EQ(log_->gaps(), (std::vector{OffsetRange{10, 12}}));
      std::vector<int64_t> left = numbers(0, 10);
      std::ranges::copy(numbers(12, 40), std::back_inserter(left));
      EXPECT_EQ(offsets(), left);
      close_and_reopen();
      EXPECT_EQ(offsets(), left);
    }
    EXPECT_EQ(append(make_batch({})).first_offset, 40);
  }
}

// ---- Small files of another partition ----

class ForeignFilesTest : public LostRecordsTest {
 protected:
  // Two partitions whose files have the same names, and whose contents differ.
  void create_pair() {
    start_anew();
    create_one(100, 3);
    other_ = files_;
    start_anew();
    create_one(60, 7);
  }
  void create_one(int records_in_epoch_0, int64_t producer_id) {
    create();
    int32_t sequence = 0;
    for (int i = 0; i < 200; ++i) {
      append(make_batch({.value_bytes = static_cast<size_t>(50 + producer_id),
                         .timestamp = now + i * producer_id,
                         .producer_id = producer_id,
                         .producer_epoch = 0,
                         .sequence = sequence++}),
             i < records_in_epoch_0 ? 0 : 5);
    }
    value_of(log_->close());
  }
  void take(const std::string& name) {
    const std::string path = std::string(directory) + "/" + name;
    ASSERT_NE(files_.contents(path), other_.contents(path));
    files_.put(path, other_.contents(path));
  }
  SimFiles other_;
};

TEST_F(ForeignFilesTest, AnotherEpochCheckpointIsNotBelieved) {
  for (const bool clean : {true, false}) {
    create_pair();
    take("leader-epoch-checkpoint");
    reopen(clean);
    EXPECT_EQ(value_of(log_->end_of_epoch(0)), (OffsetAndEpoch{60, 0}));
  }
}

TEST_F(ForeignFilesTest, AnotherSnapshotOfProducersIsNotBelieved) {
  for (const bool clean : {true, false}) {
    create_pair();
    take(segment_file_name(200, ".snapshot"));
    reopen(clean);
    const Bytes retry = make_batch({.value_bytes = 57,
                                    .timestamp = now,
                                    .producer_id = 7,
                                    .producer_epoch = 0,
                                    .sequence = 199});
    EXPECT_TRUE(append(retry, 5).duplicate);
    EXPECT_EQ(value_of(log_->producers()).size(), 1u);
  }
}

TEST_F(ForeignFilesTest, OtherIndexesAreMadeAnew) {
  for (const int which : {0, 1, 2, 3}) {
    SCOPED_TRACE(which);
    create_pair();
    if (which % 2 == 0) {
      take(segment_file_name(0, ".index"));
    }
    take(segment_file_name(0, ".timeindex"));
    reopen(which < 2);
    EXPECT_EQ(value_of(log_->max_timestamp())->timestamp, now + 199 * 7);
    EXPECT_EQ(value_of(log_->offset_for_timestamp(now + 120 * 7))->offset, 120);
    EXPECT_EQ(offsets(), numbers(0, 200));
  }
}

// ---- Sizes at a clean stop ----

TEST(SegmentSizesTest, WhatWasCutOrDeletedIsFoundByItsSize) {
  SimFiles files;
  const auto put = [&files](const std::string& partition, int64_t base, size_t bytes) {
    files.put("/data/" + partition + "/" + segment_file_name(base, ".log"), Bytes(bytes));
  };
  put("a-0", 0, 100);
  put("a-0", 7, 50);
  put("b-b-1", 0, 10);
  put("c-2", 0, 0);
  const SegmentSizes sizes = {
      {{"a", 0}, {{0, 100}, {7, 50}}}, {{"b-b", 1}, {{0, 10}}}, {{"c", 2}, {{0, 0}}}};
  value_of(write_segment_sizes(files, "/data", sizes));
  const auto read = value_of(read_segment_sizes(files, "/data"));
  ASSERT_TRUE(read);
  EXPECT_TRUE(value_of(find_changed(files, "/data", *read)).empty());
  put("a-0", 7, 51);
  value_of(files.remove("/data/b-b-1/" + segment_file_name(0, ".log")));
  const ChangedPartitions changed = value_of(find_changed(files, "/data", *read));
  EXPECT_EQ(changed, (ChangedPartitions{{{"a", 0}, 7}, {{"b-b", 1}, 0}}));
  value_of(remove_segment_sizes(files, "/data"));
  EXPECT_FALSE(value_of(read_segment_sizes(files, "/data")));
}

}  // namespace
}  // namespace kafka
