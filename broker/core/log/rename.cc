// Log: its directory gets another name: because the topic is deleted, or because this log takes the
// place of one in another log directory.
#include "broker/base/check.h"
#include "broker/core/log/deletion_queue.h"
#include "broker/core/log/epochs.h"
#include "broker/core/log/log.h"
#include "broker/core/log/log_directory.h"
#include "broker/core/log/producer_state.h"
#include "broker/core/log/segment.h"

namespace kafka {

Result<> Log::rename_directory(const std::string& name) {
  stop_cleaning();
  const std::string to = directory_.substr(0, directory_.rfind('/') + 1) + name;
  for (const auto& segment : segments_) {
    segment->forget_files();  // a Windows drive renames no directory that has an open file
  }
  TRY(files_.rename(directory_, to));
  directory_ = to;
  parent_unsynced_.set();
  return {};
}

Result<> Log::remove(const Uuid& unique, int64_t now_ms) {
  const std::string name = directory_.substr(directory_.rfind('/') + 1);
  TRY(rename_directory(deleted_directory_name(name, unique)));
  broken_ = true;  // nothing may be appended any more
  if (deletions_ == nullptr) {
    return remove_tree(files_, directory_);
  }
  deletions_->add_removed_log(directory_, now_ms);
  return {};
}

// The original may know producers whose batches are deleted by now, and epochs in which nothing was
// written: neither can be learned from the records. Nor can what is missing (lost_records.cc).
Result<> Log::take_over(Log& original) {
  CHECK(log_end_offset_ == original.log_end_offset_, "{} ends at {}, {} at {}", directory_,
        log_end_offset_, original.directory_, original.log_end_offset_);
  const auto producers = original.producer_states();
  const auto history = original.epochs();
  const auto ours = epochs();
  if (!producers || !history || !ours) {
    return std::unexpected(!producers ? producers.error()
                                      : (history ? ours.error() : history.error()));
  }
  producers_ = std::make_unique<ProducerStates>(**producers);
  verifications_ = original.verifications_;
  producer_expiry_ = original.producer_expiry_;
  high_watermark_ = original.high_watermark_;
  leader_epoch_ = original.leader_epoch_;
  used_offsets_end_ = original.used_offsets_end_;
  refetch_from_ = original.refetch_from_;
  gaps_ = original.gaps_;
  cleaned_to_ = original.cleaned_to_;  // a truncation may have lowered it since the move began
  changed_ = true;
  if ((*ours)->entries() != (*history)->entries()) {
    **ours = **history;
    TRY(write_epochs());
  }
  if (log_end_offset_ > segments_.front()->base_offset()) {
    TRY(write_snapshot(log_end_offset_));
  }
  return write_out();  // rename_directory() forgets what is pending
}

}  // namespace kafka
