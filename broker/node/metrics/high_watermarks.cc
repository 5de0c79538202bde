#include "broker/node/metrics/high_watermarks.h"

#include <memory>
#include <utility>

#include "broker/base/loggers.h"
#include "broker/core/replica/replica_table.h"
#include "broker/io/log_format.h"
#include "broker/node/rpc/ask_broker.h"
#include "protocol/api/02_list_offsets.h"

namespace kafka {
namespace {

struct WatermarkSurvey {
  HighWatermarks found;
  size_t open = 0;
  std::function<void(const HighWatermarks&)> done;

  void take(int32_t leader, const Result<ListOffsetsResponse>& response) {
    ErrorCode error = response ? ErrorCode::None : response.error().code;
    for (const auto& topic : response.value_or(ListOffsetsResponse{}).topics) {
      for (const auto& partition : topic.partitions) {
        if (partition.error_code == 0) {
          found[{topic.name, partition.partition_index}] = partition.offset;
        } else {
          error = ErrorCode{partition.error_code};
        }
      }
    }
    if (error != ErrorCode::None) {
      log_warn(server_logger, "kafka_consumergroup_lag lacks partitions that broker {} leads: {}",
               leader, name(error));
    }
    if (--open == 0) {
      done(found);
    }
  }
};

}  // namespace

void ask_high_watermarks(Node& node, const std::set<TopicPartition>& partitions,
                         std::function<void(const HighWatermarks&)> done) {
  constexpr int64_t timeout_ms = 2000;
  constexpr int64_t latest = -1;
  const auto survey = std::make_shared<WatermarkSurvey>(WatermarkSurvey{.done = std::move(done)});
  std::map<int32_t, ListOffsetsRequest> requests;  // One request for each leader's broker id.
  for (const TopicPartition& wanted : partitions) {
    const Partition* here = node.replicas().find(wanted.topic, wanted.partition);
    if (here != nullptr && here->is_leader()) {
      survey->found[wanted] = here->high_watermark();
    } else if (const auto* leader = leading_broker(node.image(), wanted.topic, wanted.partition)) {
      auto& topics = requests[leader->id].topics;
      if (topics.empty() || topics.back().name != wanted.topic) {
        topics.push_back({.name = wanted.topic});
      }
      topics.back().partitions.push_back(
          {.partition_index = wanted.partition, .timestamp = latest});
    }
  }
  survey->open = requests.size();
  if (requests.empty()) {
    survey->done(survey->found);
  }
  for (auto& [leader, request] : requests) {
    request.replica_id = -1;  // Ask as a consumer, which gets the high watermark.
    ask_broker<ListOffsetsRequest, ListOffsetsResponse>(
        node, node.image().broker(leader), "metrics", request, timeout_ms,
        [survey, id = leader](const Result<ListOffsetsResponse>& got) { survey->take(id, got); });
  }
}

}  // namespace kafka
