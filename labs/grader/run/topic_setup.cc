#include "labs/grader/run/topic_setup.h"

#include <fmt/core.h>

#include <cstdlib>
#include <optional>
#include <utility>

#include "broker/tools/admin/topic_admin.h"
#include "broker/tools/common/replica_assignment.h"
#include "broker/tools/producer/producer.h"
#include "protocol/api/16_list_groups.h"
#include "protocol/api/42_delete_groups.h"
#include "protocol/api/44_incremental_alter_configs.h"
#include "protocol/api/49_alter_client_quotas.h"

namespace kraftlab {
namespace {

using kafka::ToolResult;

constexpr const char* setup_step_ms_max = "30000";

ToolResult<kafka::AdminClient> setup_client(const std::string& bootstrap) {
  auto client =
      TRY(kafka::AdminClient::make(bootstrap, {{"default.api.timeout.ms", setup_step_ms_max}}));
  client.suppress_warnings();
  return client;
}

ToolResult<> check_results(const auto& results) {
  for (const auto& result : results) {
    if (result.error_code != 0) {
      return std::unexpected(kafka::server_error(result.error_code, result.error_message));
    }
  }
  return {};
}

ToolResult<> create_planned(const std::string& bootstrap, const TopicPlan& plan) {
  kafka::CreateTopicsRequest::CreatableTopic topic;
  topic.name = plan.name;
  topic.num_partitions = plan.replicas.empty() ? plan.partitions : -1;
  topic.replication_factor = plan.replicas.empty() ? 1 : -1;
  if (!plan.replicas.empty()) {
    const auto assignment = TRY(kafka::parse_replica_assignment(plan.replicas));
    for (const auto& brokers : assignment) {
      topic.assignments.push_back({static_cast<int32_t>(topic.assignments.size()), brokers});
    }
  }
  auto client = TRY(setup_client(bootstrap));
  return kafka::create_topic(client, std::move(topic));
}

ToolResult<> create_offsets_topic(const std::string& bootstrap, int32_t broker) {
  constexpr int32_t partitions = 50;  // the default of offsets.topic.num.partitions
  kafka::CreateTopicsRequest::CreatableTopic topic;
  topic.name = "__consumer_offsets";
  topic.num_partitions = -1;
  topic.replication_factor = -1;
  for (int32_t partition = 0; partition < partitions; ++partition) {
    topic.assignments.push_back({partition, {broker}});
  }
  auto client = TRY(kafka::AdminClient::make(
      bootstrap, {{"client.id", grader_client_id}, {"default.api.timeout.ms", setup_step_ms_max}}));
  client.suppress_warnings();
  const auto created = kafka::create_topic(client, std::move(topic));
  return created || created.error().code == kafka::ErrorCode::TopicAlreadyExists ? ToolResult<>{}
                                                                                 : created;
}

// A keyed line without a colon is a tombstone.
ToolResult<> send_records(const std::string& bootstrap, const TopicPlan& topic,
                          const std::vector<std::string>& lines, const char* client_id) {
  auto config = TRY(kafka::ProducerConfig::make({{"bootstrap.servers", bootstrap},
                                                 {"client.id", client_id},
                                                 {"linger.ms", "1000"},
                                                 {"request.timeout.ms", "1500"},
                                                 {"max.block.ms", setup_step_ms_max},
                                                 {"delivery.timeout.ms", setup_step_ms_max}}));
  config.network.warns = false;
  std::optional<kafka::ToolError> failure;
  kafka::Producer producer(std::move(config), topic.name, [&](const auto&, const auto& delivery) {
    failure = failure ? failure : delivery.error;
  });
  for (const std::string& line : lines) {
    kafka::ProducerRecord record{.value = line};
    if (topic.keyed) {
      const size_t colon = line.find(':');
      record = {.key = line.substr(0, colon)};
      if (colon != std::string::npos) {
        record.value = line.substr(colon + 1);
      }
    }
    if (!producer.send(std::move(record))) {
      break;
    }
    if (topic.unbatched) {
      producer.flush();
    }
  }
  producer.flush();
  return failure ? std::unexpected(*failure) : ToolResult<>{};
}

ToolResult<> set_default_quota(const std::string& bootstrap, const std::string& quota) {
  const auto [name, text] = *kafka::parse_key_values({quota}).begin();
  char* end = nullptr;
  const double value = std::strtod(text.c_str(), &end);
  if (text.empty() || *end != '\0') {
    return kafka::tool_failure(kafka::illegal_argument, "expected NAME=NUMBER, not " + quota);
  }
  kafka::AlterClientQuotasRequest request;
  auto& entry = request.entries.emplace_back();
  entry.entity.push_back({"user", std::nullopt});
  entry.ops.push_back({name, value, false});
  auto client = TRY(setup_client(bootstrap));
  const auto response = TRY(client.ask<kafka::AlterClientQuotasResponse>(kafka::any_node, request));
  return check_results(response.entries);
}

ToolResult<> start_from_earliest(const std::string& bootstrap, const std::string& share_group) {
  constexpr int8_t operation_set = 0;
  kafka::IncrementalAlterConfigsRequest request;
  request.resources = {{std::to_underlying(kafka::ConfigResourceType::Group),
                        share_group,
                        {{"share.auto.offset.reset", operation_set, "earliest"}}}};
  auto client = TRY(setup_client(bootstrap));
  const auto response =
      TRY(client.ask<kafka::IncrementalAlterConfigsResponse>(kafka::any_node, request));
  return check_results(response.responses);
}

ToolResult<> set_up_run(const RunData& data, const std::string& bootstrap,
                        const std::function<void()>& after_step) {
  for (const TopicPlan& topic : data.topics) {
    TRY(create_planned(bootstrap, topic));
    after_step();
    if (!topic.fill.empty()) {
      TRY(send_records(bootstrap, topic, data.list(topic.fill), "console-producer"));
      after_step();
    }
  }
  for (const std::string& quota : data.list(".quotas")) {
    TRY(set_default_quota(bootstrap, quota));
    after_step();
  }
  for (const std::string& group : data.list(".share-groups")) {
    TRY(start_from_earliest(bootstrap, group));
    after_step();
  }
  return {};
}

ToolResult<> delete_topics_and_groups(const std::string& bootstrap) {
  auto client = TRY(setup_client(bootstrap));
  const auto topics = TRY(kafka::list_topics(client));
  for (const kafka::TopicListing& topic : topics) {
    if (!topic.is_internal) {
      TRY(kafka::delete_topics(client, {topic.name}));
    }
  }
  const auto nodes = TRY(client.nodes());
  for (const kafka::ClusterNode& node : nodes) {  // each lists the groups that it coordinates
    const auto listed = TRY(client.ask_again<kafka::ListGroupsResponse>(
        node.id, kafka::ListGroupsRequest{}, [](const auto& response) {
          return kafka::is_retriable(static_cast<kafka::ErrorCode>(response.error_code));
        }));
    if (listed.error_code != 0) {
      return std::unexpected(kafka::server_error(listed.error_code));
    }
    for (const auto& group : listed.groups) {
      const kafka::DeleteGroupsRequest request{{group.group_id}};
      TRY(client.ask<kafka::DeleteGroupsResponse>(node.id, request));
    }
  }
  return {};
}

Result<> with_reason(const ToolResult<>& result, std::string_view failed) {
  return result ? Result<>{}
                : kafka::fail(kafka::ErrorCode::UnknownServerError,
                              fmt::format("{}: {}", failed, result.error().message));
}

constexpr std::string_view not_prepared = "the run's topics could not be prepared";

}  // namespace

Result<> prepare_topics(const RunData& data, const std::string& bootstrap,
                        const std::function<void()>& after_step) {
  return with_reason(set_up_run(data, bootstrap, after_step), not_prepared);
}

Result<> produce_lines(const std::string& bootstrap, const TopicPlan& topic,
                       const std::vector<std::string>& lines) {
  return with_reason(send_records(bootstrap, topic, lines, grader_client_id), not_prepared);
}

Result<> keep_groups_on(const std::string& bootstrap, int broker) {
  return with_reason(create_offsets_topic(bootstrap, broker), not_prepared);
}

Result<> empty_cluster(const std::string& bootstrap) {
  return with_reason(delete_topics_and_groups(bootstrap),
                     fmt::format("the Apache Kafka at {} could not be emptied", bootstrap));
}

}  // namespace kraftlab
