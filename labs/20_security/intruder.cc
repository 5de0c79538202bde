#include "labs/20_security/intruder.h"

#include "labs/grader/run/run_kit.h"
#include "protocol/api/00_produce.h"
#include "protocol/api/01_fetch.h"
#include "protocol/api/11_join_group.h"
#include "protocol/record_batch.h"

namespace kraftlab {
namespace {

// Later versions of Fetch and Produce name a topic by its id, which only a user with Describe can
// learn.
constexpr int16_t last_version_with_names = 12;

kafka::ToolResult<> try_to_read(kafka::AdminClient& client, const std::string& topic) {
  kafka::FetchRequest request;
  request.topics = {{.topic = topic, .partitions = {{.partition_max_bytes = 1 << 16}}}};
  TRY(client.ask<kafka::FetchResponse>(kafka::any_node, request, last_version_with_names));
  return {};
}

kafka::ToolResult<> try_to_write(kafka::AdminClient& client, const std::string& topic) {
  const std::string_view text = "forged by the intruder";
  const kafka::Bytes value(text.begin(), text.end());
  kafka::BatchBuilder batch;
  batch.add(realtime_us() / 1000, std::nullopt, kafka::BytesView(value));
  kafka::ProduceRequest request{.acks = 1, .timeout_ms = client.request_timeout_ms()};
  request.topic_data = {
      {.name = topic, .partition_data = {{.records = kafka::Records::of(batch.build())}}}};
  TRY(client.ask<kafka::ProduceResponse>(kafka::any_node, request, last_version_with_names));
  return {};
}

// The request has no member id, so the coordinator responds at once, and the group does not
// rebalance.
kafka::ToolResult<> try_to_join(kafka::AdminClient& client, const std::string& group) {
  const kafka::JoinGroupRequest request{.group_id = group,
                                        .session_timeout_ms = 6000,
                                        .protocol_type = "consumer",
                                        .protocols = {{.name = "range"}}};
  TRY(client.ask<kafka::JoinGroupResponse>(kafka::any_node, request));
  return {};
}

}  // namespace

kafka::ToolResult<> intrude(kafka::AdminClient& client, const std::vector<TopicPlan>& topics,
                            const std::string& group) {
  for (const TopicPlan& topic : topics) {
    TRY(try_to_read(client, topic.name));
    TRY(try_to_write(client, topic.name));
  }
  return try_to_join(client, group);
}

}  // namespace kraftlab
