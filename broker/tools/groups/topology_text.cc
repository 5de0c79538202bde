#include "broker/tools/groups/topology_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "broker/base/text.h"

namespace kafka {

namespace {

using TopologyNodes = std::vector<StreamsGroupDescribeResponse::TopologyDescriptionNode>;

std::string sorted_names(const std::vector<std::string>& names, std::string_view if_empty) {
  const std::set<std::string> sorted(names.begin(), names.end());
  return sorted.empty() ? std::string(if_empty) : join_with(", ", sorted);
}

std::string subtopology_text(std::string_view title, const TopologyNodes& nodes) {
  constexpr int8_t source_type = 1;
  constexpr int8_t sink_type = 3;
  std::map<std::string, std::vector<std::string>> predecessors;
  for (const auto& node : nodes) {
    for (const std::string& successor : node.successors) {
      predecessors[successor].push_back(node.name);
    }
  }
  std::string text = fmt::format("   Sub-topology: {}\n", title);
  for (const auto& node : nodes) {
    const std::string to = "      --> " + sorted_names(node.successors, "none") + "\n";
    const std::string from = "      <-- " + sorted_names(predecessors[node.name], "none") + "\n";
    if (node.node_type == source_type) {
      text += fmt::format("    Source: {} (topics: [{}])\n{}", node.name,
                          sorted_names(node.source_topics, ""), to);
    } else if (node.node_type == sink_type) {
      text += fmt::format("    Sink: {} (topic: {})\n{}", node.name,
                          node.sink_topic.value_or("null"), from);
    } else {
      text += fmt::format("    Processor: {} (stores: [{}])\n{}{}", node.name,
                          sorted_names(node.stores, ""), to, from);
    }
  }
  return text + "\n";
}

}  // namespace

// Subtopologies and global stores share one series of numbers, and only the subtopologies' are sent.
std::string topology_text(const StreamsGroupDescribeResponse::TopologyDescription& topology) {
  std::string text = "Topologies:\n";
  const auto& parts = topology.subtopologies;
  auto part = parts.begin();
  auto store = topology.global_stores.begin();
  for (size_t number = 0; store != topology.global_stores.end(); ++number) {
    const std::string id = std::to_string(number);
    if (std::ranges::none_of(parts, [&](const auto& one) { return one.subtopology_id == id; })) {
      text += subtopology_text(id + " for global store (will not generate tasks)",
                               {store->source, store->processor});
      ++store;
    } else if (part != parts.end()) {
      text += subtopology_text(part->subtopology_id, part->nodes);
      ++part;
    }
  }
  for (; part != parts.end(); ++part) {
    text += subtopology_text(part->subtopology_id, part->nodes);
  }
  return text;
}

}  // namespace kafka
