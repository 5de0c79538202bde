// How partitions are spread when members subscribe to different topics:
//
//   1. each member keeps what it has, of topics that it still subscribes to
//   2. each free partition goes to the subscriber of its topic with the fewest partitions. Topics with
//      the most partitions for each subscriber come first: later ones even out what is left
//   3. topic by topic, the subscriber with the most partitions gives one to the subscriber with the
//      fewest, until they differ by one at most
//
// Step 3 repeats until a whole round moves nothing. Where subscriptions overlap without being equal a
// round may improve the next one only little, so the number of rounds is bounded, as in Apache Kafka.
#include "broker/core/group/consumer/mixed_assignor.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

namespace kafka {

namespace {

constexpr int rounds_max = 16;
constexpr int32_t nobody = -1;

struct SpreadTopic {
  Uuid id;
  std::vector<int32_t> owners;       // by partition: index of a member, or nobody
  std::vector<int32_t> subscribers;  // indexes of members

  // Those that are the hardest to spread come first.
  bool comes_before(const SpreadTopic& other) const {
    const auto load = static_cast<int64_t>(owners.size() * other.subscribers.size());
    const auto other_load = static_cast<int64_t>(other.owners.size() * subscribers.size());
    return std::tuple(-load, subscribers.size(), id) <
           std::tuple(-other_load, other.subscribers.size(), other.id);
  }
};

// The subscribers of a topic, ordered by how many partitions they have in all.
class Loads {
 public:
  Loads(std::vector<int32_t> subscribers, std::vector<int32_t>& sizes)
      : members_(std::move(subscribers)), sizes_(sizes) {
    std::ranges::sort(members_, {}, [&](int32_t i) { return std::pair(size_of(i), i); });
    for (size_t place = 0; place < members_.size(); ++place) {
      all_.emplace(size_of(members_[place]), place);
    }
  }

  // Who gives: the most loaded member that has something to give, as allow_to_give() says.
  void allow_to_give(const std::map<int32_t, std::vector<size_t>>& owned) {
    for (const Loaded& loaded : all_) {
      if (owned.contains(members_[loaded.second])) {
        givers_.insert(loaded);
      }
    }
  }
  bool uneven() const { return !givers_.empty() && givers_.rbegin()->first > least() + 1; }
  int32_t take_from_most_loaded() { return change(givers_.rbegin()->second, -1); }
  void has_no_more(int32_t member) {
    const auto place = std::ranges::find(members_, member) - members_.begin();
    givers_.erase({size_of(member), static_cast<size_t>(place)});
  }
  int32_t give_to_least_loaded() { return change(all_.begin()->second, +1); }

 private:
  using Loaded = std::pair<int32_t, size_t>;  // partitions, place in members_

  int32_t& size_of(int32_t member) { return sizes_[static_cast<size_t>(member)]; }
  int32_t least() const { return all_.begin()->first; }

  int32_t change(size_t place, int32_t by) {
    int32_t& size = size_of(members_[place]);
    const Loaded before = {size, place};
    size += by;
    all_.erase(before);
    all_.emplace(size, place);
    if (givers_.erase(before) != 0) {
      givers_.emplace(size, place);
    }
    return members_[place];
  }

  std::vector<int32_t> members_;
  std::vector<int32_t>& sizes_;
  std::set<Loaded> all_;
  std::set<Loaded> givers_;
};

class MixedAssignment {
 public:
  explicit MixedAssignment(const AssignorInput& input) : sizes_(input.members.size()) {
    std::map<Uuid, SpreadTopic> topics;
    for (size_t i = 0; i < input.members.size(); ++i) {
      for (const Uuid& id : *input.members[i].topics) {
        topics[id].subscribers.push_back(static_cast<int32_t>(i));
      }
    }
    for (auto& [id, topic] : topics) {
      topic.id = id;
      topic.owners.assign(static_cast<size_t>(input.partition_count.at(id)), nobody);
    }
    for (size_t i = 0; i < input.members.size(); ++i) {
      keep(input.members[i], static_cast<int32_t>(i), topics);
    }
    for (auto& [id, topic] : topics) {
      topics_.push_back(std::move(topic));
    }
    std::ranges::sort(topics_,
                      [](const SpreadTopic& a, const SpreadTopic& b) { return a.comes_before(b); });
  }

  TargetAssignments spread() {
    for (SpreadTopic& topic : topics_) {
      give_out_free(topic);
    }
    size_t quiet = 0;  // topics in a row that moved nothing
    for (int round = 0; round < rounds_max && quiet < topics_.size(); ++round) {
      for (SpreadTopic& topic : topics_) {
        quiet = even_out(topic) ? 0 : quiet + 1;
      }
    }
    return targets();
  }

 private:
  void keep(const AssignorMember& member, int32_t index, std::map<Uuid, SpreadTopic>& topics) {
    for (const auto& [id, partitions] : member.assigned ? *member.assigned : PartitionSet{}) {
      if (!std::ranges::binary_search(*member.topics, id)) {
        continue;
      }
      std::vector<int32_t>& owners = topics.at(id).owners;
      for (const int32_t partition : partitions) {
        if (static_cast<size_t>(partition) < owners.size() &&
            owners[static_cast<size_t>(partition)] == nobody) {
          owners[static_cast<size_t>(partition)] = index;
          sizes_[static_cast<size_t>(index)] += 1;
        }
      }
    }
  }

  void give_out_free(SpreadTopic& topic) {
    Loads loads(topic.subscribers, sizes_);
    for (int32_t& owner : topic.owners) {
      owner = owner == nobody ? loads.give_to_least_loaded() : owner;
    }
  }

  // True if a partition moved.
  bool even_out(SpreadTopic& topic) {
    std::map<int32_t, std::vector<size_t>> owned;  // partitions by owner; the last one goes first
    for (size_t partition = 0; partition < topic.owners.size(); ++partition) {
      owned[topic.owners[partition]].push_back(partition);
    }
    Loads loads(topic.subscribers, sizes_);
    loads.allow_to_give(owned);
    bool moved = false;
    for (; loads.uneven(); moved = true) {
      const int32_t giver = loads.take_from_most_loaded();
      std::vector<size_t>& partitions = owned[giver];
      topic.owners[partitions.back()] = loads.give_to_least_loaded();
      partitions.pop_back();
      if (partitions.empty()) {
        loads.has_no_more(giver);
      }
    }
    return moved;
  }

  TargetAssignments targets() const {
    TargetAssignments targets(sizes_.size());
    for (const SpreadTopic& topic : topics_) {
      for (size_t partition = 0; partition < topic.owners.size(); ++partition) {
        const auto owner = static_cast<size_t>(topic.owners[partition]);
        targets[owner][topic.id].insert(static_cast<int32_t>(partition));
      }
    }
    return targets;
  }

  std::vector<int32_t> sizes_;  // partitions of each member
  std::vector<SpreadTopic> topics_;
};

}  // namespace

TargetAssignments assign_mixed(const AssignorInput& input) {
  return MixedAssignment(input).spread();
}

}  // namespace kafka
