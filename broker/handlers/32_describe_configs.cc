// DescribeConfigs: the configurations of topics, brokers, groups and client metrics, where each
// value comes from, and what it means.
//
// A broker speaks for itself alone, and for the cluster's default (the empty name), of which only
// what was set is listed. Configurations that no table knows, and passwords, are listed without
// their values. The logger of a broker is one: root.
//
// A resource that is named twice is described twice, as in Apache Kafka. Where a request repeats itself
// more than `repetitions_max` times, each resource is described once. (Describing a broker takes
// milliseconds and 100 KB: a request of 50 KB could ask for it 5,000 times.)
//
//   v1  synonyms and sources (KIP-226)   v3  types and documentation (KIP-569)   v4  flexible
#include "broker/handlers/32_describe_configs.h"

#include <fmt/format.h>

#include <map>
#include <set>
#include <utility>

#include "broker/config/describe.h"
#include "broker/core/controller/topic_name.h"
#include "broker/handlers/config_resources.h"
#include "broker/io/log_format.h"
#include "broker/node/node.h"
#include "broker/node/scheduling/turns.h"

namespace kafka {
namespace {

using Resource = DescribeConfigsRequest::DescribeConfigsResource;
using ResourceResult = DescribeConfigsResponse::DescribeConfigsResult;
using EntryResult = DescribeConfigsResponse::DescribeConfigsResourceResult;

struct Sources {
  const MetadataImage& image;
  const BrokerConfig& config;
  std::string_view log_level;
};

std::unexpected<Error> refuse_describe(std::string message) {
  return fail(ErrorCode::InvalidRequest, std::move(message));
}

Result<std::vector<ConfigEntry>> describe_topic_named(const std::string& name,
                                                      const Sources& sources) {
  TRY(check_topic_name(name));
  if (sources.image.topic(name) == nullptr) {
    return fail(ErrorCode::UnknownTopicOrPartition);
  }
  return describe_topic(sources.image.topic_configs(name), sources.config);
}

Result<std::vector<ConfigEntry>> describe_broker_named(const std::string& name,
                                                       const Sources& sources) {
  if (name.empty()) {
    return describe_cluster_default(sources.config);
  }
  TRY(check_own_id(name, sources.config, "Broker id"));
  return describe_broker(sources.config);
}

Result<std::vector<ConfigEntry>> describe_logger(const std::string& name, const Sources& sources) {
  if (name.empty()) {
    return refuse_describe("Broker id must not be empty");
  }
  TRY(check_own_id(name, sources.config, "Broker id"));
  ConfigEntry root;
  root.name = root_logger;
  root.value = sources.log_level;
  root.source = ConfigSource::DynamicBrokerLogger;
  root.doc = "";
  return std::vector{root};
}

Result<std::vector<ConfigEntry>> describe_group_named(const std::string& name,
                                                      const Sources& sources) {
  if (name.empty()) {
    return refuse_describe("Group name must not be empty");
  }
  return describe_group(sources.image.configs({ConfigResourceType::Group, name}), sources.config);
}

Result<std::vector<ConfigEntry>> describe_subscription(const std::string& name,
                                                       const Sources& sources) {
  if (name.empty()) {
    return refuse_describe("Client metrics subscription name must not be empty");
  }
  return describe_client_metrics(sources.image.configs({ConfigResourceType::ClientMetrics, name}));
}

Result<std::vector<ConfigEntry>> describe(const Resource& resource, const Sources& sources) {
  switch (static_cast<ConfigResourceType>(resource.resource_type)) {
    case ConfigResourceType::Topic:
      return describe_topic_named(resource.resource_name, sources);
    case ConfigResourceType::Broker:
      return describe_broker_named(resource.resource_name, sources);
    case ConfigResourceType::BrokerLogger:
      return describe_logger(resource.resource_name, sources);
    case ConfigResourceType::Group:
      return describe_group_named(resource.resource_name, sources);
    case ConfigResourceType::ClientMetrics:
      return describe_subscription(resource.resource_name, sources);
    default:
      return refuse_describe(fmt::format("Unsupported resource type: {}", resource.resource_type));
  }
}

// No keys, or none given, asks for all.
std::set<std::string_view> wanted_keys(const Resource& resource) {
  const auto& keys = resource.configuration_keys;
  return keys ? std::set<std::string_view>(keys->begin(), keys->end())
              : std::set<std::string_view>();
}

EntryResult result_of(ConfigEntry entry, const DescribeConfigsRequest& request) {
  EntryResult result;
  result.name = std::move(entry.name);
  result.value = std::move(entry.value);
  result.read_only = entry.read_only;
  result.config_source = static_cast<int8_t>(entry.source);
  result.is_sensitive = entry.sensitive;
  result.config_type = static_cast<int8_t>(entry.type);
  result.documentation = std::nullopt;
  if (request.include_documentation && entry.doc) {
    result.documentation = *entry.doc;
  }
  if (request.include_synonyms) {
    for (ConfigSynonymValue& synonym : entry.synonyms) {
      result.synonyms.push_back(
          {std::move(synonym.name), std::move(synonym.value), static_cast<int8_t>(synonym.source)});
    }
  }
  return result;
}

}  // namespace

void fold_resources(DescribeConfigsRequest& request) {
  std::map<std::pair<int8_t, std::string>, size_t> places;
  std::vector<Resource> folded;
  for (Resource& resource : request.resources) {
    const auto [place, is_new] =
        places.emplace(std::pair(resource.resource_type, resource.resource_name), folded.size());
    if (is_new) {
      folded.push_back(std::move(resource));
      continue;
    }
    auto& keys = folded[place->second].configuration_keys;
    const auto& more = resource.configuration_keys;
    if (!keys || keys->empty() || !more || more->empty()) {
      keys.reset();  // one of the two asks for all
    } else {
      keys->insert(keys->end(), more->begin(), more->end());
    }
  }
  request.resources = std::move(folded);
}

ResourceResult describe_resource(const Resource& resource, const DescribeConfigsRequest& request,
                                 const MetadataImage& image, const BrokerConfig& config,
                                 std::string_view log_level) {
  ResourceResult result;
  result.resource_type = resource.resource_type;
  result.resource_name = resource.resource_name;
  Result<std::vector<ConfigEntry>> entries = describe(resource, {image, config, log_level});
  if (!entries) {
    result.error_code = static_cast<int16_t>(entries.error().code);
    result.error_message = entries.error().message;
    return result;
  }
  const std::set<std::string_view> wanted = wanted_keys(resource);
  for (ConfigEntry& entry : *entries) {
    if (wanted.empty() || wanted.contains(entry.name)) {
      result.configs.push_back(result_of(std::move(entry), request));
    }
  }
  return result;
}

namespace {

constexpr size_t repetitions_max = 20;

size_t repetitions_in(const DescribeConfigsRequest& request) {
  std::set<std::pair<int8_t, std::string_view>> resources;
  for (const Resource& resource : request.resources) {
    resources.emplace(resource.resource_type, resource.resource_name);
  }
  return request.resources.size() - resources.size();
}

Task describe_resources(Node& node, ReplyTo to, Access access, DescribeConfigsRequest message) {
  if (repetitions_in(message) > repetitions_max) {
    fold_resources(message);
  }
  DescribeConfigsResponse response;
  for (const Resource& resource : message.resources) {
    co_await node.turns().pause();
    const Result<> allowed = check_config_rights(access, ConfigResourceType{resource.resource_type},
                                                 resource.resource_name);
    if (!allowed) {
      response.results.push_back({.error_code = static_cast<int16_t>(allowed.error().code),
                                  .error_message = allowed.error().message,
                                  .resource_type = resource.resource_type,
                                  .resource_name = resource.resource_name});
      continue;
    }
    response.results.push_back(
        describe_resource(resource, message, node.image(), node.config(), level_name(log_level())));
  }
  node.reply(to, response);
}

}  // namespace

void handle_describe_configs(Node& node, Request& request) {
  if (auto message = node.decode_or_close<DescribeConfigsRequest>(request)) {
    node.in_turns(request.reply_to, describe_resources(node, request.reply_to,
                                                       Access(node, request), std::move(*message)));
  }
}

}  // namespace kafka
