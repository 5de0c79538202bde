// Which changes of a log's directory, its parent and its epoch checkpoint each flush must sync.
#include "broker/core/log/unsynced_flag.h"

#include "tests/unit/core/log/log_fixture.h"

namespace kafka {
namespace {

TEST(UnsyncedFlag, AChangeStaysUnsyncedUntilItsFlushHasFinished) {
  UnsyncedFlag flag;
  EXPECT_FALSE(flag.begin_flush());
  flag.set();
  EXPECT_TRUE(flag.is_set());
  EXPECT_TRUE(flag.begin_flush());
  EXPECT_TRUE(flag.is_set());
  flag.finish_flush();
  EXPECT_FALSE(flag.is_set());
}

TEST(UnsyncedFlag, AWriteWithItsOwnSyncClearsOnlyTheNewChange) {
  UnsyncedFlag flag;
  flag.set();
  flag.clear_new_change();
  EXPECT_FALSE(flag.is_set());
  flag.set();
  EXPECT_TRUE(flag.begin_flush());
  flag.clear_new_change();
  EXPECT_TRUE(flag.is_set());
}

// The log has no records, so a flush syncs only what the flags ask for.
class UnsyncedLogTest : public LogTest {
 protected:
  FlushJob begin_flush() { return value_of(log_->prepare_flush()); }
  void finish(FlushJob& job) { value_of(log_->finish_flush(job, job.run())); }
};

TEST_F(UnsyncedLogTest, TheNextFlushRepeatsADroppedOne) {
  create();
  EXPECT_EQ(begin_flush().syncs.size(), 3U) << "the epochs, the directory and its parent";
  FlushJob next = begin_flush();
  EXPECT_EQ(next.syncs.size(), 3U);
  finish(next);
  EXPECT_EQ(begin_flush().syncs.size(), 0U);
}

TEST_F(UnsyncedLogTest, AChangeDuringAFlushNeedsTheNextOne) {
  create();
  FlushJob job = begin_flush();
  const Result<> outcome = job.run();
  value_of(log_->rename_directory("orders-1"));
  value_of(log_->finish_flush(job, outcome));
  EXPECT_EQ(begin_flush().syncs.size(), 1U) << "the parent";
}

TEST_F(UnsyncedLogTest, AnEarlierFlushDoesNotFinishALaterOne) {
  create();
  value_of(log_->flush());
  FlushJob earlier = begin_flush();
  value_of(log_->rename_directory("orders-1"));
  EXPECT_EQ(begin_flush().syncs.size(), 1U) << "the parent";
  finish(earlier);
  EXPECT_EQ(begin_flush().syncs.size(), 1U);
}

}  // namespace
}  // namespace kafka
