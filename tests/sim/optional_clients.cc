#include "tests/sim/optional_clients.h"

#include <algorithm>
#include <numeric>

namespace kafka::sim {

OptionalClients::OptionalClients(const SimConsumerGroup::Place& place,
                                 const ClusterSettings& settings,
                                 const std::vector<TopicPlan>& topics, Checker& checker,
                                 Random& draw)
    : checker_(checker), mixed_{topics.front().name, topics.front().partitions} {
  const int64_t members = draw.below(2) == 0 ? 0 : draw_between(draw, 2, 4);
  for (int i = 0; i < members; ++i) {
    members_.push_back(std::make_unique<SimMixedMember>(
        place.world, place.wire, place.next_machine(), i, place.brokers, mixed_, place.sessions));
  }
  // Two records with such an id fit into a batch, and the tombstones of three do not.
  const auto limit = settings.properties.find("message.max.bytes");
  const size_t id_bytes =
      limit == settings.properties.end() ? 0 : std::stoul(limit->second) * 2 / 5;
  if (draw.below(2) == 0 || id_bytes > 0) {
    admin_ = std::make_unique<SimGroupAdmin>(place.world, place.wire, place.next_machine(),
                                             place.brokers, mixed_.topic, id_bytes);
  }
  if (settings.coordinator_bytes_max) {
    filler_ = std::make_unique<SimLimitFiller>(place.world, place.wire, place.next_machine(),
                                               place.brokers, topics);
  }
}

void OptionalClients::start() {
  std::ranges::for_each(members_, &SimMixedMember::start);
  if (admin_) {
    admin_->start();
  }
  if (filler_) {
    filler_->start();
  }
}

void OptionalClients::heal() {
  std::ranges::for_each(members_, &SimMixedMember::stay);
  if (admin_) {
    admin_->stop();
  }
  if (filler_) {
    checker_.expect_deletion(filler_->groups());
    filler_->stop();
  }
}

bool OptionalClients::has_one_owner_each(std::string& why) const {
  std::vector<int32_t> owned;
  for (const auto& member : members_) {
    owned.insert(owned.end(), member->owned().begin(), member->owned().end());
    why += (why.empty() ? "" : "; ") + member->state();
  }
  std::vector<int32_t> all(static_cast<size_t>(mixed_.partitions));
  std::iota(all.begin(), all.end(), 0);
  return members_.empty() || std::ranges::is_permutation(owned, all);
}

}  // namespace kafka::sim
