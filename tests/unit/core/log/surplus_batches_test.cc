// Logs that an earlier release has compacted lose the empty batches that Apache Kafka does not keep.
#include "broker/core/log/transaction_marker.h"
#include "protocol/reduced_batch.h"
#include "tests/unit/core/log/cleaning_fixture.h"

namespace kafka {
namespace {

class SurplusBatchesTest : public CleaningFixture {
 protected:
  struct Interrupted {};

  void append_emptied(Bytes batch) {
    set_base_offset(batch, log_->log_end_offset());
    set_partition_leader_epoch(batch, 0);
    Bytes header;
    BatchReducer::append_empty(value_of(BatchView::at_front_of(batch)), header);
    value_of(log_->append_as_follower(header, now));
  }

  // Apache Kafka would keep the empty batches 4 (a producer's last one) and 6 (a cleaning's).
  void open_old_log() {
    log_.reset();
    files_ = SimFiles();
    files_.put("/data/.keep", {});
    options_.recovery_point = options_.cleaned_to = 0;
    config_->segment_bytes = 200;
    create();
    append_emptied(make_batch({}));
    put("apple", "1");
    append_emptied(encode_marker({7, 0, 0, true}, now));
    roll();
    append_emptied(encode_marker({7, 1, 0, true}, now));
    append_emptied(idempotent_batch(7, 1, 0));
    roll();
    remove("pear");
    append_emptied(make_batch({}));
    roll();
    put("apple", "2");
    options_.cleaned_to = 7;
    close_and_reopen();
  }

  size_t migrate() { return value_of(Cleaning::remove_surplus_batches(*log_, now)); }

  const std::vector<std::string> all_records_{"1 apple=1", "5 pear", "7 apple=2"};
  const std::vector<int64_t> needed_{4, 6};
};

TEST_F(SurplusBatchesTest, OnlyTheSurplusGoes) {
  open_old_log();
  EXPECT_EQ(migrate(), 3U);
  EXPECT_EQ(empty_batches(), needed_);
  EXPECT_EQ(records(), all_records_);
  EXPECT_EQ(log_->cleaned_to(), 7);
}

TEST_F(SurplusBatchesTest, ALogIsSearchedOnce) {
  open_old_log();
  migrate();
  close_and_reopen();
  const int64_t reads = files_.count(FileOperation::Read);
  EXPECT_EQ(migrate(), 0U);
  EXPECT_EQ(files_.count(FileOperation::Read), reads);
}

TEST_F(SurplusBatchesTest, ATopicThatIsNoLongerCompactedLosesThemToo) {
  open_old_log();
  config_->compact = false;
  EXPECT_EQ(migrate(), 3U);
}

TEST_F(SurplusBatchesTest, AReplicaThatCopiedThemLosesAllButItsLastBatch) {
  create();
  append_emptied(make_batch({}));
  put("apple", "1");
  append_emptied(make_batch({}));
  close_and_reopen();
  EXPECT_EQ(migrate(), 1U);
  EXPECT_EQ(empty_batches(), std::vector<int64_t>{2});
  kill_and_reopen();
  EXPECT_EQ(log_->log_end_offset(), 3);
}

TEST_F(SurplusBatchesTest, AfterACrashAtAnyMomentTheNextStartFinishes) {
  bool finished = false;
  for (int operations = 0; !finished; ++operations) {
    SCOPED_TRACE(operations);
    open_old_log();
    int left = operations;
    files_.before_each([&](FileOperation) {
      if (left-- == 0) {
        throw Interrupted();
      }
    });
    try {
      migrate();
      finished = true;
    } catch (const Interrupted&) {
      finished = false;
    }
    files_.before_each(nullptr);
    kill_and_reopen();
    migrate();
    ASSERT_EQ(empty_batches(), needed_);
    ASSERT_EQ(records(), all_records_);
    ASSERT_TRUE(log_->gaps().empty());
  }
}

}  // namespace
}  // namespace kafka
