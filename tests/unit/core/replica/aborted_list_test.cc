// Which aborted transactions a read of committed records names.
#include "broker/core/log/transaction_marker.h"
#include "tests/unit/core/replica/replication_fixture.h"

namespace kafka {
namespace {

class AbortedListTest : public ReplicationTest {
 protected:
  void append(Bytes batch) {
    set_base_offset(batch, at(1).log().log_end_offset());
    set_partition_leader_epoch(batch, 0);
    ASSERT_TRUE(at(1).log().append_as_follower(batch, now_ms_));
  }

  void write_in_transaction(int64_t producer_id) {
    BatchBuilder builder({.transactional = true,
                          .producer_id = producer_id,
                          .producer_epoch = 0,
                          .base_sequence = 0});
    builder.add(now_ms_, bytes_of("key"), bytes_of("value"));
    append(builder.build());
  }
};

// Apache Kafka ends the list at the next index entry, not at the last stable offset.
TEST_F(AbortedListTest, ItGoesBeyondAnOpenTransaction) {
  elect(1, 0, {1});
  produce(1, {"stable"});
  write_in_transaction(7);
  write_in_transaction(8);
  append(encode_marker({8, 0, 0, false}, now_ms_));
  PartitionFetch committed;
  committed.offset = 0;
  committed.max_bytes = 1 << 20;
  committed.isolation = Isolation::ReadCommitted;
  const auto read = at(1).read(committed);
  ASSERT_TRUE(read);
  EXPECT_EQ(read->last_stable_offset, 1);
  ASSERT_EQ(read->aborted.size(), 1U);
  EXPECT_EQ(read->aborted.front().first_offset, 2);
}

}  // namespace
}  // namespace kafka
