#include "broker/core/group/streams/endpoints.h"

#include <map>
#include <utility>

namespace kafka {

namespace {

std::vector<StreamsGroupHeartbeatResponse::TopicPartition> input_partitions(
    const StreamsMember& member, TaskRole role, const TopologyPlan& plan,
    const MetadataImage& image) {
  std::map<std::string, std::vector<int32_t>> by_topic;
  for (const auto& [task, since] : member.assigned) {
    const auto planned = plan.tasks.find(task.subtopology);
    if (task.role != role || planned == plan.tasks.end()) {
      continue;
    }
    for (const std::string& name : planned->second.inputs) {
      const TopicImage* topic =
          image.topic(name);  // may have fewer partitions than there are tasks
      if (topic != nullptr && task.partition < std::ssize(topic->partitions)) {
        by_topic[name].push_back(task.partition);
      }
    }
  }
  std::vector<StreamsGroupHeartbeatResponse::TopicPartition> listed;
  for (auto& [topic, partitions] : by_topic) {
    listed.push_back({topic, std::move(partitions)});
  }
  return listed;
}

}  // namespace

std::vector<StreamsGroupHeartbeatResponse::EndpointToPartitions> partitions_by_endpoint(
    const std::vector<const StreamsMember*>& members, const TopologyPlan& plan,
    const MetadataImage& image) {
  std::vector<StreamsGroupHeartbeatResponse::EndpointToPartitions> endpoints;
  for (const StreamsMember* member : members) {
    if (const auto& endpoint = member->metadata.user_endpoint) {
      endpoints.push_back({{endpoint->host, endpoint->port},
                           input_partitions(*member, TaskRole::Active, plan, image),
                           input_partitions(*member, TaskRole::Standby, plan, image)});
    }
  }
  return endpoints;
}

}  // namespace kafka
