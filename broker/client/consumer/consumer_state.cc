#include "broker/client/consumer/consumer_state.h"

#include <algorithm>

namespace kafka {

void AssignedPartition::seek(OffsetAndEpoch to) {
  stage = Stage::Fetching;
  processed = position = fetch_position = to;
  validated_epoch = no_epoch;
}

void AssignedPartition::reset(int64_t timestamp) {
  seek({});
  stage = Stage::NeedsReset;
  reset_timestamp = timestamp;
}

ConsumerState::ConsumerState(ConsumerConfig given, ConsumerSubscription subscribed)
    : config(std::move(given)),
      subscription(std::move(subscribed)),
      metadata(config.network),
      last_poll_ms(steady_clock_ms()) {}

PartitionSet ConsumerState::assigned() const {
  PartitionSet names;
  for (const auto& [name, partition] : partitions) {
    names.insert(name);
  }
  return names;
}

std::set<std::string> ConsumerState::subscribed_topics() const {
  if (!subscription.pattern) {
    return {subscription.topic};
  }
  std::set<std::string> topics;
  for (const auto& [name, topic] : view.topics) {
    const auto matches = [&name = name](const JavaPattern& one) { return one.matches(name); };
    if (matches(*subscription.pattern) && !(topic.is_internal && config.excludes_internal_topics) &&
        std::ranges::none_of(config.excluded_topics, matches)) {
      topics.insert(name);
    }
  }
  return topics;
}

void ConsumerState::fail(const ToolError& fatal) {
  if (!error) {
    error = fatal;
  }
  changed.notify_all();
}

void ConsumerState::notify_all() {
  changed.notify_all();
  for (const Worker* worker : workers) {
    worker->wake();
  }
}

void warn_from_consumer(std::string_view text) {
  log_from_worker(Severity::Warning, text, "org.apache.kafka.clients.consumer.KafkaConsumer");
}

}  // namespace kafka
