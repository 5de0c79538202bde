#include "labs/grader/run/topic_setup.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <utility>

#include "broker/client/admin/topic_admin.h"
#include "broker/client/common/addresses.h"
#include "broker/client/common/replica_assignment.h"
#include "broker/client/producer/producer.h"
#include "labs/local/os/words.h"
#include "protocol/api/00_produce.h"
#include "protocol/api/03_metadata.h"
#include "protocol/api/16_list_groups.h"
#include "protocol/api/21_delete_records.h"
#include "protocol/api/42_delete_groups.h"
#include "protocol/api/44_incremental_alter_configs.h"
#include "protocol/api/49_alter_client_quotas.h"
#include "protocol/base64.h"
#include "protocol/record_batch.h"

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

ToolResult<> create_planned(const std::string& bootstrap, const TopicPlan& plan,
                            const RunData& data) {
  kafka::CreateTopicsRequest::CreatableTopic topic;
  if (std::ranges::count(data.list(compacted_list), plan.name) > 0) {
    topic.configs.push_back({"cleanup.policy", "compact"});
  }
  if (std::ranges::count(data.list(dead_letter_list), plan.name) > 0) {
    topic.configs.push_back({"errors.deadletterqueue.group.enable", "true"});
  }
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
  kafka::CreateTopicsRequest::CreatableTopic topic{
      .name = "__consumer_offsets", .num_partitions = -1, .replication_factor = -1};
  for (int32_t partition = 0; partition < partitions; ++partition) {
    topic.assignments.push_back({partition, {broker}});
  }
  auto client = TRY(grader_client(bootstrap, "", {{"default.api.timeout.ms", setup_step_ms_max}}));
  const auto created = kafka::create_topic(client, std::move(topic));
  return created || created.error().code == kafka::ErrorCode::TopicAlreadyExists ? ToolResult<>{}
                                                                                 : created;
}

ToolResult<kafka::CreateTopicsRequest::CreatableTopic> parse_topic(const std::string& text) {
  const std::vector<std::string> parts = split_at(':', text);
  kafka::CreateTopicsRequest::CreatableTopic topic{
      .name = parts[0], .num_partitions = -1, .replication_factor = -1};
  for (size_t i = 1; i < parts.size(); ++i) {
    const auto number = number_in(parts[i], 1, INT16_MAX);
    if (const size_t mark = parts[i].find('='); mark != std::string::npos) {
      topic.configs.push_back({parts[i].substr(0, mark), parts[i].substr(mark + 1)});
    } else if (number && i == 1) {
      topic.num_partitions = *number;
    } else if (number && i == 2) {
      topic.replication_factor = static_cast<int16_t>(*number);
    } else {
      return kafka::tool_failure(
          kafka::illegal_argument,
          fmt::format("expected NAME[:PARTITIONS[:REPLICAS]][:SETTING=VALUE], not '{}'", text));
    }
  }
  return topic;
}

// Waits until each broker knows the topics and the other brokers. The Metadata responses also give
// each broker's fault injector the topics' ids (broker/evidence/faults.h).
ToolResult<> await_metadata(kafka::AdminClient& client, const std::vector<std::string>& topics,
                            const std::vector<int>& brokers) {
  kafka::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  for (const std::string& name : topics) {
    request.topics->push_back({.name = name});
  }
  const auto knows_all = [&](int32_t broker) {
    const auto known = client.ask<kafka::MetadataResponse>(broker, request);
    return known && known->brokers.size() >= brokers.size() &&
           std::ranges::all_of(known->topics, [](const auto& one) { return one.error_code == 0; });
  };
  kafka::Patience patience(client.api_timeout_ms(), {2, 100});
  const int64_t usual_ms = client.api_timeout_ms();
  // The client's own retries are turned off, because they begin with a pause of 100 ms.
  client.limit_api_time(0);
  for (const int broker : brokers) {
    for (; !knows_all(broker); client.forget_nodes()) {
      if (!patience.wait()) {
        return kafka::tool_failure(kafka::illegal_argument,
                                   fmt::format("node {} does not have the metadata", broker));
      }
    }
  }
  client.limit_api_time(usual_ms);
  return {};
}

void place_in_turn(kafka::CreateTopicsRequest::CreatableTopic& topic, const TopicMaker& maker) {
  const int partitions = topic.num_partitions > 0 ? topic.num_partitions : maker.partitions;
  const int replicas = topic.replication_factor > 0 ? topic.replication_factor : maker.replicas;
  if (maker.brokers.size() < 2 || replicas > std::ssize(maker.brokers)) {
    return;
  }
  topic.num_partitions = topic.replication_factor = -1;
  std::vector<int32_t> turn(maker.brokers.begin(), maker.brokers.end());
  for (int32_t partition = 0; partition < partitions; ++partition) {
    topic.assignments.push_back({partition, {turn.begin(), turn.begin() + replicas}});
    std::ranges::rotate(turn, turn.begin() + 1);
  }
}

