#include "tests/sim/checker.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "broker/config/broker_config.h"
#include "broker/core/controller/image.h"
#include "broker/core/replica/replica_table.h"
#include "broker/core/share/state.h"
#include "protocol/record_batch.h"
#include "tests/sim/plan.h"

namespace kafka::sim {

namespace {

constexpr int32_t read_bytes_max = 1 << 20;

bool knows_successor(const SimMachine& replaced) {
  const BrokerImage* holder = replaced.node->image().broker(replaced.id);
  return holder != nullptr && holder->epoch > replaced.node->broker_epoch();
}

}  // namespace

void Checker::broken(std::string rule, const SimMachine& machine, const Partition& partition,
                     const std::string& what) const {
  throw Violation(std::move(rule),
                  fmt::format("node {}, {} (leader {} in epoch {}, ISR {}, high watermark {}, log "
                              "end {}): {}",
                              machine.id, to_string(partition.name()), partition.leader(),
                              partition.leader_epoch(), partition.isr().committed(),
                              partition.high_watermark(), partition.log().log_end_offset(), what));
}

Checker::BatchId Checker::id_of(const BatchView& batch) {
  return {batch.base_offset(), batch.last_offset(), batch.partition_leader_epoch(), batch.crc()};
}

void Checker::after_event(SimMachine& machine) {
  SeenNode& seen = nodes_[machine.address];
  if (seen.life != machine.life) {
    seen = {.life = machine.life};
  }
  check_node(machine, seen);
  check_raft(machine, seen);
  check_image(machine, seen);
  if (machine.is_replaced && knows_successor(machine) &&
      !std::exchange(seen.knows_successor, true)) {
    world_.reach(Situation::ReplacedBrokerSeesSuccessor);
  }
  machine.node->replicas().for_each(
      [&](Partition& partition) { check_partition(machine, partition); });
  if (machine.is_broker && machine.node->is_serving()) {
    note_refusals(*machine.node);
  }
  transactions_.settle();
}

void Checker::check_partition(SimMachine& machine, Partition& partition) {
  Seen& seen = seen_[{machine.address, partition.key()}];
  if (seen.life != machine.life) {
    seen = {};
    seen.life = machine.life;
  }
  check_epochs(machine, partition, seen);
  check_log(machine, partition, seen);
  check_copy(machine, partition, seen);
  const size_t needed = needed_in_sync(partition);
  if (needed < seen.needed_in_sync && needed == partition.isr().committed().size() &&
      partition.is_leader() && seen.high_watermark < seen.log_end) {
    world_.reach(Situation::MinIsrLoweredForWaitingRecords);
  }
  check_laggards(machine, partition, seen);
  check_commits(machine, partition, seen);
  check_group_reads(machine, partition, seen);
  check_high_watermark(machine, partition, seen);
  seen.needed_in_sync = needed;
  seen.isr = partition.isr().committed();
  if (may_be_compacted(partition)) {
    check_compacted(machine, partition, seen.compacted);
  }
}

void Checker::check_high_watermark(SimMachine& machine, Partition& partition, Seen& seen) {
  const int64_t high_watermark = partition.high_watermark();
  if (high_watermark > partition.log().log_end_offset()) {
    broken("high watermark <= log end", machine, partition, "it is above");
  }
  if (partition.last_stable_offset().value_or(0) > high_watermark) {
    broken("last stable offset <= high watermark", machine, partition, "it is above");
  }
  const bool proposes = partition.is_leader() && partition.isr().proposed().has_value();
  if (proposes && !seen.proposes) {
    check_proposal(machine, partition);
  }
  if (std::exchange(seen.proposes, proposes) && !proposes && partition.is_leader()) {
    check_counted(machine, partition);
  }
  const bool is_new_leader =
      partition.is_leader() && seen.leading_epoch != partition.leader_epoch();
  if (high_watermark == seen.high_watermark && !is_new_leader) {
    return;
  }
  Truth& truth = truths_[partition.key()];
  if (partition.is_leader()) {
    check_counted(machine, partition);
    check_leader(machine, partition, truth, seen);
  } else if (high_watermark > truth.end) {
    broken("a follower's high watermark is one that a leader had", machine, partition,
           fmt::format("committed is {}", truth.end));
  }
  // A replica whose files were deleted knows what it lacks, and fetches it from the next leader.
  if (high_watermark > seen.high_watermark && !partition.log().refetch_from()) {
    compare(machine, partition, truth, seen.high_watermark, high_watermark);
  }
  seen.high_watermark = high_watermark;
}

void Checker::check_epochs(SimMachine& machine, Partition& partition, Seen& seen) {
  const std::pair epochs(partition.leader_epoch(), partition.partition_epoch());
  if (epochs.first < seen.epochs.first || epochs.second < seen.epochs.second) {
    broken("the epochs of a partition never go back", machine, partition,
           fmt::format("they were {} and {}", seen.epochs.first, seen.epochs.second));
  }
  seen.epochs = epochs;
}

// What a replica has of the committed records it keeps: others may count on it at any time.
// One that is out of sync and has not heard of the leader who committed them may follow an
// earlier one yet.
void Checker::check_log(SimMachine& machine, Partition& partition, Seen& seen) {
  if (partition.log().refetch_from()) {  // it may not come to that before the next start
    machine.misses_records_in = machine.lives + 1;
  }
  const int64_t end = partition.log().log_end_offset();
  const int64_t seen_end = seen.batches.empty() ? 0 : seen.batches.back().last + 1;
  if (end == seen_end) {
    return;
  }
  if (end == 0) {  // deleted, and made anew
    seen.batches.clear();
    return;
  }
  if (end < seen_end) {
    world_.reach(Situation::ReplicaTruncated);
  }
  const Truth& truth = truths_[partition.key()];
  while (!seen.batches.empty() && seen.batches.back().last >= end) {
    const BatchId gone = seen.batches.back();
    seen.batches.pop_back();
    if (gone.last < truth.end && partition.leader_epoch() >= truth.epoch &&
        machine.misses_records_in < machine.lives &&
        *std::ranges::lower_bound(truth.batches, gone.last, {}, &BatchId::last) == gone) {
      broken("a replica keeps what is committed", machine, partition,
             fmt::format("it had the batch at {}, and {} is committed", gone.base, truth.end));
    }
  }
  int64_t at = std::max(partition.log().log_start_offset(),
                        seen.batches.empty() ? 0 : seen.batches.back().last + 1);
  while (at < end) {
    const auto bytes = partition.log().read_bytes(at, read_bytes_max, end);
    if (!bytes || bytes->empty()) {
      return;  // its disk fails
    }
    (void)for_each_batch(*bytes, [&](const BatchView& batch) {
      seen.batches.push_back(id_of(batch));
      at = batch.next_offset();
    });
    if (partition.is_leader() && seen.leading_epoch == partition.leader_epoch() &&
        partition.topic().name == offsets_topic) {
      check_group_records(machine, partition, *bytes);
    }
  }
}

// A copy may keep what its replica has cut until the move takes its next step, but it may not build
// on it. The cleaner changes only the replica.
void Checker::check_copy(SimMachine& machine, Partition& partition, Seen& seen) const {
  FutureReplica* future = partition.future();
  const int64_t end = future == nullptr ? no_offset : future->log().log_end_offset();
  const int64_t before = std::exchange(seen.copy_end, end);
  if (end <= before || before <= partition.log().log_start_offset() ||
      may_be_compacted(partition)) {
    return;
  }
  const auto copied = future->log().read_bytes(before - 1, 1, end);
  const auto original = partition.log().read_bytes(before - 1, 1, end);
  if (copied && original && *copied != *original) {
    broken("a moving replica's copy has the replica's batches", machine, partition,
           fmt::format("the copy has another one at offset {}, and goes on", before - 1));
  }
}

// A new leader's high watermark may be behind what is committed, but the start of its epoch is not. Whether
// a replica below it lacks something is a matter of luck: this rule needs none.
void Checker::check_proposal(SimMachine& machine, Partition& leader) {
  for (const int32_t id : *leader.isr().proposed()) {
    const FollowerState* follower = leader.follower(id);
    if (follower == nullptr || leader.isr().holds(id)) {
      continue;
    }
    if (const int64_t ago_ms = machine.node->now_ms() - follower->last_fetch_ms; ago_ms > 0) {
      broken("a follower that is proposed for the ISR has just fetched", machine, leader,
             fmt::format("node {} fetched {} ms ago", id, ago_ms));
    }
    if (follower->log_end_offset < leader.epoch_start_offset()) {
      broken("who is proposed for the ISR has reached the leader's epoch", machine, leader,
             fmt::format("node {} is at {}, and the epoch began at {}", id,
                         follower->log_end_offset, leader.epoch_start_offset()));
    }
  }
}

void Checker::check_leader(SimMachine& machine, Partition& partition, Truth& truth, Seen& seen) {
  const int32_t epoch = partition.leader_epoch();
  const auto [leader, is_new] = truth.leaders.try_emplace(epoch, machine.id);
  if (leader->second != machine.id) {
    broken("one leader per epoch", machine, partition,
           fmt::format("node {} led it too", leader->second));
  }
  if (seen.leading_epoch != epoch) {
    seen.leading_epoch = epoch;
    if (machine.is_replaced && knows_successor(machine)) {
      broken("one leader per epoch", machine, partition, "its replaced process leads it too");
    }
    // A node that hears late of its own leadership may have lost it already.
    if (epoch >= truth.epoch) {
      if (partition.log().log_end_offset() < truth.end) {
        broken("a leader has all that is committed", machine, partition,
               fmt::format("{} was committed", truth.end));
      }
      compare(machine, partition, truth, 0, truth.end);
    }
  } else if (partition.high_watermark() < seen.high_watermark) {
    broken("a high watermark never goes back", machine, partition,
           fmt::format("it was {}", seen.high_watermark));
  }
  if (partition.high_watermark() <= truth.end) {
    return;
  }
  // This event may have removed members afterwards. They count if they had the records.
  const auto had_them = [&](const FollowerState& follower) {
    return std::ranges::count(seen.isr, follower.id) > 0 && !partition.isr().holds(follower.id) &&
           follower.log_end_offset >= partition.high_watermark();
  };
  const size_t in_sync =
      partition.isr().committed().size() +
      static_cast<size_t>(std::ranges::count_if(partition.followers(), had_them));
  size_t needed = needed_in_sync(partition);
  if (seen.needed_in_sync > 0) {  // this event may have raised it afterwards
    needed = std::min(needed, seen.needed_in_sync);
  }
  if (seen.high_watermark < partition.high_watermark() && in_sync < needed) {
    broken("the high watermark waits for min.insync.replicas", machine, partition,
           fmt::format("it moved from {} with {} in sync of {} needed", seen.high_watermark,
                       in_sync, needed));
  }
  if (epoch < truth.epoch) {
    broken("only the newest leader commits", machine, partition,
           fmt::format("epoch {} has committed already", truth.epoch));
  }
  check_replicated(machine, partition);
  commit(machine, partition, truth);
}

// What the leader's high watermark has passed since is the truth from now on.
void Checker::commit(SimMachine& machine, Partition& partition, Truth& truth) {
  const int64_t to = partition.high_watermark();
  const TopicPartition name = partition.name();
  while (truth.end < to) {
    const auto bytes = partition.log().read_bytes(truth.end, read_bytes_max, to);
    if (!bytes || bytes->empty()) {
      broken("what is committed can be read", machine, partition,
             bytes ? fmt::format("nothing at {}", truth.end) : bytes.error().message);
    }
    (void)for_each_batch(*bytes, [&](const BatchView& batch) {
      truth.batches.push_back(id_of(batch));
      truth.end = batch.next_offset();
      ++committed_batches_;
      check_sequence(machine, partition, batch, truth);
      if (name.topic == share_state_topic) {
        on_share_state(batch);
      }
      if (name.topic == dead_letter_topic) {
        on_dead_letters(batch);
      }
      if (may_be_compacted(partition)) {
        truth.keyed.add(batch);
      }
      if (name.topic == "__consumer_offsets") {
        note_offsets(batch);
      }
      transactions_.on_committed(name, batch);
    });
  }
  truth.epoch = partition.leader_epoch();
}

// A producer whose batch was lost with its leader has to be told. Its first batch of an epoch may
// have any sequence: a leader cannot know what it has missed.
void Checker::check_sequence(SimMachine& machine, Partition& leader, const BatchView& batch,
                             Truth& truth) const {
  if (!batch.has_producer_id() || batch.is_control() || batch.base_sequence() < 0 ||
      may_be_compacted(leader)) {
    return;
  }
  const auto [known, is_first] =
      truth.last_sequences.try_emplace({batch.producer_id(), batch.producer_epoch()}, 0);
  const int32_t last = std::exchange(known->second, batch.last_sequence());
  if (!is_first && batch.base_sequence() > last + 1) {
    broken("a producer's sequences have no gaps", machine, leader,
           fmt::format("producer {} has sequence {} at offset {}, and had {} before",
                       batch.producer_id(), batch.base_sequence(), batch.base_offset(), last));
  }
}

void Checker::compare(SimMachine& machine, Partition& partition, const Truth& truth, int64_t from,
                      int64_t to) const {
  to = std::min(to, truth.end);
  if (may_be_compacted(partition)) {
    return compare_compacted(machine, partition, truth, from, to);
  }
  if (partition.topic().name == share_state_topic) {  // its coordinator deletes old records
    from = std::max(from, partition.log().log_start_offset());
  }
  auto known = std::ranges::lower_bound(truth.batches, from, {}, &BatchId::last);
  int64_t at = known == truth.batches.end() ? to : known->base;
  while (at < to) {
    const auto bytes = partition.log().read_bytes(at, read_bytes_max, to);
    if (!bytes || bytes->empty()) {
      broken("what is committed can be read", machine, partition,
             bytes ? fmt::format("nothing at {}", at) : bytes.error().message);
    }
    (void)for_each_batch(*bytes, [&](const BatchView& batch) {
      const BatchId found = id_of(batch);
      if (known == truth.batches.end() || found != *known) {
        broken("what is committed never changes", machine, partition,
               fmt::format("the batch at {} (to {}, epoch {}, crc {:08x}) was another one",
                           found.base, found.last, found.epoch, found.crc));
      }
      ++known;
      at = batch.next_offset();
    });
  }
}

int32_t Checker::last_leader_of(const TopicIdPartition& partition) const {
  const auto truth = truths_.find(partition);
  return truth == truths_.end() || truth->second.leaders.empty()
             ? -1
             : truth->second.leaders.rbegin()->second;
}

// --- what clients were told

void Checker::on_acknowledged(const PartitionId& partition, int64_t offset) const {
  const auto truth = truths_.find({partition.first, partition.second});
  if (truth == truths_.end() || offset >= truth->second.end) {
    throw Violation("what is acknowledged is committed",
                    fmt::format("offset {} of {}-{} was acknowledged, committed is {}", offset,
                                partition.first.to_string(), partition.second,
                                truth == truths_.end() ? 0 : truth->second.end));
  }
}

void Checker::on_read(const PartitionId& partition, int64_t offset) const {
  const auto truth = truths_.find({partition.first, partition.second});
  if (truth == truths_.end() || offset >= truth->second.end) {
    throw Violation("what is read is committed",
                    fmt::format("offset {} of {}-{} was read, committed is {}", offset,
                                partition.first.to_string(), partition.second,
                                truth == truths_.end() ? 0 : truth->second.end));
  }
}

}  // namespace kafka::sim
