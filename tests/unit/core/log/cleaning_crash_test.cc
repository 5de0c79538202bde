// Compaction of logs with chance contents, by a process that dies or a disk that fails in the middle:
// a reader always learns what the whole log would have told.
#include <algorithm>

#include "tests/unit/core/log/cleaning_fixture.h"

namespace kafka {
namespace {

struct Crash {};

class CleaningCrashTest : public CleaningFixture {
 protected:
  void put_by_chance(SeededRandom& random) {
    std::vector<KeyedText> batch;
    for (uint64_t n = random.below(5) + 1; n > 0; --n) {
      const std::string key = "key" + std::to_string(random.below(12));
      batch.push_back({key, random.below(4) == 0
                                ? std::nullopt
                                : std::optional(std::to_string(random.below(1'000'000)))});
    }
    put(batch, random.below(3) == 0 ? Codec::Lz4 : Codec::None);
  }

  void fill(SeededRandom& random, uint64_t batches) {
    for (uint64_t n = random.below(batches) + 5; n > 0; --n) {
      put_by_chance(random);
      if (random.below(6) == 0) {
        roll();
      }
    }
  }

  void begin_anew(SeededRandom& random) {
    log_.reset();
    files_ = SimFiles();
    files_.put("/data/.keep", {});
    options_.recovery_point = options_.log_start_offset = options_.cleaned_to = 0;
    config_->segment_bytes = static_cast<int32_t>(500 + random.below(3'000));
    config_->index_interval_bytes = static_cast<int32_t>(random.below(500));
    config_->delete_retention_ms = static_cast<int64_t>(random.below(3) * 1'000);
    settings_.portion_bytes = static_cast<int32_t>(random.below(1'000));
    settings_.piece_bytes = static_cast<int32_t>(random.below(3'000));
    settings_.key_map_bytes_max =
        static_cast<int64_t>((10 + random.below(30)) * KeyMap::slot_bytes);
    create();
  }
};

TEST_F(CleaningCrashTest, ACleanedLogAnswersAsTheWholeLogWould) {
  for (uint64_t seed = 1; seed <= 150; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    SeededRandom random(seed);
    begin_anew(random);
    int64_t wall_ms = now;
    for (int round = 0; round < 4; ++round) {
      fill(random, 30);
      const auto before = table();
      const std::vector<std::string> whole = records();
      wall_ms += 700;
      clean(wall_ms);
      const std::vector<std::string> cleaned = records();
      ASSERT_EQ(table(), before);
      ASSERT_TRUE(std::ranges::all_of(cleaned, [&](const std::string& record) {
        return std::ranges::find(whole, record) != whole.end();
      }));
      random.below(2) == 0 ? close_and_reopen() : kill_and_reopen();
      ASSERT_TRUE(log_->gaps().empty());
      ASSERT_EQ(records(), cleaned);
    }
  }
}

TEST_F(CleaningCrashTest, ACrashAtAnyMomentLeavesAWholeLog) {
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    SeededRandom random(seed);
    begin_anew(random);
    fill(random, 40);
    value_of(log_->flush());
    const auto before = table();
    const int64_t end = log_->log_end_offset();
    uint64_t left = random.below(60);
    files_.before_each([&](FileOperation) {
      if (left-- == 0) {
        throw Crash();
      }
    });
    try {
      clean();
    } catch (const Crash&) {
    }
    files_.before_each(nullptr);
    options_.recovery_point = log_->recovery_point();
    if (random.below(2) == 0) {
      log_.reset();
      files_.power_loss(random);
    }
    kill_and_reopen();
    ASSERT_EQ(log_->log_end_offset(), end);
    ASSERT_EQ(table(), before);
    ASSERT_TRUE(log_->gaps().empty());
    clean();
    ASSERT_EQ(table(), before);
  }
}

TEST_F(CleaningCrashTest, AFailingDiskCostsNoRecord) {
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    SeededRandom random(seed);
    begin_anew(random);
    fill(random, 30);
    value_of(log_->flush());
    const auto before = table();
    constexpr FileOperation operations[] = {FileOperation::Create, FileOperation::Read,
                                            FileOperation::Write,  FileOperation::Sync,
                                            FileOperation::Rename, FileOperation::Remove};
    files_.fail_next(operations[random.below(std::size(operations))], "",
                     static_cast<int>(random.below(12)));
    try {
      clean();
    } catch (const std::runtime_error&) {
      log_->stop_cleaning();
    }
    files_.heal();
    if (log_->broken()) {
      kill_and_reopen();
    }
    ASSERT_EQ(table(), before);
    clean();
    ASSERT_EQ(table(), before);
  }
}

}  // namespace
}  // namespace kafka
