// The text of kafka-streams-groups.sh --topology. Only a broker with a plug-in sends a description.
#include "broker/tools/groups/topology_text.h"

#include <gtest/gtest.h>

namespace kafka {
namespace {

TEST(TopologyText, AGlobalStoreTakesTheNumberThatNoSubtopologyHas) {
  StreamsGroupDescribeResponse::TopologyDescription topology;
  auto& store = topology.global_stores.emplace_back();
  store.source = {.name = "in", .node_type = 1, .source_topics = {"rates"}, .successors = {"keep"}};
  store.processor = {.name = "keep", .node_type = 2, .stores = {"latest"}};
  auto& part = topology.subtopologies.emplace_back();
  part.subtopology_id = "1";
  part.nodes.push_back(
      {.name = "read", .node_type = 1, .source_topics = {"b", "a"}, .successors = {"write"}});
  part.nodes.push_back({.name = "write", .node_type = 3, .sink_topic = "out"});
  EXPECT_EQ(topology_text(topology), R"(Topologies:
   Sub-topology: 0 for global store (will not generate tasks)
    Source: in (topics: [rates])
      --> keep
    Processor: keep (stores: [latest])
      --> none
      <-- in

   Sub-topology: 1
    Source: read (topics: [a, b])
      --> write
    Sink: write (topic: out)
      <-- read

)");
}

}  // namespace
}  // namespace kafka
