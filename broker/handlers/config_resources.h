// What DescribeConfigs, AlterConfigs and IncrementalAlterConfigs have in common.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/config/broker_config.h"
#include "broker/core/controller/controller.h"
#include "broker/core/reply_to.h"
#include "broker/handlers/access.h"
#include "protocol/result.h"

namespace kafka {

class Node;

inline constexpr std::string_view root_logger = "root";

// A topic and a group need the right on themselves, all other resources that on the cluster.
Result<> check_config_rights(const Access& access, ConfigResourceType type, std::string_view name);

// INVALID_REQUEST unless the name of a broker resource is this node's id. `what` begins the
// sentence.
Result<> check_own_id(std::string_view name, const BrokerConfig& config, std::string_view what);

// INVALID_REQUEST and the like for what can be said of an alteration without looking at any value:
// unknown kinds of resources, names that cannot be, keys given twice, sets without a value.
Result<> check_alteration(const ConfigAlteration& alteration, const BrokerConfig& config);

// Where a request was received decides who checks what. A broker's listener: resources of brokers
// and loggers must be this broker's own, loggers change here, the rest goes to the active
// controller. A controller's listener: any broker's configurations may change; loggers are not
// there.
enum class AskedAt { Broker, Controller };

// Checks all alterations, has those that are allowed written, and reports on each, in order, once that
// is durable. Hundreds of them are written in several batches.
void alter_configs(Node& node, const ReplyTo& to, Access access, AskedAt where,
                   std::vector<ConfigAlteration> alterations, bool validate_only,
                   std::function<void(std::vector<Result<>>)> done);

}  // namespace kafka
