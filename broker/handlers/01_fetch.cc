// Fetch: returns record batches from an offset on, straight from the segment files.
//
// The answer holds file ranges, which the kernel sends without a copy. Partitions are read in order
// until max_bytes is reached, and each returns at most its own max_bytes. The first batch of the
// first partition with records is always complete, even if it exceeds both limits (KIP-74), so that
// a consumer always makes progress. The last batch may be cut: clients drop it and ask again.
//
// If there are fewer than min_bytes and no error, the request waits in the purgatory until one
// of its partitions changes or max_wait_ms has passed. Then only the changed partitions are
// checked, and all are read again for the answer. A reader of a closed segment does not wait. If a request names a partition twice, the last
// entry counts.
//
// Consumers read below the high watermark, with isolation level 1 below the last stable offset.
// Since v11 a consumer may also read from a follower: the leader sends it to the replica in its own
// rack (KIP-392).
//
// Followers send the same request with a replica id, and read up to the log end. Their fetch offset
// tells the leader how far they have replicated (core/replica/partition.h). They get an answer as
// soon as there is a new high watermark or log start.
//
// A consumer above its quota gets an answer without records, and has to wait: core/quota/quotas.h.
//
// Any client could send a replica id. It could then read uncommitted records, and delay commits.
// So a follower needs ClusterAction. Without an authorizer it must prove that it is a broker: it
// uses the inter-broker listener, its id is registered, and it names the epoch of its registration.
// The epoch is compared since v15; older versions exist for clusters with an old metadata.version.
// All others get CLUSTER_AUTHORIZATION_FAILED. Apache Kafka without an authorizer believes every
// client. notes/listeners.md tells what is still possible, and which listeners prevent it.
//
//   v7   incremental sessions (KIP-227): core/replica/fetch_sessions.h
//   v9   current_leader_epoch (KIP-320): FENCED_ and UNKNOWN_LEADER_EPOCH
//   v10  the client reads zstd; older clients get zstd batches unchanged, too (KIP-896)
//   v11  rack_id, preferred_read_replica (KIP-392)
//   v12  last_fetched_epoch and diverging_epoch, current_leader
//   v13  topic ids (KIP-516)        v15  replica_state instead of replica_id (KIP-903)
//   v16  node_endpoints, current_leader filled (KIP-951)
//   v17  replica_directory_id       v18  high_watermark (KIP-1166)
//
// Invalid arguments, such as a negative size, get UNKNOWN_SERVER_ERROR, as in Apache Kafka.
#include "protocol/api/01_fetch.h"

#include <algorithm>
#include <iterator>
#include <memory>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "broker/core/controller/image.h"
#include "broker/core/purgatory.h"
#include "broker/core/quota/quotas.h"
#include "broker/core/replica/departures.h"
#include "broker/core/replica/fetch_session_epoch.h"
#include "broker/core/replica/fetch_sessions.h"
#include "broker/core/replica/replica_selector.h"
#include "broker/handlers/authorization.h"
#include "broker/handlers/fetch_job.h"
#include "broker/handlers/partition_lookup.h"
#include "broker/handlers/topic_portions.h"
#include "broker/io/log_format.h"
#include "broker/node/clients/client_throttle.h"
#include "broker/node/metrics/metrics.h"
#include "broker/node/node.h"
#include "broker/node/scheduling/turns.h"

