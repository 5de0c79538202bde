#include "broker/node/coordinators/dead_letter_writes.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "broker/config/topic_config.h"
#include "broker/core/replica/replica_table.h"
#include "broker/node/metadata/auto_create.h"
#include "broker/node/rpc/ask_broker.h"
#include "protocol/api/00_produce.h"

namespace kafka {

namespace {

constexpr int32_t dead_letter_source_bytes = 64 << 10;  // of the source log, for one attempt
constexpr const char* dead_letter_channel = "dead-letters";

Result<> check_dead_letter_topic(const Node& node, const std::string& name) {
  const auto refuse = [&](const std::string& reason) {
    return fail(ErrorCode::InvalidConfig, fmt::format("The topic {} {}.", name, reason));
  };
  const BrokerConfig& config = node.config();
  if (name.empty()) {
    return fail(ErrorCode::InvalidConfig, "The group has no errors.deadletterqueue.topic.name.");
  }
  if (!name.starts_with(config.errors_deadletterqueue_topic_name_prefix)) {
    return refuse("does not begin with errors.deadletterqueue.topic.name.prefix, which is " +
                  config.errors_deadletterqueue_topic_name_prefix);
  }
  if (node.image().topic(name) == nullptr) {
    if (!config.errors_deadletterqueue_auto_create_topics_enable) {
      return refuse("does not exist. Create it with errors.deadletterqueue.group.enable=true");
    }
    return {};
  }
  const TopicConfig topic = resolve_topic_config(node.image().topic_configs(name), config);
  if (!topic.errors_deadletterqueue_group_enable) {
    return refuse("does not accept dead letters. Set its errors.deadletterqueue.group.enable=true");
  }
  return {};
}

void create_dead_letter_topic(Node& node, const std::string& name,
                              std::function<void(Result<>)> done) {
  CreateTopicsRequest::CreatableTopic topic{
      .name = name, .num_partitions = -1, .replication_factor = -1};
  topic.configs.push_back({"errors.deadletterqueue.group.enable", "true"});
  topic.configs.push_back({"message.timestamp.type", "CreateTime"});
  auto_create_described_topic(node, topic, std::move(done));
}

// Returns the batches from the first letter's record on, as far as the log still has them.
Result<Bytes> read_dead_records(Partition& source, int64_t first_offset) {
  Log& log = source.log();
  const int64_t from = std::max(first_offset, log.log_start_offset());
  if (from >= log.log_end_offset()) {
    return Bytes();
  }
  return log.read_bytes(from, dead_letter_source_bytes, log.log_end_offset());
}

Result<> outcome_of_dead_letters(const Result<ProduceResponse>& response) {
  if (!response) {
    return std::unexpected(response.error());
  }
  if (response->responses.empty() || response->responses[0].partition_responses.empty()) {
    return fail(ErrorCode::UnknownServerError, "The response to Produce has no partition.");
  }
  const auto& partition = response->responses[0].partition_responses[0];
  if (partition.error_code != 0) {
    return fail(ErrorCode{partition.error_code}, partition.error_message.value_or(""));
  }
  return {};
}

}  // namespace

void write_dead_letters(Node& node, const ShareKey& key, std::span<const DeadLetter> letters,
                        const DeliverySettings& settings, DeadLettersDone done) {
  const std::string& name = settings.dead_letter_topic;
  if (const Result<> usable = check_dead_letter_topic(node, name); !usable) {
    return done(letters.size(), usable);
  }
  const TopicImage* topic = node.image().topic(name);
  if (topic == nullptr) {
    return create_dead_letter_topic(
        node, name, [count = letters.size(), done](const Result<>& created) {
          done(count, created ? Result<>(fail(ErrorCode::UnknownTopicOrPartition)) : created);
        });
  }
  Partition* source = node.replicas().find(key.partition.topic_id, key.partition.partition);
  if (source == nullptr) {
    return done(letters.size(), fail(ErrorCode::NotLeaderOrFollower));
  }
  const Result<Bytes> records = settings.copies_into_dead_letters
                                    ? read_dead_records(*source, letters.front().offset)
                                    : Result<Bytes>();
  if (!records) {
    return done(letters.size(), std::unexpected(records.error()));
  }
  const int32_t bytes_max =
      resolve_topic_config(node.image().topic_configs(name), node.config()).max_message_bytes;
  DeadLetterBatch letter_batch =
      build_dead_letters(letters, *records,
                         {key.group_id, source->topic().name, key.partition.partition,
                          node.now_ms().wall, static_cast<size_t>(bytes_max)});
  const auto index = static_cast<int32_t>(key.partition.partition % std::ssize(topic->partitions));
  ProduceRequest request{.acks = -1, .timeout_ms = node.config().request_timeout_ms};
  request.topic_data.push_back({name, topic->id});
  request.topic_data[0].partition_data.push_back(
      {index, Records::of(std::move(letter_batch.bytes))});
  ask_broker<ProduceRequest, ProduceResponse>(
      node, leading_broker(node.image(), name, index), dead_letter_channel, request,
      request.timeout_ms,
      [count = letter_batch.count, done](const Result<ProduceResponse>& response) {
        done(count, outcome_of_dead_letters(response));
      });
}

void abandon_dead_letters_to_fenced_brokers(Node& node) {
  for (const auto& [id, broker] : node.image().brokers()) {
    const Endpoint* endpoint = broker.endpoint(node.config().inter_broker_listener_name);
    if (broker.fenced && endpoint != nullptr) {
      node.peers().forget({endpoint->host, endpoint->port, dead_letter_channel});
    }
  }
}

}  // namespace kafka
