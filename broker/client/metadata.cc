#include "broker/client/metadata.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace kafka {

namespace {

// After this many updates without a change, the client asks another broker, because the current one
// may be cut off from the cluster.
constexpr int64_t updates_per_broker_max = 5;

TopicView topic_view_of(const MetadataResponse::MetadataResponseTopic& topic,
                        const std::map<int32_t, HostPort>& brokers) {
  TopicView view{topic.topic_id, static_cast<ErrorCode>(topic.error_code), topic.is_internal, {}};
  view.leaders.resize(topic.partitions.size());
  for (const auto& partition : topic.partitions) {
    if (const auto index = static_cast<size_t>(partition.partition_index);
        index < view.leaders.size()) {
      view.leaders[index] = {brokers.contains(partition.leader_id) ? partition.leader_id : -1,
                             partition.leader_epoch};
    }
  }
  return view;
}

bool is_incomplete(const TopicView& topic) {
  return is_retriable(topic.error) ||
         std::ranges::any_of(topic.leaders, [](const auto& leader) { return leader.id < 0; });
}

}  // namespace

PartitionLeader ClusterView::leader_of(const TopicPartition& partition) const {
  if (partition.partition < 0 || partition.partition >= partition_count(partition.topic)) {
    return {};
  }
  return topics.at(partition.topic).leaders[static_cast<size_t>(partition.partition)];
}

int32_t ClusterView::partition_count(const std::string& topic) const {
  const auto found = topics.find(topic);
  return found == topics.end() ? 0 : static_cast<int32_t>(found->second.leaders.size());
}

ToolResult<> ClusterView::check_access(const std::string& topic) const {
  const auto found = topics.find(topic);
  if (found == topics.end() || (found->second.error != ErrorCode::InvalidTopicException &&
                                found->second.error != ErrorCode::TopicAuthorizationFailed)) {
    return {};
  }
  return std::unexpected(topic_error(std::to_underlying(found->second.error), topic,
                                     fmt::format("Invalid topics: [{}]", topic)));
}

ToolError topic_error(int16_t code, const std::string& topic,
                      const std::optional<std::string>& message) {
  if (code == std::to_underlying(ErrorCode::TopicAuthorizationFailed)) {
    return server_error(code, fmt::format("Not authorized to access topics: [{}]", topic));
  }
  return server_error(code, message);
}

ToolResult<ClusterView> fetch_cluster_view(Channel& channel, const HostPort& address,
                                           const std::optional<std::set<std::string>>& topics,
                                           bool creates_topics) {
  const auto request = metadata_request(topics, creates_topics);
  ClusterView view;
  view.requested_ms = steady_clock_ms();
  const auto response = TRY(channel.ask<MetadataResponse>(address, request));
  // The broker is starting, or it asks the client to bootstrap again.
  if (response.brokers.empty()) {
    return std::unexpected(client_error({ErrorCode::LeaderNotAvailable, "No broker is known."}));
  }
  for (const auto& broker : response.brokers) {
    view.brokers[broker.node_id] = {broker.host, broker.port};
  }
  for (const auto& topic : response.topics) {
    view.topics[topic.name.value_or("")] = topic_view_of(topic, view.brokers);
  }
  return view;
}

void Metadata::start(const std::optional<std::string>& topic, bool creates_topics,
                     Listener listener) {
  if (topic) {
    topics_ = {*topic};
  }
  creates_topics_ = creates_topics;
  listener_ = std::move(listener);
  worker_.start([this] { step(); });
}

void Metadata::request_update() {
  const std::scoped_lock lock(mutex_);
  if (!std::exchange(is_requested_, true)) {
    worker_.wake();
  }
}

void Metadata::watch(const std::set<std::string>& topics) {
  const std::scoped_lock lock(mutex_);
  if (topics_) {
    topics_->insert(topics.begin(), topics.end());
  }
}

