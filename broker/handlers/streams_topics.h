// The topics that a streams group's topology names, in a heartbeat or in its description.
#pragma once

#include <set>
#include <string_view>

namespace kafka {

std::set<std::string_view> topics_in(const auto& subtopologies) {
  std::set<std::string_view> names;
  for (const auto& part : subtopologies) {
    names.insert(part.source_topics.begin(), part.source_topics.end());
    names.insert(part.repartition_sink_topics.begin(), part.repartition_sink_topics.end());
    for (const auto* internal : {&part.repartition_source_topics, &part.state_changelog_topics}) {
      for (const auto& topic : *internal) {
        names.insert(topic.name);
      }
    }
  }
  return names;
}

}  // namespace kafka
