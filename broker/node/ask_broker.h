// A request of this broker to a partition's leader or to a coordinator, which may be this broker itself.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "broker/config/broker_config.h"
#include "broker/core/controller/image.h"
#include "broker/core/coordinator/partition_of_key.h"
#include "broker/io/peers.h"
#include "broker/node/ask_here.h"

namespace kafka {

// Null: there is no such partition, or no live broker leads it.
inline const BrokerImage* leading_broker(const MetadataImage& image, std::string_view topic_name,
                                         int32_t index) {
  const TopicImage* topic = image.topic(topic_name);
  const PartitionImage* partition = topic == nullptr ? nullptr : topic->partition(index);
  const BrokerImage* broker = partition == nullptr ? nullptr : image.broker(partition->leader);
  return broker == nullptr || broker->fenced ? nullptr : broker;
}

// The leader of the key's partition of an internal topic.
inline const BrokerImage* coordinating_broker(const MetadataImage& image,
                                              std::string_view internal_topic,
                                              std::string_view key) {
  const TopicImage* topic = image.topic(internal_topic);
  return topic == nullptr
             ? nullptr
             : leading_broker(
                   image, internal_topic,
                   partition_of_key(key, static_cast<int32_t>(topic->partitions.size())));
}

template <Message Question, Message Answer>
void ask_self(Node& node, const Question& question,
              std::function<void(const Result<Answer>&)> done) {
  const auto self = std::make_shared<Caller>();
  self->listener = node.config().inter_broker_listener_name;
  ask_here<Question, Answer>(
      node, *self, question,
      [self, done = std::move(done)](const Result<Answer>& answer) { done(answer); });
}

// `done` runs once, now or later. BROKER_NOT_AVAILABLE: `broker` is null, or has no listener for brokers.
template <Message Question, Message Answer>
void ask_broker(Node& node, const BrokerImage* broker, std::string channel,
                const Question& question, int64_t timeout_ms,
                std::function<void(const Result<Answer>&)> done) {
  const Endpoint* endpoint =
      broker == nullptr ? nullptr : broker->endpoint(node.config().inter_broker_listener_name);
  if (endpoint == nullptr) {
    return done(fail(ErrorCode::BrokerNotAvailable, "no live broker leads the partition"));
  }
  if (broker->id == node.broker_id()) {
    return ask_self<Question, Answer>(node, question, std::move(done));
  }
  node.peers().send<Question, Answer>({endpoint->host, endpoint->port, std::move(channel)},
                                      question, timeout_ms, std::move(done));
}

}  // namespace kafka
