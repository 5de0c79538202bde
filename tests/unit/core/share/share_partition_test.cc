// What tests/conformance/share_groups_wire_test.py cannot arrange: writes that fail, and huge
// batches.
#include "broker/core/share/share_partition.h"

#include <gtest/gtest.h>

#include "broker/core/share/limits.h"
#include "broker/core/share/sessions.h"

namespace kafka::test {
namespace {

using Acquired = std::vector<ShareFetchResponse::AcquiredRecords>;
using Ranges = std::vector<StateBatch>;

class SharedPartition : public testing::Test {
 protected:
  Acquired take(std::string_view member, int64_t first, int64_t end) {
    Acquisition fetch{member, 0, 500};
    share_.acquire(first, end, fetch, {});
    share_.finish(fetch);
    return fetch.acquired;
  }
  bool tell(std::string_view member, int64_t first, int64_t last, AcknowledgeType type) {
    const std::vector<Acknowledgement> ranges{{first, last, {static_cast<int8_t>(type)}}};
    return share_.acknowledge(member, ranges, 0, {}).has_value();
  }

  SharePartition share_{0, {}};
};

TEST_F(SharedPartition, TheStartOffsetPassesOnlyWhatIsStored) {
  take("a", 0, 10);
  ASSERT_TRUE(tell("a", 0, 3, AcknowledgeType::Accept));
  const auto first = share_.next_write();
  ASSERT_TRUE(tell("a", 4, 5, AcknowledgeType::Accept));
  EXPECT_EQ(share_.start_offset(), 0);
  share_.stored(first.changes);
  EXPECT_EQ(share_.start_offset(), 4);
  EXPECT_EQ(share_.next_write().batches, (Ranges{{4, 5, 2, 1}}));
}

TEST_F(SharedPartition, AReleaseIsWrittenAlthoughTheRecordIsAcquiredAgain) {
  take("a", 0, 2);
  ASSERT_TRUE(tell("a", 0, 1, AcknowledgeType::Release));
  EXPECT_EQ(take("b", 0, 2), (Acquired{{0, 1, 2}}));
  EXPECT_EQ(share_.next_write().batches, (Ranges{{0, 1, 0, 1}}));
}

TEST_F(SharedPartition, ANewLeaderDeliversWhatLiesBetweenTheStoredRanges) {
  share_ = SharePartition(2, Ranges{{0, 3, 2, 1}, {6, 6, 0, 1}, {7, 7, 4, 5}});
  EXPECT_EQ(share_.start_offset(), 4);
  EXPECT_EQ(take("a", 0, 10), (Acquired{{4, 5, 1}, {6, 6, 2}, {8, 9, 1}}));
}

TEST_F(SharedPartition, ARecordThatIsDeletedWhileLockedHoldsUpNoOther) {
  take("a", 0, 1);
  share_.advance_to(1'000'000);
  EXPECT_EQ(share_.next_available(0, {}), 1'000'000);
  EXPECT_EQ(share_.next_lock_expiry_ms(), no_deadline);
  EXPECT_TRUE(tell("a", 0, 0, AcknowledgeType::Accept));
  EXPECT_TRUE(share_.has_unstored_changes());
  EXPECT_EQ(share_.next_write().start_offset, 1'000'000);
}

TEST_F(SharedPartition, AMemberKeepsItsRecordsAboveTheNewLogStart) {
  take("a", 0, 10);
  share_.advance_to(6);
  EXPECT_EQ(take("b", 0, 12), (Acquired{{10, 11, 1}}));
  EXPECT_TRUE(tell("a", 0, 9, AcknowledgeType::Accept));
  EXPECT_EQ(share_.next_write().batches, (Ranges{{6, 9, 2, 1}}));
}

TEST_F(SharedPartition, AHugeBatchIsAcquiredInParts) {
  EXPECT_EQ(take("a", 0, 1'000'000), (Acquired{{0, share_records_in_flight_max - 1, 1}}));
  EXPECT_EQ(share_.next_available(0, {}), std::nullopt);
}

class DeadLetterPartition : public SharedPartition {
 protected:
  using Letters = std::vector<DeadLetter>;
  using enum DeadLetter::Cause;

  void acknowledge(int64_t first, int64_t last, AcknowledgeType type) {
    const std::vector<Acknowledgement> ranges{{first, last, {static_cast<int8_t>(type)}}};
    ASSERT_TRUE(share_.acknowledge("a", ranges, 0, settings_));
  }
  void store() { share_.stored(share_.next_write().changes); }

