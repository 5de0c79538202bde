// Metadata: brokers, controller and topics, as seen through the listener the client came in on.
//
// A client asks for topics by name, by id, or for all of them (null; in v0 the empty list). The
// broker creates a missing topic if client and broker both allow it. It still answers
// UNKNOWN_TOPIC_OR_PARTITION, and the client asks again until the topic exists. Replicas are listed
// in order of preference. The answer names a live broker as the controller: clients cannot reach
// controllers, and any broker forwards their requests.
//
//   v1   controller id, rack, is_internal; null is all topics and empty is none
//   v2   cluster id    v3  throttle time    v4  allow_auto_topic_creation (KIP-204)
//   v5   offline replicas (KIP-112)         v6  LISTENER_NOT_FOUND if the leader lacks the listener
//   v7   leader epochs (KIP-320)            v8  authorized operations (KIP-430)
//   v9   flexible                           v10 topic ids in the answer (KIP-516)
//   v11  the cluster's authorized operations moved to DescribeCluster (KIP-700)
//   v12  topics may be asked for by id      v13 a top-level error (KIP-1102)
#include "broker/handlers/03_metadata.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "broker/config/broker_config.h"
#include "broker/core/controller/topic_name.h"
#include "broker/core/purgatory.h"
#include "broker/core/replica/departures.h"
#include "broker/handlers/access.h"
#include "broker/handlers/partition_lookup.h"
#include "broker/node/metadata/auto_create.h"
#include "broker/node/node.h"
#include "broker/node/scheduling/turns.h"

