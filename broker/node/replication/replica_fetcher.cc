#include "broker/node/replication/replica_fetcher.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/base/loggers.h"
#include "broker/base/versions.h"
#include "broker/config/broker_config.h"
#include "broker/core/controller/image.h"
#include "broker/core/purgatory.h"
#include "broker/core/replica/departures.h"
#include "broker/io/log_format.h"
#include "broker/node/metrics/metrics.h"
#include "broker/node/node.h"
#include "protocol/api/18_api_versions.h"

namespace kafka {

namespace {

constexpr int64_t no_address_retry_ms = 100;
constexpr int64_t slow_follower_pause_ms = 1000;

bool has_records_of_slow_topic(Node& node, const FetchResponse& response) {
  constexpr std::string_view setting = "kraftlab.slow.follower.topic";
  const TopicImage* slow = node.config().is_set(setting)
                               ? node.image().topic(node.config().text(setting).value_or(""))
                               : nullptr;
  return slow != nullptr && std::ranges::any_of(response.responses, [&](const auto& topic) {
           return (topic.topic_id == slow->id || topic.topic == slow->name) &&
                  std::ranges::any_of(topic.partitions, [](const auto& partition) {
                    return !partition.records.bytes.empty();
                  });
         });
}

FollowerSettings settings_of(const BrokerConfig& config) {
  FollowerSettings settings;
  settings.fetch_max_bytes = config.replica_fetch_max_bytes;
  settings.response_max_bytes = config.replica_fetch_response_max_bytes;
  settings.min_bytes = config.replica_fetch_min_bytes;
  settings.wait_max_ms = config.replica_fetch_wait_max_ms;
  settings.backoff_max_ms = config.replica_fetch_backoff_ms;
  return settings;
}

}  // namespace

struct ReplicaFetchers::Fetcher {
  Fetcher(Key k, ReplicaTable& replicas, const FollowerSettings& settings)
      : key(k), follower(replicas, settings) {}