  DeliverySettings settings_{.delivery_count_limit = 1, .dead_letter_topic = "dlq.t"};
};

TEST_F(DeadLetterPartition, ALetterIsDueOnceItsRecordIsStoredAsArchiving) {
  take("a", 0, 4);
  acknowledge(0, 0, AcknowledgeType::Reject);
  acknowledge(1, 1, AcknowledgeType::Release);
  acknowledge(2, 2, AcknowledgeType::Gap);
  share_.expire_locks(INT32_MAX, settings_);
  EXPECT_EQ(share_.due_dead_letters(settings_), Letters());
  EXPECT_EQ(share_.next_write().finished_count, 1);
  store();
  const Letters due = share_.due_dead_letters(settings_);
  ASSERT_EQ(due, (Letters{{0, 1, Rejected}, {1, 1, DeliveryLimit}, {3, 1, DeliveryLimit}}));
  EXPECT_EQ(share_.start_offset(), 0);
  EXPECT_EQ(take("b", 0, 4), Acquired());

  share_.finish_archiving(std::span(due).first(2));
  EXPECT_EQ(share_.next_write().batches, (Ranges{{0, 1, 4, 1}}));
  store();
  EXPECT_EQ(share_.start_offset(), 3);
  EXPECT_EQ(share_.due_dead_letters(settings_), Letters{due.back()});
}

TEST_F(DeadLetterPartition, ANewLeaderWritesTheLettersAgainAndGuessesTheirCause) {
  share_ = SharePartition(0, Ranges{{0, 0, 3, 1}, {1, 1, 3, 5}});
  EXPECT_EQ(share_.start_offset(), 0);
  EXPECT_EQ(share_.due_dead_letters({}), (Letters{{0, 1, Rejected}, {1, 5, DeliveryLimit}}));
  EXPECT_EQ(take("a", 0, 3), (Acquired{{2, 2, 1}}));
}

TEST_F(DeadLetterPartition, ADeletedRecordStillGetsItsLetter) {
  share_ = SharePartition(0, Ranges{{4, 4, 3, 1}});
  share_.advance_to(100);
  EXPECT_EQ(share_.start_offset(), 4);
  share_.finish_archiving(share_.due_dead_letters(settings_));
  share_.advance_to(100);
  EXPECT_EQ(share_.start_offset(), 100);
}

TEST_F(DeadLetterPartition, ALongRangeIsWrittenInParts) {
  share_ = SharePartition(0, Ranges{{0, 1'000'000, 3, 1}});
  EXPECT_EQ(share_.due_dead_letters(settings_).size(), dead_letters_at_once_max);
}

TEST(ShareSessions, AConnectionWithManySessionsGivesWay) {
  ShareSessions sessions(3);
  for (const char* member : {"a", "b", "c"}) {
    ASSERT_TRUE(sessions.open({"flood", member}, {"host", 1}));
  }
  EXPECT_FALSE(sessions.open({"flood", "d"}, {"host", 1}));
  EXPECT_TRUE(sessions.open({"honest", "e"}, {"host", 2}));
  EXPECT_EQ(sessions.take_closed().size(), 1u);
}

TEST(ShareSessions, OnlyADeliveryMovesTheTurnToTheNextPartition) {
  const ShareMemberKey member{"g", "a"};
  const std::vector<TopicIdPartition> all{{Uuid{0, 1}, 0}, {Uuid{0, 1}, 1}, {Uuid{0, 2}, 0}};
  ShareSessions sessions(1);
  ASSERT_TRUE(sessions.open(member, {"host", 1}));
  ASSERT_TRUE(sessions.change(member, all, {}));
  ASSERT_TRUE(sessions.advance(member, 1));
  EXPECT_EQ(sessions.find(member)->fetch_order(), all);
  sessions.took_turn(member, all[1]);
  EXPECT_EQ(sessions.find(member)->fetch_order(), (std::vector{all[2], all[0], all[1]}));
  sessions.took_turn(member, all[2]);
  EXPECT_EQ(sessions.find(member)->fetch_order(), all);
}

TEST(ShareSessions, TheOldConnectionOfAMemberDoesNotCloseItsNewSession) {
  ShareSessions sessions(3);
  ASSERT_TRUE(sessions.open({"g", "a"}, {"host", 1}));
  ASSERT_TRUE(sessions.open({"g", "a"}, {"host", 2}));
  sessions.close_connection(1);
  EXPECT_TRUE(sessions.take_closed().empty());
  sessions.close_connection(2);
  EXPECT_FALSE(sessions.has_group("g"));
}

}  // namespace
}  // namespace kafka::test
