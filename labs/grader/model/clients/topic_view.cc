#include "labs/grader/model/clients/topic_view.h"

#include <algorithm>
#include <variant>

#include "protocol/api/03_metadata.h"

namespace kraftlab {
namespace {

using Sightings = std::multimap<int64_t, std::pair<std::string, TopicIncarnation>>;  // by time

// kraftlab's broker reports each partition that it opens. With Apache Kafka, only the Metadata
// responses show the topics.
Sightings topic_sightings(const Model& model) {
  Sightings all;
  const auto add = [&](const std::string& name, const TopicIncarnation& seen) {
    all.insert({seen.since_us, {name, seen}});
  };
  for (const Event& event : model.events) {
    const auto* layout = std::get_if<kafka::evidence::PartitionLayout>(&event.state);
    if (layout != nullptr && layout->partition.partition < INT32_MAX) {
      add(layout->partition.topic,
          {event.time_us, layout->topic_id, layout->partition.partition + 1});
    }
  }
  const bool has_layouts = !all.empty();
  for (size_t i = 0; !has_layouts && i < model.exchanges.size(); ++i) {
    const auto response = response_in<kafka::MetadataResponse>(model.exchanges[i]);
    for (const auto& topic : response.value_or(kafka::MetadataResponse{}).topics) {
      if (topic.error_code == 0) {
        add(topic.name.value_or(""), {model.exchanges[i].time_us, topic.topic_id,
                                      static_cast<int32_t>(topic.partitions.size())});
      }
    }
  }
  for (const AdminChange& change : model.changes) {
    if (change.error == 0 && change.api == kafka::ApiKey::DeleteTopics) {
      add(change.topic, {.since_us = change.arrived_us, .deleted_us = change.handled_us});
    } else if (change.error == 0 && change.api == kafka::ApiKey::CreateTopics) {
      add(change.topic, {.since_us = change.handled_us, .partitions = change.partitions});
    }
  }
  return all;
}

}  // namespace

void note_sighting(std::vector<TopicIncarnation>& known, const TopicIncarnation& seen) {
  const bool has_id = !seen.id.is_zero();
  auto same = has_id ? std::ranges::find(known, seen.id, &TopicIncarnation::id) : known.end();
  if (same == known.end() && !known.empty() && seen.since_us < known.back().deleted_us) {
    if (has_id && !known.back().id.is_zero()) {
      known.back().deleted_us = seen.since_us;
    } else {
      same = std::prev(known.end());
    }
  }
  if (same == known.end()) {
    known.push_back(seen);
    return;
  }
  same->id = has_id ? seen.id : same->id;
  same->partitions = std::max(same->partitions, seen.partitions);
  same->deleted_us = std::min(same->deleted_us, seen.deleted_us);
}

std::map<std::string, std::vector<TopicIncarnation>> topic_incarnations(const Model& model) {
  std::map<std::string, std::vector<TopicIncarnation>> topics;
  for (const auto& [time_us, seen] : topic_sightings(model)) {
    note_sighting(topics[seen.first], seen.second);
  }
  // Some topics, such as Kafka's own, appear only in a successful lookup.
  for (const TopicLookup& lookup : model.lookups) {
    if (lookup.error == 0 && !topics.contains(lookup.topic)) {
      topics[lookup.topic] = {{lookup.arrived_us}};
    }
  }
  for (const auto& [name, topic] : model.topics) {
    if (const auto found = topics.find(name); found != topics.end() && found->second.size() == 1) {
      found->second[0].partitions = topic.partitions;
    }
  }
  return topics;
}

}  // namespace kraftlab
