#include "broker/client/consumer/assignors.h"

#include <algorithm>
#include <array>
#include <tuple>

namespace kafka {

namespace {

struct AssignorNames {
  std::string_view protocol;
  std::string_view java_class;
};

constexpr auto assignor_names = std::to_array<AssignorNames>({
    {"range", "org.apache.kafka.clients.consumer.RangeAssignor"},
    {"roundrobin", "org.apache.kafka.clients.consumer.RoundRobinAssignor"},
    {"sticky", "org.apache.kafka.clients.consumer.StickyAssignor"},
    {"cooperative-sticky", "org.apache.kafka.clients.consumer.CooperativeStickyAssignor"},
});

using Subscribers = std::vector<Subscriber>;
// Each subscriber's partitions, in the order of the subscribers.
using Shares = std::vector<PartitionSet>;

std::vector<size_t> readers_of(const std::string& topic, const Subscribers& members) {
  std::vector<size_t> readers;
  for (size_t i = 0; i < members.size(); ++i) {
    if (members[i].topics.contains(topic)) {
      readers.push_back(i);
    }
  }
  return readers;
}

Shares assign_ranges(const Subscribers& members, const PartitionCounts& counts) {
  Shares shares(members.size());
  for (const auto& [topic, count] : counts) {
    const auto readers = readers_of(topic, members);
    auto readers_left = static_cast<int32_t>(readers.size());
    int32_t next = 0;
    for (const size_t reader : readers) {
      const int32_t end = next + (count - next + readers_left - 1) / readers_left;
      for (--readers_left; next < end; ++next) {
        shares[reader].insert({topic, next});
      }
    }
  }
  return shares;
}

Shares assign_in_turn(const Subscribers& members, const PartitionCounts& counts) {
  Shares shares(members.size());
  size_t turn = 0;
  for (const auto& [topic, count] : counts) {
    const bool is_read = !readers_of(topic, members).empty();
    for (int32_t partition = 0; is_read && partition < count; ++turn) {
      if (members[turn % members.size()].topics.contains(topic)) {
        shares[turn % members.size()].insert({topic, partition++});
      }
    }
  }
  return shares;
}

// Maps each partition to its owner's index. If two members claim it, the later generation wins.
std::map<TopicPartition, size_t> owners_among(const Subscribers& members) {
  std::map<TopicPartition, size_t> owners;
  for (size_t i = 0; i < members.size(); ++i) {
    for (const TopicPartition& partition : members[i].owned) {
      size_t& owner = owners.try_emplace(partition, i).first->second;
      owner = members[i].generation > members[owner].generation ? i : owner;
    }
  }
  return owners;
}

Shares assign_sticky(const Subscribers& members, const PartitionCounts& counts) {
  const auto owners = owners_among(members);
  Shares shares(members.size());
  const auto least_loaded = [&](const std::string& topic) {
    return std::ranges::min(readers_of(topic, members), {},
                            [&](size_t i) { return shares[i].size(); });
  };
  // Partitions with their members' indexes. Partitions without a previous owner come first.
  std::vector<std::pair<TopicPartition, size_t>> placed;
  std::vector<std::pair<TopicPartition, size_t>> kept;
  for (const auto& [topic, count] : counts) {
    const bool is_read = !readers_of(topic, members).empty();
    for (TopicPartition next{topic, 0}; is_read && next.partition < count; ++next.partition) {
      const auto owner = owners.find(next);
      if (owner != owners.end() && members[owner->second].topics.contains(topic)) {
        shares[owner->second].insert(next);
        kept.emplace_back(next, owner->second);
      } else {
        placed.emplace_back(next, 0);
      }
    }
  }
  for (auto& [partition, member] : placed) {
    member = least_loaded(partition.topic);
    shares[member].insert(partition);
  }
  placed.insert(placed.end(), kept.rbegin(), kept.rend());
  // Moves partitions away from the most loaded members first, so that no partition moves twice.
  for (size_t size = placed.size(); size > 1;) {
    bool moved = false;
    for (auto& [partition, member] : placed) {
      const size_t taker = shares[member].size() >= size ? least_loaded(partition.topic) : member;
      if (shares[taker].size() + 1 < shares[member].size()) {
        shares[taker].insert(shares[member].extract(partition));
        member = taker;
        moved = true;
      }
    }
    size -= moved ? 0 : 1;
  }
  return shares;
}

// A partition that moves to another member stays unassigned until its owner revokes it (KIP-429).
void withhold_moving(const Subscribers& members, Shares& shares) {
  for (const auto& [partition, owner] : owners_among(members)) {
    for (size_t i = 0; i < shares.size(); ++i) {
      if (i != owner) {
        shares[i].erase(partition);
      }
    }
  }
}

}  // namespace

std::optional<Assignor> assignor_named(std::string_view name) {
  for (size_t i = 0; i < assignor_names.size(); ++i) {
    const auto& [protocol, java_class] = assignor_names[i];
    if (name == protocol || name == java_class ||
        name == java_class.substr(java_class.rfind('.') + 1)) {
      return static_cast<Assignor>(i);
    }
  }
  return std::nullopt;
}

std::string_view protocol_name(Assignor assignor) {
  return assignor_names[static_cast<size_t>(assignor)].protocol;
}

std::map<std::string, PartitionSet> assign_partitions(Assignor assignor,
                                                      std::vector<Subscriber> members,
                                                      const PartitionCounts& counts) {
  // Static members come first, so their partitions do not depend on their changing member ids.
  std::ranges::sort(members, {}, [](const Subscriber& member) {
    return std::pair(!member.instance_id, member.instance_id.value_or(member.member_id));
  });
  Shares shares = assignor == Assignor::Range        ? assign_ranges(members, counts)
                  : assignor == Assignor::RoundRobin ? assign_in_turn(members, counts)
                                                     : assign_sticky(members, counts);
  if (assignor == Assignor::CooperativeSticky) {
    withhold_moving(members, shares);
  }
  std::map<std::string, PartitionSet> by_member;
  for (size_t i = 0; i < members.size(); ++i) {
    by_member[members[i].member_id] = std::move(shares[i]);
  }
  return by_member;
}

PartitionSet without(PartitionSet partitions, const PartitionSet& removed) {
  for (const TopicPartition& partition : removed) {
    partitions.erase(partition);
  }
  return partitions;
}

}  // namespace kafka