  Key key;
  Follower follower;
  uint64_t call = 0;     // under way; 0: none
  bool failing = false;  // said once
  uint64_t ended_poll = 0;  // the last call that end_long_poll() saw
  TimerId timer = 0;
  int64_t timer_ms = INT64_MAX;
  int64_t paused_until_ms = 0;
};

ReplicaFetchers::ReplicaFetchers(Node& node, ReplicaTable& replicas, Timers& timers,
                                 const int64_t& now_ms)
    : node_(node),
      replicas_(replicas),
      timers_(timers),
      now_ms_(now_ms),
      settings_(settings_of(node.config())) {}

ReplicaFetchers::~ReplicaFetchers() = default;

ReplicaFetchers::Fetcher& ReplicaFetchers::fetcher(const Key& key) {
  std::unique_ptr<Fetcher>& entry = fetchers_[key];
  if (!entry) {
    entry = std::make_unique<Fetcher>(key, replicas_, settings_);
  }
  return *entry;
}

// A replica that cannot write does not fetch: its leader would take it for one that has caught up.
void ReplicaFetchers::on_role(Partition& partition) {
  const TopicIdPartition name = partition.key();
  if (stopped_ || partition.is_leader() || partition.leader() < 0 || partition.log().broken()) {
    forget(name);
    return;
  }
  const auto number =
      static_cast<int32_t>(std::hash<TopicIdPartition>{}(name) %
                           static_cast<size_t>(node_.config().num_replica_fetchers));
  const Key key{partition.leader(), number};
  if (const auto known = fetched_by_.find(name);
      known != fetched_by_.end() && known->second == key) {
    follow(name, key);
    return;
  }
  forget(name);
  if (joining_.empty()) {
    join_deadline_ms_ = now_ms_ + node_.config().replica_lag_time_max_ms / 3;
  }
  joining_[name] = key;
}

void ReplicaFetchers::follow(const TopicIdPartition& partition, const Key& key) {
  fetched_by_[partition] = key;
  Fetcher& by = fetcher(key);
  by.follower.follow(partition);
  dirty_.insert(key);
  end_long_poll(by);
}

void ReplicaFetchers::forget(const TopicIdPartition& partition) {
  joining_.erase(partition);
  const auto known = fetched_by_.find(partition);
  if (known == fetched_by_.end()) {
    return;
  }
  const auto found = fetchers_.find(known->second);
  fetched_by_.erase(known);
  found->second->follower.unfollow(partition);
  if (found->second->follower.empty()) {
    timers_.cancel(found->second->timer);
    dirty_.erase(found->first);
    close_if_leader_is_fenced(found->first);
    fetchers_.erase(found);  // an answer that is still to come finds nobody
  }
}

// The connection may have ended without a word, and the next fetcher would wait behind its request.
// That to a live leader stays open, because its end would make this broker a suspect (departures.h).
void ReplicaFetchers::close_if_leader_is_fenced(const Key& key) {
  if (const auto leader = address_of(key); leader && node_.image().broker(key.first)->fenced) {
    node_.peers().forget(*leader);
  }
}

void ReplicaFetchers::finish_event(bool has_all_roles) {
  if (!joining_.empty() && (has_all_roles || now_ms_ >= join_deadline_ms_)) {
    for (const auto& [partition, key] : std::exchange(joining_, {})) {
      follow(partition, key);
    }
  }
  while (!dirty_.empty()) {
    const Key key = *dirty_.begin();
    dirty_.erase(dirty_.begin());
    if (const auto found = fetchers_.find(key); found != fetchers_.end()) {
      pump(*found->second);
    }
  }
}

void ReplicaFetchers::stop() {
  stopped_ = true;
  for (auto& [key, fetcher] : fetchers_) {
    timers_.cancel(fetcher->timer);
  }
  fetchers_.clear();
  fetched_by_.clear();
  joining_.clear();
  dirty_.clear();
}

// Where the leader listens for brokers, as the metadata says now.
std::optional<PeerAddress> ReplicaFetchers::address_of(const Key& key) const {
  const BrokerImage* broker = node_.image().broker(key.first);
  const Endpoint* endpoint =
      broker == nullptr ? nullptr : broker->endpoint(node_.config().inter_broker_listener_name);
  if (endpoint == nullptr) {
    return std::nullopt;
  }
  return PeerAddress{endpoint->host, endpoint->port, fmt::format("fetcher-{}", key.second)};
}

void ReplicaFetchers::pump(Fetcher& fetcher) {
  if (fetcher.call != 0) {
    return;
  }
  if (now_ms_ < fetcher.paused_until_ms) {
    arm(fetcher, fetcher.paused_until_ms);
  } else if (const auto leader = address_of(fetcher.key)) {
    send(fetcher, *leader);
  } else {
    arm(fetcher, now_ms_ + no_address_retry_ms);
  }
}

void ReplicaFetchers::send(Fetcher& fetcher, const PeerAddress& leader) {
  auto outgoing = fetcher.follower.next(now_ms_);
  if (!outgoing) {
    arm(fetcher, fetcher.follower.next_deadline_ms());
    return;
  }
  if (const auto* fetch = std::get_if<FetchRequest>(&*outgoing)) {
    ask<FetchResponse>(fetcher, leader, *fetch);
  } else if (const auto* offsets = std::get_if<ListOffsetsRequest>(&*outgoing)) {
    ask<ListOffsetsResponse>(fetcher, leader, *offsets);
  } else {
    ask<OffsetForLeaderEpochResponse>(fetcher, leader,
                                      std::get<OffsetForLeaderEpochRequest>(*outgoing));
  }
}

template <class Response, class Question>
void ReplicaFetchers::ask(Fetcher& fetcher, const PeerAddress& leader, const Question& request) {
  const uint64_t call = fetcher.call = ++last_call_;
  node_.peers().send<Question, Response>(
      leader, request, node_.config().replica_socket_timeout_ms,
      [this, key = fetcher.key, call](const Result<Response>& answer) {
        on_answer(key, call, answer);
      });
}

template <class Response>
void ReplicaFetchers::on_answer(const Key& key, uint64_t call, const Result<Response>& answer) {
  const auto found = fetchers_.find(key);
  if (found == fetchers_.end() || found->second->call != call) {
    return;  // nothing is fetched there any more, or by a new fetcher
  }
  Fetcher& fetcher = *found->second;
  fetcher.call = 0;
  const bool said = std::exchange(fetcher.failing, !answer.has_value());
  if (answer) {
    if constexpr (std::is_same_v<Response, FetchResponse>) {
      if (Metrics* metrics = node_.metrics()) {
        metrics->topics().count_replicated(*answer);
      }
      if (has_records_of_slow_topic(node_, *answer)) {
        fetcher.paused_until_ms = now_ms_ + slow_follower_pause_ms;
      }
    }
    fetcher.follower.on_response(*answer, now_ms_);
    if (node_.departures().on_answer(key.first, now_ms_)) {
      node_.purgatory().moved(Departures::news);
    }
  } else {
    fetcher.follower.on_failure(now_ms_);
  }
  if (!answer && !said) {
    log_warn(fetcher_logger,
             "[ReplicaFetcher replicaId={}, leaderId={}, fetcherId={}] No answer: {}",
             node_.config().node_id, key.first, key.second, answer.error().message);
  }
  after_answer(fetcher);
}

void ReplicaFetchers::after_answer(Fetcher& fetcher) {
  for (const FollowerNote& note : fetcher.follower.take_notes()) {
    const std::string line =
        fmt::format("[ReplicaFetcher replicaId={}, leaderId={}, fetcherId={}] {}",
                    node_.config().node_id, fetcher.key.first, fetcher.key.second, note.text);
    if (note.serious) {
      log_warn(fetcher_logger, "{}", line);
    } else {
      log_info(fetcher_logger, "{}", line);
    }
  }
  dirty_.insert(fetcher.key);
}

void ReplicaFetchers::arm(Fetcher& fetcher, int64_t at_ms) {
  if (at_ms == INT64_MAX || (fetcher.timer != 0 && fetcher.timer_ms <= at_ms)) {
    return;
  }
  timers_.cancel(fetcher.timer);
  fetcher.timer_ms = std::max(at_ms, now_ms_ + 1);
  fetcher.timer = timers_.run_at(fetcher.timer_ms, now_ms_, [this, key = fetcher.key] {
    if (const auto found = fetchers_.find(key); found != fetchers_.end()) {
      found->second->timer = 0;
      dirty_.insert(key);
    }
  });
}

void ReplicaFetchers::end_long_poll(Fetcher& fetcher) {
  if (fetcher.call == 0 || std::exchange(fetcher.ended_poll, fetcher.call) == fetcher.call) {
    return;
  }
  if (const auto leader = address_of(fetcher.key)) {
    ApiVersionsRequest request;
    request.client_software_name = "kraftlab";
    request.client_software_version = kraftlab_version;
    node_.peers().send<ApiVersionsRequest, ApiVersionsResponse>(
        *leader, request, node_.config().replica_socket_timeout_ms,
        [](const Result<ApiVersionsResponse>& /*a fetch reports the same failure*/) {});
  }
}

}  // namespace kafka
