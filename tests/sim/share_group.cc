#include "tests/sim/share_group.h"

#include <fmt/format.h>

#include <algorithm>

namespace kafka::sim {

SimShareGroup::SimShareGroup(const SimConsumerGroup::Place& place, const std::string& topic,
                             Checker& checker, Random& draw, bool is_replayed)
    : history_(place.world, is_replayed) {
  checker.on_share_state = [this](const BatchView& batch) { history_.on_committed_state(batch); };
  checker.on_dead_letters = [this](const BatchView& batch) {
    history_.on_committed_letters(batch);
  };
  const int64_t count = draw.below(2) == 0 ? 0 : draw_between(draw, 2, 4);
  for (int i = 0; i < count; ++i) {
    members_.push_back(std::make_unique<SimShareMember>(
        place.world, place.wire, place.next_machine(), i, topic, place.brokers, checker, history_));
  }
  if (count > 0 && draw.below(2) == 0) {
    dead_letter_admin_ = std::make_unique<SimDeadLetterAdmin>(place.world, place.wire,
                                                              place.next_machine(), place.brokers);
  }
}

void SimShareGroup::start() {
  std::ranges::for_each(members_, &SimShareMember::start);
  if (dead_letter_admin_) {
    dead_letter_admin_->start();
  }
}

void SimShareGroup::stay() {
  std::ranges::for_each(members_, &SimShareMember::stay);
}

bool SimShareGroup::has_finished(const std::map<PartitionId, int64_t>& ends, std::string& why) {
  return members_.empty() || std::ranges::all_of(ends, [&](const auto& end) {
           const int32_t index = end.first.second;
           why = fmt::format("no member has partition {}", index);
           return std::ranges::any_of(members_,
                                      [&](auto& one) { return one->is_assigned(index); }) &&
                  history_.has_finished(index, end.second, why);
         });
}

}  // namespace kafka::sim
