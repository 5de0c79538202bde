// How many partitions each internal topic needs:
//
//   1. a repartition topic: the number that the application fixed, or else as many as the largest input
//      of the subtopology that writes it
//   2. topics that are joined (a copartition group): all the same. Repartition topics adapt
//   3. a changelog: one for each task. A subtopology has as many tasks as its largest input has partitions
//
// Every number must be Apache Kafka's: after a takeover, its coordinator checks the topics against its own.
#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "broker/base/java_order.h"
#include "broker/base/text.h"
#include "broker/core/group/limits.h"
#include "broker/core/group/streams/topology.h"

namespace kafka {

namespace {

using PartitionCounts = std::map<std::string, int32_t>;

// A copartition group names its topics by their index in the subtopology's lists.
Result<std::set<std::string>> joined_topics(const Subtopology& part,
                                            const Topology::CopartitionGroup& group) {
  const auto fit = [](const std::vector<int16_t>& indexes, const auto& list) {
    return std::ranges::all_of(indexes, [&](int16_t i) { return i >= 0 && i < std::ssize(list); });
  };
  if (!fit(group.source_topics, part.source_topics) ||
      !fit(group.repartition_source_topics, part.repartition_source_topics)) {
    return invalid_topology(
        fmt::format("A copartition group of subtopology {} has an index without a topic.",
                    part.subtopology_id));
  }
  std::set<std::string> topics;
  for (const int16_t i : group.source_topics) {
    topics.insert(part.source_topics[static_cast<size_t>(i)]);
  }
  for (const int16_t i : group.repartition_source_topics) {
    topics.insert(part.repartition_source_topics[static_cast<size_t>(i)].name);
  }
  return topics;
}

std::string unequal_partitions(const PartitionCounts& counts) {
  std::vector<std::string> items;
  for (const auto& [topic, count] : counts) {
    items.push_back(fmt::format("{}={}", topic, count));
  }
  return fmt::format("Following topics do not have the same number of partitions: [{{{}}}]",
                     join_with(", ", items));
}

CreateTopicsRequest::CreatableTopic creatable(const Topology::TopicInfo& topic,
                                              int32_t partitions) {
  CreateTopicsRequest::CreatableTopic wanted{.name = topic.name, .num_partitions = partitions};
  wanted.replication_factor =
      topic.replication_factor == 0 ? int16_t{-1} : topic.replication_factor;
  for (const auto& [key, value] : topic.topic_configs) {
    wanted.configs.push_back({key, value});
  }
  return wanted;
}

class Planner {
 public:
  Planner(const Topology& topology, const MetadataImage& image) : image_(image) {
    for (const Subtopology& part : topology.subtopologies) {
      parts_.push_back(&part);
    }
    // If several subtopologies write one repartition topic, the first one in this order decides.
    sort_as_java_map(parts_, [](const Subtopology* part) { return part->subtopology_id; });
  }

  Result<TopologyPlan> plan() && {
    for (const auto step :
         {&Planner::find_sources, &Planner::take_fixed_counts, &Planner::count_repartitions,
          &Planner::copartition_all, &Planner::count_tasks, &Planner::find_internal_topics}) {
      TRY((this->*step)());
      if (plan_.obstacle) {
        plan_.tasks.clear();
        break;
      }
    }
    return std::move(plan_);
  }

 private:
  Result<> find_sources();
  Result<> take_fixed_counts();
  Result<> count_repartitions();
  bool count_sinks(const Subtopology& part);
  Result<> copartition_all();
  void copartition(const std::set<std::string>& topics);
  Result<> count_tasks();
  Result<> find_internal_topics();

  // 0: not known yet.
  int32_t planned(const std::string& topic) const {
    const auto found = plan_.partitions.find(topic);
    return found == plan_.partitions.end() ? 0 : found->second;
  }
  int32_t partitions_of(const std::string& topic) const {
    const TopicImage* existing = image_.topic(topic);
    return existing != nullptr ? static_cast<int32_t>(existing->partitions.size()) : planned(topic);
  }
  // Only the first problem is reported.
  void block(StreamsStatus::Code code, const std::string& detail) {
    if (!plan_.obstacle) {
      plan_.obstacle = {code, detail.substr(0, status_bytes_max)};
    }
  }

