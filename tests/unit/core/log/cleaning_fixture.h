// What the tests of compaction share: a log of keys and values, a cleaning from start to end, and
// what a reader finds.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/core/log/cleaning.h"
#include "tests/unit/core/log/log_fixture.h"

namespace kafka {

using KeyedText = std::pair<std::string, std::optional<std::string>>;

class CleaningFixture : public LogTest {
 protected:
  CleaningFixture();

  // One batch.
  void put(const std::vector<KeyedText>& records, Codec codec = Codec::None);
  void put(std::string key, std::string value) { put({{std::move(key), std::move(value)}}); }
  void remove(std::string key) { put({{std::move(key), std::nullopt}}); }
  void roll() { value_of(log_->roll(now)); }

  // A whole cleaning at that time, on this thread.
  void clean(int64_t wall_ms = now);
  void begin_cleaning(int64_t wall_ms = now);
  // False: everything is done.
  bool step(int64_t wall_ms = now);

  // "3 plum=4", "5 pear": offset, key, and no value for a tombstone.
  std::vector<std::string> records();
  // The base offsets of the batches that have no records.
  std::vector<int64_t> empty_batches();
  // What a consumer knows that has read everything, with isolation.level=read_committed.
  std::map<std::string, std::string> table();

  static void apply(const BatchView& batch, std::map<std::string, std::string>& values);

  CleaningSettings settings_{.portion_bytes = 300, .piece_bytes = 700, .seed = {1, 2}};
};

}  // namespace kafka
