#include "broker/core/group/share/simple_assignor.h"

#include <algorithm>
#include <map>

#include "broker/base/types.h"

namespace kafka {

namespace {

using FreeSeats = std::map<TopicIdPartition, size_t>;  // how many more members a partition takes

struct Sharer {
  PartitionSet* target;
  std::vector<TopicIdPartition> had = {};
  size_t wanted = 0;

  // Returns the next partition with a free seat.
  FreeSeats::iterator take(FreeSeats& seats, FreeSeats::iterator seat) {
    if ((*target)[seat->first.topic_id].insert(seat->first.partition).second) {
      wanted -= 1;
      seat->second -= 1;
    }
    return seat->second == 0 ? seats.erase(seat) : std::next(seat);
  }
};

std::vector<TopicIdPartition> seats_among(const PartitionSet& assigned, const FreeSeats& seats) {
  std::vector<TopicIdPartition> found;
  for (const auto& [topic, partitions] : assigned) {
    for (const int32_t partition : partitions) {
      if (seats.contains({topic, partition})) {
        found.push_back({topic, partition});
      }
    }
  }
  return found;
}

void share_out(FreeSeats seats, std::vector<Sharer> sharers) {
  const size_t per_partition = (sharers.size() + seats.size() - 1) / seats.size();
  const size_t total = per_partition * seats.size();
  for (auto& [partition, free] : seats) {
    free = per_partition;
  }
  // The odd seats go to those who had the most.
  std::ranges::stable_sort(sharers, std::greater(),
                           [](const Sharer& one) { return one.had.size(); });
  for (size_t rank = 0; Sharer & sharer : sharers) {
    sharer.wanted = total / sharers.size() + (rank++ < total % sharers.size() ? 1 : 0);
    for (const TopicIdPartition& partition : sharer.had) {
      if (const auto seat = seats.find(partition); seat != seats.end() && sharer.wanted > 0) {
        sharer.take(seats, seat);
      }
    }
  }
  for (Sharer& sharer : sharers) {
    for (auto seat = seats.begin(); seat != seats.end() && sharer.wanted > 0;) {
      seat = sharer.take(seats, seat);
    }
  }
}

}  // namespace

std::vector<PartitionSet> assign_shares(const std::vector<ShareSubscriber>& members,
                                        const PartitionSet& assignable) {
  std::map<Uuid, std::vector<size_t>> subscribers;
  for (size_t place = 0; place < members.size(); ++place) {
    for (const Uuid& topic : members[place].topics) {
      subscribers[topic].push_back(place);
    }
  }
  std::map<std::vector<size_t>, FreeSeats> pools;  // by their subscribers
  for (const auto& [topic, partitions] : assignable) {
    if (subscribers.contains(topic) && !partitions.empty()) {
      FreeSeats& seats = pools[subscribers[topic]];
      for (const int32_t partition : partitions) {
        seats.try_emplace({topic, partition});
      }
    }
  }
  std::vector<PartitionSet> targets(members.size());
  for (auto& [places, seats] : pools) {
    std::vector<Sharer> sharers;
    for (const size_t place : places) {
      sharers.push_back({&targets[place]});
      if (members[place].assigned != nullptr) {
        sharers.back().had = seats_among(*members[place].assigned, seats);
      }
    }
    share_out(std::move(seats), std::move(sharers));
  }
  return targets;
}

}  // namespace kafka
