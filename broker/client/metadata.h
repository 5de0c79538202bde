// Metadata: a worker that keeps a client's view of brokers and leaders up to date.
//
// The worker sends a Metadata request after metadata.max.age.ms, when the client reports an error,
// and while a topic is missing or a partition has no leader. If no known broker responds, it
// bootstraps again.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/base/types.h"
#include "broker/client/channel.h"
#include "protocol/api/03_metadata.h"

namespace kafka {

struct PartitionLeader {
  int32_t id = -1;
  int32_t epoch = no_epoch;

  friend bool operator==(const PartitionLeader&, const PartitionLeader&) = default;
};

struct TopicView {
  Uuid id;
  ErrorCode error = ErrorCode::None;
  bool is_internal = false;
  std::vector<PartitionLeader> leaders;  // Indexed by partition number.

  friend bool operator==(const TopicView&, const TopicView&) = default;
};

struct ClusterView {
  std::map<int32_t, HostPort> brokers;
  std::map<std::string, TopicView> topics;
  int64_t requested_ms = 0;  // When the request was sent. The view is at least this recent.

  // Returns the partition's leader, whose id is -1 if the partition or its leader is unknown.
  [[nodiscard]] PartitionLeader leader_of(const TopicPartition& partition) const;
  [[nodiscard]] int32_t partition_count(const std::string& topic) const;
  // Fails if the topic's name is invalid or the client may not see it.
  [[nodiscard]] ToolResult<> check_access(const std::string& topic) const;
};

// Without `topics`, this function and fetch_cluster_view() ask for all topics.
template <class Names = std::vector<std::string>>
[[nodiscard]] MetadataRequest metadata_request(const std::optional<Names>& topics,
                                               bool creates_topics = false) {
  MetadataRequest request{.allow_auto_topic_creation = creates_topics};
  if (topics) {
    for (const std::string& topic : *topics) {
      request.topics->push_back({{}, topic});
    }
  } else {
    request.topics.reset();
  }
  return request;
}
[[nodiscard]] ToolResult<ClusterView> fetch_cluster_view(
    Channel& channel, const HostPort& address, const std::optional<std::set<std::string>>& topics,
    bool creates_topics);

// Returns a partition's or a topic's error with the message that Java's client gives it.
[[nodiscard]] ToolError topic_error(int16_t code, const std::string& topic,
                                    const std::optional<std::string>& message = {});

class Metadata {
 public:
  // The listener runs on the worker's thread. Retriable errors are not passed to it.
  using Listener = std::function<void(const ToolResult<ClusterView>&)>;

  explicit Metadata(const NetworkConfig& config)
      : config_(config), channel_(config, worker_, *this) {}
  Metadata(const Metadata&) = delete;
  Metadata& operator=(const Metadata&) = delete;
  ~Metadata() { stop(); }

  // Starts the worker. Without `topic`, the worker watches all topics.
  void start(const std::optional<std::string>& topic, bool creates_topics, Listener listener);
  void stop() { worker_.stop(); }

  // Any thread may call these.
  void request_update();
  void watch(const std::set<std::string>& topics);
  // Returns the addresses for requests that any broker can serve. The list is never empty.
  [[nodiscard]] std::vector<HostPort> addresses() const;
  // Returns whether a view that was requested after `since_ms` has no broker at the address.
  [[nodiscard]] bool has_dropped(const HostPort& address, int64_t since_ms) const;

 private:
  void step();
  [[nodiscard]] ToolResult<ClusterView> fetch(const std::optional<std::set<std::string>>& topics);
  void accept(ClusterView view);
  void warn_about_missing(const ClusterView& view);

  const NetworkConfig& config_;
  Worker worker_;
  Channel channel_;
  Listener listener_;
  bool creates_topics_ = false;
  int64_t unchanged_updates_ = 0;  // The number of consecutive updates that changed no topic.
  std::set<std::string> reported_missing_;

  mutable std::mutex mutex_;
  std::optional<std::set<std::string>> topics_;
  ClusterView view_;
  bool is_requested_ = true;
};

}  // namespace kafka
