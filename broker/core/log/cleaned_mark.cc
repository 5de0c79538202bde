// Log: the facts about a compacted log that cannot be derived from its batches.
//
//   00000000000000000200.kraftlab-cleaned     an empty file; Apache Kafka ignores it
//
// The cleaned mark says that the cleaner has rewritten the segments below offset 200. Offsets may be
// missing between them although no record was lost. cleaner-offset-checkpoint cannot say that: it
// is written when a cleaning ends, and a crash or a truncation may come first. Recovery would then
// take a gap for the end of the log.
//
// The mark is a file name, so it reaches the disk in order with the renames of the segments.
#include "broker/core/log/file_names.h"
#include "broker/core/log/leftovers.h"
#include "broker/core/log/log.h"

namespace kafka {

Result<> Log::move_cleaned_mark(int64_t offset) {
  const auto path_at = [&](int64_t mark) {
    return directory_ + "/" + segment_file_name(mark, cleaned_mark_suffix);
  };
  if (cleaned_mark_ == no_offset) {
    TRY(files_.open(path_at(offset), OpenMode::CreateEmpty));
  } else {
    TRY(files_.rename(path_at(cleaned_mark_), path_at(offset)));
  }
  cleaned_mark_ = offset;
  changed_ = true;
  directory_unsynced_.set();
  return {};
}

Result<> Log::raise_cleaned_mark(int64_t offset) {
  return offset > cleaned_mark_ ? move_cleaned_mark(offset) : Result<>{};
}

Result<> Log::lower_cleaned_mark(int64_t offset) {
  return offset < cleaned_mark_ ? move_cleaned_mark(offset) : Result<>{};
}

// Apache Kafka's cleaner leaves no mark, only its checkpoint.
bool Log::was_cleaned_below(int64_t offset) const {
  return offset <= cleaned_mark_ || offset <= cleaner_checkpoint(files_, directory_);
}

// Makes the epoch checkpoint durable before compaction. Compaction removes the first batches of
// epochs, and then only the checkpoint knows where the epochs began.
Result<> Log::secure_epochs() {
  TRY(epochs());
  return epochs_unsynced_.is_set() || epochs_unwritten_ ? write_epochs(Durable::AtOnce)
                                                        : Result<>{};
}

}  // namespace kafka
