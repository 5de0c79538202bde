// What the coordinators and the share partitions take from the broker's configuration.
#pragma once

#include "broker/config/broker_config.h"
#include "broker/core/group/classic/group.h"
#include "broker/core/share/settings.h"
#include "broker/core/share/state_shard.h"
#include "broker/core/txn/coordinator.h"
#include "broker/node/coordinators/coordinator_writes.h"
#include "broker/node/node.h"

namespace kafka {

// They refer to the node's metadata image, so the node must outlive them.
GroupSettings group_settings(const BrokerConfig& config, const Node& node);
TransactionSettings transaction_settings(const BrokerConfig& config, Node& node);
ShareStateContext share_state_context(const BrokerConfig& config, const Node& node);
DeliverySettings delivery_settings(const BrokerConfig& config);
CoordinatorWrites group_writes(const BrokerConfig& config);
CoordinatorWrites share_state_writes(const BrokerConfig& config);

}  // namespace kafka
