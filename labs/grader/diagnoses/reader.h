// Reader: the view of the traffic that the diagnoses of consumers share.
#pragma once

#include <algorithm>
#include <initializer_list>

#include "labs/grader/diagnoses/catalog.h"

namespace kraftlab::diagnoses {

// The console consumer makes up a group for each run.
inline bool is_console_group(const std::string& group) {
  return group.starts_with("console-consumer-");
}

// A group, or a client without one, and its readings of one topic.
struct Reader {
  const Traffic& traffic;
  const std::string& topic;
  const std::map<int32_t, std::deque<Reading>>& partitions;

  const Reading& any() const { return partitions.begin()->second.back(); }
  const std::string& group() const { return any().group; }
  std::string name() const {
    return group().empty() ? "Client " + in_backticks(any().first().client_id)
                           : "Group " + in_backticks(group());
  }
  const std::vector<const Commit*>& commits(int32_t partition) const {
    return all_at(traffic.commits, {group(), {topic, partition}});
  }
  bool has_commits() const {
    return std::ranges::any_of(partitions, [&](auto& one) { return !commits(one.first).empty(); });
  }
  bool gets_records() const {
    return std::ranges::any_of(partitions,
                               [](auto& one) { return one.second.back().delivery != nullptr; });
  }
  // Returns the offset before which `reading` certainly got every record.
  int64_t fetched_until(const Reading& reading) const {
    const Fetch* last = reading.delivery;
    return last == nullptr ? reading.lowest
           : reading.last().offset > last->next
               ? traffic.delivered_until(*last)
               : std::max(traffic.delivered_until(*last), reading.last().offset);
  }
  bool reads_all_partitions() const {
    return std::ssize(partitions) >= traffic.partition_count(topic);
  }
  // Returns whether the group's offset was later reset to before the start of `reading`.
  bool was_reset(const Reading& reading) const {
    const auto& all = commits(reading.first().partition);
    return !all.empty() && all.back()->frame > reading.first().frame &&
           all.back()->offset < reading.first().offset;
  }
  // Returns whether the group's members have subscribed to the topic. Otherwise, the program
  // chooses its partitions.
  bool is_subscribed() const {
    return std::ranges::any_of(all_at(traffic.groups, group()), [&](const auto& one) {
      const Member& member = one.second;
      const auto assigned = member.assignment.lower_bound({topic, 0});
      return std::ranges::count(member.topics, topic) > 0 ||
             (assigned != member.assignment.end() && assigned->first == topic);
    });
  }
  // Returns whether the topic seems to hold a stream processor's state. A processor reads such a
  // topic from the beginning at each start, and commits nothing.
  bool restores_state() const {
    return topic.contains("changelog") || (traffic.is_compacted(topic) && !has_commits()) ||
           (traffic.groups.contains(group()) && !is_subscribed());
  }
  bool is_expected_to_commit() const {
    return is_subscribed() && !restores_state() && !is_console_group(group());
  }
};

using ReaderCheck = std::optional<Diagnosis> (*)(const Reader&);

inline void check_readers(const Traffic& traffic, std::initializer_list<ReaderCheck> checks,
                          Diagnoses& found, bool (*is_exempt)(const Reader&) = nullptr) {
  for (const auto& [topic, readers] : traffic.readings) {
    for (const auto& [name, partitions] : readers) {
      const Reader reader{traffic, topic, partitions};
      for (const ReaderCheck check : checks) {
        if (auto one = is_exempt != nullptr && is_exempt(reader) ? std::nullopt : check(reader)) {
          one->topic = topic;
          one->group = reader.group();
          found.push_back(std::move(*one));
        }
      }
    }
  }
}

}  // namespace kraftlab::diagnoses
