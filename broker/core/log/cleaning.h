// Cleaning: the compaction of one log, in pieces that take a few milliseconds each.
//
//   segments    | 0 ............ | 42 ........ | 98 ............... | 200 ... (active: never)
//               | compacted before ^ first_dirty                    ^ end
//   1. scan                        | last offset of each key ...... |
//   2. copy     |   survivors of 0 and 42 -> 0.log.cleaned   | 98 -> 98.log.cleaned
//                   (together they fit into one segment)
//   3. replace  0.log.cleaned -> 0.log.swap;  0.log, 42.log -> .deleted;  0.log.swap -> 0.log
//
// A crash at any moment leaves a whole log: leftovers.h says how the next start finds it.
//
// The log is in use meanwhile. activities.cc says what waits for a cleaning, and what ends it.
//
//   next()  core thread   reads nothing, but says what to read
//   run()   any thread    reads the records, sorts them out and writes the survivors
//   take()  core thread   indexes the survivors, if the cleaning is still the same
//
// Concept note: notes/compaction.md
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "broker/base/time_ms.h"
#include "broker/core/log/cleaning_work.h"
#include "broker/core/log/key_map.h"
#include "broker/core/log/passed_transactions.h"
#include "protocol/result.h"

namespace kafka {

class Log;
class Segment;

// What there is to compact in a log (dirty_part.cc).
struct DirtyPart {
  int64_t first_dirty = 0;  // offset
  int64_t end = 0;          // the first segment that may not be compacted yet
  int64_t clean_bytes = 0;
  int64_t dirty_bytes = 0;
  bool is_overdue = false;  // max.compaction.lag.ms

  double ratio() const;
  // Whether to do it now.
  bool is_due(double min_cleanable_dirty_ratio) const;
};

struct CleaningSettings {
  // Each piece interrupts the core thread, so pieces are large. A throttle needs smaller ones.
  static constexpr int32_t piece_bytes_max = 16 << 20;

  int64_t key_map_bytes_max = 128 << 20;  // log.cleaner.dedupe.buffer.size
  double key_map_load_factor = 0.9;       // log.cleaner.io.buffer.load.factor
  int32_t portion_bytes = 256 << 10;      // of log.cleaner.io.buffer.size
  int32_t piece_bytes = piece_bytes_max;  // of a segment, read by one piece of work
  HashSeed seed{};
};

class Cleaning {
 public:
  // Nothing at or above `stable_offset` is compacted: the last stable offset, which is never above
  // the high watermark.
  static Result<DirtyPart> find_dirty_part(Log& log, int64_t stable_offset, int64_t wall_ms);

  // The log owns it: Log::cleaning().
  static Result<> begin(Log& log, const DirtyPart& part, const CleaningSettings& settings,
                        TimeMs now_ms);
  ~Cleaning();

  // nullptr: everything is done. Then call finish().
  Result<std::shared_ptr<CleaningWork>> next(int64_t now_ms);
  // False for work of an earlier cleaning.
  bool has_given(const CleaningWork& work) const { return work.scan == scan_; }
  Result<> take(const CleaningWork& work);
  // Ends the cleaning; Log::cleaned_to() says how far it came.
  static void finish(Log& log);

  // For a log that was just opened: removes the empty batches that only the cleaner of earlier
  // releases kept, and returns how many. Blocks (surplus_batches.cc).
  static Result<size_t> remove_surplus_batches(Log& log, TimeMs now_ms);

  int64_t first_dirty() const { return part_.first_dirty; }
  int64_t bytes_before() const { return bytes_before_; }  // of what was replaced so far
  int64_t bytes_after() const { return bytes_after_; }

 private:
  friend class Log;
  Cleaning(Log& log, const DirtyPart& part, const CleaningSettings& settings,
           std::vector<AbortedTransaction> aborted, int64_t wall_ms);

  static Result<std::vector<int64_t>> find_surplus_batches(Log& log);
  Result<> run_here(int64_t now_ms);

  using NextWork = Result<std::shared_ptr<CleaningWork>>;
  NextWork next_to_scan();
  NextWork next_to_copy(int64_t now_ms);
  NextWork piece_of(Segment& segment);
  NextWork piece_to_copy(Segment& segment);
  Result<> start_copying();
  bool all_copied() const;
  Result<size_t> end_of_group() const;
  Result<> begin_group();
  NextWork sync_group();
  Result<> replace_group(int64_t now_ms);
  Result<> put_in_place(int64_t now_ms);
  Result<> index(const CleaningWork& work);
  void remove_files();

  Log& log_;
  DirtyPart part_;
  CleaningSettings settings_;
  std::vector<AbortedTransaction> aborted_;
  std::vector<int64_t> surplus_batches_;  // Survivors::Rules
  int64_t wall_ms_;                       // when it began
  std::shared_ptr<CleaningWork::Scan> scan_;
  bool map_is_full_ = false;
  bool copying_ = false;
  bool synced_ = false;
  size_t segment_ = 0;    // that is read
  int64_t position_ = 0;  // in it
  size_t group_ = 0;      // the first segment of those that become one
  size_t group_end_ = 0;
  std::unique_ptr<Segment> cleaned_;
  int64_t bytes_before_ = 0;
  int64_t bytes_after_ = 0;
};

}  // namespace kafka
