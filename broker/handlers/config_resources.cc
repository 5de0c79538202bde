#include "broker/handlers/config_resources.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <set>

#include "broker/base/text.h"
#include "broker/config/check_configs.h"
#include "broker/core/controller/features.h"
#include "broker/core/controller/topic_name.h"
#include "broker/handlers/58_envelope.h"
#include "broker/handlers/controller_decision.h"
#include "broker/handlers/topic_portions.h"
#include "broker/io/log_format.h"
#include "broker/node/node.h"
#include "broker/node/rpc/local_calls.h"
#include "broker/node/rpc/on_behalf.h"
#include "broker/node/scheduling/turns.h"
#include "broker/node/security/security_settings.h"
#include "protocol/api/33_alter_configs.h"
#include "protocol/api/44_incremental_alter_configs.h"

namespace kafka {
namespace {

std::unexpected<Error> refuse_resource(std::string message) {
  return fail(ErrorCode::InvalidRequest, std::move(message));
}

Result<> check_resource(const ConfigAlteration& alteration, const BrokerConfig& config) {
  const ConfigResource& resource = alteration.resource;
  switch (resource.type) {
    case ConfigResourceType::Topic:
      return resource.name.empty() ? refuse_resource("Default topic resources are not allowed.")
                                   : check_topic_name(resource.name);
    case ConfigResourceType::Broker:
      return resource.name.empty() ? Result<>() : check_own_id(resource.name, config, "Node id");
    case ConfigResourceType::BrokerLogger:
      if (alteration.replace_all) {
        return refuse_resource(
            fmt::format("Unknown resource type {}", static_cast<int>(resource.type)));
      }
      return check_own_id(resource.name, config, "Node id");
    case ConfigResourceType::Group:
      return resource.name.empty() ? refuse_resource("Default group resources are not allowed.")
                                   : Result<>();
    case ConfigResourceType::ClientMetrics:
      return resource.name.empty() ? refuse_resource("Subscription name can't be empty")
                                   : Result<>();
    default:
      return refuse_resource(
          fmt::format("Unknown resource type {}", static_cast<int>(resource.type)));
  }
}

Result<> check_ops(const std::vector<ConfigOp>& ops) {
  std::set<std::string_view> names;
  for (const ConfigOp& op : ops) {
    if (op.kind < ConfigOp::Kind::Set || op.kind > ConfigOp::Kind::Subtract) {
      return refuse_resource(fmt::format("Unknown operations type {}", static_cast<int>(op.kind)));
    }
    if (!names.insert(op.name).second) {
      return refuse_resource("Error due to duplicate config keys");
    }
    if (!op.value && op.kind != ConfigOp::Kind::Delete) {
      return refuse_resource(fmt::format("Null value not supported for : {}", op.name));
    }
  }
  return {};
}

// Loggers live in the process, not in the metadata. There is one, and it always has a level.
Result<> alter_logger(const ConfigAlteration& alteration, bool validate_only) {
  std::optional<LogLevel> level;
  for (const ConfigOp& op : alteration.ops) {
    if (op.name != root_logger) {
      return fail(ErrorCode::InvalidConfig,
                  fmt::format("Logger {} does not exist! This broker has one level for all its "
                              "lines. Set the level of the logger root",
                              op.name));
    }
    if (op.kind == ConfigOp::Kind::Delete) {
      return refuse_resource("Removing the log level of the root logger is not allowed");
    }
    if (op.kind != ConfigOp::Kind::Set) {
      return refuse_resource("Log levels can be set and not appended to or subtracted from");
    }
    level = parse_log_level(*op.value);
    if (!level) {
      return fail(ErrorCode::InvalidConfig,
                  fmt::format("Cannot set the log level of {} to {} as it is not a supported log "
                              "level. Valid log levels are DEBUG, ERROR, FATAL, INFO, TRACE, WARN",
                              op.name, *op.value));
    }
  }
  if (level && !validate_only) {
    set_log_level(*level);
  }
  return {};
}

// Only the broker itself has the files that its settings name.
Result<> check_own_security(const ConfigAlteration& alteration, const ConfigMap& values,
                            const Node& node) {
  if (alteration.resource.name != std::to_string(node.config().node_id) ||
      std::ranges::none_of(alteration.ops, is_security_property, &ConfigOp::name)) {
    return {};
  }
  const BrokerConfig after =
      TRY(node.config().with_dynamic(node.config().layers().cluster_dynamic, values));
  const Result<> usable = node.check_security(after);
  return usable ? usable : refuse_resource(usable.error().message);
}

Result<> check_any_broker_id(const ConfigResource& resource) {
  int32_t id = 0;
  const std::string& text = resource.name;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), id);
  const bool valid = error == std::errc() && end == text.data() + text.size() && id >= 0;
  return valid || text.empty()
             ? Result<>()
             : refuse_resource("Unable to parse broker name as a base 10 number.");
}

