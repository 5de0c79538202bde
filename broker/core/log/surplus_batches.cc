// Cleaning: the migration of logs that an earlier release has compacted.
//
// The cleaner of fa9b8ab kept the header of each segment's last batch and of each leader epoch's
// first batch. Apache Kafka's cleaner does not, and some clients cannot get past such batches
// (survivors.h). So a log loses them when it is opened, before any client reads it. Records,
// tombstones and markers stay as they are.
//
// The cleaned mark (cleaned_mark.cc) says how far that is done, so a log is searched once, and a
// migration that a crash has interrupted continues at the next start.
#include "broker/core/log/cleaning.h"
#include "broker/core/log/log.h"
#include "broker/core/log/segment.h"

namespace kafka {

// Returns the base offsets of the empty batches that no cleaner of Apache Kafka would have kept.
// The batch that ends the cleaned part stays, because it may have been at the high watermark.
Result<std::vector<int64_t>> Cleaning::find_surplus_batches(Log& log) {
  const auto producers = TRY(log.producer_states());
  const LastBatches last_batches(producers->last_batches());
  std::vector<int64_t> surplus;
  TRY(log.replay(log.segments_.front()->base_offset(), [&](const BatchView& batch) {
    const int64_t end = batch.next_offset();
    if (batch.count() == 0 && end != log.cleaned_to_ && end != log.log_end_offset_ &&
        !last_batches.contains(batch)) {
      surplus.push_back(batch.base_offset());
    }
  }));
  return surplus;
}

Result<size_t> Cleaning::remove_surplus_batches(Log& log, TimeMs now_ms) {
  if (!log.may_be_compacted() || log.size_bytes() == 0 || log.cleaned_mark_ >= log.cleaned_to_) {
    return 0;
  }
  const auto surplus = TRY(find_surplus_batches(log));
  if (!surplus.empty()) {
    // A follower may have copied such batches into its active segment.
    if (surplus.back() >= log.active_segment_base()) {
      TRY(log.roll(now_ms));
    }
    const int64_t end = log.base_after(log.segment_of(surplus.back()));
    TRY(begin(log, {.first_dirty = end, .end = end}, {}, now_ms));
    log.cleaning_->surplus_batches_ = surplus;
    const Result<> done = log.cleaning_->run_here(now_ms);
    log.stop_cleaning();
    TRY(done);
  }
  TRY(log.raise_cleaned_mark(log.cleaned_to_));
  return surplus.size();
}

Result<> Cleaning::run_here(int64_t now_ms) {
  while (true) {
    const auto work = TRY(next(now_ms));
    if (work == nullptr) {
      return {};
    }
    work->run(log_.files_);
    TRY(take(*work));
  }
}

}  // namespace kafka
