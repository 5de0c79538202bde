// Reads the model's administrative changes. Every API counts as a change unless it is known to be
// harmless, so a program cannot use a new API to bypass a lab's rules.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <ranges>

#include "labs/grader/model/parts.h"
#include "protocol/api/19_create_topics.h"
#include "protocol/api/20_delete_topics.h"
#include "protocol/api/21_delete_records.h"
#include "protocol/api/33_alter_configs.h"
#include "protocol/api/37_create_partitions.h"
#include "protocol/api/44_incremental_alter_configs.h"
#include "protocol/api/45_alter_partition_reassignments.h"

namespace kraftlab {
namespace {

using kafka::ApiKey;

// Returns whether the API only reads, or is part of a producer's or group member's ordinary work.
bool is_ordinary_api(ApiKey key) {
  using enum ApiKey;
  constexpr std::array ordinary = {Produce,
                                   ApiKey::Fetch,
                                   Metadata,
                                   OffsetCommit,
                                   OffsetFetch,
                                   FindCoordinator,
                                   JoinGroup,
                                   Heartbeat,
                                   LeaveGroup,
                                   SyncGroup,
                                   SaslHandshake,
                                   SaslAuthenticate,
                                   ApiVersions,
                                   InitProducerId,
                                   OffsetForLeaderEpoch,
                                   AddPartitionsToTxn,
                                   AddOffsetsToTxn,
                                   EndTxn,
                                   TxnOffsetCommit,
                                   ConsumerGroupHeartbeat,
                                   GetTelemetrySubscriptions,
                                   PushTelemetry,
                                   ShareGroupHeartbeat,
                                   ShareFetch,
                                   ShareAcknowledge,
                                   StreamsGroupHeartbeat};
  const std::string_view api = kafka::name(key);
  return std::ranges::count(ordinary, key) > 0 || api.contains("Describe") ||
         api.starts_with("List");
}

// Sets `change.error` from the response's result with this name, or to no_answer if there is none.
void take_error(AdminChange& change, const auto& results, const std::string& name, auto name_of) {
  const auto found = std::ranges::find(results, name, name_of);
  change.error = found != results.end() ? found->error_code : no_answer;
}

void read_creations(Model& model, const Exchange& exchange, AdminChange change) {
  using Response = kafka::CreateTopicsResponse;
  const auto request = request_in<kafka::CreateTopicsRequest>(exchange);
  const auto results = response_in<Response>(exchange).value_or(Response{}).topics;
  for (size_t i = 0; request && !request->validate_only && i < request->topics.size(); ++i) {
    const auto& asked = request->topics[i];
    const bool is_assigned = !asked.assignments.empty();
    change.topic = asked.name;
    change.partitions =
        is_assigned ? static_cast<int32_t>(asked.assignments.size()) : asked.num_partitions;
    change.replication_factor = is_assigned
                                    ? static_cast<int16_t>(asked.assignments[0].broker_ids.size())
                                    : asked.replication_factor;
    change.config.clear();
    for (const auto& setting : asked.configs) {
      change.config[setting.name] = setting.value.value_or("");
    }
    take_error(change, results, asked.name, &Response::CreatableTopicResult::name);
    if (change.error == 0 || (change.took_effect() && model.topics.contains(asked.name))) {
      Topic& topic = model.topics[asked.name];
      topic.created = change;
      topic.partitions = change.partitions > 0 ? change.partitions : std::max(topic.partitions, 1);
    }
    model.changes.push_back(change);
  }
}

void read_new_partitions(Model& model, const Exchange& exchange, AdminChange change) {
  using Response = kafka::CreatePartitionsResponse;
  const auto request = request_in<kafka::CreatePartitionsRequest>(exchange);
  const auto results = response_in<Response>(exchange).value_or(Response{}).results;
  for (size_t i = 0; request && !request->validate_only && i < request->topics.size(); ++i) {
    change.topic = request->topics[i].name;
    change.partitions = request->topics[i].count;
    take_error(change, results, change.topic, &Response::CreatePartitionsTopicResult::name);
    if (change.took_effect()) {
      model.topics[change.topic].partitions = change.partitions;
    }
    model.changes.push_back(change);
  }
}

void read_deletions(Model& model, const Exchange& exchange, AdminChange change) {
  if (const auto records = request_in<kafka::DeleteRecordsRequest>(exchange)) {
    for (const auto& topic : records->topics) {
      change.topic = topic.name;
      model.changes.push_back(change);
    }
  } else if (const auto topics = response_in<kafka::DeleteTopicsResponse>(exchange)) {
    for (const auto& topic : topics->responses) {
      change.topic = model.topic_named(topic.name.value_or(""), topic.topic_id);
      change.error = topic.error_code;
      model.changes.push_back(change);
    }
  } else {
    model.changes.push_back(change);
  }
}

void read_reassignments(Model& model, const Exchange& exchange, AdminChange change) {
  using Request = kafka::AlterPartitionReassignmentsRequest;
  for (const auto& topic : request_in<Request>(exchange).value_or(Request{}).topics) {
    change.topic = topic.name;
    change.targets.clear();
    for (const auto& partition : topic.partitions) {
      for (const int32_t broker : partition.replicas.value_or(std::vector<int32_t>())) {
        change.targets[broker].insert(partition.partition_index);
      }
    }
    model.changes.push_back(change);
  }
}

using OwnSettings = std::map<std::string, std::string>;

void alter(OwnSettings& config, const kafka::AlterConfigsRequest::AlterConfigsResource& resource) {
  config.clear();
  for (const auto& setting : resource.configs) {
    config[setting.name] = setting.value.value_or("");
  }
}

void alter(OwnSettings& config,
           const kafka::IncrementalAlterConfigsRequest::AlterConfigsResource& resource) {
  enum Operation : int8_t { Set, Delete, Append, Subtract };
  for (const auto& [name, operation, value] : resource.configs) {
    if (operation == Set) {
      config[name] = value.value_or("");
    } else if (operation == Delete) {
      config.erase(name);
    } else {
      config.try_emplace(name, name == "cleanup.policy" ? "delete" : "");
      std::vector<std::string> items;
      for (const auto item : std::views::split(config[name], ',')) {
        items.emplace_back(item.begin(), item.end());
      }
      std::erase(items, value);
      if (operation == Append) {
        items.push_back(value.value_or(""));
      }
      config[name] = fmt::format("{}", fmt::join(items, ","));
    }
  }
}

template <class Request, class Response>
void read_configs(Model& model, const Exchange& exchange, AdminChange change) {
  constexpr int8_t topic_resource = 2;
  constexpr int8_t broker_resource = 4;
  constexpr int8_t group_resource = 32;
  const auto request = request_in<Request>(exchange);
  const auto results = response_in<Response>(exchange).value_or(Response{}).responses;
  change.api = ApiKey::AlterConfigs;
  for (size_t i = 0; request && !request->validate_only && i < request->resources.size(); ++i) {
    const auto& resource = request->resources[i];
    change.topic = resource.resource_type == topic_resource ? resource.resource_name : "";
    change.is_broker_config = resource.resource_type == broker_resource;
    change.broker = change.is_broker_config ? resource.resource_name : "";
    change.group = resource.resource_type == group_resource ? resource.resource_name : "";
    change.config = change.is_broker_config ? model.config_of_broker(change.broker)
                    : !change.group.empty() ? model.config_of_group(change.group)
                    : change.topic.empty()  ? OwnSettings{}
                                            : model.config_of(change.topic);
    alter(change.config, resource);
    take_error(change, results, resource.resource_name,
               &Response::AlterConfigsResourceResponse::resource_name);
    model.changes.push_back(change);
  }
}

}  // namespace

std::map<std::string, std::string> Model::config_of_broker(std::string_view broker,
                                                           uint64_t frame) const {
  const auto latest = std::ranges::find_if(changes.rbegin(), changes.rend(), [&](const auto& one) {
    return one.is_broker_config && one.broker == broker && one.took_effect() && one.frame < frame;
  });
  return latest != changes.rend() ? latest->config : OwnSettings{};
}

std::map<std::string, std::string> Model::config_of_group(std::string_view group,
                                                          uint64_t frame) const {
  const auto latest = std::ranges::find_if(changes.rbegin(), changes.rend(), [&](const auto& one) {
    return one.group == group && one.took_effect() && one.frame < frame;
  });
  return latest != changes.rend() ? latest->config : OwnSettings{};
}

bool Model::is_own_topic(std::string_view name) const {
  return !run.services.empty() && topic(name) != nullptr &&
         std::ranges::count(run.topics, name, &TopicPlan::name) == 0;
}

void read_admin_changes(Model& model) {
  for (const Exchange& exchange : model.exchanges) {
    const auto api = static_cast<ApiKey>(exchange.header.api_key);
    if (is_ordinary_api(api) || model.fact_of(exchange).sender == Sender::Node) {
      continue;
    }
    const AdminChange change{model.fact_of(exchange), api};
    if (api == ApiKey::CreateTopics) {
      read_creations(model, exchange, change);
    } else if (api == ApiKey::CreatePartitions) {
      read_new_partitions(model, exchange, change);
    } else if (api == ApiKey::DeleteTopics || api == ApiKey::DeleteRecords) {
      read_deletions(model, exchange, change);
    } else if (api == ApiKey::AlterPartitionReassignments) {
      read_reassignments(model, exchange, change);
    } else if (api == ApiKey::AlterConfigs) {
      read_configs<kafka::AlterConfigsRequest, kafka::AlterConfigsResponse>(model, exchange,
                                                                            change);
    } else if (api == ApiKey::IncrementalAlterConfigs) {
      read_configs<kafka::IncrementalAlterConfigsRequest, kafka::IncrementalAlterConfigsResponse>(
          model, exchange, change);
    } else {
      model.changes.push_back(change);
    }
  }
}

}  // namespace kraftlab
