#include "broker/node/metrics/topic_metrics.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "protocol/api/01_fetch.h"

namespace kafka {

namespace {

// Apache Kafka counts a request as failed unless its error is in the matching list below.
constexpr std::array expected_of_produce = {
    ErrorCode::NotLeaderOrFollower, ErrorCode::MessageTooLarge, ErrorCode::RecordListTooLarge,
    ErrorCode::CorruptMessage, ErrorCode::KafkaStorageError};
constexpr std::array expected_of_fetch = {ErrorCode::None,
                                          ErrorCode::NotLeaderOrFollower,
                                          ErrorCode::UnknownLeaderEpoch,
                                          ErrorCode::FencedLeaderEpoch,
                                          ErrorCode::KafkaStorageError,
                                          ErrorCode::OffsetOutOfRange,
                                          ErrorCode::InconsistentTopicId,
                                          ErrorCode::UnknownTopicOrPartition,
                                          ErrorCode::TopicAuthorizationFailed};

}  // namespace

void TopicMetrics::add(const std::string& topic, int64_t Counts::* counter, int64_t amount) {
  all_.*counter += amount;
  by_topic_[topic].*counter += amount;
}

void TopicMetrics::count_produce(const std::string& topic, size_t bytes, int64_t records) {
  add(topic, &Counts::produces);
  add(topic, &Counts::bytes_in, static_cast<int64_t>(bytes));
  add(topic, &Counts::messages_in, records);
}

void TopicMetrics::count_refused_produce(const std::string& topic, size_t bytes, ErrorCode error) {
  add(topic, &Counts::produces);
  if (error == ErrorCode::MessageTooLarge) {
    add(topic, &Counts::bytes_rejected, static_cast<int64_t>(bytes));
  }
  if (std::ranges::find(expected_of_produce, error) == expected_of_produce.end()) {
    add(topic, &Counts::failed_produces);
  }
}

void TopicMetrics::count_fetch(const std::string& topic, size_t bytes, ErrorCode error,
                               bool of_follower) {
  add(topic, &Counts::fetches);
  if (of_follower) {
    replication_bytes_out_ += static_cast<int64_t>(bytes);
  } else {
    add(topic, &Counts::bytes_out, static_cast<int64_t>(bytes));
  }
  if (std::ranges::find(expected_of_fetch, error) == expected_of_fetch.end()) {
    add(topic, &Counts::failed_fetches);
  }
}

void TopicMetrics::count_replicated(const FetchResponse& from_leader) {
  for (const auto& topic : from_leader.responses) {
    for (const auto& partition : topic.partitions) {
      replication_bytes_in_ += static_cast<int64_t>(partition.records.size());
    }
  }
}

void TopicMetrics::expose(Exposition& page) const {
  const auto family = [&](std::string_view name, std::string_view help) -> MetricFamily& {
    return page.counter(fmt::format("kafka_server_brokertopicmetrics_{}_total", name), help);
  };
  const auto of_topics = [&](std::string_view name, int64_t Counts::* counter,
                             std::string_view help) {
    MetricFamily& samples = family(name, help);
    samples.add(all_.*counter);
    for (const auto& [topic, counts] : by_topic_) {
      samples.add(counts.*counter, {{"topic", topic}});
    }
  };
  of_topics("messagesin", &Counts::messages_in, "Records that producers wrote.");
  of_topics("bytesin", &Counts::bytes_in, "Bytes of batches that producers wrote.");
  of_topics("bytesout", &Counts::bytes_out, "Bytes of batches that consumers fetched.");
  of_topics("bytesrejected", &Counts::bytes_rejected, "Bytes of batches that were too large.");
  of_topics("totalproducerequests", &Counts::produces, "Partitions in Produce requests.");
  of_topics("failedproducerequests", &Counts::failed_produces, "Of these, the failed ones.");
  of_topics("totalfetchrequests", &Counts::fetches, "Partitions in Fetch requests.");
  of_topics("failedfetchrequests", &Counts::failed_fetches, "Of these, the failed ones.");
  family("replicationbytesin", "Bytes fetched from leaders.").add(replication_bytes_in_);
  family("replicationbytesout", "Bytes that followers fetched.").add(replication_bytes_out_);
}

}  // namespace kafka
