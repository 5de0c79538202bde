// Starts servers from ZooKeeper-style configurations, which need no `kafka-storage.sh format`. Both
// functions block before the node's event loop runs. Each error is a message for the operator.
//
//   zookeeper-server-start.sh   formats dataDir with a new cluster id, if it is empty
//   kafka-server-start.sh       waits for zookeeper.connect, reads the cluster id there, gets a
//                               broker id if it has none, hands over the controller's settings, and
//                               formats its empty directories
//
// A configuration that has both process.roles and zookeeper.connect joins only if its directories
// are not formatted yet and kraftlab's ZooKeeper responds. A marker file makes later starts join
// too.
#pragma once

#include <memory>

#include "broker/config/config_def.h"
#include "protocol/result.h"

namespace kafka {

class Node;

Result<std::unique_ptr<Node>> start_zookeeper(const ConfigMap& as_written);

// Joins ZooKeeper if the configuration needs it, and returns the properties to start the broker
// with. `from_variables` is for messages, as in parse_broker_config().
Result<ConfigMap> join_zookeeper(const ConfigMap& as_written, const ConfigMap& from_variables);

}  // namespace kafka
