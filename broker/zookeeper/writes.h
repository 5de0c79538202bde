// Translates a ZooKeeper create or setData into an operation for the controller. Pure.
//
//   create /config/topics/T              no topic yet: keep the settings until it is created
//   create /brokers/topics/T             CreateTopics, with those settings
//   setData /brokers/topics/T            CreatePartitions
//   create /admin/delete_topics/T        DeleteTopics
//   either, /config/{topics,brokers}/N   AlterConfigs: the data is the whole new set
//   either, /config/{users,clients,ips}  AlterClientQuotas
//   create /config/changes/...           nothing: brokers fetch each change from the metadata log
//   setData /brokers/seqid               counts up: a broker without broker.id gets one
//   setData /zookeeper/kraft/brokers     a broker joins
//
// Every other write is refused: the metadata log has no record for an application's own znode.
#pragma once

#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "broker/config/broker_config.h"
#include "broker/core/controller/image.h"
#include "broker/zookeeper/tree.h"
#include "broker/zookeeper/znodes.h"
#include "protocol/api/19_create_topics.h"
#include "protocol/api/20_delete_topics.h"
#include "protocol/api/33_alter_configs.h"
#include "protocol/api/37_create_partitions.h"
#include "protocol/api/49_alter_client_quotas.h"

namespace kafka::zookeeper {

// A request to the controller, or new settings to store and to apply.
using Operation = std::variant<CreateTopicsRequest, CreatePartitionsRequest, DeleteTopicsRequest,
                               AlterConfigsRequest, AlterClientQuotasRequest, BrokerSettings>;

struct PendingConfig {
  std::string topic;
  ConfigMap config;
};

struct Plan {
  // std::monostate means that the write needs no action.
  std::variant<std::monostate, PendingConfig, Operation> action;
  // The topic settings that were left out because Kafka 4 no longer has them.
  std::vector<std::string> dropped;
};

// A refused write. ZooKeeper's responses have only a code, so the reason goes to the server's log.
struct Refusal {
  Code code = Code::Unimplemented;
  std::string reason;
};

Refusal refusal_of(const Error& error);

inline constexpr std::string_view only_kafkas_metadata =
    "this server is a KRaft controller, which stores only Kafka's metadata. An application that "
    "keeps its own znodes needs a real ZooKeeper";

// The state of the cluster from which plan_write() decides.
struct Cluster {
  const MetadataImage& image;
  const BrokerConfig& config;
  const BrokerSettings& settings;
  const Tree& tree;
};

// The caller has checked that a created znode is new, and that a changed one exists.
Result<Plan> plan_write(const Cluster& cluster, std::string_view path, std::string_view data);

}  // namespace kafka::zookeeper
