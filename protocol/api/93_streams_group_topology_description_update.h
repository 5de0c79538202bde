// StreamsGroupTopologyDescriptionUpdate: a member uploads the description of its topology, for a
// plug-in of the broker to store (KIP-1331).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/api_keys.h"
#include "protocol/message.h"

namespace kafka {

struct StreamsGroupTopologyDescriptionUpdateRequest {
  static constexpr ApiKey key = ApiKey::StreamsGroupTopologyDescriptionUpdate;
  static constexpr int16_t min_version = 0;
  static constexpr int16_t max_version = 0;
  static constexpr int16_t flexible_since = 0;

  struct TopologyDescriptionNode {
    std::string name;
    int8_t node_type = 0;
    std::vector<std::string> source_topics;
    std::optional<std::string> sink_topic;
    std::vector<std::string> stores;
    std::vector<std::string> successors;

    bool operator==(const TopologyDescriptionNode&) const = default;
    static constexpr void wire(auto& m, auto& w) {
      w("name", m.name);
      w("node_type", m.node_type);
      w("source_topics", m.source_topics);
      w("sink_topic", m.sink_topic, nullable(0));
      w("stores", m.stores);
      w("successors", m.successors);
    }
  };

  struct TopologyDescriptionSubtopology {
    std::string subtopology_id;
    std::vector<TopologyDescriptionNode> nodes;

    bool operator==(const TopologyDescriptionSubtopology&) const = default;
    static constexpr void wire(auto& m, auto& w) {
      w("subtopology_id", m.subtopology_id);
      w("nodes", m.nodes);
    }
  };

  struct TopologyDescriptionGlobalStore {
    TopologyDescriptionNode source;
    TopologyDescriptionNode processor;

    bool operator==(const TopologyDescriptionGlobalStore&) const = default;
    static constexpr void wire(auto& m, auto& w) {
      w("source", m.source);
      w("processor", m.processor);
    }
  };

  struct TopologyDescription {
    std::vector<TopologyDescriptionSubtopology> subtopologies;
    std::vector<TopologyDescriptionGlobalStore> global_stores;

    bool operator==(const TopologyDescription&) const = default;
    static constexpr void wire(auto& m, auto& w) {
      w("subtopologies", m.subtopologies);
      w("global_stores", m.global_stores);
    }
  };

  std::string group_id;
  std::string member_id;
  int32_t topology_epoch = 0;
  TopologyDescription topology_description;

  bool operator==(const StreamsGroupTopologyDescriptionUpdateRequest&) const = default;
  static constexpr void wire(auto& m, auto& w) {
    w("group_id", m.group_id);
    w("member_id", m.member_id);
    w("topology_epoch", m.topology_epoch);
    w("topology_description", m.topology_description);
  }
};

struct StreamsGroupTopologyDescriptionUpdateResponse {
  static constexpr ApiKey key = ApiKey::StreamsGroupTopologyDescriptionUpdate;
  static constexpr int16_t min_version = 0;
  static constexpr int16_t max_version = 0;
  static constexpr int16_t flexible_since = 0;

  int32_t throttle_time_ms = 0;
  int16_t error_code = 0;
  std::optional<std::string> error_message;

  bool operator==(const StreamsGroupTopologyDescriptionUpdateResponse&) const = default;
  static constexpr void wire(auto& m, auto& w) {
    w("throttle_time_ms", m.throttle_time_ms);
    w("error_code", m.error_code);
    w("error_message", m.error_message, nullable(0));
  }
};

}  // namespace kafka
