#include "labs/grader/diagnoses/stable_groups.h"

#include <algorithm>
#include <functional>
#include <variant>

namespace kraftlab::diagnoses {
namespace {

// Members that stop within this time of each other were stopped together, one terminal after another.
constexpr int64_t stop_gap_us_max = 15 * second_us;

// Returns when the group's last members began to stop, or nothing if a member is still connected.
// Members that stopped before the newest member joined belong to an earlier run of the program.
std::optional<int64_t> stop_time_us(const Traffic& traffic, const Members& members) {
  std::set<int64_t, std::greater<>> stops_us;
  int64_t newest_us = 0;
  for (const auto& [id, member] : members) {
    if (member.join.frame == 0) {
      continue;
    }
    const Fact& own = member.has_left() ? member.join : member.heard;
    if (traffic.is_open(own)) {
      return std::nullopt;
    }
    stops_us.insert(member.has_left() ? member.left->arrived_us
                                      : traffic.connection(own).closed_us);
    newest_us = std::max(newest_us, member.first_join_us);
  }
  std::optional<int64_t> first_us;
  for (const int64_t stop_us : stops_us) {
    if (stop_us < newest_us || (first_us && *first_us - stop_us > stop_gap_us_max)) {
      break;
    }
    first_us = stop_us;
  }
  return first_us;
}

// Returns when the recording first shows each partition.
std::map<Place, int64_t> first_sightings_us(const Traffic& traffic) {
  std::map<Place, int64_t> times_us;
  const auto note = [&](const std::string& topic, int32_t partition, int64_t time_us) {
    if (!traffic.is_before_deletion(topic, time_us)) {
      int64_t& first_us = times_us.try_emplace(Place(topic, partition), time_us).first->second;
      first_us = std::min(first_us, time_us);
    }
  };
  for (const Event& event : traffic.model.events) {
    if (const auto* layout = std::get_if<kafka::evidence::PartitionLayout>(&event.state)) {
      note(layout->partition.topic, layout->partition.partition, event.time_us);
    }
  }
  for (const auto& [topic, writes] : traffic.writes) {
    for (const Write& write : writes) {
      if (write.error == 0) {
        note(topic, write.partition, write.arrived_us);
      }
    }
  }
  return times_us;
}

// Returns nothing while the group rebalances, or if one of its members is not known or not connected.
std::optional<StableGroup> stable_group(const Traffic& traffic, const Members& members,
                                        int64_t time_us) {
  const Join& rebalance = latest_rebalance(members);
  StableGroup group{.name = rebalance.group, .time_us = time_us};
  size_t size = 0;
  for (const auto& [id, member] : members) {
    const bool is_open = traffic.connection(member.heard).closed_us >= time_us;
    if (is_open && !member.has_left() && !member.evicted &&
        (member.is_joining() || member.join.frame == 0)) {
      return std::nullopt;
    }
    if (member.is_classic() && member.join.generation == rebalance.generation) {
      size = std::max(size, member.join.members);
    } else if (!member.is_classic() && (member.has_left() || !is_open)) {
      // The partitions of a member that has left or disconnected may still be moving.
      group.age_us = std::min(
          group.age_us,
          time_us - member.heard.arrived_us -
              (member.has_left() ? 0 : int64_t{session_timeout_of(traffic.model.run)} * 1000));
    }
    if (member.is_current(rebalance) && is_open && member.assigned_us >= member.join.handled_us) {
      group.members.push_back(member);
      group.topics.insert(member.topics.begin(), member.topics.end());
      group.owned.insert(member.assignment.begin(), member.assignment.end());
      group.age_us = std::min(group.age_us, time_us - member.assigned_us);
    }
  }
  const bool is_complete =
      rebalance.protocol != GroupProtocol::Classic || group.members.size() == size;
  return !group.members.empty() && is_complete ? std::optional(group) : std::nullopt;
}

void count_partitions(const Traffic& traffic, const std::function<bool(const Place&)>& has_existed,
                      StableGroup& group) {
  for (const std::string& topic : group.topics) {
    group.partitions += traffic.partition_count(topic);
    for (int32_t partition = 0; partition < traffic.partition_count(topic); ++partition) {
      if (const Place place(topic, partition); !group.owned.contains(place) && has_existed(place)) {
        group.unowned.push_back(place);
      }
    }
  }
}

}  // namespace

std::vector<StableGroup> stable_groups(const Traffic& traffic) {
  std::vector<StableGroup> groups;
  std::map<std::string, int64_t> stops_us;
  for (const auto& [name, members] : traffic.groups) {
    if (const auto stop_us = stop_time_us(traffic, members)) {
      stops_us[name] = *stop_us;
    } else if (auto running = stable_group(traffic, members, traffic.recording.to_us)) {
      count_partitions(traffic, [](const Place& /*place*/) { return true; }, *running);
      groups.push_back(std::move(*running));
    }
  }
  if (stops_us.empty()) {
    return groups;
  }
  const auto sightings_us = first_sightings_us(traffic);
  for (const auto& [name, members] : members_of(traffic.model, stops_us)) {
    auto stopped =
        stops_us.contains(name) ? stable_group(traffic, members, stops_us[name]) : std::nullopt;
    const auto is_deleted = [&](const std::string& topic) {
      return traffic.is_before_deletion(topic, stopped->time_us);
    };
    const auto has_existed = [&](const Place& place) {
      return sightings_us.contains(place) && sightings_us.at(place) < stopped->time_us;
    };
    if (stopped && std::ranges::none_of(stopped->topics, is_deleted)) {
      count_partitions(traffic, has_existed, *stopped);
      groups.push_back(std::move(*stopped));
    }
  }
  return groups;
}

}  // namespace kraftlab::diagnoses
