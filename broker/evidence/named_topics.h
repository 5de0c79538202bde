// Finds the topics that a request of any API names, for a fault's `of TOPIC`. Pure.
#pragma once

#include <string>
#include <vector>

#include "protocol/api_keys.h"
#include "protocol/frame.h"
#include "protocol/uuid.h"

namespace kafka {

// A topic in a request. Either the name or the id is set, depending on the request's version.
struct NamedTopic {
  std::string name;
  Uuid id;
};

bool can_name_topics(ApiKey api);

// Returns the topics that a request names, or none if the request cannot be decoded.
std::vector<NamedTopic> topics_named_in(const RequestFrame& request);

}  // namespace kafka
