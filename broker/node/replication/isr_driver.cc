#include "broker/node/replication/isr_driver.h"

#include <algorithm>
#include <map>
#include <utility>

#include "broker/base/loggers.h"
#include "broker/config/broker_config.h"
#include "broker/io/log_format.h"
#include "broker/node/metrics/metrics.h"
#include "broker/node/node.h"
#include "broker/node/rpc/to_controller.h"
#include "protocol/saturating.h"

namespace kafka {

namespace {

using IsrSizes = std::map<TopicIdPartition, size_t>;

// Taken with the request: the metadata log may bring the new ISR before the answer does.
IsrSizes present_isr_sizes(ReplicaTable& replicas, const AlterPartitionRequest& request) {
  IsrSizes sizes;
  for (const auto& topic : request.topics) {
    for (const auto& asked : topic.partitions) {
      if (const Partition* partition = replicas.find(topic.topic_id, asked.partition_index)) {
        sizes[partition->key()] = partition->isr().committed().size();
      }
    }
  }
  return sizes;
}

void count_isr_changes(Metrics& metrics, const IsrSizes& sizes_before,
                       const AlterPartitionResponse& response) {
  for (const auto& topic : response.topics) {
    for (const auto& answer : topic.partitions) {
      const auto before = sizes_before.find({topic.topic_id, answer.partition_index});
      if (answer.error_code == 0 && before != sizes_before.end() &&
          answer.isr.size() != before->second) {
        metrics.count_isr_change(answer.isr.size() < before->second);
      }
    }
  }
}

}  // namespace

void IsrDriver::start() {
  const int64_t interval_ms = std::max<int64_t>(1, node_.config().replica_lag_time_max_ms / 2);
  timers_.run_at(add_sat(now_ms_, interval_ms), now_ms_, [this] { look_for_laggards(); });
}

void IsrDriver::look_for_laggards() {
  if (stopped_) {
    return;
  }
  changes_.look_for_laggards(now_ms_);
  start();
}

void IsrDriver::finish_event() {
  if (stopped_) {
    return;
  }
  changes_.look_at_waiting(now_ms_);
  if (auto request = changes_.next(now_ms_)) {
    send(std::move(*request));
  }
  log_notes();
  arm();
}

void IsrDriver::send(AlterPartitionRequest request) {
  node_.to_controller<AlterPartitionRequest, AlterPartitionResponse>(
      request,
      [this, sizes = present_isr_sizes(node_.replicas(), request)](
          const Result<AlterPartitionResponse>& answer) {
        if (stopped_) {
          return;
        }
        if (Metrics* metrics = node_.metrics(); metrics != nullptr && answer) {
          count_isr_changes(*metrics, sizes, *answer);
        }
        if (answer) {
          changes_.on_response(*answer, now_ms_);
        } else {
          changes_.on_failure(now_ms_);
        }
        if (!answer && !failing_) {
          log_warn(partition_logger, "The controller does not answer an ISR change: {}",
                   answer.error().message);
        }
        failing_ = !answer.has_value();
      },
      Node::to_controller_timeout_ms, "alter-partition");
}

void IsrDriver::log_notes() {
  for (const std::string& note : changes_.take_notes()) {
    log_info(partition_logger, "{}", note);
  }
}

// An answer and a timer are events: finish_event() comes after them.
void IsrDriver::arm() {
  const int64_t next = changes_.next_deadline_ms();
  if (next >= timer_ms_) {
    return;
  }
  timer_ms_ = std::max(next, now_ms_ + 1);
  timers_.run_at(timer_ms_, now_ms_, [this] { timer_ms_ = INT64_MAX; });
}

}  // namespace kafka
