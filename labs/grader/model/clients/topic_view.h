// When each topic was created and deleted. A name that is used again is another topic, with another id.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "labs/grader/model/model.h"

namespace kraftlab {

struct TopicIncarnation {
  int64_t since_us = 0;  // When the recording first shows the topic.
  kafka::Uuid id = {};   // Zero if the id is not known.
  int32_t partitions = 0;
  // The topic was deleted at this time or earlier: the recording may lack the request that deleted
  // it.
  int64_t deleted_us = INT64_MAX;

  bool exists() const { return deleted_us == INT64_MAX; }
};

// Returns the incarnations of each topic name, the oldest first. No list is empty.
std::map<std::string, std::vector<TopicIncarnation>> topic_incarnations(const Model& model);

// Adds a later sighting of a topic name to its `known` incarnations. A new id means that the last
// incarnation was deleted.
void note_sighting(std::vector<TopicIncarnation>& known, const TopicIncarnation& seen);

}  // namespace kraftlab
