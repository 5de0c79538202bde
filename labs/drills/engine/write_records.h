// The setup's step `write`, and the list of what it wrote, by which a check finds lost records.
//
//   value=TEXT            # stands for a number that counts from `first`, and ~ for `bytes` letters
//   count=N               the number of records; 1 by default
//   days=N                their timestamps are spread over the last N days
//   partitions=0,2        the keys are customers whose orders go to these partitions, in turn
//   keys=N                there are N keys, and half of them occur only in the older records
//   transactional.id=ID   the records stay in an open transaction
#pragma once

#include <string>
#include <vector>

#include "labs/drills/engine/attempt.h"

namespace kraftlab::drills {

DrillResult<> write_records(const Attempt& attempt, const std::string& topic,
                            const std::vector<std::string>& options);

struct WrittenRecord {
  int64_t offset = 0;
  int64_t timestamp_ms = 0;
  std::string key;
};

// Those of the topic's latest `write`, from old to new.
std::vector<WrittenRecord> written_records(const Attempt& attempt, const std::string& topic);
// A topic that was deleted and created again has another ID.
std::string written_topic_id(const Attempt& attempt, const std::string& topic);

}  // namespace kraftlab::drills