Result<> check_alteration_rights(const Access& access, AskedAt where,
                                 const ConfigResource& resource) {
  if (where == AskedAt::Controller && resource.type == ConfigResourceType::BrokerLogger) {
    const Result<> allowed =
        access.check({AclOperation::ClusterAction, ResourceType::Cluster, cluster_resource_name});
    return allowed ? allowed : std::unexpected(explained(allowed.error()));
  }
  const bool is_of_broker = resource.type == ConfigResourceType::Broker ||
                            resource.type == ConfigResourceType::BrokerLogger;
  if (where == AskedAt::Broker && is_of_broker) {
    return access.check(ResourceType::Cluster);  // Apache Kafka's broker sends no message
  }
  return check_config_rights(access, resource.type, resource.name);
}

constexpr std::string_view cordoned_dirs_setting = "cordoned.log.dirs";

bool names_cordon(const ConfigAlteration& alteration) {
  return alteration.resource.type == ConfigResourceType::Broker &&
         std::ranges::count(alteration.ops, cordoned_dirs_setting, &ConfigOp::name) > 0;
}

// Only a broker knows its paths, and with a wrong one it would apply none of its dynamic settings.
// So a client that asks a controller can only lift a cordon (KIP-1066).
Result<> check_cordon(const ConfigAlteration& alteration, const ConfigMap& values,
                      const MetadataImage& image, bool is_forwarded) {
  const auto wanted = values.find(cordoned_dirs_setting);
  if (!names_cordon(alteration) || wanted == values.end()) {
    return {};
  }
  if (image.metadata_version() < metadata_version::cordoned_dirs) {
    return fail(ErrorCode::InvalidConfig,
                "cordoned.log.dirs requires metadata.version 4.3-IV0 or later. Upgrade it with "
                "kafka-features.sh");
  }
  const ConfigMap& stored = image.configs(alteration.resource);
  const auto old = stored.find(cordoned_dirs_setting);
  const std::vector<std::string> before = split_list(old == stored.end() ? "" : old->second);
  const auto is_new = [&](const std::string& path) { return std::ranges::count(before, path) == 0; };
  if (!is_forwarded && std::ranges::any_of(split_list(wanted->second), is_new)) {
    return fail(ErrorCode::InvalidConfig,
                "A controller can only remove entries from cordoned.log.dirs. To add one, use "
                "--bootstrap-server");
  }
  return {};
}

// Everything that is judged before the alteration is decided.
Result<> check_first(AskedAt where, const ReplyTo& to, const ConfigAlteration& alteration,
                     Node& node) {
  const bool of_broker = alteration.resource.type == ConfigResourceType::Broker;
  if (where == AskedAt::Controller) {
    TRY(of_broker ? check_any_broker_id(alteration.resource)
                  : check_alteration(alteration, node.config()));
    TRY(check_ops(alteration.ops));
  } else if (Result<> valid = check_alteration(alteration, node.config()); !valid) {
    return valid;
  }
  if (!of_broker) {
    return {};
  }
  const ConfigMap values = TRY(altered_configs(alteration, node.image(), node.config()));
  const std::string& name = alteration.resource.name;
  if (where == AskedAt::Controller) {
    const bool is_forwarded = to.connection_id == LocalCalls::connection_id;
    TRY(check_cordon(alteration, values, node.image(), is_forwarded));
  }
  if (where == AskedAt::Controller && name != std::to_string(node.config().node_id)) {
    return check_dynamic_syntax(values, name.empty());  // its own settings say nothing about others
  }
  TRY(check_dynamic_configs(values, name.empty(), node.config()));
  return check_own_security(alteration, values, node);
}

