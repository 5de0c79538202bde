// Each numeric setting of brokers, topics and groups at its smallest and at its largest value.
//
// The value is refused with a message that names it, or the cluster runs a workload, rests, restarts
// and still has everything. No node crashes or spins. KRAFTLAB_SETTING=NAME runs one setting.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <limits>
#include <memory>

#include "broker/config/check_configs.h"
#include "broker/config/config_table.h"
#include "broker/config/support.h"
#include "broker/config/topic_config.h"
#include "tests/sim/workload_fixture.h"
#include "tests/unit/core/config/node_properties.h"

namespace kafka::sim {
namespace {

constexpr int64_t rest_ms = 2'000;

enum class Level : uint8_t { Broker, Topic, Group };

struct Extreme {
  Level level;
  std::string name;
  std::string value;
  bool is_largest;

  std::string label() const { return fmt::format("{}={}", name, is_largest ? "max" : "min"); }
};

// These values ask for it: a step of the workload cannot succeed.
constexpr std::string_view hindering[] = {
    // Nothing fits.
    "internal.segment.bytes=min", "max.connections=min", "max.decompressed.message.bytes=min",
    "max.message.bytes=min", "message.max.bytes=min", "socket.request.max.bytes=min",
    // A topic cannot be created.
    "default.replication.factor=max", "default.replication.factor=min", "num.partitions=max",
    "offsets.topic.num.partitions=max", "offsets.topic.replication.factor=max",
    "offsets.topic.segment.bytes=min", "share.coordinator.state.topic.num.partitions=max",
    "share.coordinator.state.topic.replication.factor=max",
    "share.coordinator.state.topic.segment.bytes=min", "transaction.state.log.num.partitions=max",
    "transaction.state.log.replication.factor=max", "transaction.state.log.segment.bytes=min",
    // The client's own timeout or timestamp is out of bounds.
    "group.max.session.timeout.ms=min", "group.min.session.timeout.ms=max",
    "log.message.timestamp.before.max.ms=min", "message.timestamp.before.max.ms=min",
    "transaction.max.timeout.ms=min",
    // No answer comes in time.
    "controller.quorum.election.timeout.ms=min", "controller.quorum.fetch.timeout.ms=min",
    "controller.quorum.request.timeout.ms=min", "initial.broker.registration.timeout.ms=min",
    "offsets.commit.timeout.ms=min", "request.timeout.ms=min", "server.max.startup.time.ms=min",
    "share.coordinator.write.timeout.ms=min",
    // A wait lasts for weeks.
    "group.coordinator.append.linger.ms=max", "group.initial.rebalance.delay.ms=max",
    "share.coordinator.append.linger.ms=max"};

// With these values, the workload may succeed or fail. It must not lose anything.
constexpr std::string_view sometimes_hindering[] = {
    // A broker is fenced right after each heartbeat, so the order of events decides.
    "broker.session.timeout.ms=min",
    // One node waits for weeks, but two followers commit without their leader's sync.
    "controller.quorum.append.linger.ms=max"};

std::string smallest_or_largest(const ConfigDef& def, bool largest) {
  const ConfigRule& rule = def.rule;
  if (rule.kind == ConfigRule::Kind::GzipLevel) {
    return largest ? "9" : "-1";
  }
  const double limit = largest ? rule.high : rule.low;
  if (def.type == ConfigType::Double) {
    constexpr double most = std::numeric_limits<double>::max();
    return fmt::format("{}", std::clamp(limit, -most, most));
  }
  if (std::abs(limit) != std::numeric_limits<double>::infinity()) {
    return std::to_string(static_cast<int64_t>(limit));
  }
  const int64_t most = def.type == ConfigType::Short ? INT16_MAX
                       : def.type == ConfigType::Int ? INT32_MAX
                                                     : INT64_MAX;
  return std::to_string(largest ? most : -most - 1);
}

std::vector<Extreme> extremes() {
  const char* only = std::getenv("KRAFTLAB_SETTING");
  std::vector<Extreme> all;
  for (const auto& [level, table] :
       {std::pair(Level::Broker, broker_configs()), std::pair(Level::Topic, topic_configs()),
        std::pair(Level::Group, group_configs())}) {
    for (const ConfigDef& def : table) {
      const bool is_number = def.type >= ConfigType::Int && def.type <= ConfigType::Double;
      const bool is_id = def.name == "node.id" || def.name == "broker.id";  // Cluster sets it
      if (is_number && !is_id && support_of(def) == ConfigSupport::Honored &&
          (only == nullptr || def.name == only)) {
        for (const bool largest : {false, true}) {
          all.push_back({level, std::string(def.name), smallest_or_largest(def, largest), largest});
        }
      }
    }
  }
  return all;
}

// The periodic tasks run within the test, and they have closed segments to work on. A limit of
// groups, such as group.share.max.session.timeout.ms, makes way for the value.
ConfigMap properties_for(const Extreme& extreme) {
  ConfigMap properties{{"log.initial.task.delay.ms", "500"},
                       {"log.retention.check.interval.ms", "500"},
                       {"log.cleaner.backoff.ms", "500"},
                       {"log.cleaner.dedupe.buffer.size", "2097152"},
                       {"offsets.retention.check.interval.ms", "500"},
                       {"metadata.log.max.record.bytes.between.snapshots", "3000"}};
  if (!extreme.name.starts_with("log.roll.")) {
    properties["log.roll.ms"] = "10";
  }
  if (extreme.level == Level::Broker) {
    properties[extreme.name] = extreme.value;
  }
  std::string bound = extreme.level == Level::Group ? "group." + extreme.name : extreme.name;
  if (const size_t kind_end = bound.find('.', std::string_view("group.").size());
      bound.starts_with("group.") && kind_end != std::string::npos) {
    bound.insert(kind_end, extreme.is_largest ? ".max" : ".min");
    const ConfigDef* def = find_broker_config(bound);
    if (def != nullptr && check_value(*def, extreme.value)) {
      properties[bound] = extreme.value;
    }
  }
  return properties;
}

Result<> check(const Extreme& extreme, const ConfigMap& properties) {
  const auto parsed = TRY(parse_broker_config(node_properties(properties)));
  const ConfigMap own{{extreme.name, extreme.value}};
  return extreme.level == Level::Topic   ? check_topic_configs(own, parsed.config)
         : extreme.level == Level::Group ? check_group_configs(own, parsed.config)
                                         : Result<>{};
}

struct Findings {
  std::string failed_step;
  uint64_t events_at_rest = 0;
  std::string lost;
};

Findings run(const Shape& shape, const Extreme& extreme) {
  const auto own = [&](Level level) {
    return extreme.level == level ? ConfigMap{{extreme.name, extreme.value}} : ConfigMap{};
  };
  // A Violation leaves in the middle of an event, and then nothing can be destroyed in order.
  Script* const script = std::make_unique<Script>(shape, properties_for(extreme)).release();
  Workload workload(*script, own(Level::Topic), own(Level::Group));
  Findings findings{.failed_step = workload.run()};
  const uint64_t before = script->world.events();
  script->run_for(rest_ms);
  findings.events_at_rest = script->world.events() - before;
  for (const int32_t broker : script->cluster.brokers()) {
    script->cluster.stop(broker, 3'000'000);
  }
  script->run_for(3'500);
  findings.lost = workload.find_loss();
  std::unique_ptr<Script>{script}.reset();
  return findings;
}

void check_extreme(const Shape& shape, const Extreme& extreme, uint64_t usual_events) {
  if (const Result<> accepted = check(extreme, properties_for(extreme)); !accepted) {
    // A message may use the name in milliseconds for a setting in hours.
    const std::string family = extreme.name.substr(0, extreme.name.rfind('.'));
    EXPECT_TRUE(accepted.error().message.contains(family)) << accepted.error().message;
    return;
  }
  const Findings findings = run(shape, extreme);
  const bool hinders = std::ranges::count(hindering, extreme.label()) > 0;
  if (!hinders && std::ranges::count(sometimes_hindering, extreme.label()) == 0) {
    EXPECT_EQ(findings.failed_step, "");
  } else if (hinders && shape.name == three_nodes.name) {
    EXPECT_NE(findings.failed_step, "") << "remove it from the list of values that hinder";
  }
  EXPECT_EQ(findings.lost, "");
  if (extreme.is_largest && findings.failed_step.empty()) {
    EXPECT_LT(findings.events_at_rest, 2 * usual_events + 200) << "an overflow makes a node poll";
  }
}

void check_all_extremes(const Shape& shape) {
  const Findings usual = run(shape, {Level::Broker, "num.partitions", "1", false});
  ASSERT_EQ(usual.failed_step + usual.lost, "");
  const std::vector<Extreme> all = extremes();
  ASSERT_FALSE(all.empty());
  for (const Extreme& extreme : all) {
    SCOPED_TRACE(fmt::format("{} ({})", extreme.label(), extreme.value));
    try {
      check_extreme(shape, extreme, usual.events_at_rest);
    } catch (const Violation& violation) {
      const bool is_refusal = violation.rule() == "a node starts" &&
                              std::string_view(violation.what()).contains(extreme.name);
      EXPECT_TRUE(is_refusal) << violation.rule() << ": " << violation.what();
    }
  }
}

TEST(ExtremeSettings, OneNodeRefusesOrWorks) {
  check_all_extremes(one_node);
}

TEST(ExtremeSettings, ThreeNodesRefuseOrWork) {
  check_all_extremes(three_nodes);
}

}  // namespace
}  // namespace kafka::sim
