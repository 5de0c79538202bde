// What Apache Kafka does and this broker does not yet. A setting that asks for it and would be
// ignored silently, to the harm of whoever set it, stops the start with one sentence. A row goes
// away when its feature is built.
#include <fmt/format.h>

#include <algorithm>

#include "broker/base/text.h"
#include "broker/config/broker_config_checks.h"
#include "broker/config/config_table.h"
#include "broker/config/support.h"

namespace kafka {
namespace {

struct Unsupported {
  std::string_view name;
  std::string_view harmless;  // values that ask for nothing, separated by ", "
  std::string_view why;
  bool is_choice = false;  // the harmless values differ in effect: the row is honored
};

constexpr bool a_choice = true;
constexpr std::string_view no_tiered_storage = "tiered storage is not supported";

constexpr std::string_view java_class =
    "it names a Java class, and this broker cannot load Java classes";

constexpr Unsupported unsupported_settings[] = {
    {"alter.config.policy.class.name", "", java_class},
    {"authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
     "this broker cannot load Java classes; use "
     "org.apache.kafka.metadata.authorizer.StandardAuthorizer, which also replaces AclAuthorizer",
     a_choice},
    {"client.quota.callback.class", "", java_class},
    {"config.providers", "",
     "references such as ${file:...} would not be resolved; write the values themselves"},
    {"create.topic.policy.class.name", "", java_class},
    {"group.consumer.assignors", "uniform, range",
     "this broker has the assignors uniform and range, and cannot load Java classes", a_choice},
    {"group.share.assignors", "simple, org.apache.kafka.coordinator.group.assignor.SimpleAssignor",
     java_class},
    {"group.share.dlq.manager.class.name",
     "org.apache.kafka.server.share.dlq.DefaultShareGroupDLQManager", java_class},
    {"group.share.persister.class.name",
     "org.apache.kafka.server.share.persister.DefaultStatePersister", java_class},
    {"group.streams.assignors", "sticky", java_class},
    {"group.streams.topology.description.plugin.class", "", java_class},
    {"principal.builder.class",
     "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder", java_class},
    {"remote.log.storage.system.enable", "false", no_tiered_storage},
    {"replica.selector.class",
     "org.apache.kafka.common.replica.LeaderSelector, "
     "org.apache.kafka.common.replica.RackAwareReplicaSelector",
     java_class, a_choice},
    {"security.providers", "", java_class},
    {"ssl.engine.factory.class", "org.apache.kafka.common.security.ssl.DefaultSslEngineFactory",
     java_class},
};

bool is_harmless(const Unsupported& row, std::string_view value) {
  const ConfigDef* def = find_broker_config(row.name);
  if (trim(value).empty() || (def->type == ConfigType::Boolean && !to_bool(value))) {
    return true;
  }
  std::vector<std::string> harmless = split_list(row.harmless);
  const std::vector<std::string> items = split_list(value);
  return !items.empty() && std::ranges::all_of(items, [&](const std::string& item) {
    return std::ranges::count(harmless, item) > 0;
  });
}

}  // namespace

std::optional<std::string_view> refusal_reason(std::string_view name) {
  if (name == "remote.storage.enable") {
    return no_tiered_storage;  // of a topic: check_topic_configs() refuses it
  }
  for (const Unsupported& row : unsupported_settings) {
    if (row.name == name && !row.is_choice) {
      return row.why;
    }
  }
  return std::nullopt;
}

Result<> check_supported(const BrokerConfig& config) {
  const ConfigLayers& layers = config.layers();
  for (const ConfigMap* layer :
       {&layers.static_values, &layers.cluster_dynamic, &layers.broker_dynamic}) {
    for (const auto& [name, value] : *layer) {
      const ConfigDef* def = find_broker_config(name);  // also with a listener's prefix
      const auto* row =
          std::ranges::find(unsupported_settings, def ? def->name : "", &Unsupported::name);
      if (row != std::end(unsupported_settings) && !is_harmless(*row, value)) {
        return fail(ErrorCode::InvalidConfig,
                    fmt::format("{}={} is not supported: {}.", name,
                                def->is_sensitive() ? "[hidden]" : value, row->why));
      }
    }
  }
  return {};
}

}  // namespace kafka
