#include "labs/18_own_broker/requests.h"

#include "labs/grader/run/run_kit.h"
#include "protocol/api/00_produce.h"
#include "protocol/api/01_fetch.h"
#include "protocol/api/02_list_offsets.h"
#include "protocol/api/03_metadata.h"
#include "protocol/api/08_offset_commit.h"
#include "protocol/api/09_offset_fetch.h"
#include "protocol/api/11_join_group.h"
#include "protocol/api/12_heartbeat.h"
#include "protocol/api/13_leave_group.h"
#include "protocol/api/14_sync_group.h"
#include "protocol/api/16_list_groups.h"
#include "protocol/api/18_api_versions.h"
#include "protocol/api/22_init_producer_id.h"
#include "protocol/frame.h"
#include "protocol/record_batch.h"

namespace kraftlab::own_broker {
namespace {

constexpr int32_t timeout_ms = 30'000;

// Returns the partition's topic in `topics`, and adds it if needed. Partitions come sorted, so the
// topic is either the last one or new.
template <class T>
T& topic_in(std::vector<T>& topics, std::string T::* name, const Partition& partition) {
  if (topics.empty() || topics.back().*name != partition.topic) {
    topics.emplace_back().*name = partition.topic;
  }
  return topics.back();
}

int32_t index_of(const Partition& partition) {
  return static_cast<int32_t>(partition.index);
}

}  // namespace

template <class Body>
std::string Requests::frame_of(const Body& body, int16_t version) {
  const kafka::RequestHeader header{std::to_underlying(Body::key), version,
                                    static_cast<int32_t>(make_.number(1000, INT32_MAX)),
                                    grader_client_id};
  kafka::Writer out;
  // Encoding cannot fail, because each field that is set exists in that version.
  kafka::encode_request_frame(header, body, out).value();
  return std::string(kafka::text_of(out.bytes()));
}

std::string Requests::batch(int records, Sequenced sequenced) {
  kafka::BatchBuilder builder({.producer_id = sequenced.producer_id,
                               .producer_epoch = static_cast<int16_t>(
                                   sequenced.producer_id < 0 ? -1 : sequenced.producer_epoch),
                               .base_sequence = sequenced.base_sequence});
  for (int i = 0; i < records; ++i) {
    builder.add(realtime_us() / 1000, std::nullopt,
                kafka::bytes_of(make_.word(make_.number(5, 9))));
  }
  return std::string(kafka::text_of(builder.build()));
}

std::string Requests::large_batch(size_t bytes) {
  kafka::BatchBuilder builder({.producer_id = -1});
  builder.add(realtime_us() / 1000, std::nullopt, kafka::bytes_of(make_.word(bytes)));
  return std::string(kafka::text_of(builder.build()));
}

kafka::Bytes Requests::some_bytes() {
  const std::string word = make_.word(make_.number(6, 12));
  return {word.begin(), word.end()};
}

std::string Requests::newer_api_versions(int16_t version, size_t letters) {
  const std::string name(letters, 'a');
  return frame_of(kafka::ApiVersionsRequest{name, name}, version);
}

std::string Requests::unknown_api() {
  return frame_of(kafka::ListGroupsRequest{}, 0);
}

std::string Requests::newer_metadata() {
  return frame_of(kafka::MetadataRequest{.topics = std::nullopt}, 2);
}

std::string Requests::api_versions() {
  return frame_of(kafka::ApiVersionsRequest{});
}

std::string Requests::metadata(const std::vector<std::string>& topics) {
  std::vector<kafka::MetadataRequest::MetadataRequestTopic> named;
  named.reserve(topics.size());
  for (const std::string& topic : topics) {
    named.push_back({.name = topic});
  }
  return frame_of(kafka::MetadataRequest{.topics = named});
}

std::string Requests::produce(const ByPartition<std::string>& batches, int16_t acks) {
  kafka::ProduceRequest body{.acks = acks, .timeout_ms = timeout_ms};
  for (const auto& [partition, bytes] : batches) {
    topic_in(body.topic_data, &kafka::ProduceRequest::TopicProduceData::name, partition)
        .partition_data.push_back(
            {index_of(partition), kafka::Records::of(kafka::bytes_of(bytes))});
  }
  return frame_of(body);
}

std::string Requests::list_offsets(const ByPartition<int64_t>& timestamps) {
  kafka::ListOffsetsRequest body{.replica_id = -1};
  for (const auto& [partition, timestamp] : timestamps) {
    topic_in(body.topics, &kafka::ListOffsetsRequest::ListOffsetsTopic::name, partition)
        .partitions.push_back({.partition_index = index_of(partition), .timestamp = timestamp});
  }
  return frame_of(body);
}

std::string Requests::fetch(const ByPartition<int64_t>& offsets, int32_t wait_ms,
                            int32_t bytes_max) {
  kafka::FetchRequest body{.max_wait_ms = wait_ms, .min_bytes = 1};
  for (const auto& [partition, offset] : offsets) {
    topic_in(body.topics, &kafka::FetchRequest::FetchTopic::topic, partition)
        .partitions.push_back({.partition = index_of(partition),
                               .fetch_offset = offset,
                               .partition_max_bytes = bytes_max});
  }
  return frame_of(body);
}

std::string Requests::commit(const Membership& from, const ByPartition<int64_t>& offsets) {
  kafka::OffsetCommitRequest body{.group_id = from.group,
                                  .generation_id_or_member_epoch = from.generation,
                                  .member_id = from.member};
  for (const auto& [partition, offset] : offsets) {
    const auto metadata = offset == 0 ? std::nullopt : std::optional<std::string>("");
    topic_in(body.topics, &kafka::OffsetCommitRequest::OffsetCommitRequestTopic::name, partition)
        .partitions.push_back({.partition_index = index_of(partition),
                               .committed_offset = offset,
                               .committed_metadata = metadata});
  }
  return frame_of(body);
}

std::string Requests::offset_fetch(const std::string& group,
                                   const std::vector<Partition>& partitions) {
  using Topic = kafka::OffsetFetchRequest::OffsetFetchRequestTopic;
  std::vector<Topic> topics;
  for (const Partition& partition : partitions) {
    topic_in(topics, &Topic::name, partition).partition_indexes.push_back(index_of(partition));
  }
  return frame_of(kafka::OffsetFetchRequest{.group_id = group, .topics = topics});
}

std::string Requests::join(const Membership& from, int32_t session_ms) {
  return frame_of(
      kafka::JoinGroupRequest{.group_id = from.group,
                              .session_timeout_ms = session_ms,
                              .member_id = from.member,
                              .protocol_type = "consumer",
                              .protocols = {{"sticky", some_bytes()}, {"range", some_bytes()}}});
}

std::string Requests::sync(const Membership& from, const std::vector<std::string>& assigned) {
  kafka::SyncGroupRequest body{from.group, from.generation, from.member};
  for (const std::string& member : assigned) {
    body.assignments.push_back({member, some_bytes()});
  }
  return frame_of(body);
}

std::string Requests::heartbeat(const Membership& from) {
  return frame_of(kafka::HeartbeatRequest{from.group, from.generation, from.member});
}

std::string Requests::leave(const Membership& from) {
  return frame_of(kafka::LeaveGroupRequest{from.group, from.member});
}

std::string Requests::init_producer_id() {
  return frame_of(
      kafka::InitProducerIdRequest{.transactional_id = std::nullopt, .transaction_timeout_ms = -1});
}

}  // namespace kraftlab::own_broker
