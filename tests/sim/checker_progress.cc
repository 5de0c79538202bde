// The Checker's rules about what a leader must get done by itself, also while faults go on.
#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "broker/core/coordinator/partition_of_key.h"
#include "broker/core/group/coordinator.h"
#include "broker/core/replica/replica_table.h"
#include "tests/sim/checker.h"

namespace kafka::sim {

namespace {

constexpr int64_t commit_us_max = 500'000;
constexpr int64_t loading_us_max = 2'000'000;

// The error of an OffsetFetch for some group of this partition of __consumer_offsets.
ErrorCode read_a_group(const GroupCoordinator& groups, const Partition& leader, int32_t count) {
  OffsetFetchRequest::OffsetFetchRequestGroup request{.group_id = "0", .topics = std::nullopt};
  for (int number = 1; partition_of_key(request.group_id, count) != leader.index(); ++number) {
    request.group_id = std::to_string(number);
  }
  return static_cast<ErrorCode>(groups.fetch_offsets(request, false).error_code);
}

}  // namespace

size_t Checker::needed_in_sync(const Partition& partition) {
  return std::min(static_cast<size_t>(partition.topic().config->min_insync_replicas),
                  partition.replicas().size());
}

bool Checker::Condition::lasts(bool holds, int64_t now_us, int64_t for_us) {
  const bool was_paused = now_us - std::exchange(looked_us_, now_us) > 500'000;
  if (!holds || was_paused) {
    since_us_ = -1;
  } else if (since_us_ < 0) {
    since_us_ = now_us;
  }
  return since_us_ >= 0 && now_us - since_us_ > for_us;
}

// Looked for every half of replica.lag.time.max.ms; while a proposal is under way it has done its
// part.
void Checker::check_laggards(SimMachine& machine, Partition& partition, Seen& seen) {
  const ReplicaContext& context = machine.node->replicas().context();
  const int64_t patience_ms = context.lag_time_max_ms * 16 / 10;
  const auto lags = [&](int32_t id) {
    const FollowerState* follower = partition.follower(id);
    return id != machine.id && follower != nullptr &&
           !follower->is_caught_up(partition.log().log_end_offset(), machine.node->now_ms(),
                                   patience_ms);
  };
  const bool keeps_a_laggard = !machine.is_stopping && partition.is_leader() &&
                               !partition.isr().proposed() &&
                               std::ranges::any_of(partition.isr().committed(), lags);
  const int64_t for_ms = context.lag_time_max_ms / 2 + 500;
  if (seen.keeps_a_laggard.lasts(keeps_a_laggard, world_.now_us(), for_ms * 1000)) {
    broken("a leader lets go of who lags", machine, partition,
           fmt::format("for over {} ms", for_ms));
  }
}

// The high watermark also waits for a follower that is about to join the ISR. If that follower goes
// away, the high watermark may stand still until the next append, as in Apache Kafka.
void Checker::check_commits(SimMachine& machine, Partition& partition, Seen& seen) {
  const int64_t end = partition.log().log_end_offset();
  const bool is_waiting = partition.is_leader() && partition.high_watermark() < end;
  const ReplicaContext& context = machine.node->replicas().context();
  if (std::exchange(seen.log_end, end) != end || !is_waiting) {
    seen.waited_for_a_candidate = false;
  }
  int64_t smallest = is_waiting ? end : 0;
  for (const FollowerState& follower : partition.followers()) {
    if (partition.isr().holds(follower.id)) {
      smallest = std::min(smallest, follower.log_end_offset);
    } else if (is_waiting && follower.log_end_offset <= partition.high_watermark() &&
               (partition.isr().may_hold(follower.id) ||
                (context.live.contains(follower.id) &&
                 follower.is_caught_up(end, machine.node->now_ms(), context.lag_time_max_ms)))) {
      seen.waited_for_a_candidate = true;
    }
  }
  const bool could_commit = smallest > partition.high_watermark() && !seen.waited_for_a_candidate &&
                            partition.isr().committed().size() >= needed_in_sync(partition);
  if (seen.could_commit.lasts(could_commit, world_.now_us(), commit_us_max)) {
    broken("the high watermark reaches the smallest log end of the ISR", machine, partition,
           fmt::format("that is {}, and {} must be in sync", smallest, needed_in_sync(partition)));
  }
}

// While enough replicas are in sync, a new coordinator waits for them to fetch its last records: its
// high watermark may still be below an acknowledged commit.
void Checker::check_group_reads(SimMachine& machine, Partition& partition, Seen& seen) {
  if (!partition.is_leader() || seen.answering_epoch == partition.leader_epoch() ||
      partition.topic().name != offsets_topic) {
    seen.refuses_reads = {};
    return;
  }
  const bool is_committed = partition.high_watermark() == partition.log().log_end_offset();
  const bool is_below_min_isr = partition.isr().committed().size() < needed_in_sync(partition);
  if (!is_committed && is_below_min_isr) {
    world_.reach(Situation::GroupsLoadBelowMinIsr);
  }
  const GroupCoordinator& groups = machine.node->groups();
  const ErrorCode error = read_a_group(groups, partition, groups.partition_count());
  if (error == ErrorCode::None) {
    seen.answering_epoch = partition.leader_epoch();
    note_loaded_groups(machine, partition);
  }
  const bool refuses =
      error != ErrorCode::None && !machine.had_disk_fault && (is_committed || is_below_min_isr);
  if (seen.refuses_reads.lasts(refuses, world_.now_us(), loading_us_max)) {
    broken("a leader with a readable log answers reads of its groups", machine, partition,
           fmt::format("OffsetFetch still returns {}", name(error)));
  }
}

}  // namespace kafka::sim
