#include "labs/local/services/node_properties.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/base/text.h"

namespace kraftlab {
namespace {

std::string internal_topic_settings(int replicas, int in_sync) {
  return fmt::format(R"(offsets.topic.replication.factor={0}
transaction.state.log.replication.factor={0}
transaction.state.log.min.isr={1}
share.coordinator.state.topic.replication.factor={0}
share.coordinator.state.topic.min.isr=1
)",
                     replicas, in_sync);
}

}  // namespace

std::string listener_properties(const std::vector<NodeListener>& listeners) {
  std::vector<std::string> bound;
  std::vector<std::string> advertised;
  for (const auto& [name, port, advertised_port] : listeners) {
    bound.push_back(fmt::format("{}://127.0.0.1:{}", name, port));
    if (advertised_port != 0) {
      advertised.push_back(fmt::format("{}://127.0.0.1:{}", name, advertised_port));
    }
  }
  return fmt::format("listeners={}\nadvertised.listeners={}\n", kafka::join_with(",", bound),
                     kafka::join_with(",", advertised));
}

std::string node_properties(const NodePlan& node) {
  return fmt::format(R"(process.roles={}
node.id={}
{}controller.listener.names=CONTROLLER
controller.quorum.voters={}
log.dirs={}
group.initial.rebalance.delay.ms=0
)",
                     node.roles, node.id, node.listeners, node.voters, node.data.string());
}

std::string replication_settings(int brokers) {
  const int replicas = std::min(brokers, 3);
  const int in_sync = replicas > 2 ? 2 : 1;
  return fmt::format("default.replication.factor={}\nmin.insync.replicas={}\n", replicas, in_sync) +
         internal_topic_settings(replicas, in_sync);
}

std::string single_node_listeners(std::string_view protocol, uint16_t port,
                                  uint16_t controller_port) {
  return listener_properties({{protocol, port, port}, {"CONTROLLER", controller_port}}) +
         fmt::format("listener.security.protocol.map={0}:{0},CONTROLLER:{0}\n", protocol);
}

std::string single_node_properties(const std::string& listeners, uint16_t controller_port,
                                   const std::filesystem::path& data) {
  return node_properties({.roles = "broker,controller",
                          .id = 1,
                          .listeners = listeners,
                          .voters = fmt::format("1@127.0.0.1:{}", controller_port),
                          .data = data}) +
         internal_topic_settings(1, 1);
}

}  // namespace kraftlab
