// Follower: learns the leader epochs that a compacted log's batches do not tell (epoch_search.h).
#include <utility>

#include "broker/core/replica/follower.h"
#include "protocol/record_batch.h"

namespace kafka {

// Whether a fetched batch has a higher epoch and follows a gap in the offsets. The gap may hide
// that epoch's start, and other epochs. Errors in the batches or the log are left to the append.
bool Follower::hides_epochs(Log& log, std::span<const uint8_t> records) {
  int64_t end = log.log_end_offset();
  int32_t epoch = log.last_epoch().value_or(no_epoch);
  bool hides = false;
  const auto walked = for_each_batch(records, [&](const BatchView& batch) {
    hides = batch.base_offset() > end && batch.partition_leader_epoch() > epoch;
    end = batch.next_offset();
    epoch = batch.partition_leader_epoch();
    return !hides;
  });
  return walked && hides;
}

std::optional<OffsetForLeaderEpochRequest> Follower::build_epoch_lookup() {
  OffsetForLeaderEpochRequest request;
  request.replica_id = replicas_.context().local_id;
  for (auto& [key, state] : partitions_) {
    const Partition* partition = state.phase == Phase::FindingEpochs ? partition_of(key) : nullptr;
    if (partition == nullptr) {
      continue;
    }
    if (request.topics.empty() || request.topics.back().topic != partition->topic().name) {
      request.topics.emplace_back().topic = partition->topic().name;
    }
    request.topics.back().partitions.push_back({.partition = key.partition,
                                                .current_leader_epoch = state.leader_epoch,
                                                .leader_epoch = state.epochs->epoch_to_ask()});
    state.asked = true;
  }
  return request.topics.empty() ? std::nullopt : std::optional(std::move(request));
}

void Follower::on_response(const OffsetForLeaderEpochResponse& response, int64_t now_ms) {
  under_way_ = false;
  failed_until_ms_ = 0;
  for (const auto& topic : response.topics) {
    for (const auto& found : topic.partitions) {
      Partition* partition = replicas_.find(topic.topic, found.partition);
      State* state = state_if_asked(partition);
      if (state == nullptr) {
        continue;
      }
      if (found.error_code != 0) {
        on_error(*partition, *state, static_cast<ErrorCode>(found.error_code), now_ms);
        continue;
      }
      state->epochs->take({found.end_offset, found.leader_epoch});
      if (state->epochs->reaches(partition->log().log_end_offset())) {
        state->phase = Phase::Fetching;
      }
    }
  }
}

}  // namespace kafka
