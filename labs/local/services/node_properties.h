// The server.properties of every node that ./lab or the grader starts. Pure.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace kraftlab {

// On 127.0.0.1.
struct NodeListener {
  std::string_view name;
  uint16_t port = 0;
  uint16_t advertised_port = 0;  // 0: it is not in advertised.listeners
};

// `listeners` and `advertised.listeners`.
std::string listener_properties(const std::vector<NodeListener>& listeners);

struct NodePlan {
  std::string_view roles;
  int id = 0;
  std::string listeners;  // lines of properties; the controllers' listener is named CONTROLLER
  std::string voters;
  std::filesystem::path data;
};

// Begins with the line of process.roles.
std::string node_properties(const NodePlan& node);

// Gives topics, also the internal ones, as many replicas as fit that many brokers.
std::string replication_settings(int brokers);

// For a node that is its own cluster.
std::string single_node_listeners(std::string_view protocol, uint16_t port,
                                  uint16_t controller_port);
std::string single_node_properties(const std::string& listeners, uint16_t controller_port,
                                   const std::filesystem::path& data);

}  // namespace kraftlab