// The alterations that a broker let through, as it asks the active controller for them.
template <class Request, class Response>
void ask_controller_to_alter(Node& node, const Caller* client,
                             const std::vector<ConfigAlteration>& alterations, bool validate_only,
                             std::function<void(std::vector<Result<>>)> done) {
  Request request;
  request.validate_only = validate_only;
  for (const ConfigAlteration& alteration : alterations) {
    auto& resource = request.resources.emplace_back();
    resource.resource_type = static_cast<int8_t>(alteration.resource.type);
    resource.resource_name = alteration.resource.name;
    for (const ConfigOp& op : alteration.ops) {
      auto& config = resource.configs.emplace_back();
      config.name = op.name;
      config.value = op.value;
      if constexpr (requires { config.config_operation; }) {
        config.config_operation = static_cast<int8_t>(op.kind);
      }
    }
  }
  const auto take = [count = alterations.size(), done = std::move(done)](Result<Response> answer) {
    std::vector<Result<>> results(count);
    for (size_t i = 0; i < count; ++i) {
      if (!answer || i >= answer->responses.size()) {
        results[i] = answer ? fail(ErrorCode::UnknownServerError) : std::unexpected(answer.error());
      } else if (const auto& response = answer->responses[i]; response.error_code != 0) {
        results[i] =
            fail(static_cast<ErrorCode>(response.error_code), response.error_message.value_or(""));
      }
    }
    done(std::move(results));
  };
  to_controller_on_behalf<Request, Response>(node, client, request, take, forward_timeout_ms,
                                             std::ranges::any_of(alterations, names_cordon));
}

// Has it decided where the active controller is.
void pass_on_alterations(Node& node, const Caller* client, AskedAt where,
                         const std::vector<ConfigAlteration>& alterations, bool validate_only,
                         std::function<void(std::vector<Result<>>)> done) {
  if (where == AskedAt::Controller) {
    done(std::vector<Result<>>(alterations.size(), fail(ErrorCode::NotController)));
  } else if (alterations.front().replace_all) {
    ask_controller_to_alter<AlterConfigsRequest, AlterConfigsResponse>(
        node, client, alterations, validate_only, std::move(done));
  } else {
    ask_controller_to_alter<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>(
        node, client, alterations, validate_only, std::move(done));
  }
}

// Decides and writes down some of them; `done` runs when that is durable.
void decide_alterations(Node& node, const std::vector<ConfigAlteration>& alterations,
                        bool validate_only, std::function<void(std::vector<Result<>>)> done) {
  auto decision = node.controller().decide_alter_configs(alterations, validate_only);
  node.commit(std::move(decision.records),
              [results = std::move(decision.reply),
               done = std::move(done)](const Result<>& committed) mutable {
                for (Result<>& result : results) {
                  if (!committed && result) {
                    result = committed;
                  }
                }
                done(std::move(results));
              });
}

using AlterationsDone = std::function<void(std::vector<Result<>>)>;

struct Alterations {
  ReplyTo to;
  Access access;
  AskedAt where;
  std::vector<ConfigAlteration> asked;
  bool validate_only = false;
  AlterationsDone done;
  std::vector<Result<>> results = std::vector<Result<>>(asked.size());
  std::vector<size_t> open = {};  // indexes of the alterations that are still to be decided
};

// One batch, as in Apache Kafka. A longer list becomes several batches.
constexpr size_t alterations_per_batch_max = max_records_per_batch;

Task decide_open(Node& node, Alterations all) {
  for (size_t begin = 0; begin < all.open.size();) {
    const bool here = all.where == AskedAt::Controller && node.is_active_controller();
    const size_t end = std::min(begin + alterations_per_batch_max, all.open.size());
    std::vector<ConfigAlteration> some;
    for (size_t i = begin; i < end; ++i) {
      some.push_back(std::move(all.asked[all.open[i]]));
    }
    // Shared: the node may stop, and this work end, before the outcome is there.
    const auto decided = std::make_shared<std::vector<Result<>>>();
    const Turns::Begin decide = [&](Turns::Wake wake) {
      const AlterationsDone wake_with = [decided, wake](std::vector<Result<>> outcome) {
        *decided = std::move(outcome);
        wake();
      };
      here ? decide_alterations(node, some, all.validate_only, wake_with)
           : pass_on_alterations(node, node.connection(all.to), all.where, some, all.validate_only,
                                 wake_with);
    };
    co_await node.turns().until(decide);
    for (size_t i = begin; i < end; ++i) {
      all.results[all.open[i]] = std::move((*decided)[i - begin]);
    }
    begin = end;
  }
  all.done(std::move(all.results));
}

