#include "broker/core/replica/epoch_search.h"

#include <ranges>

namespace kafka {

bool EpochSearch::reaches(int64_t offset) const {
  return epoch_ == no_epoch || (!found_.empty() && found_.back().start_offset <= offset);
}

void EpochSearch::take(const OffsetAndEpoch& answer) {
  if (answer.offset < 0 || answer.epoch < 0 || answer.epoch >= epoch_) {
    epoch_ = no_epoch;  // The leader knows no earlier epoch, so the search ends.
    return;
  }
  found_.push_back({epoch_, answer.offset});
  continue_with(answer.epoch);
}

// Continues the search with `epoch`. Epoch 0 starts at offset 0, so it needs no request.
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
