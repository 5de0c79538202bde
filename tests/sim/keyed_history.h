// KeyedHistory: everything that was committed to a compacted partition, and so the true value of each key.
//
// Each replica compacts its own log. A follower that is behind for longer than delete.retention.ms may
// never get a tombstone or a marker, and keep the records that it was to end. Apache Kafka has the same
// flaw. Replicas may then disagree about these keys, until the keys are written again.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/record_batch.h"

namespace kafka::sim {

// The transactors write to it. Its cleanup.policy changes during a run.
inline constexpr std::string_view compacted_topic = "accounts";

class KeyedHistory {
 public:
  // The functions that return a string say what is wrong. An empty string means that nothing is.

  void add(const BatchView& committed);

  // `batches` are those of a replica in [from, to).
  std::string find_changed(BytesView batches) const;
  std::string find_missing(BytesView batches, int64_t from, int64_t to) const;
  // `batches` are those that a committed read of a replica delivers below `end`.
  std::string find_wrong_value(BytesView batches, int64_t end) const;

  // A follower has fetched [from, to), and `batches` are its whole log. True if it has missed
  // a tombstone or a marker that it needs.
  bool note_missed(BytesView batches, int64_t from, int64_t to);

 private:
  enum class State : uint8_t { Open, Committed, Aborted };
  struct Record {
    std::string key;
    std::optional<std::string> value;
    State state = State::Open;
  };
  struct Key {
    int64_t last = -1;          // the offset of its last committed record
    int64_t uncertain_to = -1;  // replicas may disagree about its records up to this offset
    bool is_certain() const { return last > uncertain_to; }
  };

  static Record record_of(const RecordView& record);
  void settle(int64_t offset, State state);

  std::map<int64_t, Record> records_;  // by offset
  std::map<std::string, Key> keys_;
  // The offsets of each transaction's records.
  std::map<int64_t, std::vector<int64_t>> open_;   // by producer id
  std::map<int64_t, std::vector<int64_t>> ended_;  // by the offset of the marker
};

}  // namespace kafka::sim
