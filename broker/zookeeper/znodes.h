// The data of Kafka's znodes, as Kafka 2.8 wrote and read it, and of kraftlab's own two. Pure.
//
//   /brokers/ids/1                          {"endpoints":["PLAINTEXT://h:9092"],"host":"h",...}
//   /brokers/topics/T                       {"partitions":{"0":[1]},"topic_id":"...",...}
//   /brokers/topics/T/partitions/0/state    {"leader":1,"leader_epoch":0,"isr":[1],...}
//   /config/TYPE/NAME                       {"version":1,"config":{"key":"value"}}
//   /zookeeper/kraft                        {"version":1,"cluster_id":"..."}
//   /zookeeper/kraft/brokers                BrokerSettings
//
// The last two are outside any chroot. A broker reads /zookeeper/kraft to tell this server from a
// real ZooKeeper. The parse functions read data from clients, and fail with INVALID_REQUEST.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/config/config_def.h"
#include "broker/core/controller/image.h"
#include "protocol/result.h"

namespace kafka::zookeeper {

inline constexpr std::string_view kraft_path = "/zookeeper/kraft";
inline constexpr std::string_view broker_settings_path = "/zookeeper/kraft/brokers";
inline constexpr std::string_view sequence_path = "/brokers/seqid";
// The name of a default entity under /config.
inline constexpr std::string_view default_name = "<default>";

// The settings that joining brokers have sent to the controller. They are not in the metadata log.
struct BrokerSettings {
  std::optional<std::string> chroot;  // Unset until the first broker has joined.
  ConfigMap config;  // The latest broker's values for controller_keys (properties.cc).
  // The number of generated broker ids, shown as the version of sequence_path.
  int32_t generated_ids = 0;
};

// The replicas' broker ids for each partition.
using Assignment = std::vector<std::vector<int32_t>>;

std::string cluster_id_json(const std::string& cluster_id);
std::string controller_json(int32_t broker_id, int64_t wall_ms);
std::string broker_json(const BrokerImage& broker, int64_t wall_ms);
std::string topic_json(const TopicImage& topic);
std::string partition_state_json(const PartitionImage& partition, int32_t controller_epoch);
std::string config_json(const ConfigMap& config);
std::string producer_id_block_json(int64_t next_producer_id);
std::string kraft_json(const std::string& cluster_id);
std::string broker_settings_json(const BrokerSettings& settings);

Result<Assignment> parse_topic_json(std::string_view data);
Result<ConfigMap> parse_config_json(std::string_view data);   // Empty data means no settings.
Result<std::string> parse_kraft_json(std::string_view data);  // Returns the cluster id.
Result<BrokerSettings> parse_broker_settings_json(std::string_view data);

// Whether a broker setting is a password. An unknown setting counts as one.
bool is_secret(std::string_view broker_config);

// These convert between a quota's entity and its path under /config, such as
// users/alice/clients/<default>. Names are percent-encoded.
std::string quota_path(const QuotaEntity& entity);
std::optional<QuotaEntity> quota_entity(std::string_view path);

}  // namespace kafka::zookeeper
