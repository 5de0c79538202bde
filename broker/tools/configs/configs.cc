// kafka-configs.sh: settings of topics, brokers, their loggers, groups and client metrics. Quotas (of
// clients, users, addresses) are another interface of the broker: quotas.h. SCRAM credentials of users
// are a third one: scram_users.h.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>

#include "broker/client/admin/topic_admin.h"
#include "broker/client/common/console.h"
#include "broker/client/common/text.h"
#include "broker/config/config_def.h"
#include "broker/tools/common/open_client.h"
#include "broker/tools/configs/entities.h"
#include "broker/tools/configs/quotas.h"
#include "broker/tools/configs/scram_users.h"
#include "broker/tools/groups/group_admin.h"
#include "broker/tools/tools.h"
#include "protocol/api/32_describe_configs.h"
#include "protocol/api/44_incremental_alter_configs.h"
#include "protocol/api/74_list_config_resources.h"

namespace kafka {

namespace {

constexpr int8_t operation_set = 0;
constexpr int8_t operation_delete = 1;

std::string_view source_name(int8_t source) {
  switch (static_cast<ConfigSource>(source)) {
    case ConfigSource::DynamicTopic:
      return "DYNAMIC_TOPIC_CONFIG";
    case ConfigSource::DynamicBroker:
      return "DYNAMIC_BROKER_CONFIG";
    case ConfigSource::DynamicDefaultBroker:
      return "DYNAMIC_DEFAULT_BROKER_CONFIG";
    case ConfigSource::StaticBroker:
      return "STATIC_BROKER_CONFIG";
    case ConfigSource::Default:
      return "DEFAULT_CONFIG";
    case ConfigSource::DynamicBrokerLogger:
      return "DYNAMIC_BROKER_LOGGER_CONFIG";
    case ConfigSource::DynamicClientMetrics:
      return "DYNAMIC_CLIENT_METRICS_CONFIG";
    case ConfigSource::DynamicGroup:
      return "DYNAMIC_GROUP_CONFIG";
    case ConfigSource::Unknown:
      break;
  }
  return "UNKNOWN";
}

// Where a setting stands that was made for this very thing.
ConfigSource own_source(const ConfigEntity& entity) {
  switch (resource_type(entity.type)) {
    case ConfigResourceType::Topic:
      return ConfigSource::DynamicTopic;
    case ConfigResourceType::Broker:
      return entity.name->empty() ? ConfigSource::DynamicDefaultBroker
                                  : ConfigSource::DynamicBroker;
    case ConfigResourceType::BrokerLogger:
      return ConfigSource::DynamicBrokerLogger;
    case ConfigResourceType::ClientMetrics:
      return ConfigSource::DynamicClientMetrics;
    case ConfigResourceType::Group:
      return ConfigSource::DynamicGroup;
    case ConfigResourceType::Unknown:
      break;
  }
  return ConfigSource::Unknown;
}

// A broker's own settings are asked of that broker.
int32_t node_for(const ConfigEntity& entity) {
  const bool of_one_broker = entity.type == "brokers" || entity.type == "broker-loggers";
  const auto id = parse_number(*entity.name, 0, INT32_MAX);
  return of_one_broker && id ? static_cast<int32_t>(*id) : any_node;
}

// --- describe ------------------------------------------------------------------------------------

ToolResult<std::vector<std::string>> resource_names(AdminClient& client, ConfigResourceType type) {
  ListConfigResourcesRequest request;
  request.resource_types = {static_cast<int8_t>(type)};
  auto response = TRY(client.ask<ListConfigResourcesResponse>(any_node, request));
  if (response.error_code != 0) {
    return std::unexpected(server_error(response.error_code));
  }
  std::vector<std::string> names;
  for (const auto& resource : response.config_resources) {
    names.push_back(resource.resource_name);
  }
  std::ranges::sort(names);
  return names;
}

// The broker lists only those groups as resources that have settings, so this adds the others.
ToolResult<std::vector<std::string>> group_names(AdminClient& client) {
  auto names = TRY(resource_names(client, ConfigResourceType::Group));
  const auto groups = TRY(list_all_groups(client, {}, {}));
  std::ranges::transform(groups, std::back_inserter(names), &GroupListing::id);
  std::ranges::sort(names);
  names.erase(std::ranges::unique(names).begin(), names.end());
  return names;
}

// All things of a kind, for --entity-type without a name.
ToolResult<std::vector<std::string>> all_names(AdminClient& client, const std::string& type) {
  std::vector<std::string> names;
  if (type == "topics") {
    auto topics = TRY(list_topics(client));
    std::ranges::transform(topics, std::back_inserter(names), &TopicListing::name);
    return names;
  }
  if (type == "brokers" || type == "broker-loggers") {
    const auto nodes = TRY(client.live_nodes());
    for (const int32_t node : nodes) {
      names.push_back(std::to_string(node));
    }
    if (type == "brokers") {
      names.emplace_back();  // and the default of all
    }
    return names;
  }
  return type == "groups" ? group_names(client) : resource_names(client, resource_type(type));
}

// What is said of a thing that is not there and has no settings either; nullopt when it is.
ToolResult<std::optional<std::string>> absence(AdminClient& client, const ConfigEntity& entity) {
  if (entity.name->empty()) {
    return std::nullopt;
  }
  const std::string sentence = fmt::format(
      "The {} '{}' doesn't exist and doesn't have dynamic "
      "config.",
      singular(entity.type), *entity.name);
  if (entity.type == "topics") {
    auto topics = TRY(list_topics(client));
    const bool known = std::ranges::any_of(
        topics, [&](const TopicListing& topic) { return topic.name == *entity.name; });
    return known ? std::nullopt : std::optional(sentence);
  }
  if (entity.type == "brokers" || entity.type == "broker-loggers") {
    const auto live = TRY(client.live_nodes(std::set{node_for(entity)}));
    return live.empty() ? std::optional(sentence) : std::nullopt;
  }
  auto names = TRY(resource_names(client, resource_type(entity.type)));
  // Listing the groups needs every broker, so a group that has settings does not wait for that.
  if (entity.type == "groups" && !std::ranges::contains(names, *entity.name)) {
    names = TRY(group_names(client));
  }
  return std::ranges::contains(names, *entity.name) ? std::nullopt : std::optional(sentence);
}

ToolResult<ConfigEntries> describe_configs(AdminClient& client, const ConfigEntity& entity) {
  DescribeConfigsRequest request;
  request.resources = {
      {static_cast<int8_t>(resource_type(entity.type)), *entity.name, std::nullopt}};
  request.include_synonyms = true;
  auto response = TRY(client.ask<DescribeConfigsResponse>(node_for(entity), request));
  for (auto& result : response.results) {
    if (result.error_code != 0) {
      return std::unexpected(server_error(result.error_code, result.error_message));
    }
    std::ranges::sort(result.configs, {}, [](const auto& entry) { return entry.name; });
    return std::move(result.configs);
  }
  return ConfigEntries{};
}

std::string entry_line(const ConfigEntries::value_type& entry) {
  std::vector<std::string> synonyms;
  for (const auto& synonym : entry.synonyms) {
    synonyms.push_back(fmt::format("{}:{}={}", source_name(synonym.source), synonym.name,
                                   synonym.value.value_or("null")));
  }
  return fmt::format("  {}={} sensitive={} synonyms={{{}}}\n", entry.name,
                     entry.value.value_or("null"), entry.is_sensitive, fmt::join(synonyms, ", "));
}

ToolResult<> describe_one(AdminClient& client, const ConfigEntity& entity, bool all) {
  auto entries = TRY(describe_configs(client, entity));
  if (entity.name->empty()) {
    fmt::print("Default configs for {} in the cluster are:\n", entity.type);
  } else {
    fmt::print("{} configs for {} {} are:\n", all ? "All" : "Dynamic", singular(entity.type),
               *entity.name);
  }
  const auto own = static_cast<int8_t>(own_source(entity));
  const bool everything = all || resource_type(entity.type) == ConfigResourceType::BrokerLogger;
  for (const auto& entry : entries) {
    if (everything || entry.config_source == own) {
      fmt::print("{}", entry_line(entry));
    }
  }
  return {};
}

ToolResult<> describe(AdminClient& client, const ConfigEntity& entity, bool all) {
  if (entity.name) {
    auto absent = TRY(absence(client, entity));
    if (absent) {
      fmt::print("{}\n", *absent);
      return {};
    }
    return describe_one(client, entity, all);
  }
  auto names = TRY(all_names(client, entity.type));
  for (const std::string& name : names) {
    TRY(describe_one(client, {entity.type, name}, all));
  }
  return {};
}

// --- alter ---------------------------------------------------------------------------------------

using Change = IncrementalAlterConfigsRequest::AlterableConfig;

bool is_key_character(unsigned char c) {
  return std::isalnum(c) != 0 || std::string_view("$._-").contains(static_cast<char>(c));
}

ToolResult<std::vector<Change>> changes_of(const Options& options) {
  std::vector<Change> changes;
  const auto pairs = parse_config_pairs(options.text_or("add-config", ""));
  if (!pairs) {
    return tool_failure(illegal_argument,
                        "requirement failed: Invalid entity config: all configs to be added must "
                        "be in the format \"key=val\" or  \"key=[val1,val2]\" to group values "
                        "which contain commas.");
  }
  for (const auto& [name, value] : *pairs) {
    changes.push_back({name, operation_set, value});
  }
  if (const auto path = options.text("add-config-file")) {
    auto file = read_client_properties(*path);
    if (!file) {
      return std::unexpected(std::move(file.error()));
    }
    for (const auto& [name, value] : *file) {
      changes.push_back({name, operation_set, value});
    }
  }
  for (const Change& change : changes) {
    if (!std::ranges::all_of(change.name, is_key_character)) {
      return tool_failure(illegal_argument,
                          "Invalid character found for config key: " + change.name);
    }
  }
  for (const std::string& item : split(options.text_or("delete-config", ""), ',')) {
    const std::string name(trim(item));
    const bool added =
        std::ranges::any_of(changes, [&](const Change& c) { return c.name == name; });
    if (!name.empty() && !added) {
      changes.push_back({name, operation_delete, std::nullopt});
    }
  }
  return changes;
}

ToolResult<> alter_quotas_of(AdminClient& client, const std::vector<ConfigEntity>& entities,
                             const Options& options) {
  const auto changes = TRY(changes_of(options));
  QuotaChanges quotas;
  for (const Change& change : changes) {
    if (change.config_operation == operation_delete) {
      quotas.remove.push_back(change.name);
    } else {
      quotas.add.emplace_back(change.name, change.value.value_or(""));
    }
  }
  return changes_scram(quotas) ? alter_scram_user(client, entities, quotas)
                               : alter_quotas(client, entities, quotas);
}

void print_completed(const ConfigEntity& entity) {
  if (entity.name->empty()) {
    fmt::print("Completed updating default config for {} in the cluster.\n", entity.type);
  } else {
    fmt::print("Completed updating config for {} {}.\n", singular(entity.type), *entity.name);
  }
}

ToolResult<> alter(AdminClient& client, const ConfigEntity& entity, const Options& options) {
  auto changes = TRY(changes_of(options));
  IncrementalAlterConfigsRequest request;
  request.resources = {
      {static_cast<int8_t>(resource_type(entity.type)), *entity.name, std::move(changes)}};
  // The active controller also changes the settings of a broker that is down.
  const bool is_direct = client.endpoint() == EndpointKind::Controller && entity.type != "broker-loggers";
  auto response = TRY(client.ask<IncrementalAlterConfigsResponse>(
      is_direct ? controller_node : node_for(entity), request));
  for (const auto& result : response.responses) {
    if (result.error_code != 0) {
      return std::unexpected(server_error(result.error_code, result.error_message));
    }
  }
  return {};
}

// What was asked, of one thing or of a client of a user.
ToolResult<> carry_out(AdminClient& client, const std::vector<ConfigEntity>& entities,
                       const Options& options) {
  const ConfigEntity& entity = entities.front();
  const bool quotas = have_quotas(entities);
  if (options.has("describe")) {
    TRY(quotas ? describe_quotas(client, entities) : describe(client, entity, options.has("all")));
    return describe_scram_users(client, entities);
  }
  TRY(quotas ? alter_quotas_of(client, entities, options) : alter(client, entity, options));
  print_completed(entity);
  return {};
}

// -------------------------------------------------------------------------------------------------

// Sentences that need no more than the command line.
std::optional<std::string> plain_complaint(const Options& options,
                                           const std::vector<ConfigEntity>& entities) {
  if (options.has("bootstrap-server") == options.has("bootstrap-controller")) {
    return options.has("bootstrap-server")
               ? "Only one of --bootstrap-server or --bootstrap-controller can be specified"
               : "Either --bootstrap-server or --bootstrap-controller must be specified.";
  }
  if (entities.size() > 1 && !have_quotas(entities)) {
    return "Only 'users' and 'clients' entity types may be specified together";
  }
  const ConfigEntity& entity = entities.front();
  if (options.has("alter") && !std::ranges::all_of(entities, [](const ConfigEntity& each) {
        return each.name.has_value();
      })) {
    return fmt::format("An entity name or default entity must be specified with --alter of {}",
                       entity.type);
  }
  if (entity.name && entity.name->empty() && entity.type != "brokers" && !have_quotas(entities)) {
    return fmt::format("There are no defaults of {}: give a name.", entity.type);
  }
  if (options.has("add-config") && options.has("add-config-file")) {
    return "Only one of --add-config or --add-config-file must be specified";
  }
  if (options.has("alter") && !options.has("add-config") && !options.has("add-config-file") &&
      !options.has("delete-config")) {
    return "At least one of --add-config, --add-config-file, or --delete-config must be specified "
           "with --alter";
  }
  return std::nullopt;
}

int report(const ToolError& error, const Words& words) {
  std::fflush(stdout);
  if (error.exception == illegal_argument) {
    fmt::print(stderr, "{}\n", error.message);
    return 1;
  }
  Words shown = words;
  std::ranges::replace_if(
      shown, [](const std::string& word) { return word.contains("password="); }, "[hidden]");
  fmt::print(stderr, "Error while executing config command with args '{}'\n{}{}\n",
             fmt::join(shown, " "), error.code ? "java.util.concurrent.ExecutionException: " : "",
             error.to_string());
  return 1;
}

int run_command(const Options& options, const Words& words) {
  const auto entities = entities_of(options);
  if (!entities) {
    return report(entities.error(), words);
  }
  if (const auto complaint = plain_complaint(options, *entities)) {
    fmt::print(stderr, "{}\n", *complaint);
    return 1;
  }
  auto client = open_client(options);
  if (!client) {
    return report(client.error(), words);
  }
  const auto done = carry_out(*client, *entities, options);
  return done ? 0 : report(done.error(), words);
}

}  // namespace

int run_configs(const Words& words) {
  const OptionParser parser = config_option_parser();
  auto options = read_command_line(parser, words);
  if (!options) {
    return options.error();
  }
  if (const auto complaint = config_options_complaint(*options)) {
    return print_usage(parser, *complaint);
  }
  if (auto checked = options->check_values(); !checked) {
    return report(checked.error(), words);
  }
  return run_command(*options, words);
}

}  // namespace kafka
