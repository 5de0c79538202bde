// ConsumerState: the state that a consumer's threads share. `mutex` guards the members after it.
#pragma once

#include <condition_variable>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/client/consumer/consumer_config.h"
#include "broker/client/consumer/fetched_records.h"
#include "broker/client/metadata.h"

namespace kafka {

using PartitionOffsets = std::map<TopicPartition, OffsetAndEpoch>;

// What a consumer reads: one topic, all topics that match a pattern, or one partition without
// joining a group.
struct ConsumerSubscription {
  std::string topic;
  std::optional<JavaPattern> pattern = {};
  std::optional<int32_t> partition = {};
  // Where to start if `partition` is set: an offset, earliest_offset or latest_offset.
  int64_t offset = latest_offset;
};

// The consumer's progress in one partition: processed <= position <= fetch_position. Only
// `processed` is committed.
struct AssignedPartition {
  enum class Stage : uint8_t { NeedsCommitted, NeedsReset, Fetching };

  Stage stage = Stage::NeedsCommitted;
  int64_t reset_timestamp = latest_offset;
  OffsetAndEpoch processed;       // The position when poll() was last called.
  OffsetAndEpoch position;        // The offset after the records that poll() has returned.
  OffsetAndEpoch fetch_position;  // The offset after the buffered records.
  // The latest leader epoch in which the log is known to contain the position.
  int32_t validated_epoch = no_epoch;
  // The replica that the leader told the consumer to fetch from (KIP-392), or -1.
  int32_t preferred_replica = -1;
  int64_t preferred_until_ms = 0;
  int64_t retry_ms = 0;  // No request for this partition is sent before this time.
  std::deque<std::shared_ptr<FetchedRecords>> buffered;

  void seek(OffsetAndEpoch to);
  void reset(int64_t timestamp);
};

struct RebalanceEvent {
  enum class Kind : uint8_t {
    Assigned,
    Lost,
    Revoking,  // poll() removes these partitions, because only then are their records processed.
  };
  Kind kind;
  PartitionSet partitions;
};

struct ConsumerState {
  ConsumerState(ConsumerConfig given, ConsumerSubscription subscribed);

  // The caller of these functions must hold `mutex`.
  [[nodiscard]] PartitionSet assigned() const;
  [[nodiscard]] std::set<std::string> subscribed_topics() const;
  void fail(const ToolError& fatal);
  void notify_all();

  const ConsumerConfig config;
  const ConsumerSubscription subscription;
  Metadata metadata;

  std::mutex mutex;
  std::condition_variable changed;
  std::vector<const Worker*> workers;
  ClusterView view;
  std::map<TopicPartition, std::shared_ptr<AssignedPartition>> partitions;
  std::deque<RebalanceEvent> events;  // poll() delivers these events before any record.
  // The processed offsets of the partitions that poll() has revoked, until they are committed.
  PartitionOffsets revoked_offsets;
  int64_t last_poll_ms = 0;
  bool is_polling = false;
  std::optional<ToolError> error;  // The first error that is not retriable.
};

void warn_from_consumer(std::string_view text);

}  // namespace kafka
