// Log: which background activities are allowed now. The cleaner, retention and moves between log
// directories check here first.
//
//   while the log    a cleaning     retention                 a move      truncation, deletion
//   is cleaned       -              waits                     ends it     end it
//   moves            never begins   goes on; the copy follows -           the copy follows, or goes
//   is broken        never begins   waits                     is refused  only deletion
//
// A copy has the records that the original had when they were copied. If the cleaner then removed
// their tombstone or their abort marker from the original, the copy would never get it, and the
// move would bring deleted and aborted records back.
#include <utility>

#include "broker/core/log/log.h"

namespace kafka {

bool Log::may_be_cleaned() const {
  return config_->compact && !moving_ && !broken_ && !uncleanable_;
}

bool Log::may_apply_retention() const {
  return !broken_ && cleaning_ == nullptr;
}

// New settings cancel a running cleaning, because it chose what to remove by the old settings.
void Log::set_config(std::shared_ptr<const LogConfig> config) {
  if (*config != *config_) {
    stop_cleaning();
  }
  config_ = std::move(config);
}

void Log::set_moving(bool moving) {
  moving_ = moving;
  if (moving) {
    stop_cleaning();
  }
}

void Log::mark_uncleanable() {
  uncleanable_ = true;
  stop_cleaning();
}

}  // namespace kafka
