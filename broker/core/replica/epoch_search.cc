#include "broker/core/replica/epoch_search.h"

#include <ranges>

namespace kafka {

bool EpochSearch::reaches(int64_t offset) const {
  return epoch_ == no_epoch || (!found_.empty() && found_.back().start_offset <= offset);
}

void EpochSearch::take(const OffsetAndEpoch& answer) {
  if (answer.offset < 0 || answer.epoch < 0 || answer.epoch >= epoch_) {
    epoch_ = no_epoch;  // the leader does not know
    return;
  }
  found_.push_back({epoch_, answer.offset});
  continue_with(answer.epoch);
}

// Nothing ended before epoch 0, so there is no question for its start.
void EpochSearch::continue_with(int32_t epoch) {
  if (epoch == 0) {
    found_.push_back({0, 0});
  }
  epoch_ = epoch > 0 ? epoch : no_epoch;
}

Epochs EpochSearch::epochs() const {
  Epochs epochs;
  for (const EpochStart& entry : std::views::reverse(found_)) {
    epochs.assign(entry.epoch, entry.start_offset);
  }
  return epochs;
}

}  // namespace kafka
