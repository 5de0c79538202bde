// A request of this broker to a partition's leader or to a coordinator, which may be this broker itself.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "broker/config/broker_config.h"
#include "broker/core/controller/image.h"
#include "broker/io/peers.h"
#include "broker/node/node.h"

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
inline const BrokerImage* coordinating_broker(const Node& node, std::string_view internal_topic,
                                              std::string_view key) {
  return leading_broker(node.image(), internal_topic, node.key_partition(internal_topic, key));
}

void ask_self(Node& node, PeerCall call);
void ask_broker(Node& node, const BrokerImage* broker, std::string channel, PeerCall call,
                int64_t timeout_ms);

// `done` takes a Result<Answer>. It runs once, now or later.
template <Message Question, Message Answer>
void ask_self(Node& node, const Question& question, auto done) {
  ask_self(node, call_of<Question, Answer>(question, std::move(done)));
}

// The same. BROKER_NOT_AVAILABLE: `broker` is null, or has no listener for brokers.
template <Message Question, Message Answer>
void ask_broker(Node& node, const BrokerImage* broker, std::string channel,
                const Question& question, int64_t timeout_ms, auto done) {
  ask_broker(node, broker, std::move(channel), call_of<Question, Answer>(question, std::move(done)),
             timeout_ms);
}

}  // namespace kafka