namespace kafka {
namespace {

using MetadataRequestTopic = MetadataRequest::MetadataRequestTopic;
using MetadataResponseTopic = MetadataResponse::MetadataResponseTopic;

constexpr int16_t ids_since = 12;

// Ids, or null names, came in a version that knows neither; or a topic has neither.
bool is_malformed(const MetadataRequestTopic& topic, int16_t version) {
  const bool has_id = topic.topic_id != Uuid();
  return version < ids_since ? has_id || !topic.name : !has_id && !topic.name;
}

}  // namespace

MetadataAnswer::MetadataAnswer(const MetadataRequest& request, int16_t version,
                               std::string_view listener, Access access, bool creates_topics)
    : request_(request),
      rules_{listener, version == 0, version >= 6},
      access_(std::move(access)),
      creates_topics_(creates_topics && request.allow_auto_topic_creation),
      all_(!request.topics || (version == 0 && request.topics->empty())) {
  if (all_) {
    return;
  }
  for (const MetadataRequestTopic& topic : *request.topics) {
    refused_ = refused_ || is_malformed(topic, version);
    if (topic.topic_id != Uuid()) {
      ids_.insert(topic.topic_id);
    }
  }
  by_id_ = !ids_.empty();
}

bool MetadataAnswer::add_next(const MetadataImage& image) {
  if (refused_) {
    return false;
  }
  // If any topic has an id, the names in the request are ignored, as in Apache Kafka.
  return all_ ? add_next_of_all(image) : by_id_ ? add_next_id(image) : add_next_name(image);
}

bool MetadataAnswer::add_next_id(const MetadataImage& image) {
  if (ids_.empty()) {
    return false;
  }
  const Uuid id = ids_.extract(ids_.begin()).value();
  if (!access_.check_topic(id)) {
    add_denied(std::nullopt, id);
  } else if (const TopicImage* topic = image.topic(id)) {
    add_topic(*topic, image);
  } else {
    add_failed(ErrorCode::UnknownTopicId, std::nullopt, id);
  }
  return true;
}

bool MetadataAnswer::add_next_name(const MetadataImage& image) {
  if (next_ == request_.topics->size()) {
    return false;
  }
  const std::string& name = *(*request_.topics)[next_++].name;
  if (!answered_.insert(name).second) {
    return true;
  }
  const TopicImage* topic = image.topic(name);
  if (!access_.check(ResourceType::Topic, name) ||
      (topic == nullptr && creates_topics_ && !may_create(name))) {
    add_denied(name, Uuid());
  } else if (topic != nullptr) {
    add_topic(*topic, image);
  } else {
    add_failed(check_topic_name(name) ? ErrorCode::UnknownTopicOrPartition
                                      : ErrorCode::InvalidTopicException,
               name, Uuid());
  }
  return true;
}

bool MetadataAnswer::add_next_of_all(const MetadataImage& image) {
  const auto next = last_ ? image.topics().upper_bound(*last_) : image.topics().begin();
  if (next == image.topics().end()) {
    return false;
  }
  last_ = next->first;
  if (access_.allows(ResourceType::Topic, next->first)) {
    add_topic(next->second, image);
  }
  return true;
}

MetadataResponse MetadataAnswer::finish(const MetadataImage& image,
                                        const std::function<bool(int32_t)>& still_listed) && {
  if (refused_) {
    for (const MetadataRequestTopic& topic : *request_.topics) {
      MetadataResponseTopic& refused = response_.topics.emplace_back();
      refused.error_code = static_cast<int16_t>(ErrorCode::InvalidRequest);
      refused.name = topic.name.value_or("");
      refused.topic_id = topic.topic_id;
    }
    return std::move(response_);
  }
  for (const auto& [id, broker] : image.brokers()) {
    const Endpoint* endpoint = broker.endpoint(rules_.listener);
    if (endpoint != nullptr && (!broker.fenced || still_listed(id))) {
      response_.brokers.push_back({id, endpoint->host, endpoint->port, broker.rack});
      if (!broker.fenced && response_.controller_id < 0) {
        response_.controller_id = id;
      }
    }
  }
  response_.cluster_id = image.cluster_id();
  if (request_.include_cluster_authorized_operations) {
    const bool may_describe =
        access_.check({AclOperation::Describe, ResourceType::Cluster, cluster_resource_name})
            .has_value();
    response_.cluster_authorized_operations =
        may_describe ? access_.operations_on(ResourceType::Cluster) : 0;
  }
  return std::move(response_);
}

void MetadataAnswer::add_failed(ErrorCode error, std::optional<std::string> name, const Uuid& id) {
  MetadataResponseTopic& topic = response_.topics.emplace_back();
  topic.error_code = static_cast<int16_t>(error);
  topic.is_internal = name && is_internal_topic(*name);
  topic.name = std::move(name);
  topic.topic_id = id;
  add_operations(topic);
}

void MetadataAnswer::add_denied(std::optional<std::string> name, const Uuid& id) {
  MetadataResponseTopic& topic = response_.topics.emplace_back();
  topic.error_code = static_cast<int16_t>(ErrorCode::TopicAuthorizationFailed);
  topic.name = std::move(name);
  topic.topic_id = id;
}

bool MetadataAnswer::may_create(std::string_view name) const {
  return access_.allows({AclOperation::Create, ResourceType::Cluster, cluster_resource_name}) ||
         access_.check({AclOperation::Create, ResourceType::Topic, name});
}

void MetadataAnswer::add_topic(const TopicImage& image, const MetadataImage& cluster) {
  MetadataResponseTopic& topic = response_.topics.emplace_back();
  topic.name = image.name;
  topic.topic_id = image.id;
  topic.is_internal = is_internal_topic(image.name);
  add_operations(topic);
  for (size_t index = 0; index < image.partitions.size(); ++index) {
    if (!image.partitions[index].exists()) {
      continue;
    }
    PartitionView view = view_partition(image.partitions[index], cluster, rules_);
    auto& partition = topic.partitions.emplace_back();
    partition.error_code = static_cast<int16_t>(view.error);
    partition.partition_index = static_cast<int32_t>(index);
    partition.leader_id = view.leader;
    partition.leader_epoch = image.partitions[index].leader_epoch;
    partition.replica_nodes = std::move(view.replicas);
    partition.isr_nodes = std::move(view.isr);
    partition.offline_replicas = std::move(view.offline);
  }
}

void MetadataAnswer::add_operations(MetadataResponseTopic& topic) const {
  if (request_.include_topic_authorized_operations) {
    topic.topic_authorized_operations =
        access_.operations_on(ResourceType::Topic, topic.name.value_or(""));
  }
}

namespace {

// Whether the answer names a leader that seems to be dead: its successor will be known soon.
bool may_be_stale(Node& node, const MetadataResponse& response) {
  return std::ranges::any_of(response.topics, [&](const MetadataResponseTopic& topic) {
    return std::ranges::any_of(topic.partitions, [&](const auto& partition) {
      return node.departures().is_suspect(partition.leader_id, node.now_ms());
    });
  });
}

// Whether the answer would be wrong if another broker had just died.
bool names_others(Node& node, const MetadataResponse& response) {
  return std::ranges::any_of(response.topics, [&](const MetadataResponseTopic& topic) {
    return std::ranges::any_of(topic.partitions, [&](const auto& partition) {
      return partition.leader_id >= 0 && partition.leader_id != node.broker_id();
    });
  });
}

// A request whose answer may have to wait. It first waits `settle_ms`, so that this node can notice
// a failure that the client noticed first. Then it waits for news while it may be stale.
struct MetadataJob {
  ReplyTo to;
  std::string listener;
  std::shared_ptr<const MetadataRequest> message;
  Access access;
  bool settled = false;
  int64_t held_until_ms = 0;                // 0: not held yet
  std::vector<std::string> created_topics;  // on demand, by the first try
};

// As in Apache Kafka, the request that creates a topic does not find it, even if its answer waited.
void hide_created_topics(const MetadataJob& job, MetadataResponse& response) {
  for (MetadataResponseTopic& topic : response.topics) {
    if (topic.error_code == 0 && std::ranges::count(job.created_topics, topic.name) > 0) {
      topic.error_code = static_cast<int16_t>(ErrorCode::UnknownTopicOrPartition);
      topic.topic_id = {};
      topic.partitions.clear();
    }
  }
}

Task answer_metadata(Node& node, MetadataJob job);

void try_metadata_later(Node& node, MetadataJob job) {
  ParkedRequest parked;
  parked.reply_to = job.to;
  parked.deadline_ms = job.held_until_ms;
  if (job.settled) {
    parked.waits_for = {Departures::news};
  } else {
    parked.deadline_ms = node.now_ms() + Departures::settle_ms;
    job.settled = true;
  }
  parked.attempt = [&node, job = std::move(job)](const ParkedRequest::Try&) {
    node.in_turns(job.to, answer_metadata(node, job));
    return true;
  };
  node.purgatory().park(std::move(parked));
}

Task answer_metadata(Node& node, MetadataJob job) {
  MetadataAnswer answer(*job.message, job.to.api_version, job.listener, job.access,
                        node.config().auto_create_topics_enable);
  while (answer.add_next(node.image())) {
    co_await node.turns().pause();
  }
  const bool fails_over_fast = node.config().kraftlab_fast_failover_enable;
  MetadataResponse response = std::move(answer).finish(node.image(), [&](int32_t broker_id) {
    return fails_over_fast && node.departures().just_left(broker_id, node.now_ms());
  });
  const bool is_first_try = !job.settled;
  if (is_first_try && job.message->allow_auto_topic_creation &&
      node.config().auto_create_topics_enable) {
    job.created_topics = missing_topics(response, topics_on_demand_max);
    auto_create_topics(node, node.connection(job.to), job.created_topics);
  } else if (!job.created_topics.empty()) {
    hide_created_topics(job, response);
  }
  const bool stale = fails_over_fast && may_be_stale(node, response);
  if (stale && job.held_until_ms == 0) {
    job.settled = true;
    job.held_until_ms = node.now_ms() + Departures::hold_ms;
  }
  if (stale ? node.now_ms() < job.held_until_ms : is_first_try && names_others(node, response)) {
    try_metadata_later(node, std::move(job));
  } else {
    node.reply(job.to, response);
  }
}

}  // namespace

std::vector<std::string> missing_topics(const MetadataResponse& response, size_t max) {
  std::vector<std::string> names;
  for (const MetadataResponseTopic& topic : response.topics) {
    if (names.size() == max) {
      break;
    }
    if (topic.error_code == static_cast<int16_t>(ErrorCode::UnknownTopicOrPartition)) {
      names.push_back(*topic.name);
    }
  }
  return names;
}

void handle_metadata(Node& node, Request& request) {
  if (auto message = node.decode_or_close<MetadataRequest>(request)) {
    MetadataJob job;
    job.to = request.reply_to;
    job.access = Access(node, request);
    job.listener = request.caller->listener;
    job.message = std::make_shared<const MetadataRequest>(std::move(*message));
    node.in_turns(request.reply_to, answer_metadata(node, std::move(job)));
  }
}

}  // namespace kafka
