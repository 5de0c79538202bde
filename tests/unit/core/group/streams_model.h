// For tests of streams groups: the word count's topology, and a stream thread that does as it is told.
#pragma once

#include <string>

#include "broker/base/check.h"
#include "broker/core/group/epochs.h"
#include "broker/core/group/streams/tasks.h"
#include "broker/core/group/streams/topology.h"

namespace kafka::test {

//   t --> [ 0 ] --> words --> [ 1 ] --> counts, a changelog
inline StreamsGroupHeartbeatRequest::Topology word_count() {
  StreamsGroupHeartbeatRequest::Topology topology;
  topology.subtopologies = {
      {.subtopology_id = "0", .source_topics = {"t"}, .repartition_sink_topics = {"words"}},
      {.subtopology_id = "1",
       .state_changelog_topics = {{.name = "counts"}},
       .repartition_source_topics = {{.name = "words"}}}};
  return topology;
}

// Makes a topic, or more partitions.
inline void grow_topic(MetadataImage& image, const std::string& name, int64_t count,
                       uint64_t life = 0) {
  const TopicImage* known = image.topic(name);
  const Uuid id = known != nullptr ? known->id : Uuid{life, image.topics().size() + 1};
  if (known == nullptr) {
    CHECK(image.apply(TopicRecord{name, id}).has_value(), "the topic {} cannot be made", name);
  }
  for (auto i = static_cast<int32_t>(image.topic(name)->partitions.size()); i < count; ++i) {
    PartitionRecord partition;
    partition.partition_id = i;
    partition.topic_id = id;
    partition.replicas = partition.isr = {0};
    partition.leader = partition.leader_epoch = partition.partition_epoch = 0;
    partition.directories = {Uuid{0, 1}};
    CHECK(image.apply(partition).has_value(), "the topic {} cannot be made", name);
  }
  image.set_position(image.offset() + 1, 0);
}

struct StreamThread {
  std::string id;
  std::string process_id;
  int32_t epoch = joining_epoch;
  int32_t endpoint_epoch = 0;
  TaskSet tasks = {};
  std::optional<std::string> instance_id = {};

  StreamsGroupHeartbeatRequest heartbeat() const {
    StreamsGroupHeartbeatRequest request{.group_id = "g",
                                         .member_id = id,
                                         .member_epoch = epoch,
                                         .endpoint_information_epoch = endpoint_epoch,
                                         .instance_id = instance_id};
    list_tasks(tasks, request.active_tasks.emplace(), request.standby_tasks.emplace(),
               request.warmup_tasks.emplace());
    if (epoch == joining_epoch) {
      request.rebalance_timeout_ms = 60'000;
      request.process_id = process_id;
      request.topology = word_count();
    }
    return request;
  }

  void hear(const StreamsGroupHeartbeatResponse& response) {
    epoch = response.member_epoch;
    endpoint_epoch = response.endpoint_information_epoch;
    if (response.active_tasks) {
      tasks = to_task_set(*response.active_tasks, *response.standby_tasks, *response.warmup_tasks);
    }
  }
};

}  // namespace kafka::test
