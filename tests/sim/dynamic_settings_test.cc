// Each setting that can change on a running broker takes effect while a timer, a request, a connection
// or a job still depends on its old value.
//
// A row runs once for each place where its setting can be changed. It also runs once without the
// change, and must then see no effect. The broker's own tables say which settings need a row.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "broker/config/config_table.h"
#include "broker/config/support.h"
#include "broker/core/controller/client_quotas.h"
#include "tests/sim/dynamic_settings/trial.h"

namespace kafka::sim::dynamic {

void PrintTo(const Row& row, std::ostream* out) {
  *out << row.name;
}

namespace {

// As in Apache Kafka, a node's running OAUTHBEARER login keeps the value with which it began.
constexpr const char* kept_by_a_login = "sasl.login.refresh.window.factor";

std::vector<Row> all_rows() {
  std::vector<Row> rows;
  for (const auto part : {rows_of_logs, rows_of_cleaner, rows_of_replication, rows_of_clients,
                          rows_of_groups, rows_of_security}) {
    std::ranges::move(part(), std::back_inserter(rows));
  }
  return rows;
}

std::vector<Target> targets_of(const Row& row) {
  std::vector<Target> targets;
  std::vector<std::string_view> of_broker;
  if (row.level == Level::Broker) {
    of_broker.push_back(row.name);
  } else {
    targets.push_back({row.level, row.name});
  }
  if (row.level == Level::Topic) {
    std::ranges::transform(topic_synonyms(row.name), std::back_inserter(of_broker),
                           &ConfigSynonym::name);
  } else if (row.level == Level::Group && group_synonym(row.name)) {
    of_broker.push_back(*group_synonym(row.name));
  }
  for (const std::string_view name : of_broker) {
    const ConfigDef* def = find_broker_config(name);
    require(def != nullptr, std::string(name) + " is a setting");
    if (def->scope != ConfigScope::ReadOnly && row.per_broker) {
      targets.push_back({Level::Broker, std::string(name)});
    }
    if (def->scope == ConfigScope::ClusterWide) {
      targets.push_back({Level::Cluster, std::string(name)});
    }
  }
  return targets;
}

std::string label_of(const Target& target) {
  constexpr const char* levels[] = {"topic ", "group ", "broker ", "cluster ", "quota "};
  return levels[static_cast<size_t>(target.level)] + target.name;
}

TEST(DynamicSettings, EachOneHasARow) {
  std::set<std::string> tested = {label_of({Level::Broker, kept_by_a_login})};
  for (const Row& row : all_rows()) {
    std::ranges::transform(targets_of(row), std::inserter(tested, tested.end()), label_of);
  }
  std::set<std::string> dynamic;
  for (const auto& [level, defs] : {std::pair(Level::Topic, topic_configs()),
                                    {Level::Group, group_configs()},
                                    {Level::Broker, broker_configs()}}) {
    for (const ConfigDef& def : defs) {
      const bool for_all = level == Level::Broker && def.scope == ConfigScope::ClusterWide;
      if (def.scope != ConfigScope::ReadOnly && support_of(def) == ConfigSupport::Honored) {
        dynamic.insert(label_of({for_all ? Level::Cluster : level, std::string(def.name)}));
      }
    }
  }
  for (const QuotaKey& key : quota_keys) {
    dynamic.insert(label_of({Level::Quota, std::string(key.name)}));
  }
  for (const std::string& setting : dynamic) {
    EXPECT_TRUE(tested.contains(setting)) << setting << " needs a row";
  }
  for (const ConfigDef& def : client_metrics_configs()) {
    EXPECT_NE(support_of(def), ConfigSupport::Honored) << def.name << " needs a row";
  }
}

// Broker 1 accepts the value for all brokers. Broker 2 has a lower bound.
TEST(DynamicSettings, AValueOutsideTheBoundsOfOneBrokerDoesNotHoldBackTheOthers) {
  Script script({"apart", 0, 2, 1}, {});
  script.cluster.machine(2).properties["group.share.max.assignment.interval.ms"] = "2000";
  ASSERT_TRUE(script.await_cluster());
  ASSERT_TRUE(script.alter_configs(
      ConfigResourceType::Broker, "",
      {{"group.share.assignment.interval.ms", "9000"}, {"max.connections", "77"}}));
  script.run_for(soon_ms);
  EXPECT_EQ(script.cluster.machine(1).node->config().group_share_assignment_interval_ms, 9000);
  EXPECT_EQ(script.cluster.machine(2).node->config().group_share_assignment_interval_ms, 2000);
  EXPECT_EQ(script.cluster.machine(2).node->config().max_connections, 77);
}

bool has_effect(const Row& row, const Target& target, bool is_control) {
  Trial trial(row, target, is_control);
  const bool seen = row.scenario(trial);
  require(trial.has_changed(), "it calls change()");
  return seen;
}

class DynamicSetting : public testing::TestWithParam<Row> {};

TEST_P(DynamicSetting, TakesEffect) {
  const std::vector<Target> targets = targets_of(GetParam());
  ASSERT_FALSE(targets.empty()) << "it cannot change on a running broker";
  EXPECT_FALSE(has_effect(GetParam(), targets.front(), true)) << "without the change";
  for (const Target& target : targets) {
    SCOPED_TRACE(label_of(target));
    EXPECT_TRUE(has_effect(GetParam(), target, false));
  }
}

std::string name_of_test(const testing::TestParamInfo<Row>& info) {
  std::string name = info.param.name + "_" + std::to_string(info.index);
  std::ranges::replace(name, '.', '_');
  return name;
}

INSTANTIATE_TEST_SUITE_P(Table, DynamicSetting, testing::ValuesIn(all_rows()), name_of_test);

}  // namespace
}  // namespace kafka::sim::dynamic