// A first look at a long list, as in decide_in_turns.h. Alterations that need records stay open.
Task look_at_open(Node& node, ReplyTo to, Alterations all) {
  const Leadership leadership(node);
  for (const size_t i : std::exchange(all.open, {})) {
    co_await node.turns().pause();
    const auto decision = node.controller().decide_alter_configs({all.asked[i]}, all.validate_only);
    all.results[i] = decision.reply.front();
    if (!decision.records.empty()) {
      all.open.push_back(i);
    }
  }
  if (!leadership.lasts()) {
    all.results.assign(all.results.size(), std::unexpected(not_controller()));
    all.open.clear();
  }
  node.in_turns(to, decide_open(node, std::move(all)));
}

// Resources that are named twice are refused before anything about them is looked at.
Task check_in_turns(Node& node, ReplyTo to, Alterations all) {
  std::map<ConfigResource, size_t> first;
  for (size_t i = 0; i < all.asked.size(); ++i) {
    co_await node.turns().pause();
    const auto [place, is_new] = first.emplace(all.asked[i].resource, i);
    if (!is_new) {
      all.results[place->second] = refuse_resource("Each resource must appear at most once.");
      all.results[i] = all.results[place->second];
    }
  }
  for (size_t i = 0; i < all.asked.size(); ++i) {
    co_await node.turns().pause();
    first.erase(all.asked[i].resource);  // all at once would take long
    if (all.results[i]) {
      all.results[i] = check_alteration_rights(all.access, all.where, all.asked[i].resource);
    }
    if (all.results[i]) {
      all.results[i] = check_first(all.where, to, all.asked[i], node);
    }
    if (all.results[i] && all.asked[i].resource.type == ConfigResourceType::BrokerLogger) {
      all.results[i] = alter_logger(all.asked[i], all.validate_only);
    } else if (all.results[i]) {
      all.open.push_back(i);
    }
  }
  const bool is_long = all.where == AskedAt::Controller && all.open.size() > portion_max;
  node.in_turns(
      to, is_long ? look_at_open(node, to, std::move(all)) : decide_open(node, std::move(all)));
}

}  // namespace

Result<> check_config_rights(const Access& access, ConfigResourceType type, std::string_view name) {
  const Result<> allowed =
      type == ConfigResourceType::Topic   ? access.check(ResourceType::Topic, name)
      : type == ConfigResourceType::Group ? access.check(ResourceType::Group, name)
                                          : access.check(ResourceType::Cluster);
  return allowed ? allowed : std::unexpected(explained(allowed.error()));
}

Result<> check_own_id(std::string_view name, const BrokerConfig& config, std::string_view what) {
  int32_t id = 0;
  const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), id);
  if (error != std::errc() || end != name.data() + name.size()) {
    return refuse_resource(fmt::format("{} must be an integer, but it is: {}", what, name));
  }
  if (id != config.node_id) {
    return refuse_resource(
        fmt::format("Unexpected broker id, expected {}, but received {}", config.node_id, name));
  }
  return {};
}

Result<> check_alteration(const ConfigAlteration& alteration, const BrokerConfig& config) {
  const Result<> resource = check_resource(alteration, config);
  return resource ? check_ops(alteration.ops) : resource;
}

void alter_configs(Node& node, const ReplyTo& to, Access access, AskedAt where,
                   std::vector<ConfigAlteration> alterations, bool validate_only,
                   std::function<void(std::vector<Result<>>)> done) {
  node.in_turns(to, check_in_turns(node, to,
                                   {to, std::move(access), where, std::move(alterations),
                                    validate_only, std::move(done)}));
}

}  // namespace kafka
