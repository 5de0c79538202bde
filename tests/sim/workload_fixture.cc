#include "tests/sim/workload_fixture.h"

#include <algorithm>
#include <set>

#include "protocol/api/00_produce.h"
#include "protocol/api/01_fetch.h"
#include "protocol/api/09_offset_fetch.h"
#include "protocol/api/11_join_group.h"
#include "protocol/api/14_sync_group.h"
#include "protocol/api/22_init_producer_id.h"
#include "protocol/api/26_end_txn.h"
#include "protocol/api/68_consumer_group_heartbeat.h"
#include "protocol/api/76_share_group_heartbeat.h"
#include "protocol/api/78_share_fetch.h"
#include "protocol/api/88_streams_group_heartbeat.h"

namespace kafka::sim {

namespace {

constexpr const char* topic_name = "orders";
constexpr const char* member_id = "bWVtYmVyLW9mLWEtZ3JvdQ";
constexpr int32_t client_timeout_ms = 10'000;
constexpr int64_t committed_offset = 2;

constexpr auto has_no_error = [](const auto& response) { return response.error_code == 0; };

}  // namespace

std::string Workload::run() {
  const std::pair<const char*, bool (Workload::*)()> steps[] = {
      {"start", &Workload::start},
      {"create a topic", &Workload::create_topic},
      {"produce", &Workload::produce},
      {"commit an offset", &Workload::commit_offset},
      {"join a classic group", &Workload::join_classic_group},
      {"join a consumer group", &Workload::join_consumer_group},
      {"join a streams group", &Workload::join_streams_group},
      {"join a share group", &Workload::join_share_group},
      {"fetch in a share group", &Workload::fetch_shared},
      {"commit a transaction", &Workload::commit_transaction}};
  for (const auto& [name, step] : steps) {
    if (!(this->*step)()) {
      return name;
    }
  }
  return "";
}

bool Workload::create_topic() {
  const bool created = script_.create_topic(topic_name, topic_configs_);
  topic_ = script_.topic_id(topic_name);
  return created;
}

bool Workload::append(const BatchFields& fields,
                      const std::optional<std::string>& transactional_id) {
  const std::string key = std::to_string(acknowledged_.size());
  BatchBuilder builder(fields);
  builder.add(SimClocks::epoch_ms + script_.now_ms(), bytes_of(key), bytes_of("value"));
  const Bytes batch = builder.build();
  const ProduceRequest request{
      .transactional_id = transactional_id,
      .acks = -1,
      .timeout_ms = client_timeout_ms,
      .topic_data = {{.topic_id = topic_, .partition_data = {{.records = Records::of(batch)}}}}};
  const auto is_stored = [](const ProduceResponse& response) {
    return response.responses.at(0).partition_responses.at(0).error_code == 0;
  };
  if (!script_.insist<ProduceResponse>(request, is_stored)) {
    return false;
  }
  acknowledged_.push_back(key);
  return true;
}

bool Workload::produce() {
  return append({}, std::nullopt) && append({.codec = Codec::Gzip}, std::nullopt) &&
         append({}, std::nullopt);
}

bool Workload::commit_offset() {
  const auto is_stored = [](const OffsetCommitResponse& response) {
    return response.topics.at(0).partitions.at(0).error_code == 0;
  };
  has_committed_ = script_.find_coordinator("offsets") &&
                   script_.insist<OffsetCommitResponse>(
                       Script::commit_request("offsets", topic_, committed_offset), is_stored);
  return has_committed_;
}

bool Workload::join_classic_group() {
  const JoinGroupRequest join{.group_id = "classic",
                              .session_timeout_ms = client_timeout_ms,
                              .rebalance_timeout_ms = client_timeout_ms,
                              .group_instance_id = "static",
                              .protocol_type = "test",
                              .protocols = {{.name = "any"}}};
  const auto joined = script_.insist<JoinGroupResponse>(join, has_no_error);
  return joined &&
         script_.insist<SyncGroupResponse>(SyncGroupRequest{.group_id = join.group_id,
                                                            .generation_id = joined->generation_id,
                                                            .member_id = joined->member_id,
                                                            .protocol_type = join.protocol_type,
                                                            .protocol_name = joined->protocol_name},
                                           has_no_error);
}

bool Workload::prepare_group(const std::string& group) {
  return group_configs_.empty() ||
         script_.alter_configs(ConfigResourceType::Group, group, group_configs_);
}

bool Workload::join_consumer_group() {
  ConsumerGroupHeartbeatRequest request{
      .group_id = "consumers", .member_id = member_id, .rebalance_timeout_ms = client_timeout_ms};
  request.subscribed_topic_names = {{topic_name}};
  request.topic_partitions.emplace();
  return prepare_group(request.group_id) &&
         script_.insist<ConsumerGroupHeartbeatResponse>(request, has_no_error);
}

bool Workload::join_streams_group() {
  StreamsGroupHeartbeatRequest request{
      .group_id = "streams", .member_id = member_id, .rebalance_timeout_ms = client_timeout_ms};
  request.topology = StreamsGroupHeartbeatRequest::Topology{};
  request.topology->subtopologies.push_back({.subtopology_id = "0", .source_topics = {topic_name}});
  request.active_tasks.emplace();
  request.standby_tasks.emplace();
  request.warmup_tasks.emplace();
  request.process_id = "process";
  return prepare_group(request.group_id) &&
         script_.insist<StreamsGroupHeartbeatResponse>(request, has_no_error);
}

bool Workload::join_share_group() {
  ShareGroupHeartbeatRequest request{.group_id = "sharers", .member_id = member_id};
  request.subscribed_topic_names = {{topic_name}};
  return prepare_group(request.group_id) &&
         script_.alter_configs(ConfigResourceType::Group, request.group_id,
                               {{"share.auto.offset.reset", "earliest"}}) &&
         script_.insist<ShareGroupHeartbeatResponse>(request, has_no_error);
}

bool Workload::fetch_shared() {
  const ShareFetchRequest request{.group_id = "sharers",
                                  .member_id = member_id,
                                  .max_wait_ms = 100,
                                  .min_bytes = 1,
                                  .max_records = 10,
                                  .batch_size = 10,
                                  .topics = {{.topic_id = topic_, .partitions = {{}}}}};
  const auto acquires = [](const ShareFetchResponse& response) {
    return !response.responses.empty() &&
           !response.responses.at(0).partitions.at(0).acquired_records.empty();
  };
  return script_.insist<ShareFetchResponse>(request, acquires).has_value();
}

bool Workload::commit_transaction() {
  const std::string id = "transactor";
  const InitProducerIdRequest init{.transactional_id = id,
                                   .transaction_timeout_ms = client_timeout_ms};
  const auto producer = script_.find_coordinator(id, 1)
                            ? script_.insist<InitProducerIdResponse>(init, has_no_error)
                            : std::nullopt;
  return producer &&
         append({.transactional = true,
                 .producer_id = producer->producer_id,
                 .producer_epoch = producer->producer_epoch,
                 .base_sequence = 0},
                id) &&
         script_.insist<EndTxnResponse>(
             EndTxnRequest{id, producer->producer_id, producer->producer_epoch, true},
             has_no_error);
}

std::string Workload::find_loss() {
  FetchRequest fetch{
      .topics = {{.topic_id = topic_, .partitions = {{.partition_max_bytes = 1 << 20}}}}};
  std::set<std::string> keys;
  // An answer ends with its segment, so the next request goes on from there.
  const auto take = [&](const RecordView& record) {
    keys.emplace(text_of(record.key.value_or(BytesView{})));
    fetch.topics.at(0).partitions.at(0).fetch_offset = record.offset + 1;
  };
  const auto has_all = [&](const FetchResponse& response) {
    const auto read =
        for_each_record(response.responses.at(0).partitions.at(0).records.bytes, take);
    return read &&
           std::ranges::all_of(acknowledged_, [&](const auto& key) { return keys.contains(key); });
  };
  if (!acknowledged_.empty() && !script_.insist<FetchResponse>(fetch, has_all)) {
    return "records";
  }
  OffsetFetchRequest offsets;
  offsets.groups.push_back({.group_id = "offsets", .topics = std::nullopt});
  const auto has_offset = [](const OffsetFetchResponse& response) {
    const auto& topics = response.groups.at(0).topics;
    return !topics.empty() && topics.at(0).partitions.at(0).committed_offset == committed_offset;
  };
  return has_committed_ && !script_.insist<OffsetFetchResponse>(offsets, has_offset) ? "an offset"
                                                                                     : "";
}

}  // namespace kafka::sim