std::vector<HostPort> Metadata::addresses() const {
  const std::scoped_lock lock(mutex_);
  std::vector<HostPort> addresses;
  for (const auto& [id, address] : view_.brokers) {
    addresses.push_back(address);
  }
  if (addresses.empty() || config_.rebootstraps) {
    addresses.insert(addresses.end(), config_.bootstrap.begin(), config_.bootstrap.end());
  }
  return addresses;
}

bool Metadata::has_dropped(const HostPort& address, int64_t since_ms) const {
  const std::scoped_lock lock(mutex_);
  return view_.requested_ms > since_ms &&
         std::ranges::none_of(view_.brokers,
                              [&](const auto& broker) { return broker.second == address; });
}

void Metadata::step() {
  channel_.close_if_stale();
  std::unique_lock lock(mutex_);
  const int64_t due_ms = add_sat(view_.requested_ms, config_.metadata_age_max_ms);
  if (!std::exchange(is_requested_, false) && steady_clock_ms() < due_ms) {
    lock.unlock();
    if (steady_clock_ms() - view_.requested_ms > mul_sat(config_.retry_backoff.max_ms, 3)) {
      unchanged_updates_ = 0;  // No update was requested for a while, so reset the backoff.
    }
    worker_.wait_until(due_ms);
    return;
  }
  const auto topics = topics_;
  lock.unlock();
  auto view = fetch(topics);
  if (view) {
    accept(std::move(*view));
    worker_.pause(config_.retry_backoff.after(unchanged_updates_));
    return;
  }
  channel_.close();
  request_update();
  if (!is_retriable(view.error())) {
    listener_(view);
  }
  worker_.pause(config_.reconnect_backoff.first_ms);
}

ToolResult<ClusterView> Metadata::fetch(const std::optional<std::set<std::string>>& topics) {
  if (channel_.link() != nullptr && !channel_.link()->check_responsive(config_)) {
    channel_.close();
  }
  if (channel_.link() == nullptr) {
    TRY(channel_.connect_to_any(addresses()));
  }
  const HostPort address = channel_.link()->connection().address();
  return fetch_cluster_view(channel_, address, topics, creates_topics_);
}

void Metadata::accept(ClusterView view) {
  bool lacks_something = false;
  for (auto& [name, topic] : view.topics) {
    // Keep leaders with a higher epoch, because this broker may lag behind the one asked before.
    const auto before = view_.topics.find(name);
    for (size_t i = 0; before != view_.topics.end() && before->second.id == topic.id &&
                       !topic.id.is_zero() && i < topic.leaders.size();
         ++i) {
      const PartitionLeader known = view_.leader_of({name, static_cast<int32_t>(i)});
      if (known.epoch > topic.leaders[i].epoch) {
        topic.leaders[i] = {view.brokers.contains(known.id) ? known.id : -1, known.epoch};
      }
    }
    lacks_something = lacks_something || is_incomplete(topic);
  }
  unchanged_updates_ = view.topics == view_.topics ? unchanged_updates_ + 1 : 0;
  if (unchanged_updates_ % updates_per_broker_max == updates_per_broker_max - 1 &&
      view.brokers.size() > 1) {
    channel_.close();
  }
  warn_about_missing(view);
  {
    const std::scoped_lock lock(mutex_);
    view_ = view;
    is_requested_ = is_requested_ || lacks_something;
  }
  listener_(view);
}

// Warns once about each missing topic. It lets the first responses pass, because a topic that the
// broker is creating also looks missing.
void Metadata::warn_about_missing(const ClusterView& view) {
  for (const auto& [name, topic] : view.topics) {
    if (config_.warns && is_retriable(topic.error) && unchanged_updates_ >= 2 &&
        reported_missing_.insert(name).second) {
      log_from_worker(Severity::Warning,
                      fmt::format("The metadata response from the cluster reported a recoverable "
                                  "issue: {{{}={}}}",
                                  name, kafka::name(topic.error)),
                      "org.apache.kafka.clients.NetworkClient");
    }
  }
}

}  // namespace kafka