namespace kafka {

namespace {

constexpr int16_t sessions_since = 7;
constexpr int16_t replica_state_since = 15;
// Apache Kafka's broker fills it from v16 on; the field exists since v12.
constexpr int16_t current_leader_in_fetch_since = 16;

FetchResponse response_to(const FetchJob& job) {
  FetchResponse response;
  response.error_code = static_cast<int16_t>(job.context.error);
  response.session_id = job.context.session_id;
  return response;
}

// Partitions of one topic that follow each other share its entry.
void add_item(Node& node, const FetchJob& job, FetchItem& item, FetchResponse& response) {
  if (response.responses.empty() || response.responses.back().topic != item.key.topic ||
      response.responses.back().topic_id != item.key.topic_id) {
    auto& topic = response.responses.emplace_back();
    topic.topic = item.key.topic;
    topic.topic_id = item.key.topic_id;
  }
  const auto code = static_cast<ErrorCode>(item.data.error_code);
  if (job.version >= current_leader_in_fetch_since &&
      (code == ErrorCode::NotLeaderOrFollower || code == ErrorCode::FencedLeaderEpoch)) {
    const PartitionImage* image =
        job.version >= topic_ids_in_fetch_since
            ? node.image().partition(item.key.topic_id, item.key.partition)
            : node.image().partition(item.key.topic, item.key.partition);
    add_current_leader(node, job.reply_to, current_leader_in_fetch_since, image, item.data, response);
  }
  response.responses.back().partitions.push_back(std::move(item.data));
}

void count_fetches(Node& node, const FetchJob& job) {
  for (const FetchItem& item : job.context.items) {
    const TopicReplicas* topic = job.version >= topic_ids_in_fetch_since
                                     ? node.replicas().find_topic(item.key.topic_id)
                                     : node.replicas().find_topic(item.key.topic);
    if (topic != nullptr) {
      node.metrics()->topics().count_fetch(topic->name, item.data.records.size(),
                                           static_cast<ErrorCode>(item.data.error_code),
                                           job.follower.has_value());
    }
  }
  if (job.follower) {
    node.metrics()->requests().note_follower(job.reply_to);
  }
}

// Adds the job's partitions, without those that the client knows already.
void add_items(Node& node, FetchJob& job, FetchResponse& response) {
  if (node.metrics() != nullptr) {
    count_fetches(node, job);
  }
  if (job.version >= sessions_since) {
    node.fetch_sessions().finish(job.context);
  }
  for (FetchItem& item : job.context.items) {
    add_item(node, job, item, response);
  }
}

// Bytes sent to followers of throttled replicas count against leader.replication.throttled.rate.
void charge_quota(Node& node, const FetchJob& job) {
  for (const FetchItem& item : job.context.items) {
    const TopicReplicas* topic = node.replicas().find_topic(item.key.topic_id);
    if (topic != nullptr && topic->leader_throttled.contains(item.key.partition)) {
      node.replicas().leader_quota().record(static_cast<int64_t>(item.data.records.size()),
                                            node.now_ms());
    }
  }
}

Task answer_long_list(Node& node, FetchJob job) {
  FetchResponse response = response_to(job);
  std::vector<FetchItem> items = std::exchange(job.context.items, {});
  for (size_t begin = 0; begin < items.size(); begin += portion_max) {
    co_await node.turns().pause();
    const auto first = items.begin() + static_cast<ptrdiff_t>(begin);
    const auto size = static_cast<ptrdiff_t>(std::min(portion_max, items.size() - begin));
    job.context.items.assign(std::move_iterator(first), std::move_iterator(first + size));
    add_items(node, job, response);
  }
  items = {};
  co_await node.turns().pause();
  node.reply(job.reply_to, response);
}

// How long a consumer above a quota waits. Records that are withheld do not count.
int32_t charge_consumer(Node& node, const FetchJob& job) {
  const int32_t for_time_ms = node.charge_time(job.reply_to);
  const Caller* client =
      node.quotas().has(QuotaType::Fetch) ? node.connection(job.reply_to) : nullptr;
  if (client == nullptr) {
    return for_time_ms;
  }
  double bytes = 0;
  for (const FetchItem& item : job.context.items) {
    bytes += static_cast<double>(item.data.records.size());
  }
  const QuotaClient who = quota_client(*client);
  const int32_t wait_ms =
      std::max(for_time_ms, node.quotas().charge(QuotaType::Fetch, who, bytes, node.now_ms()));
  if (wait_ms > 0) {
    node.quotas().take_back(QuotaType::Fetch, who, bytes, node.now_ms());
  }
  return wait_ms;
}

// An answer without partitions tells the client nothing, so it must not begin a session.
void end_new_session(Node& node, FetchJob& job) {
  if (!job.context.incremental && job.context.session_id != 0) {
    FetchRequest ending;
    ending.session_id = std::exchange(job.context.session_id, 0);
    ending.session_epoch = final_fetch_epoch;
    node.fetch_sessions().begin(ending, job.version, node.now_ms());
  }
}

void answer(Node& node, FetchJob& job) {
  if (job.follower) {
    charge_quota(node, job);
  } else if (const int32_t wait_ms = charge_consumer(node, job); wait_ms > 0) {
    end_new_session(node, job);
    FetchResponse nothing = response_to(job);
    nothing.throttle_time_ms = wait_ms;
    node.reply(job.reply_to, nothing);
    return;
  }
  if (job.context.items.size() > portion_max) {
    node.in_turns(job.reply_to, answer_long_list(node, std::move(job)));
    return;
  }
  FetchResponse response = response_to(job);
  add_items(node, job, response);
  node.reply(job.reply_to, response);
}

// Checks one partition of a waiting request; true if that alone is a reason to answer.
bool look_again(Node& node, FetchJob& job, FetchItem& item, int64_t& waiting_bytes) {
  waiting_bytes -= item.available_bytes;
  ReadState state{job.max_bytes};
  read_next(node, job, item, state);
  waiting_bytes += item.available_bytes;
  return state.answer_now;
}

// Requests of more partitions take turns (node/scheduling/turns.h); the others save the allocation.
constexpr size_t fetched_at_once_max = 100;

Task answer_in_turns(Node& node, std::shared_ptr<FetchJob> job) {
  ReadState state{job->max_bytes};
  for (FetchItem& item : job->context.items) {
    co_await node.turns().pause();
    read_next(node, *job, item, state);
  }
  answer(node, *job);
}

void answer_with_all(Node& node, const std::shared_ptr<FetchJob>& job) {
  if (job->context.items.size() > fetched_at_once_max) {
    node.in_turns(job->reply_to, answer_in_turns(node, job));
    return;
  }
  read_all(node, *job);
  answer(node, *job);
}

// `paused`: others had their turn while the partitions were read, so some may have moved.
void park_fetch(Node& node, FetchJob job, int32_t max_wait_ms, int64_t waiting_bytes, bool paused) {
  ParkedRequest parked;
  parked.reply_to = job.reply_to;
  parked.deadline_ms = node.now_ms() + max_wait_ms;
  parked.try_soon = paused;
  // If FindCoordinator takes longer than librdkafka's retry backoff, its response fails the retried
  // commit, again and again. For followers, see replica_fetcher.h.
  parked.yields_to = job.follower ? ApiKey::ApiVersions : ApiKey::FindCoordinator;
  parked.bytes = job.context.items.size() * (sizeof(FetchItem) + sizeof(TopicIdPartition));
  for (FetchItem& item : job.context.items) {
    item.data.records = {};  // a request that waits keeps no descriptor
    const Partition* partition = job.version >= topic_ids_in_fetch_since
                                     ? node.replicas().find(item.key.topic_id, item.key.partition)
                                     : node.replicas().find(item.key.topic, item.key.partition);
    parked.waits_for.push_back(partition == nullptr ? TopicIdPartition{}
                               : job.follower       ? partition->log_end_key()
                                                    : partition->key());
  }
  if (job.follower) {
    job.follower->update = false;  // the next tries say nothing new about it
  }
  auto waiting = std::make_shared<FetchJob>(std::move(job));
  parked.attempt = [&node, waiting, waiting_bytes](const ParkedRequest::Try& why) mutable {
    bool answer_now = why.expired;
    for (const uint32_t place : why.moved) {
      answer_now =
          look_again(node, *waiting, waiting->context.items[place], waiting_bytes) || answer_now;
    }
    if (!answer_now && waiting_bytes < waiting->min_bytes) {
      for (const uint32_t place : why.moved) {
        waiting->context.items[place].data.records = {};
      }
      return false;
    }
    if (waiting->context.items.size() == 1 && !why.moved.empty()) {
      answer(node, *waiting);  // it has just been read
    } else {
      answer_with_all(node, waiting);
    }
    return true;
  };
  node.purgatory().park(std::move(parked));
}

FetchContext refuse_all(const FetchRequest& message, ErrorCode error) {
  FetchContext context;
  context.error = error;
  for (const FetchRequest::FetchTopic& topic : message.topics) {
    for (const FetchRequest::FetchPartition& partition : topic.partitions) {
      FetchItem& item = context.items.emplace_back(
          FetchKey{topic.topic_id, topic.topic, partition.partition}, partition);
      item.data.partition_index = partition.partition;
      item.data.error_code = static_cast<int16_t>(error);
      item.data.high_watermark = -1;
    }
  }
  return context;
}

// The follower that the request claims to come from; nullopt: a consumer.
std::optional<FollowerFetch> claimed_follower(const FetchRequest& message, int16_t version) {
  FollowerFetch follower;
  follower.id =
      version >= replica_state_since ? message.replica_state.replica_id : message.replica_id;
  follower.broker_epoch = version >= replica_state_since ? message.replica_state.replica_epoch : -1;
  return follower.id >= 0 ? std::optional(follower) : std::nullopt;
}

bool is_broker(const Node& node, const Request& request, const FollowerFetch& follower) {
  const bool has_epoch = request.version() >= replica_state_since;
  return may_replicate(node, follower.id,
                       has_epoch ? std::optional(follower.broker_epoch) : std::nullopt);
}

bool selects_by_rack(Node& node, const FetchRequest& message, int16_t version) {
  return version >= racks_in_fetch_since && !message.rack_id.empty() &&
         node.config().text("replica.selector.class") == rack_aware_selector;
}

FetchJob job_of(Node& node, const Request& request, const FetchRequest& message) {
  FetchJob job;
  job.reply_to = request.reply_to;
  job.version = request.version();
  job.max_bytes = std::min(message.max_bytes, node.config().fetch_max_bytes);
  job.isolation =
      message.isolation_level == 1 ? Isolation::ReadCommitted : Isolation::ReadUncommitted;
  job.access = Access(node, request);
  job.follower = claimed_follower(message, job.version);
  if (job.follower && !job.access.check(ResourceType::Cluster)) {
    job.follower.reset();
    job.is_denied = true;
  }
  // More would never be within the quota, however long the consumer waits.
  const auto allowed =
      job.follower || !node.quotas().has(QuotaType::Fetch)
          ? std::nullopt
          : node.quotas().most_at_once(QuotaType::Fetch, quota_client(*request.caller));
  job.max_bytes =
      static_cast<int32_t>(std::min<double>(job.max_bytes, allowed.value_or(INT32_MAX)));
  job.min_bytes = std::min(message.min_bytes, job.max_bytes);
  if (!job.follower && selects_by_rack(node, message, job.version)) {
    job.rack = message.rack_id;
    job.listener = request.caller->listener;
  }
  return job;
}

// The memory for the partitions, each with its own copy of the topic's name.
size_t bytes_of(const FetchRequest& message) {
  size_t bytes = 0;
  for (const FetchRequest::FetchTopic& topic : message.topics) {
    bytes += topic.partitions.size() * (sizeof(FetchItem) + topic.topic.size());
  }
  return bytes;
}

bool begins_anew(const FetchRequest& message) {
  return message.session_epoch == initial_fetch_epoch || message.session_epoch == final_fetch_epoch;
}

FetchContext begin(Node& node, const Request& request, const FetchJob& job,
                   const FetchRequest& message) {
  return node.fetch_sessions().begin(
      message, job.version, node.now_ms(),
      {job.follower.has_value(), {request.caller->peer_host, request.caller->id}});
}

// The first try has been made.
void answer_or_park(Node& node, FetchJob job, const ReadState& state,
                    int32_t max_wait_ms, bool paused) {
  if (state.answer_now || state.available_bytes >= job.min_bytes || max_wait_ms <= 0 ||
      job.context.items.empty()) {
    answer(node, job);
  } else {
    park_fetch(node, std::move(job), max_wait_ms, state.available_bytes, paused);
  }
}

Task read_in_turns(Node& node, FetchJob job, int32_t max_wait_ms) {
  ReadState state{job.max_bytes};
  bool paused = false;
  for (FetchItem& item : job.context.items) {
    paused = co_await node.turns().pause() || paused;
    read_next(node, job, item, state);
  }
  answer_or_park(node, std::move(job), state, max_wait_ms, paused);
}

void read(Node& node, FetchJob job, int32_t max_wait_ms) {
  if (job.context.error != ErrorCode::None) {
    answer(node, job);
  } else if (job.context.items.size() > fetched_at_once_max) {
    node.in_turns(job.reply_to, read_in_turns(node, std::move(job), max_wait_ms));
  } else {
    const ReadState state = read_all(node, job);
    answer_or_park(node, std::move(job), state, max_wait_ms, false);
  }
}

// Does in turns what fold_partitions() and begin() do at once.
Task begin_long_list(Node& node, Request request, FetchJob job, FetchRequest message) {
  std::unordered_map<FetchKey, FetchRequest::FetchPartition*> named;
  for (auto& topic : std::exchange(message.topics, {})) {
    const auto partitions = std::exchange(topic.partitions, {});
    auto& once = message.topics.emplace_back(std::move(topic));
    once.partitions.reserve(partitions.size());  // they stay where they are
    for (const auto& partition : partitions) {
      co_await node.turns().pause();
      auto& known = named[{once.topic_id, once.topic, partition.partition}];
      if (known == nullptr) {
        known = &once.partitions.emplace_back(partition);
      } else {
        *known = partition;
      }
    }
  }
  TopicPortions portions(std::move(message.topics));
  message.topics = portions.take();
  job.context = begin(node, request, job, message);
  message.forgotten_topics_data.clear();
  while (!portions.empty()) {
    co_await node.turns().pause();
    message.topics = portions.take();
    node.fetch_sessions().extend(job.context, message, node.now_ms());
  }
  read(node, std::move(job), message.max_wait_ms);
}

}  // namespace

void handle_fetch(Node& node, Request& request) {
  auto message = node.decode_or_close<FetchRequest>(request);
  if (!message) {
    return;
  }
  if (bytes_of(*message) > fetch_bytes_max) {
    node.close_connection(request.reply_to, "it fetches more partitions than there can be");
    return;
  }
  FetchJob job = job_of(node, request, *message);
  const bool sensible = message->isolation_level == 0 || message->isolation_level == 1;
  const bool allowed =
      !job.follower || node.authorizer() != nullptr || is_broker(node, request, *job.follower);
  if (!sensible || !allowed) {
    job.context = refuse_all(
        *message, sensible ? ErrorCode::ClusterAuthorizationFailed : ErrorCode::UnknownServerError);
    answer(node, job);
    return;
  }
  request.caller->exempt_from_quotas |= job.follower.has_value();
  if (job.follower &&
      node.departures().on_contact(job.reply_to.connection_id, job.follower->id, node.now_ms())) {
    node.purgatory().moved(Departures::news);
  }
  if (begins_anew(*message)) {
    if (is_long(message->topics)) {
      node.in_turns(request.reply_to,
                    begin_long_list(node, request, std::move(job), std::move(*message)));
      return;
    }
    fold_partitions(*message);  // a session does so itself
  }
  job.context = begin(node, request, job, *message);
  read(node, std::move(job), message->max_wait_ms);
}

}  // namespace kafka
