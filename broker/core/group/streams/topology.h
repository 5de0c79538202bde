// Topology: the topics that a Kafka Streams application reads and writes, by subtopology.
//
//   lines --> [ subtopology 0 ] --> words-repartition --> [ subtopology 1 ] --> words-changelog
//   source topic                    internal topic                              internal topic
//
// The application names the topics. The broker derives the number of tasks and the partitions of the
// internal topics from the source topics: that is a TopologyPlan.
//
// topology.cc  reading and checking one       topology_plan.cc  counting partitions
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/core/controller/image.h"
#include "protocol/api/19_create_topics.h"
#include "protocol/api/88_streams_group_heartbeat.h"
#include "protocol/group/streams_records.h"
#include "protocol/result.h"

namespace kafka {

using Topology = StreamsGroupTopologyValue;
using Subtopology = Topology::Subtopology;

// What a heartbeat's response tells the member, besides its tasks. None of these is an error.
struct StreamsStatus {
  enum Code : int8_t {
    StaleTopology = 0,
    MissingSourceTopics = 1,
    IncorrectlyPartitionedTopics = 2,
    MissingInternalTopics = 3,
    ShutdownApplication = 4,
    AssignmentDelayed = 5,
    MissingClientTags = 6,  // Clients of version 0 throw at it.
  };
  Code code;
  std::string detail;
};

// STREAMS_INVALID_TOPOLOGY, whatever topics exist.
Result<> check_topology(const StreamsGroupHeartbeatRequest::Topology& sent);
Topology to_topology(const StreamsGroupHeartbeatRequest::Topology& sent);
// The order of the subtopologies, and of the topics that are joined, does not count.
bool is_same_topology(const Topology& one, const Topology& other);
size_t topology_bytes(const Topology& topology);

// Its source topics, and the repartition topics that it reads.
std::set<std::string> inputs_of(const Subtopology& subtopology);
// All inputs and changelogs.
std::set<std::string> required_topics(const Topology& topology);

struct TopologyPlan {
  struct Tasks {
    int32_t count = 0;
    bool stateful = false;  // only tasks with state have standbys
    std::set<std::string> inputs = {};
  };

  std::optional<StreamsStatus> obstacle;      // why no task can run yet
  std::map<std::string, Tasks> tasks;         // by subtopology; none while there is an obstacle
  std::map<std::string, int32_t> partitions;  // of the internal topics
  std::vector<CreateTopicsRequest::CreatableTopic> missing;  // internal topics to create
};

// STREAMS_INVALID_TOPOLOGY: the partitions cannot be derived, or are too many.
Result<TopologyPlan> plan_topology(const Topology& topology, const MetadataImage& image);

// "a, b, c and 2 `more`"
std::string first_few(const std::vector<std::string>& items, std::string_view more);

inline auto invalid_topology(std::string message) {
  return fail(ErrorCode::StreamsInvalidTopology, std::move(message));
}

}  // namespace kafka
