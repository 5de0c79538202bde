// The starts of ZooKeeper's time, which had no kafka-storage.sh format. Both block, before the
// node's loop runs. Their errors are one message for the operator.
//
//   zookeeper-server-start.sh   formats dataDir with a new cluster id, if it is empty
//   kafka-server-start.sh       waits for zookeeper.connect, reads the cluster id there, gets a
//                               broker id if it has none, hands over the controller's settings, and
//                               formats its empty directories
//
// A configuration that has both process.roles and zookeeper.connect joins only if its directories
// are not formatted yet and kraftlab's ZooKeeper answers. A marker file then keeps them joined.
#pragma once

#include <memory>

#include "broker/config/config_def.h"
#include "protocol/result.h"

namespace kafka {

class Node;

Result<std::unique_ptr<Node>> start_zookeeper(const ConfigMap& as_written);

// The properties to start with: those of a broker that has joined, or the given ones.
// `from_variables` is for messages, as in parse_broker_config().
Result<ConfigMap> join_zookeeper(const ConfigMap& as_written, const ConfigMap& from_variables);

}  // namespace kafka
