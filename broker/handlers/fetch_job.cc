#include "broker/handlers/fetch_job.h"

#include <algorithm>
#include <map>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "broker/base/env.h"
#include "broker/core/replica/replica_selector.h"
#include "broker/handlers/partition_lookup.h"
#include "broker/io/descriptor_budget.h"
#include "broker/io/log_format.h"
#include "broker/node/node.h"
#include "broker/node/withheld_records.h"

namespace kafka {

namespace {

Result<Partition*> fetched_partition(Node& node, const FetchJob& job, const FetchKey& key) {
  return job.version >= topic_ids_in_fetch_since ? find_partition(node, key.topic_id, key.partition)
                                                 : find_partition(node, key.topic, key.partition);
}

// A follower that is in sync is never held back: it would only fall out of the ISR.
bool is_throttled(Node& node, const FetchJob& job, const Partition& partition) {
  return partition.topic().leader_throttled.contains(partition.index()) &&
         !partition.isr().holds(job.follower->id) &&
         node.replicas().leader_quota().exceeded(node.now_ms());
}

Result<PartitionData> read_item(Node& node, const FetchJob& job, const FetchItem& item,
                                int32_t max_bytes, bool min_one_batch) {
  if (job.is_denied) {
    return fail(ErrorCode::TopicAuthorizationFailed);
  }
  if (!job.follower) {
    TRY(job.version >= topic_ids_in_fetch_since
            ? job.access.check_topic(item.key.topic_id)
            : job.access.check(ResourceType::Topic, item.key.topic));
  }
  const auto partition = TRY(fetched_partition(node, job, item.key));
  if (item.wanted.partition_max_bytes < 0 || max_bytes < 0) {
    return fail(ErrorCode::UnknownServerError);
  }
  PartitionFetch fetch;
  fetch.offset = item.wanted.fetch_offset;
  fetch.current_leader_epoch = item.wanted.current_leader_epoch;
  fetch.last_fetched_epoch = item.wanted.last_fetched_epoch;
  fetch.max_bytes = std::min(item.wanted.partition_max_bytes, max_bytes);
  fetch.min_one_batch = min_one_batch;
  fetch.isolation = job.isolation;
  fetch.leader_only = job.version < racks_in_fetch_since;
  const bool throttled = job.follower && is_throttled(node, job, *partition);
  if (throttled) {
    fetch.max_bytes = 0;
    fetch.min_one_batch = false;
  }
  FollowerFetch follower = job.follower.value_or(FollowerFetch{});
  follower.log_start_offset = item.wanted.log_start_offset;
  Result<PartitionData> read = job.follower
                                   ? partition->read_as_follower(fetch, follower, node.now_ms())
                                   : partition->read(fetch);
  if (!read && (read.error().code == ErrorCode::KafkaStorageError ||
                read.error().code == ErrorCode::CorruptMessage)) {
    log_error("kafka.server.ReplicaManager", "Cannot read {}: {}", to_string(partition->name()),
              read.error().message);
  }
  if (read && throttled) {
    read->available_bytes = 0;
    read->is_final = false;
  }
  return read;
}

// The offset from which a test withholds this partition's records from consumers, if it does.
std::optional<int64_t> planned_limit(Node& node, const FetchJob& job, const FetchItem& item) {
  constexpr std::string_view faults_path = "kraftlab.faults.path";
  if (job.follower || !node.config().is_set(faults_path)) {
    return std::nullopt;
  }
  const Result<Partition*> partition = fetched_partition(node, job, item.key);
  return partition
             ? fetch_limit(node.config().text(faults_path).value_or(""), (*partition)->topic().name)
             : std::nullopt;
}

Result<Records> copy_of(Node& node, const FileSlice& slice, std::optional<int64_t> limit) {
  Bytes bytes(static_cast<size_t>(slice.length));
  const size_t copied = TRY(node.files().read_slice(slice, bytes));
  bytes.resize(copied);
  if (limit) {
    bytes = TRY(records_below(bytes, *limit));
  }
  return Records::of(std::move(bytes));
}

// The follower that a consumer had better read from, if there is one.
std::optional<int32_t> better_replica(Node& node, const FetchJob& job, const FetchItem& item) {
  const Result<Partition*> partition = fetched_partition(node, job, item.key);
  if (!partition) {
    return std::nullopt;
  }
  const auto rack_of = [&](int32_t id) -> std::optional<std::string> {
    const BrokerImage* broker = node.image().broker(id);
    const bool reachable =
        broker != nullptr && !broker->fenced && broker->endpoint(job.listener) != nullptr;
    return reachable ? broker->rack : std::nullopt;
  };
  return preferred_read_replica(**partition, node.config().node_id, job.rack,
                                item.wanted.fetch_offset, rack_of);
}

void fill_error(FetchResponse::PartitionData& data, ErrorCode code) {
  data.error_code = static_cast<int16_t>(code);
  data.high_watermark = -1;
  data.records = Records{};
  // Kafka's two ways to fail: before a partition is looked at the list is empty, afterwards null.
  if (code != ErrorCode::UnknownTopicOrPartition && code != ErrorCode::UnknownTopicId &&
      code != ErrorCode::TopicAuthorizationFailed) {
    data.aborted_transactions.reset();
  }
}

void fill_data(FetchResponse::PartitionData& data, PartitionData&& read, Isolation isolation) {
  data.high_watermark = read.high_watermark;
  data.last_stable_offset = read.last_stable_offset;
  data.log_start_offset = read.log_start_offset;
  // Null says "not asked for"; an empty list "asked for, and there are none".
  if (isolation == Isolation::ReadUncommitted) {
    data.aborted_transactions.reset();
  }
  for (const AbortedTransaction& aborted : read.aborted) {
    data.aborted_transactions->push_back({aborted.producer_id, aborted.first_offset});
  }
  if (read.diverging) {
    data.diverging_epoch = {read.diverging->epoch, read.diverging->offset};
  }
  data.records = Records::of(std::move(read.records));
}

// A follower is told at once what its own state depends on. Without a session it would be told the
// same again and again.
bool is_news(const FetchJob& job, const FetchItem& item, const PartitionData& read) {
  return job.follower && job.context.session_id != 0 &&
         (read.high_watermark != item.told_high_watermark ||
          read.log_start_offset != item.told_log_start_offset);
}

// Whether a partition may be named twice: equal hashes of its topic, equal indexes.
bool may_name_twice(const FetchRequest& message) {
  std::vector<std::pair<size_t, int32_t>> named;
  for (const FetchRequest::FetchTopic& topic : message.topics) {
    const size_t hash =
        combine_hashes(std::hash<Uuid>{}(topic.topic_id), std::hash<std::string>{}(topic.topic));
    for (const FetchRequest::FetchPartition& partition : topic.partitions) {
      named.emplace_back(hash, partition.partition);
    }
  }
  std::ranges::sort(named);
  return std::ranges::adjacent_find(named) != named.end();
}

}  // namespace

void read_next(Node& node, FetchJob& job, FetchItem& item, ReadState& state) {
  item.data = {};
  item.data.partition_index = item.key.partition;
  item.available_bytes = 0;
  const bool copies = !node.descriptors().make_room_for_files();
  if (copies) {
    state.bytes_left = std::min<int32_t>(state.bytes_left, fetch_copied_bytes_max);
  }
  Result<PartitionData> read = read_item(node, job, item, state.bytes_left, state.min_one_batch);
  if (!read) {
    fill_error(item.data, read.error().code);
    state.answer_now = true;
    return;
  }
  const auto limit = read->records.length > 0 ? planned_limit(node, job, item) : std::nullopt;
  if (limit && item.wanted.fetch_offset >= *limit) {
    read->records = {};
    read->aborted.clear();
    read->available_bytes = 0;
    read->is_final = false;
  }
  state.answer_now = state.answer_now || read->diverging.has_value() || read->is_final ||
                     is_news(job, item, *read);
  if (!job.rack.empty()) {
    if (const auto replica = better_replica(node, job, item)) {
      item.data.preferred_read_replica = *replica;
      read->records = {};
      read->aborted.clear();
      state.answer_now = true;
    }
  }
  const int32_t bytes = read->records.length;
  if (bytes > 0) {
    state.min_one_batch = false;
    state.bytes_left = std::max(0, state.bytes_left - bytes);
  }
  item.available_bytes = std::max<int64_t>(
      bytes, std::min<int64_t>(read->available_bytes, item.wanted.partition_max_bytes));
  state.available_bytes += item.available_bytes;
  fill_data(item.data, std::move(*read), job.isolation);
  if ((copies || limit) && bytes > 0) {
    if (Result<Records> copy = copy_of(node, item.data.records.file, limit)) {
      item.data.records = std::move(*copy);
    } else {
      log_error("kafka.server.ReplicaManager", "Cannot read: {}", copy.error().message);
      fill_error(item.data, copy.error().code);
      state.answer_now = true;
    }
  }
}

ReadState read_all(Node& node, FetchJob& job) {
  ReadState state{job.max_bytes};
  for (FetchItem& item : job.context.items) {
    read_next(node, job, item, state);
  }
  return state;
}

void fold_partitions(FetchRequest& message) {
  const bool names_one = message.topics.size() == 1 && message.topics[0].partitions.size() == 1;
  if (names_one || !may_name_twice(message)) {
    return;
  }
  using LastSaid = std::unordered_map<int32_t, FetchRequest::FetchPartition>;
  std::map<std::pair<Uuid, std::string>, LastSaid> last;
  for (const FetchRequest::FetchTopic& topic : message.topics) {
    LastSaid& of_topic = last[{topic.topic_id, topic.topic}];
    for (const FetchRequest::FetchPartition& partition : topic.partitions) {
      of_topic.insert_or_assign(partition.partition, partition);
    }
  }
  for (FetchRequest::FetchTopic& topic : message.topics) {
    LastSaid& of_topic = last.at({topic.topic_id, topic.topic});
    std::vector<FetchRequest::FetchPartition> folded;
    for (const FetchRequest::FetchPartition& partition : topic.partitions) {
      if (const auto found = of_topic.find(partition.partition); found != of_topic.end()) {
        folded.push_back(found->second);
        of_topic.erase(found);
      }
    }
    topic.partitions = std::move(folded);
  }
}

}  // namespace kafka
