#include "labs/console/cluster/topic_config.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

#include "labs/console/cluster/controller_calls.h"
#include "labs/console/cluster/topics.h"
#include "labs/grader/model/json_text.h"
#include "protocol/api/32_describe_configs.h"
#include "protocol/api/37_create_partitions.h"
#include "protocol/api/44_incremental_alter_configs.h"

namespace kraftlab::console {
namespace {

using Setting = kafka::DescribeConfigsResponse::DescribeConfigsResourceResult;
using Synonym = kafka::DescribeConfigsResponse::DescribeConfigsSynonym;

constexpr int8_t broker_resource = 4;
constexpr int8_t set_for_topic = 1;  // Kafka's config source DYNAMIC_TOPIC_CONFIG.
constexpr int8_t built_in = 5;       // Kafka's config source DEFAULT_CONFIG.
constexpr int8_t set_operation = 0;
constexpr int8_t delete_operation = 1;
constexpr const char* fast_failover_setting = "kraftlab.fast.failover.enable";

// The built-in defaults of these settings belong to a broker setting of another name, and no
// synonym reports them.
constexpr std::array<std::pair<std::string_view, const char*>, 4> unreported_defaults = {{
    {"retention.ms", "log.retention.hours"},
    {"segment.ms", "log.roll.hours"},
    {"segment.jitter.ms", "log.roll.jitter.hours"},
    {"flush.ms", "log.flush.scheduler.interval.ms"},
}};

const char* source_name(int8_t source) {
  constexpr std::array names = {"unknown", "topic", "broker", "cluster", "static", "default"};
  return names[source > 0 && source <= built_in ? static_cast<size_t>(source) : 0];
}

json text_or_null(const std::optional<std::string>& text) {
  return text ? json(*text) : json();
}

std::vector<Setting> settings_of(KafkaCalls& client, const std::string& topic, bool is_explained) {
  kafka::DescribeConfigsRequest request{.include_synonyms = is_explained,
                                        .include_documentation = is_explained};
  request.resources.push_back({topic_resource, topic, std::nullopt});
  const HostPort broker = client.any();
  auto reply = client.ask<kafka::DescribeConfigsResponse>(broker, request);
  auto& resource = reply.message.results.at(0);
  check(resource.error_code, "configuration of " + topic, resource.error_message);
  std::ranges::sort(resource.configs, {}, &Setting::name);
  return std::move(resource.configs);
}

// Returns one setting of a broker, or nothing if the console may not read its configuration. A
// broker reports kraftlab's own settings only when they are set; otherwise the result has no value.
std::optional<Synonym> broker_setting(KafkaCalls& client, const kafka::MetadataResponse& metadata,
                                      const char* name) {
  const HostPort address = client.any();
  auto broker = std::ranges::find_if(metadata.brokers, [&](const auto& each) {
    return HostPort{each.host, each.port} == address;
  });
  broker = broker == metadata.brokers.end() ? metadata.brokers.begin() : broker;
  if (broker == metadata.brokers.end()) {
    return std::nullopt;
  }
  kafka::DescribeConfigsRequest request;
  request.resources.push_back(
      {broker_resource, std::to_string(broker->node_id), std::vector<std::string>(1, name)});
  const auto reply =
      client.ask<kafka::DescribeConfigsResponse>({broker->host, broker->port}, request);
  const auto& result = reply.message.results.at(0);
  if (result.error_code != 0) {
    return std::nullopt;
  }
  const auto& found = result.configs;
  return found.empty() ? Synonym{name, std::nullopt, built_in}
                       : Synonym{found[0].name, found[0].value, found[0].config_source};
}

// Returns the value that applies if the topic does not set it. Synonyms come in the order of their
// precedence.
std::optional<Synonym> default_of(KafkaCalls& client, const kafka::MetadataResponse& metadata,
                                  const Setting& setting) {
  const auto next = std::ranges::find_if(
      setting.synonyms, [](const Synonym& synonym) { return synonym.source != set_for_topic; });
  if (next != setting.synonyms.end()) {
    return *next;
  }
  if (setting.config_source != set_for_topic) {
    return Synonym{setting.name, setting.value, setting.config_source};
  }
  for (const auto& [name, of_broker] : unreported_defaults) {
    if (name == setting.name) {
      return broker_setting(client, metadata, of_broker);
    }
  }
  return std::nullopt;
}

}  // namespace

json own_config_of(KafkaCalls& client, const std::string& topic) {
  json config = json::object();
  for (const Setting& setting : settings_of(client, topic, false)) {
    if (setting.config_source == set_for_topic && setting.value) {
      config[setting.name] = *setting.value;
    }
  }
  return config;
}

json describe_config(KafkaCalls& client, const std::string& topic) {
  const auto metadata = client.metadata(std::vector<std::string>(1, topic));
  check(metadata.topics.at(0).error_code, "topic " + topic);
  json settings = json::array();
  for (const Setting& setting : settings_of(client, topic, true)) {
    json& described = settings.emplace_back(json{{"name", setting.name},
                                                 {"value", text_or_null(setting.value)},
                                                 {"source", source_name(setting.config_source)},
                                                 {"default", nullptr},
                                                 {"read_only", setting.read_only},
                                                 {"sensitive", setting.is_sensitive},
                                                 {"about", setting.documentation.value_or("")}});
    if (const auto fallback = default_of(client, metadata, setting)) {
      described["default"] = {{"name", fallback->name},
                              {"value", text_or_null(fallback->value)},
                              {"source", source_name(fallback->source)}};
    }
  }
  return {{"name", topic},
          {"internal", metadata.topics[0].is_internal},
          {"partitions", metadata.topics[0].partitions.size()},
          {"settings", std::move(settings)}};
}

void set_for_cluster(KafkaCalls& client, const char* name,
                     const std::optional<std::string>& value) {
  kafka::IncrementalAlterConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = broker_resource;
  resource.configs.push_back({name, value ? set_operation : delete_operation, value});
  const auto response = ask_controller<kafka::IncrementalAlterConfigsResponse>(client, request);
  const auto& changed = response.responses.at(0);
  check_change(changed.error_code, name, changed.error_message,
               "restart the nodes with this version of kraftlab");
}

json describe_failover(KafkaCalls& client) {
  const auto setting =
      broker_setting(client, client.metadata(std::vector<std::string>()), fast_failover_setting);
  return {{"slow", setting ? json(setting->value == "false") : json()}};
}

json change_failover(KafkaCalls& client, const json& wanted) {
  const bool is_slow = flag_field(wanted, "slow").value_or(true);
  set_for_cluster(client, fast_failover_setting, is_slow ? "false" : "true");
  return {{"slow", is_slow}};
}

json change_config(KafkaCalls& client, const std::string& topic, const json& wanted) {
  const json changes = object_field(wanted, "config");
  if (changes.empty()) {
    throw Refusal(400, "'config' names no setting",
                  R"(send {"config": {"retention.ms": "60000"}}; null resets a setting)");
  }
  kafka::IncrementalAlterConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = topic_resource;
  resource.resource_name = topic;
  for (const auto& [name, value] : changes.items()) {
    if (value.is_structured()) {
      throw Refusal(400, fmt::format("the value of '{}' has to be text, a number or null", name),
                    "write a list as text with commas");
    }
    if (value.is_null()) {
      resource.configs.push_back({name, delete_operation, std::nullopt});
    } else {
      resource.configs.push_back(
          {name, set_operation, value.is_string() ? value.get<std::string>() : json_line(value)});
    }
  }
  const auto response = ask_controller<kafka::IncrementalAlterConfigsResponse>(client, request);
  const auto& changed = response.responses.at(0);
  check_change(changed.error_code, "topic " + topic, changed.error_message,
               "nothing was changed: correct the value, and try again");
  return json::object();
}

json add_partitions(KafkaCalls& client, const std::string& topic, const json& wanted) {
  if (!wanted.contains("partitions")) {
    throw Refusal(400, "'partitions' is missing", R"(send the new total: {"partitions": 6})");
  }
  kafka::CreatePartitionsRequest request{.timeout_ms = admin_timeout_ms};
  request.topics.push_back({topic,
                            static_cast<int32_t>(number_field(wanted, "partitions", 1, INT16_MAX)),
                            std::nullopt});
  const auto response = ask_controller<kafka::CreatePartitionsResponse>(client, request);
  const auto& added = response.results.at(0);
  const bool lacks_brokers =
      added.error_code == static_cast<int16_t>(kafka::ErrorCode::InvalidReplicationFactor);
  check_change(added.error_code, "topic " + topic, added.error_message,
               lacks_brokers ? "start the brokers that are down, and try again"
                             : "nothing was changed: give a total above the present one. For "
                               "fewer partitions, create a new topic");
  return json::object();
}

}  // namespace kraftlab::console
