// The server.properties of every node that ./lab or the grader starts. Pure.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace kraftlab {

// A listener on 127.0.0.1.
struct NodeListener {
  std::string_view name;
  uint16_t port = 0;
  uint16_t advertised_port = 0;  // With 0, the listener is left out of advertised.listeners.
};

// Returns the property lines `listeners` and `advertised.listeners`.
std::string listener_properties(const std::vector<NodeListener>& listeners);

struct NodePlan {
  std::string_view roles;
  int id = 0;
  // The property lines for the listeners. The controllers' listener is named CONTROLLER.
  std::string listeners;
  std::string voters;
  std::filesystem::path data;
};

// Returns the node's server.properties, which begins with the line of process.roles.
std::string node_properties(const NodePlan& node);

// Gives topics, also the internal ones, as many replicas as fit that many brokers.
std::string replication_settings(int brokers);

// The next two functions are for a single node that is both broker and controller.
std::string single_node_listeners(std::string_view protocol, uint16_t port,
                                  uint16_t controller_port);
std::string single_node_properties(const std::string& listeners, uint16_t controller_port,
                                   const std::filesystem::path& data);

}  // namespace kraftlab
