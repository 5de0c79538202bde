// Reads the model's topics. kraftlab's broker reports each partition that it opens, so nothing
// depends on what a client happened to ask. With Apache Kafka, Metadata responses provide the same
// facts.
#include <algorithm>
#include <variant>

#include "labs/grader/model/parts.h"
#include "protocol/api/03_metadata.h"
#include "protocol/api/19_create_topics.h"

namespace kraftlab {
namespace {

void note_partition(Model& model, const std::string& name, const kafka::Uuid& id, int32_t partition,
                    const std::vector<int32_t>& replicas) {
  Topic& topic = model.topics[name];
  if (partition >= topic.partitions && partition < INT32_MAX) {
    topic.partitions = partition + 1;
  }
  if (partition == 0) {
    topic.replicas = replicas;
  }
  model.topic_names[id] = name;
}

}  // namespace

void read_topics(Model& model) {
  model.topic_names[kafka::one_uuid] = "__cluster_metadata";
  for_each<kafka::MetadataRequest, kafka::MetadataResponse>(
      model, [&](const Exchange& exchange, const auto&, const kafka::MetadataResponse* response) {
        for (size_t i = 0; response != nullptr && i < response->topics.size(); ++i) {
          const auto& topic = response->topics[i];
          TopicLookup lookup{model.fact_of(exchange), topic.name.value_or("")};
          lookup.error = topic.error_code;
          for (const auto& partition : topic.partitions) {
            note_partition(model, lookup.topic, topic.topic_id, partition.partition_index,
                           partition.replica_nodes);
          }
          model.lookups.push_back(std::move(lookup));
        }
      });
  for (const Exchange& exchange : model.exchanges) {
    if (const auto created = response_in<kafka::CreateTopicsResponse>(exchange)) {
      for (const auto& topic : created->topics) {
        model.topic_names[topic.topic_id] = topic.name;
      }
    }
  }
  for (const Event& event : model.events) {
    if (const auto* layout = std::get_if<kafka::evidence::PartitionLayout>(&event.state)) {
      note_partition(model, layout->partition.topic, layout->topic_id, layout->partition.partition,
                     layout->replicas);
    }
  }
}

}  // namespace kraftlab
