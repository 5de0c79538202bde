#include "broker/core/group/streams/topology.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <tuple>

#include "broker/base/text.h"
#include "broker/base/types.h"
#include "broker/core/controller/topic_name.h"
#include "broker/core/group/limits.h"

namespace kafka {

namespace {

using SentTopology = StreamsGroupHeartbeatRequest::Topology;

// Calls `see` with every topic name of a subtopology, as it was sent or as it is stored.
void for_each_topic(const auto& subtopology, auto&& see) {
  std::ranges::for_each(subtopology.source_topics, see);
  std::ranges::for_each(subtopology.repartition_sink_topics, see);
  for (const auto* topics :
       {&subtopology.repartition_source_topics, &subtopology.state_changelog_topics}) {
    for (const auto& topic : *topics) {
      see(topic.name);
    }
  }
}

// An estimate of its memory. Every entry of every list counts, so a limit on it bounds all of them.
size_t memory_of(const auto& topology) {
  size_t bytes = 0;
  for (const auto& part : topology.subtopologies) {
    const auto add = [&](const std::string& text) { bytes += topology_entry_bytes + text.size(); };
    add(part.subtopology_id);
    for_each_topic(part, add);
    for (const auto* topics : {&part.repartition_source_topics, &part.state_changelog_topics}) {
      for (const auto& topic : *topics) {
        for (const auto& [key, value] : topic.topic_configs) {
          bytes += topology_entry_bytes + key.size() + value.size();
        }
      }
    }
    for (const auto& [sources, patterns, repartitions] : part.copartition_groups) {
      bytes += topology_entry_bytes * (1 + sources.size() + patterns.size() + repartitions.size());
    }
  }
  return bytes;
}

Result<> check_topic_names(const SentTopology& sent) {
  std::set<std::string> reserved;
  std::set<std::string> illegal;
  for (const auto& subtopology : sent.subtopologies) {
    for_each_topic(subtopology, [&](const std::string& name) {
      if (is_internal_topic(name)) {
        reserved.insert(name);
      } else if (!check_topic_name(name)) {
        illegal.insert(name.substr(0, topology_name_bytes_max));
      }
    });
  }
  const auto listed = [](const std::set<std::string>& names) {
    return join_with(",", names).substr(0, status_bytes_max);
  };
  if (!reserved.empty()) {
    return invalid_topology(
        fmt::format("Use of Kafka internal topics {} in a Kafka Streams topology is prohibited.",
                    listed(reserved)));
  }
  if (!illegal.empty()) {
    return invalid_topology(
        fmt::format("Topic names {} are not valid topic names.", listed(illegal)));
  }
  return {};
}

Result<> check_subtopology(const StreamsGroupHeartbeatRequest::Subtopology& sent) {
  if (!sent.source_topic_regex.empty()) {
    return fail(ErrorCode::InvalidRequest,
                "Regular expressions for source topics are not supported yet.");
  }
  for (const auto& topic : sent.state_changelog_topics) {
    if (topic.partitions != 0) {
      return invalid_topology(fmt::format(
          "Changelog topic {} must have an undefined partition count, but it is set to {}.",
          topic.name, topic.partitions));
    }
  }
  return {};
}

std::vector<Topology::TopicInfo> stored_topics(
    const std::vector<StreamsGroupHeartbeatRequest::TopicInfo>& sent) {
  std::vector<Topology::TopicInfo> topics;
  for (const auto& topic : sent) {
    topics.push_back({topic.name, topic.partitions, topic.replication_factor, {}});
    for (const auto& [key, value] : topic.topic_configs) {
      topics.back().topic_configs.push_back({key, value});
    }
  }
  return topics;
}

// Kafka Streams lists joined topics in an order that can differ between instances (KAFKA-21302).
std::vector<Subtopology> with_sorted_joins(std::vector<Subtopology> parts) {
  for (Subtopology& part : parts) {
    for (auto& [sources, patterns, repartitions] : part.copartition_groups) {
      std::ranges::sort(sources);
      std::ranges::sort(patterns);
      std::ranges::sort(repartitions);
    }
    std::ranges::sort(part.copartition_groups, {}, [](const auto& group) {
      return std::tie(group.source_topics, group.source_topic_regex,
                      group.repartition_source_topics);
    });
  }
  return parts;
}

}  // namespace

Result<> check_topology(const SentTopology& sent) {
  if (sent.epoch < 0) {
    return invalid_topology(
        fmt::format("Topology epoch must be non-negative, but it is set to {}.", sent.epoch));
  }
  if (sent.subtopologies.size() > subtopologies_max || memory_of(sent) > topology_bytes_max) {
    return invalid_topology(fmt::format("The topology has more than {} subtopologies or {} bytes.",
                                        subtopologies_max, topology_bytes_max));
  }
  TRY(check_topic_names(sent));
  std::set<std::string_view> ids;
  for (const auto& subtopology : sent.subtopologies) {
    const std::string& id = subtopology.subtopology_id;
    if (id.size() > topology_name_bytes_max || !ids.insert(id).second) {
      return invalid_topology(fmt::format(
          "Subtopology ids must be unique and have at most {} bytes.", topology_name_bytes_max));
    }
    TRY(check_subtopology(subtopology));
  }
  return {};
}

Topology to_topology(const SentTopology& sent) {
  Topology topology{.epoch = sent.epoch};
  for (const auto& part : sent.subtopologies) {
    Subtopology& stored = topology.subtopologies.emplace_back();
    stored.subtopology_id = part.subtopology_id;
    stored.source_topics = part.source_topics;
    stored.state_changelog_topics = stored_topics(part.state_changelog_topics);
    stored.repartition_sink_topics = part.repartition_sink_topics;
    stored.repartition_source_topics = stored_topics(part.repartition_source_topics);
    for (const auto& [sources, patterns, repartitions] : part.copartition_groups) {
      stored.copartition_groups.push_back({sources, patterns, repartitions});
    }
  }
  return topology;
}

bool is_same_topology(const Topology& one, const Topology& other) {
  return one.epoch == other.epoch &&
         std::ranges::is_permutation(with_sorted_joins(one.subtopologies),
                                     with_sorted_joins(other.subtopologies));
}

size_t topology_bytes(const Topology& topology) {
  return memory_of(topology);
}

std::set<std::string> inputs_of(const Subtopology& subtopology) {
  std::set<std::string> topics(subtopology.source_topics.begin(), subtopology.source_topics.end());
  for (const auto& topic : subtopology.repartition_source_topics) {
    topics.insert(topic.name);
  }
  return topics;
}

std::set<std::string> required_topics(const Topology& topology) {
  std::set<std::string> topics;
  for (const Subtopology& subtopology : topology.subtopologies) {
    topics.merge(inputs_of(subtopology));
    for (const auto& topic : subtopology.state_changelog_topics) {
      topics.insert(topic.name);
    }
  }
  return topics;
}

std::string first_few(const std::vector<std::string>& items, std::string_view more) {
  constexpr size_t shown = 3;
  const std::string text = join_with(", ", items | std::views::take(shown));
  return items.size() <= shown ? text
                               : fmt::format("{} and {} {}", text, items.size() - shown, more);
}

}  // namespace kafka
