// Lab 23: the sales of a run, what the grader does in it, and which sales a total has counted.
//
// The first sales come out of order, and two come late. Once they are committed, the grader deletes
// them and the program's machine. That restart shows how long the program's restore waits, and the
// next one has a slower fetch. The next sales meet a crash at every boundary, then a rejection.
// After one more crash, each open window gets a sale, which shows its restored sum. The last ones only
// close the windows. No sale is late after a crash: Kafka Streams forgets its stream time in one.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "labs/grader/model/action.h"
#include "labs/grader/model/event_time_view.h"

namespace kraftlab::windows {

RunData make_data(uint64_t seed);
std::vector<Action> cue(const Model& model);

// Of its window's records in `totals`: "kafumi 1767225600000".
std::string key_of(const WindowedRecord& sale);

struct Total {
  Record record;
  std::vector<WindowedRecord> sales;  // of its window; none: no window has this key
  // How often it counts each of them. None: it is no sum of them. A window's amounts are different
  // powers of ten, so these are its digits.
  std::vector<int> times;
};

// The committed records of `totals`, oldest first.
std::vector<Total> totals_of(const Model& model);

// The first sale of a closed window that is not late, and that the window's last total lacks.
std::optional<WindowedRecord> first_uncounted(const Model& model);

// The commit with which some group has passed so many sales; null: none has.
const Commit* commit_of_sales(const Model& model, int64_t count);

// From this offset on, the sales come after the slow restore. In earlier versions, they come after
// the first restore.
int64_t first_offset_after_slow_restore(const RunData& run);

// The run has sent the sales that close the windows.
bool has_closing_sales(const Model& model);

// For the runs of the lab's earlier versions (earlier_versions.cc).
RunData earlier_data(uint64_t seed, int version);
bool checks_early_restore(const RunData& run);

}  // namespace kraftlab::windows
