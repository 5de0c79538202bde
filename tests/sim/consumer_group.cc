#include "tests/sim/consumer_group.h"

#include <algorithm>
#include <utility>

namespace kafka::sim {

SimConsumerGroup::SimConsumerGroup(const Place& place, std::string topic, int32_t partitions,
                                   Random& draw, bool is_replayed)
    : partitions_(partitions), history_(place.world, member_session_timeout_ms) {
  if (is_replayed) {
    history_.expect_replays();
  }
  const int64_t count = draw_between(draw, 1, 3);
  for (int i = 0; i < count; ++i) {
    members_.push_back(std::make_unique<SimConsumerMember>(
        place.world, place.wire, place.next_machine(), i, name, topic, place.brokers, history_,
        place.sessions));
  }
}

void SimConsumerGroup::start() {
  for (const auto& member : members_) {
    member->start();
  }
}

void SimConsumerGroup::stay() {
  for (const auto& member : members_) {
    member->stay();
  }
}

bool SimConsumerGroup::works_since(int64_t us, std::string& why) const {
  std::vector<bool> is_read(static_cast<size_t>(partitions_));
  why.clear();
  for (const auto& member : members_) {
    for (const int32_t partition : member->partitions_read_since(us)) {
      is_read.at(static_cast<size_t>(partition)) = true;
    }
    why += (why.empty() ? "" : "; ") + member->state();
  }
  return std::ranges::find(is_read, false) == is_read.end();
}

}  // namespace kafka::sim