ToolResult<> create_and_await(const TopicMaker& maker, const std::vector<std::string>& topics) {
  auto client = TRY(
      grader_client(maker.bootstrap, maker.login, {{"default.api.timeout.ms", setup_step_ms_max}}));
  TRY(await_metadata(client, {}, maker.brokers.size() > 1 ? maker.brokers : std::vector<int>()));
  std::vector<std::string> names;
  for (const std::string& text : topics) {
    auto topic = TRY(parse_topic(text));
    place_in_turn(topic, maker);
    names.push_back(topic.name);
    TRY(kafka::create_topic(client, std::move(topic)));
  }
  return await_metadata(client, names, maker.brokers);
}

// Parses one line of a lab's data as a record. In a keyed topic, a line without a colon is a
// tombstone.
kafka::ProducerRecord record_in(const TopicPlan& topic, const std::string& whole) {
  const size_t time_end = topic.timed ? whole.find(' ') : std::string::npos;
  const std::string untimed = whole.substr(time_end + 1);
  const std::vector<std::string> words =
      topic.in_base64 ? split_at(' ', untimed) : std::vector{untimed};
  const std::string& line = words.front();
  kafka::ProducerRecord record{.value = line};
  if (topic.keyed) {
    const size_t colon = line.find(':');
    record = {.key = line.substr(0, colon)};
    if (colon != std::string::npos) {
      record.value = line.substr(colon + 1);
    }
  }
  if (topic.timed) {
    record.timestamp_ms = std::stoll(whole.substr(0, time_end));
  }
  for (auto* part : {&record.key, &record.value}) {
    *part = topic.in_base64 && *part ? kafka::from_base64(**part) : *part;
  }
  for (size_t i = 1; i < words.size(); ++i) {
    const std::vector<std::string> header = split_at(':', words[i]);
    record.headers.emplace_back(kafka::from_base64(header.at(0)).value_or(""),
                                kafka::from_base64(header.at(1)));
  }
  return record;
}

ToolResult<> send_records(const std::string& bootstrap, const TopicPlan& topic,
                          const std::vector<std::string>& lines, const char* client_id,
                          bool aborts = false) {
  auto config = TRY(kafka::ProducerConfig::make({{"bootstrap.servers", bootstrap},
                                                 {"client.id", client_id},
                                                 {"linger.ms", "1000"},
                                                 {"request.timeout.ms", "1500"},
                                                 {"max.block.ms", setup_step_ms_max},
                                                 {"delivery.timeout.ms", setup_step_ms_max}}));
  config.network.warns = false;
  if (aborts) {
    config.transactional_id = client_id;
  }
  std::optional<kafka::ToolError> failure;
  kafka::Producer producer(std::move(config), topic.name, [&](const auto&, const auto& delivery) {
    failure = failure ? failure : delivery.error;
  });
  if (aborts) {
    TRY(producer.init_transactions());
  }
  for (const std::string& whole : lines) {
    if (!producer.send(record_in(topic, whole))) {
      break;
    }
    if (topic.unbatched) {
      producer.flush();
    }
  }
  producer.flush();
  if (aborts) {
    TRY(producer.init_transactions());  // A second InitProducerId aborts the open transaction.
  }
  return failure ? std::unexpected(*failure) : ToolResult<>{};
}

// The grader's Producer lets the key choose the partition, so this builds the request itself.
ToolResult<> send_to_partition(const std::string& bootstrap, const std::string& topic,
                               int32_t partition, const std::string& line) {
  const kafka::ProducerRecord record =
      record_in({.name = topic, .keyed = true, .in_base64 = true, .timed = true}, line);
  std::vector<kafka::RecordHeader> headers;
  headers.reserve(record.headers.size());
  for (const auto& [name, value] : record.headers) {
    headers.push_back({name, value.transform(kafka::bytes_of)});
  }
  const kafka::Bytes batch = kafka::BatchBuilder()
                                 .add(record.timestamp_ms, record.key.transform(kafka::bytes_of),
                                      record.value.transform(kafka::bytes_of), headers)
                                 .build();
  auto client = TRY(grader_client(bootstrap, "", {{"default.api.timeout.ms", setup_step_ms_max}}));
  kafka::MetadataRequest lookup;
  lookup.topics->push_back({.name = topic});
  const auto metadata = TRY(client.ask<kafka::MetadataResponse>(kafka::any_node, lookup));
  for (const auto& known : metadata.topics) {
    for (const auto& place : known.partitions) {
      if (place.partition_index == partition) {
        const kafka::ProduceRequest request{
            .acks = -1,
            .timeout_ms = client.request_timeout_ms(),
            .topic_data = {{topic, known.topic_id, {{partition, {.bytes = batch}}}}}};
        const auto response = TRY(client.ask<kafka::ProduceResponse>(place.leader_id, request));
        const int16_t error = response.responses.at(0).partition_responses.at(0).error_code;
        return error == 0 ? ToolResult<>{} : std::unexpected(kafka::server_error(error));
      }
    }
  }
  return std::unexpected(
      kafka::server_error(std::to_underlying(kafka::ErrorCode::UnknownTopicOrPartition)));
}

