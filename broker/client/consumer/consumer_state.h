// What the threads of a consumer share. `mutex` guards the members after it.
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

// One topic, all topics that match, or one partition without a group's membership.
struct ConsumerSubscription {
  std::string topic;
  std::optional<JavaPattern> pattern = {};
  std::optional<int32_t> partition = {};
  int64_t offset = latest_offset;  // in `partition`; earliest_offset, too
};

// processed <= position <= fetch_position. Only `processed` is committed.
struct AssignedPartition {
  enum class Stage : uint8_t { NeedsCommitted, NeedsReset, Fetching };

  Stage stage = Stage::NeedsCommitted;
  int64_t reset_timestamp = latest_offset;
  OffsetAndEpoch processed;            // the position when poll() was last called
  OffsetAndEpoch position;             // after the records that poll() has returned
  OffsetAndEpoch fetch_position;       // after the buffered records
  int32_t validated_epoch = no_epoch;  // the leader epoch whose log is known to hold the position
  int32_t preferred_replica = -1;      // KIP-392
  int64_t preferred_until_ms = 0;
  int64_t retry_ms = 0;  // no request before this time
  std::deque<std::shared_ptr<FetchedRecords>> buffered;

  void seek(OffsetAndEpoch to);
  void reset(int64_t timestamp);
};

struct RebalanceEvent {
  enum class Kind : uint8_t {
    Assigned,
    Lost,
    Revoking,  // poll() removes the partitions: only then are their records processed
  };
  Kind kind;
  PartitionSet partitions;
};

struct ConsumerState {
  ConsumerState(ConsumerConfig given, ConsumerSubscription subscribed);

  // The caller holds the lock.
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
  std::deque<RebalanceEvent> events;  // poll() takes them before any record
  PartitionOffsets revoked_offsets;   // where the partitions that poll() removed had got to
  int64_t last_poll_ms = 0;
  bool is_polling = false;
  std::optional<ToolError> error;  // the first one that a retry does not mend
};

void warn_from_consumer(std::string_view text);

}  // namespace kafka
