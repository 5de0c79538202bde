// When each topic was created and deleted. A name that is used again is another topic, with another id.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "labs/grader/model/model.h"

namespace kraftlab {

struct TopicIncarnation {
  int64_t since_us = 0;  // when the recording first shows it
  kafka::Uuid id = {};   // zero: not known
  int32_t partitions = 0;
  int64_t deleted_us = INT64_MAX;  // at the latest: the request that deleted it may not be recorded

  bool exists() const { return deleted_us == INT64_MAX; }
};

// By name, and the oldest first. No list is empty.
std::map<std::string, std::vector<TopicIncarnation>> topic_incarnations(const Model& model);

// Adds what is seen of that name at a later time. Another id means that the last topic was deleted.
void note_sighting(std::vector<TopicIncarnation>& known, const TopicIncarnation& seen);

}  // namespace kraftlab