ToolResult<> delete_records_of(const std::string& bootstrap, const std::string& topic) {
  constexpr int64_t high_watermark = -1;
  auto client = TRY(kafka::AdminClient::make(bootstrap, {{"client.id", grader_client_id}}));
  const kafka::DeleteRecordsRequest request{.topics = {{topic, {{0, high_watermark}}}},
                                            .timeout_ms = client.request_timeout_ms()};
  const auto response = TRY(client.ask<kafka::DeleteRecordsResponse>(kafka::any_node, request));
  for (const auto& result : response.topics) {
    for (const auto& partition : result.partitions) {
      if (partition.error_code != 0) {
        return std::unexpected(kafka::server_error(partition.error_code));
      }
    }
  }
  return {};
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
  return first_refusal(response.entries);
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
  return first_refusal(response.responses);
}

ToolResult<> set_up_run(const RunData& data, const std::string& bootstrap,
                        const std::function<void()>& after_step) {
  for (const TopicPlan& topic : data.topics) {
    TRY(create_planned(bootstrap, topic, data));
    after_step();
    if (!topic.fill.empty()) {
      TRY(send_records(bootstrap, topic, data.list(topic.fill), "console-producer"));
      after_step();
    }
  }
  for (const std::string& quota : data.quotas) {
    TRY(set_default_quota(bootstrap, quota));
    after_step();
  }
  for (const std::string& group : data.share_groups) {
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
  // Each broker lists only the groups that it coordinates.
  for (const kafka::ClusterNode& node : nodes) {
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

constexpr std::string_view not_prepared = "the run's topics could not be prepared";

}  // namespace

ToolResult<kafka::AdminClient> grader_client(const std::string& bootstrap, const std::string& login,
                                             const kafka::ClientProperties& own) {
  kafka::ClientProperties properties = own;
  properties["client.id"] = grader_client_id;
  if (!login.empty()) {
    auto of_login = TRY(kafka::read_client_properties(login));
    properties.merge(of_login);
  }
  auto client = TRY(kafka::AdminClient::make(bootstrap, properties));
  client.suppress_warnings();
  return client;
}

Result<> prepare_topics(const RunData& data, const std::string& bootstrap,
                        const std::function<void()>& after_step) {
  return with_reason(set_up_run(data, bootstrap, after_step), not_prepared);
}

Result<> create_topics(const TopicMaker& maker, const std::vector<std::string>& topics) {
  return with_reason(create_and_await(maker, topics), "a topic could not be created");
}

Result<> produce_lines(const std::string& bootstrap, const TopicPlan& topic,
                       const std::vector<std::string>& lines) {
  return with_reason(send_records(bootstrap, topic, lines, grader_client_id), not_prepared);
}

Result<> send_input(const std::string& bootstrap, const RunData& data, const Action& due) {
  const auto send = [&](const std::string& topic, const std::vector<std::string>& lines,
                        bool aborts = false) {
    const auto planned = std::ranges::find(data.topics, topic, &TopicPlan::name);
    const TopicPlan plan = planned != data.topics.end() ? *planned : TopicPlan{topic};
    return with_reason(send_records(bootstrap, plan, lines, grader_client_id, aborts),
                       not_prepared);
  };
  if (const auto* given = std::get_if<action::SendLines>(&due)) {
    if (const auto place = split_at(':', given->topic); place.size() > 1) {
      return with_reason(send_to_partition(bootstrap, place[0], std::stoi(place[1]), given->lines),
                         not_prepared);
    }
    return send(given->topic, split_at('\n', given->lines));
  }
  if (const auto* listed = std::get_if<action::SendList>(&due)) {
    return send(listed->topic, data.list(listed->list),
                listed->list.starts_with(aborted_list_prefix));
  }
  if (const auto* old = std::get_if<action::DeleteRecords>(&due)) {
    return with_reason(delete_records_of(bootstrap, old->topic), not_prepared);
  }
  return kafka::fail(kafka::ErrorCode::InvalidRequest,
                     fmt::format("lab {} asks for '{}', but its runs have no means to do that",
                                 data.lab, to_text(due)));
}

Result<> keep_groups_on(const std::string& bootstrap, int broker) {
  return with_reason(create_offsets_topic(bootstrap, broker), not_prepared);
}

Result<> empty_cluster(const std::string& bootstrap) {
  return with_reason(delete_topics_and_groups(bootstrap),
                     fmt::format("the Apache Kafka at {} could not be emptied", bootstrap));
}

}  // namespace kraftlab
