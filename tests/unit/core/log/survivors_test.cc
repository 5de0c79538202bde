// Which records of transactions stay, and which markers.
#include "broker/core/log/survivors.h"

#include "protocol/control_records.h"
#include "tests/unit/core/log/log_fixture.h"

namespace kafka {
namespace {

constexpr int64_t time_ms = 1'700'000'000'000;
constexpr int64_t retention_ms = 1'000;

class SurvivorsTest : public ::testing::Test {
 protected:
  // Appends a record of a transaction to the log.
  void put(int64_t producer_id, std::string_view key, std::string_view value) {
    BatchBuilder builder(fields_of(producer_id, false));
    builder.add(time_ms, bytes_of(key), bytes_of(value));
    log_.push_back(builder.build());
    ++end_;
  }
  void end(int64_t producer_id, ControlRecordType type) {
    BatchBuilder builder(fields_of(producer_id, true));
    const Bytes key = encode_control_key(type);
    builder.add(time_ms, key, encode_end_txn_marker({0}));
    log_.push_back(builder.build());
    ++end_;
  }
  void commit(int64_t producer_id) { end(producer_id, ControlRecordType::Commit); }
  void abort(int64_t producer_id, int64_t first_offset) {
    aborted_.push_back({producer_id, first_offset, end_});
    end(producer_id, ControlRecordType::Abort);
  }

  // Compacts the log; everything from `first_dirty` on is scanned.
  std::vector<std::string> compact(int64_t first_dirty = 0, int64_t wall_ms = time_ms,
                                   const std::vector<ProducerStates::LastBatch>& producers = {}) {
    KeyMap keys(100, 1 << 20, 0.9, {1, 2});
    KeyScan scan(keys, first_dirty, aborted_);
    for (const Bytes& bytes : log_) {
      const BatchView batch = value_of(BatchView::at_front_of(bytes));
      EXPECT_TRUE(batch.last_offset() < first_dirty || value_of(scan.add(batch)));
    }
    Survivors survivors(keys, {scan.end(), wall_ms, retention_ms, first_dirty}, producers,
                        aborted_);
    std::vector<Bytes> kept;
    for (const Bytes& bytes : log_) {
      Bytes output;
      value_of(survivors.add(value_of(BatchView::at_front_of(bytes)), output));
      if (!output.empty()) {
        kept.push_back(std::move(output));
      }
    }
    log_ = std::move(kept);
    aborted_ = survivors.transactions().take_left();
    return texts();
  }

  std::vector<std::string> texts() const {
    std::vector<std::string> found;
    for (const Bytes& bytes : log_) {
      const BatchView batch = value_of(BatchView::at_front_of(bytes));
      EXPECT_TRUE(batch.crc_matches());
      if (batch.is_control() || batch.count() == 0) {
        found.push_back(
            fmt::format("{} {}", batch.base_offset(), batch.count() == 0 ? "header" : "marker"));
        continue;
      }
      value_of(for_each_record(bytes, [&](const RecordView& record) {
        found.push_back(
            fmt::format("{} {}={}", record.offset, text_of(*record.key), text_of(*record.value)));
      }));
    }
    return found;
  }

  BatchFields fields_of(int64_t producer_id, bool control) const {
    return {.base_offset = end_,
            .transactional = true,
            .control = control,
            .producer_id = producer_id,
            .producer_epoch = 0,
            .base_sequence = control ? -1 : 0};
  }

  std::vector<Bytes> log_;
  std::vector<AbortedTransaction> aborted_;
  int64_t end_ = 0;
};

using Texts = std::vector<std::string>;

TEST_F(SurvivorsTest, AnAbortedRecordHidesNoEarlierOneOfItsKey) {
  put(7, "apple", "1");
  commit(7);
  put(7, "apple", "2");
  abort(7, 2);
  EXPECT_EQ(compact(), (Texts{"0 apple=1", "1 marker", "3 marker"}));
}

// The scan begins above the aborted transaction: it must not take the next one for aborted, too.
TEST_F(SurvivorsTest, ATransactionAfterAnAbortedOneOfTheSameProducerCounts) {
  put(7, "apple", "1");
  abort(7, 0);
  put(7, "apple", "2");
  commit(7);
  put(7, "apple", "3");
  commit(7);
  EXPECT_EQ(compact(2), (Texts{"1 marker", "3 marker", "4 apple=3", "5 marker"}));
}

TEST_F(SurvivorsTest, AMarkerStaysUntilItsRecordsAreGoneAndItsHorizonIsOver) {
  put(7, "apple", "1");
  commit(7);
  put(8, "pear", "1");
  abort(8, 2);
  put(9, "apple", "2");
  commit(9);
  const Texts markers{"1 marker", "3 marker", "4 apple=2", "5 marker"};
  EXPECT_EQ(compact(), markers);
  EXPECT_EQ(aborted_.size(), 1u);                // a reader may still need to know
  EXPECT_EQ(compact(0, time_ms + 10), markers);  // from now on they wait
  EXPECT_EQ(aborted_.size(), 0u);
  EXPECT_EQ(compact(0, time_ms + 10 + retention_ms - 1), markers);
  EXPECT_EQ(compact(0, time_ms + 10 + retention_ms), (Texts{"4 apple=2", "5 marker"}));
}

TEST_F(SurvivorsTest, TheLastMarkerOfAProducerWithoutRecordsKeepsItsHeader) {
  commit(7);
  put(9, "apple", "2");
  commit(9);
  const std::vector<ProducerStates::LastBatch> producers = {{.producer_id = 7, .epoch = 0}};
  compact(0, time_ms, producers);
  EXPECT_EQ(compact(0, time_ms + retention_ms, producers),
            (Texts{"0 header", "1 apple=2", "2 marker"}));
}

}  // namespace
}  // namespace kafka
