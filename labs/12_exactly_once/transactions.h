// What the history says about transactions: which transactional ids began, how their transactions
// ended, and what became of each record.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/model/topic_view.h"

namespace kraftlab {

// A transactional InitProducerId that the broker granted.
struct ProducerStart {
  uint64_t frame = 0;
  int64_t producer_id = -1;
  std::string transactional_id;
};

enum class Fate { Plain, Open, Committed, Aborted };  // Plain: written without a transaction

struct TracedRecord {
  SentRecord record;
  std::string transactional_id;  // empty: none
  Fate fate = Fate::Open;

  bool is_visible() const { return fate == Fate::Plain || fate == Fate::Committed; }
};

std::vector<ProducerStart> producer_starts(const History& history);

// The records that the broker appended to the topic, in the order in which it read them.
std::vector<TracedRecord> traced_records(const History& history, std::string_view topic);

// The frame of the first TxnOffsetCommit for the topic; 0 if there is none.
uint64_t first_offset_in_transaction(const History& history, std::string_view topic);

// The frame of the first Fetch of the topic with isolation_level = 0; 0 if there is none.
uint64_t first_uncommitted_fetch(const History& history, std::string_view topic);

}  // namespace kraftlab
