// The verdict on a repair: a pure function of the facts that a check has read. It judges the
// outcome, so it knows no drill's cause and no repair.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "labs/drills/rules/ledger.h"

namespace kraftlab::drills {

// In the order of severity.
enum class State : uint8_t { Ok, NotYet, Harmed };

// A requirement of the task: a measured number must be within limits.
struct Guard {
  std::string code;
  std::string measure;  // engine/facts.h lists the measures
  int64_t min = INT64_MIN;
  int64_t max = INT64_MAX;
  bool is_harm = false;          // no repair can undo a violation
  bool reports_success = false;  // the verdict also has a finding if the guard holds
};

// The topic `orders`, as it was read after the ledger.
struct OrdersTopic {
  bool exists = true;
  bool is_complete = true;                 // every partition was read
  std::set<int64_t> numbers;               // of the orders in all its partitions
  std::map<int32_t, int64_t> end_offsets;  // of the partitions that were read to their end
};

struct Facts {
  Ledger ledger;
  // The orders that the check has asked checkout to place. They reach every partition.
  int64_t first_probe = 0;
  int64_t last_probe = 0;
  OrdersTopic topic;
  std::map<std::string, int64_t> measures;  // without those that could not be read
};

struct Finding {
  std::string code;
  State state = State::Ok;
  int64_t value = 0;       // the number of orders, or the guard's measure
  int64_t example = 0;     // the number of the first such order
  bool is_unread = false;  // the guard's measure is unknown
};

struct DrillVerdict {
  State state = State::Ok;
  std::vector<Finding> findings;
};

// While orders do not flow, the findings leave out the guards that can still be met. Their texts
// could give the cause away. After harm, the findings name only the harm.
[[nodiscard]] DrillVerdict judge_repair(const Facts& facts, const std::vector<Guard>& guards);

}  // namespace kraftlab::drills