  const MetadataImage& image_;
  std::vector<const Subtopology*> parts_;
  std::set<std::string> repartitions_;
  std::set<std::string> fixed_;  // repartition topics whose partitions the application chose
  TopologyPlan plan_;
};

Result<> Planner::find_sources() {
  std::set<std::string> missing;
  for (const Subtopology* part : parts_) {
    std::ranges::copy_if(part->source_topics, std::inserter(missing, missing.end()),
                         [&](const std::string& topic) { return image_.topic(topic) == nullptr; });
  }
  if (!missing.empty()) {
    const std::string names = first_few({missing.begin(), missing.end()}, "additional topics");
    block(StreamsStatus::MissingSourceTopics, fmt::format("Source topics {} are missing.", names));
  }
  return {};
}

// ---- 1. repartition topics

Result<> Planner::take_fixed_counts() {
  for (const Subtopology* part : parts_) {
    for (const auto& topic : part->repartition_source_topics) {
      if (topic.partitions < 0) {
        return invalid_topology(fmt::format("Repartition topic {} cannot have {} partitions.",
                                            topic.name, topic.partitions));
      }
      repartitions_.insert(topic.name);
      if (topic.partitions > 0) {
        plan_.partitions[topic.name] = topic.partitions;
        fixed_.insert(topic.name);
      }
    }
  }
  return {};
}

Result<> Planner::count_repartitions() {
  for (std::vector<const Subtopology*> waiting = parts_; !waiting.empty();) {
    if (std::erase_if(waiting, [&](const Subtopology* part) { return count_sinks(*part); }) == 0) {
      return invalid_topology(
          "Failed to compute number of partitions for all repartition topics. There may be loops "
          "in the topology that cannot be resolved.");
    }
  }
  if (std::ranges::any_of(repartitions_, [&](const auto& topic) { return planned(topic) == 0; })) {
    return invalid_topology(
        "Failed to compute number of partitions for all repartition topics, because a repartition "
        "source topic is never used as a sink topic.");
  }
  return {};
}

// False: it has to wait for a subtopology that writes its inputs.
bool Planner::count_sinks(const Subtopology& part) {
  int32_t largest = 0;
  for (const std::string& topic : part.source_topics) {
    largest = std::max(largest, partitions_of(topic));
  }
  for (const auto& topic : part.repartition_source_topics) {
    largest = std::max(largest, planned(topic.name));
  }
  for (const std::string& sink : part.repartition_sink_topics) {
    if (largest == 0 && planned(sink) == 0) {
      return false;
    }
    plan_.partitions.try_emplace(sink, largest);
  }
  return true;
}

// ---- 2. topics that are joined

Result<> Planner::copartition_all() {
  for (const Subtopology* part : parts_) {
    for (const auto& group : part->copartition_groups) {
      const auto topics = TRY(joined_topics(*part, group));
      if (!topics.empty() && !plan_.obstacle) {
        copartition(topics);
      }
    }
  }
  return {};
}

void Planner::copartition(const std::set<std::string>& topics) {
  PartitionCounts sources;
  PartitionCounts internal;
  for (const std::string& topic : topics) {
    (repartitions_.contains(topic) ? internal : sources)[topic] = partitions_of(topic);
  }
  // The join's source topics decide. Without one, its fixed repartition topics do.
  std::set<int32_t> given;
  for (const auto& [topic, count] : sources.empty() ? internal : sources) {
    if (!sources.empty() || fixed_.contains(topic)) {
      given.insert(count);
    }
  }
  if (given.size() > 1) {
    return block(StreamsStatus::IncorrectlyPartitionedTopics,
                 unequal_partitions(sources.empty() ? internal : sources));
  }
  const int32_t common =
      given.empty() ? std::ranges::max(internal | std::views::values) : *given.begin();
  for (const auto& [topic, count] : internal) {
    if (!fixed_.contains(topic)) {
      plan_.partitions[topic] = common;
    } else if (count != common) {
      block(StreamsStatus::IncorrectlyPartitionedTopics,
            fmt::format("Number of partitions [{}] of repartition topic [{}] doesn't match number "
                        "of partitions [{}] of the source topic.",
                        count, topic, common));
    }
  }
}

// ---- 3. tasks and changelogs

Result<> Planner::count_tasks() {
  size_t partitions = 0;
  for (const Subtopology* part : parts_) {
    const auto& changelogs = part->state_changelog_topics;
    TopologyPlan::Tasks tasks{.stateful = !changelogs.empty(), .inputs = inputs_of(*part)};
    if (tasks.inputs.empty()) {
      return invalid_topology("No source topics found for subtopology " + part->subtopology_id);
    }
    for (const std::string& topic : tasks.inputs) {
      tasks.count = std::max(tasks.count, partitions_of(topic));
    }
    for (const auto& topic : changelogs) {
      plan_.partitions[topic.name] = tasks.count;
    }
    partitions += static_cast<size_t>(tasks.count) * (tasks.inputs.size() + changelogs.size());
    plan_.tasks.emplace(part->subtopology_id, std::move(tasks));
  }
  if (partitions > partitions_per_topology_max) {
    return invalid_topology(fmt::format("The topology's tasks use {} partitions. The limit is {}.",
                                        partitions, partitions_per_topology_max));
  }
  return {};
}

Result<> Planner::find_internal_topics() {
  std::map<std::string, const Topology::TopicInfo*> missing;
  for (const Subtopology* part : parts_) {
    for (const auto* topics : {&part->repartition_source_topics, &part->state_changelog_topics}) {
      for (const auto& topic : *topics) {
        if (image_.topic(topic.name) == nullptr) {
          missing[topic.name] = &topic;
        } else if (partitions_of(topic.name) != planned(topic.name)) {
          block(StreamsStatus::IncorrectlyPartitionedTopics,
                fmt::format(
                    "Existing topic {} has different number of partitions: expected {}, found {}",
                    topic.name, planned(topic.name), partitions_of(topic.name)));
          return {};
        }
      }
    }
  }
  std::vector<std::string> names;
  for (const auto& [name, topic] : missing) {
    names.push_back(name);
    plan_.missing.push_back(creatable(*topic, planned(name)));
  }
  if (!names.empty()) {
    sort_as_java_map(names, std::identity());
    block(StreamsStatus::MissingInternalTopics,
          "Internal topics are missing: " + first_few(names, "additional topics"));
  }
  return {};
}

}  // namespace

Result<TopologyPlan> plan_topology(const Topology& topology, const MetadataImage& image) {
  return Planner(topology, image).plan();
}

}  // namespace kafka
