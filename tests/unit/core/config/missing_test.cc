// Configurations that lack what has no default, most of them from the times of ZooKeeper: one
// message says all that is to be written, and what it says is enough.
#include "broker/config/missing.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <utility>

#include "broker/config/properties.h"
#include "tests/unit/core/config/node_properties.h"

namespace kafka {
namespace {

using Variables = std::map<std::string, std::string>;

std::string complaint(const Variables& variables) {
  const ConfigMap properties = properties_from_environment(variables);
  const auto parsed = parse_broker_config(properties, properties);
  return parsed ? "" : parsed.error().message;
}

// The variables after doing what the message says.
Variables corrected(Variables variables, const std::string& message) {
  std::string_view rest = message;
  while (!rest.empty()) {
    std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(line.size() + 1, rest.size()));
    if (line.starts_with("  KAFKA_")) {
      const size_t colon = line.find(": ");
      variables[std::string(line.substr(2, colon - 2))] = line.substr(colon + 2);
    }
    constexpr std::string_view removal = "Remove these, which have no effect any more: ";
    if (line.starts_with(removal)) {
      for (const std::string& name : split_list(line.substr(removal.size()))) {
        variables.erase(name);
      }
    }
  }
  return variables;
}

const Variables of_confluentinc = {
    {"KAFKA_BROKER_ID", "1"},
    {"KAFKA_ZOOKEEPER_CONNECT", "zookeeper:2181"},
    {"KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT"},
    {"KAFKA_LISTENERS", "PLAINTEXT://0.0.0.0:9092,PLAINTEXT_HOST://0.0.0.0:9093"},
    {"KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://broker:9092,PLAINTEXT_HOST://localhost:9093"},
    {"KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR", "1"}};
const Variables of_wurstmeister = {{"KAFKA_BROKER_ID", "-1"},
                                   {"KAFKA_ADVERTISED_HOST_NAME", "192.168.99.100"},
                                   {"KAFKA_ZOOKEEPER_CONNECT", "zookeeper:2181"},
                                   {"KAFKA_CREATE_TOPICS", "orders:1:1"}};
const Variables of_bitnami = {{"KAFKA_BROKER_ID", "1"},
                              {"KAFKA_CFG_ZOOKEEPER_CONNECT", "zookeeper:2181"},
                              {"KAFKA_CFG_LISTENERS", "PLAINTEXT://:9092"},
                              {"KAFKA_CFG_ADVERTISED_LISTENERS", "PLAINTEXT://127.0.0.1:9092"},
                              {"ALLOW_PLAINTEXT_LISTENER", "yes"}};
const Variables of_bitnami_with_kraft = {
    {"KAFKA_CFG_NODE_ID", "0"},
    {"KAFKA_CFG_PROCESS_ROLES", "controller,broker"},
    {"KAFKA_CFG_LISTENERS", "PLAINTEXT://:9092,CONTROLLER://:9094"},
    {"KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP", "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT"},
    {"KAFKA_CFG_CONTROLLER_QUORUM_VOTERS", "0@kafka:9094"},
    {"KAFKA_CFG_CONTROLLER_LISTENER_NAMES", "CONTROLLER"}};

TEST(Missing, WhatTheMessageSaysIsEnoughForEveryImagesFile) {
  for (const Variables& old :
       {of_confluentinc, of_wurstmeister, of_bitnami, of_bitnami_with_kraft}) {
    const std::string message = complaint(old);
    EXPECT_TRUE(message.find("KAFKA_PROCESS_ROLES") != message.npos) << message;
    EXPECT_TRUE(message.find("compose/one-broker/docker-compose.yml") != message.npos) << message;
    EXPECT_EQ(complaint(corrected(old, message)), "") << message;
  }
}

// Each way to leave lines out of a configuration that works.
TEST(Missing, WhateverIsLeftOutTheAdviceGivesABrokerOnWhichGroupsWork) {
  const Variables of_one_node = {{"KAFKA_NODE_ID", "5"},
                                 {"KAFKA_PROCESS_ROLES", "broker,controller"},
                                 {"KAFKA_LISTENERS", "PLAINTEXT://:9092,QUORUM://:29093"},
                                 {"KAFKA_CONTROLLER_QUORUM_VOTERS", "5@kafka:29093"},
                                 {"KAFKA_CONTROLLER_LISTENER_NAMES", "QUORUM"}};
  const Variables of_three_old_brokers = {{"KAFKA_BROKER_ID", "2"},
                                          {"KAFKA_ZOOKEEPER_CONNECT", "zookeeper:2181"},
                                          {"KAFKA_PORT", "9093"},
                                          {"KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR", "3"},
                                          {"KAFKA_DEFAULT_REPLICATION_FACTOR", "3"},
                                          {"KAFKA_MIN_INSYNC_REPLICAS", "2"}};
  const Variables of_a_broker = {{"KAFKA_NODE_ID", "1"},
                                 {"KAFKA_PROCESS_ROLES", "broker"},
                                 {"KAFKA_CONTROLLER_QUORUM_VOTERS", "9@controller:9093"},
                                 {"KAFKA_CONTROLLER_LISTENER_NAMES", "CONTROLLER"}};
  const Variables of_two_networks = {
      {"KAFKA_ZOOKEEPER_CONNECT", "zookeeper:2181"},
      {"KAFKA_LISTENERS", "IN://0.0.0.0:9093,OUT://0.0.0.0:9092"},
      {"KAFKA_ADVERTISED_LISTENERS", "IN://kafka:9093,OUT://localhost:9092"}};
  int advised = 0;
  for (const Variables& whole :
       {of_one_node, of_bitnami_with_kraft, of_three_old_brokers, of_a_broker, of_two_networks,
        of_confluentinc, of_wurstmeister, of_bitnami}) {
    for (unsigned kept = 1; kept < 1U << whole.size(); ++kept) {
      Variables given;
      for (unsigned bit = 1; const auto& variable : whole) {
        if ((kept & std::exchange(bit, bit * 2)) != 0) {
          given.insert(variable);
        }
      }
      const std::string message = complaint(given);
      if (!message.contains("Write these lines:\n  KAFKA_")) {
        continue;
      }
      ++advised;
      SCOPED_TRACE(testing::PrintToString(given) + "\n" + message);
      const auto parsed =
          parse_broker_config(properties_from_environment(corrected(given, message)));
      ASSERT_TRUE(parsed) << parsed.error().message;
      const BrokerConfig& config = parsed->config;
      for (const Listener& advertised : config.advertised_listeners) {
        EXPECT_EQ(std::ranges::count(config.listeners, advertised.name, &Listener::name), 1);
      }
      EXPECT_EQ(std::max({config.offsets_topic_replication_factor, config.min_insync_replicas,
                          config.transaction_state_log_replication_factor,
                          config.transaction_state_log_min_isr, config.default_replication_factor,
                          config.share_coordinator_state_topic_replication_factor,
                          config.share_coordinator_state_topic_min_isr}),
                1);
    }
  }
  EXPECT_GT(advised, 200);
}

TEST(Missing, AnOldComposeFileIsAnsweredInItsOwnWords) {
  EXPECT_EQ(
      complaint(of_confluentinc),
      "Missing required configuration: KAFKA_PROCESS_ROLES, KAFKA_CONTROLLER_LISTENER_NAMES. The "
      "configuration was written for ZooKeeper, which Kafka no longer has: the nodes keep the "
      "metadata themselves (KRaft).\n"
      "Write these lines:\n"
      "  KAFKA_PROCESS_ROLES: broker,controller\n"
      "  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER\n"
      "  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@localhost:9094\n"
      "  KAFKA_LISTENERS: "
      "PLAINTEXT://0.0.0.0:9092,PLAINTEXT_HOST://0.0.0.0:9093,CONTROLLER://:9094\n"
      "  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: "
      "PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT,CONTROLLER:PLAINTEXT\n"
      "  KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 1\n"
      "  KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 1\n"
      "  KAFKA_SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR: 1\n"
      "  KAFKA_SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR: 1\n"
      "Remove these, which have no effect any more: KAFKA_ZOOKEEPER_CONNECT\n"
      "Or start from compose/one-broker/docker-compose.yml (several brokers: "
      "compose/two-brokers/docker-compose.yml), which is complete");
}

TEST(Missing, AnOldFileIsAnsweredWithProperties) {
  const auto parsed =
      parse_broker_config({{"broker.id", "0"}, {"zookeeper.connect", "localhost:2181"}});
  ASSERT_FALSE(parsed);
  for (const char* part : {"ZooKeeper", "\n  process.roles=broker,controller\n",
                           "\n  controller.quorum.voters=0@localhost:9093\n",
                           "\n  listeners=PLAINTEXT://:9092,CONTROLLER://:9093\n",
                           "start from config/server.properties"}) {
    EXPECT_NE(parsed.error().message.find(part), std::string::npos) << parsed.error().message;
  }
}

TEST(Missing, ASecretIsNotRepeated) {
  Variables variables = of_bitnami;
  variables["KAFKA_CFG_SSL_KEYSTORE_PASSWORD"] = "hunter2";
  const std::string message = complaint(variables);
  EXPECT_NE(message.find("KAFKA_SSL_KEYSTORE_PASSWORD: ..."), std::string::npos) << message;
  EXPECT_EQ(message.find("hunter2"), std::string::npos);
}

TEST(Names, AWrongValueNamesItsVariable) {
  ConfigMap properties = node_properties({{"num.partitions", "many"}});
  const auto from_file = parse_broker_config(properties);
  EXPECT_EQ(from_file.error().message.find("KAFKA_"), std::string::npos);
  const auto from_variable = parse_broker_config(properties, {{"num.partitions", "many"}});
  EXPECT_TRUE(from_variable.error().message.ends_with(
      ". As a variable, num.partitions is KAFKA_NUM_PARTITIONS"))
      << from_variable.error().message;
  const auto strangers = parse_broker_config(properties, {{"home", "/opt/kafka"}});
  EXPECT_EQ(strangers.error().message, from_file.error().message) << "KAFKA_HOME is no property";
}

TEST(Quotes, AroundAWholeValueAreTheMistake) {
  for (const char* quoted : {"\"/data\"", "'/data'", " \"/data\" ", "\u201c/data\u201d"}) {
    const std::string why = why_refused({{"log.dirs", quoted}});
    EXPECT_NE(why.find("The quotes are part of the value. Remove them: log.dirs=/data"),
              std::string::npos)
        << why;
  }
  EXPECT_NE(why_refused({{"num.partitions", "\"3\""}}).find("Remove them: num.partitions=3"),
            std::string::npos);
}

TEST(Quotes, ElsewhereAndInSecretsTheyAreMeant) {
  EXPECT_EQ(why_refused({{"ssl.keystore.password", "\"x\""}}), "");
  EXPECT_EQ(why_refused({{"log.dirs", "/a\"b\""}}), "");
  EXPECT_EQ(why_refused({{"broker.rack", "\""}}), "");
  EXPECT_EQ(why_refused({{"sasl.kerberos.service.name", "\"a\" or \"b\""}}), "");
}

}  // namespace
}  // namespace kafka
