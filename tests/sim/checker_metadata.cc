// The Checker's rules about the metadata log and the images that are made of it.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>

#include "broker/core/controller/broker_ids.h"
#include "broker/core/controller/image.h"
#include "broker/core/controller/kraft.h"
#include "broker/core/replica/replica_table.h"
#include "tests/sim/checker.h"

namespace kafka::sim {

namespace {

constexpr size_t images_kept = 5'000;

class Digest {
 public:
  Digest& add(uint64_t value) {
    hash_ = (hash_ ^ value) * 0x9e3779b97f4a7c15ULL;
    hash_ ^= hash_ >> 31;
    return *this;
  }
  Digest& add(std::string_view text) {
    add(text.size());
    for (const char c : text) {
      add(static_cast<uint8_t>(c));
    }
    return *this;
  }
  Digest& add(const Uuid& id) { return add(id.high).add(id.low); }
  Digest& add(const std::vector<int32_t>& list) {
    add(list.size());
    for (const int32_t value : list) {
      add(static_cast<uint64_t>(value));
    }
    return *this;
  }
  uint64_t value() const { return hash_; }

 private:
  uint64_t hash_ = 1469598103934665603ULL;
};

uint64_t digest_of(const MetadataImage& image) {
  Digest digest;
  for (const auto& [name, topic] : image.topics()) {
    digest.add(name).add(topic.id);
    for (const PartitionImage& partition : topic.partitions) {
      digest.add(partition.replicas).add(partition.isr).add(partition.eligible_leader_replicas);
      digest.add(partition.adding_replicas).add(partition.removing_replicas);
      digest.add(static_cast<uint64_t>(partition.leader));
      digest.add(static_cast<uint64_t>(partition.leader_epoch));
      digest.add(static_cast<uint64_t>(partition.partition_epoch));
    }
  }
  for (const auto& [id, broker] : image.brokers()) {
    digest.add(static_cast<uint64_t>(id)).add(static_cast<uint64_t>(broker.epoch));
    digest.add(broker.incarnation_id).add(broker.fenced).add(broker.in_controlled_shutdown);
  }
  for (const auto& [feature, level] : image.features()) {
    digest.add(feature).add(static_cast<uint64_t>(level));
  }
  for (const auto& [resource, configs] : image.all_configs()) {
    digest.add(resource.name);
    for (const auto& [key, value] : configs) {
      digest.add(key).add(value);
    }
  }
  return digest.add(static_cast<uint64_t>(image.next_producer_id())).value();
}

// The topic's own, or else the cluster's; never more than there are replicas.
size_t min_insync_replicas(const MetadataImage& image, const TopicImage& topic,
                           const PartitionImage& partition) {
  const std::string name = "min.insync.replicas";
  const ConfigMap& own = image.topic_configs(topic.name);
  const ConfigMap& configs =
      own.contains(name) ? own : image.configs({ConfigResourceType::Broker, ""});
  return std::min<size_t>(std::stoul(configs.at(name)), partition.replicas.size());
}

}  // namespace

void Checker::check_raft(SimMachine& machine, SeenNode& seen) {
  const Raft& raft = machine.node->kraft().raft();
  const auto fail_with = [&](std::string rule, const std::string& what) {
    throw Violation(
        std::move(rule),
        fmt::format("node {}, metadata log (epoch {}, high watermark {}, end {}): {}", machine.id,
                    raft.epoch(), raft.high_watermark(), raft.end_offset(), what));
  };
  if (raft.is_leader()) {
    const auto [leader, is_new] = metadata_leaders_.try_emplace(raft.epoch(), machine.id);
    if (leader->second != machine.id) {
      fail_with("one metadata leader per epoch", fmt::format("node {} led it too", leader->second));
    }
    const bool is_latest = std::next(leader) == metadata_leaders_.end();
    if (is_new && is_latest && raft.end_offset() < metadata_committed_) {
      fail_with("a metadata leader has all that is committed",
                fmt::format("{} was committed", metadata_committed_));
    }
    check_voters(machine);
  }
  if (raft.high_watermark() > raft.end_offset()) {
    fail_with("high watermark <= log end", "it is above");
  }
  if (raft.high_watermark() < seen.raft_high_watermark) {
    fail_with("a high watermark never goes back", fmt::format("was {}", seen.raft_high_watermark));
  }
  seen.raft_high_watermark = raft.high_watermark();
  seen.synced = raft.durable_end();
  if (raft.high_watermark() > metadata_committed_ &&
      !is_synced_on_a_majority(raft.voters(), raft.high_watermark()) &&
      !is_synced_on_a_majority(seen.voters, raft.high_watermark())) {
    fail_with("committed metadata is on the disks of a majority", "it is not");
  }
  if (seen.voters != raft.voters()) {
    seen.voters = raft.voters();
  }
  metadata_committed_ = std::max(metadata_committed_, raft.high_watermark());
}

// A voter that is still in the leader's epoch has cut nothing since the leader counted it.
void Checker::check_voters(const SimMachine& leader) const {
  const Raft& raft = leader.node->kraft().raft();
  for (const ReplicaProgress& counted : raft.replicas(0)) {
    const int64_t end = counted.log_end_offset;
    if (!counted.is_voter || !cluster_->machine(counted.key.id).node) {
      continue;
    }
    const Raft& voter = cluster_->machine(counted.key.id).node->kraft().raft();
    if (voter.epoch() != raft.epoch() || end > voter.end_offset() ||
        end <= std::max(raft.start_offset(), voter.start_offset())) {
      continue;
    }
    if (end > raft.end_offset() ||
        raft.history().epoch_of(end - 1) != voter.history().epoch_of(end - 1)) {
      throw Violation("a metadata leader counts only its own records",
                      fmt::format("node {} (epoch {}) counts node {} up to offset {}, and that "
                                  "node has other records there",
                                  leader.id, raft.epoch(), counted.key.id, end));
    }
  }
}

// A process that has ended may have synced in its last event: it has the benefit of the doubt.
bool Checker::is_synced_on_a_majority(const VoterSet& voters, int64_t offset) const {
  size_t synced = 0;
  for (const auto& [id, voter] : voters) {
    const auto seen = nodes_.find(id);
    synced += !cluster_->machine(id).node || seen == nodes_.end() || seen->second.synced >= offset;
  }
  return 2 * synced > voters.size();
}

void Checker::check_image(SimMachine& machine, SeenNode& seen) {
  const MetadataImage& image = machine.node->image();
  if (image.offset() == seen.image_offset) {
    return;
  }
  seen.image_offset = image.offset();
  const uint64_t digest = digest_of(image);
  const auto [known, is_new] = images_.try_emplace(image.offset(), digest);
  if (known->second != digest) {
    throw Violation("metadata logs agree",
                    fmt::format("node {} has another image at offset {} than others had",
                                machine.id, image.offset()));
  }
  if (!is_new) {
    return;
  }
  if (image.offset() > newest_image_) {
    note_versions(image);
  }
  check_brokers(image);
  for (const auto& [name, topic] : image.topics()) {
    for (size_t i = 0; i < topic.partitions.size(); ++i) {
      check_partition_image(image, name, static_cast<int32_t>(i));
      if (image.offset() > newest_image_) {
        check_joined(image, {topic.id, static_cast<int32_t>(i)}, topic.partitions[i]);
      }
    }
  }
  newest_image_ = std::max(newest_image_, image.offset());
  if (images_.size() > images_kept) {
    images_.erase(images_.begin());
  }
}

// While a replica is taken in, the high watermark waits for it. So from the moment at which the
// controller has it in the ISR, and in the life that the controller knows, it has everything.
void Checker::check_joined(const MetadataImage& image, const TopicIdPartition& key,
                           const PartitionImage& partition) {
  InSync& before = in_sync_[key];
  if (world_.keeps_whole_trace() && before.partition_epoch != partition.partition_epoch) {
    world_.trace(fmt::format("{}-{}: leader {} in epoch {}, ISR {}, ELR {}, last known {}",
                             image.topic(key.topic_id)->name, key.partition, partition.leader,
                             partition.leader_epoch, partition.isr,
                             partition.eligible_leader_replicas, partition.last_known_elr));
  }
  const Truth& truth = truths_[key];
  for (const int32_t id : partition.isr) {
    SimMachine* machine = process_of(image, id);
    if (contains(before.isr, id) || machine == nullptr) {
      continue;
    }
    Partition* replica = machine->node->replicas().find(key.topic_id, key.partition);
    if (replica != nullptr && replica->log().log_end_offset() < truth.end) {
      broken("who joins the ISR has all that is committed", *machine, *replica,
             fmt::format("{} is committed, and the ISR is {} now, it was {}", truth.end,
                         partition.isr, before.isr));
    }
  }
  check_eligible(image, key, partition, before);
  if (contains(before.eligible, partition.leader) && before.isr.empty()) {
    world_.reach(Situation::EligibleReplicaElected);
  }
  before = {.isr = partition.isr,
            .leader_epoch = partition.leader_epoch,
            .partition_epoch = partition.partition_epoch,
            .broker_epochs = {},
            .eligible = partition.eligible_leader_replicas,
            .has_elr = image.feature_level(elr_feature) > 0};
  for (const int32_t id : partition.isr) {
    if (const BrokerImage* broker = image.broker(id)) {
      before.broker_epochs[id] = broker->epoch;
    }
  }
  SimMachine* machine = partition.leader < 0 ? nullptr : process_of(image, partition.leader);
  Partition* leader =
      machine == nullptr ? nullptr : machine->node->replicas().find(key.topic_id, key.partition);
  if (leader != nullptr && leader->is_leader()) {
    check_counted(*machine, *leader);
  }
}

// KIP-966: below min.insync.replicas nothing is committed, so who leaves such an ISR keeps
// everything. Judged only after a single change, and only for a broker that did not start again.
void Checker::check_eligible(const MetadataImage& image, const TopicIdPartition& key,
                             const PartitionImage& partition, const InSync& before) {
  if (!before.has_elr || partition.partition_epoch != before.partition_epoch + 1 ||
      partition.leader_recovery_state == leader_recovering ||
      partition.isr.size() >= min_insync_replicas(image, *image.topic(key.topic_id), partition)) {
    return;
  }
  for (const auto& [id, epoch] : before.broker_epochs) {
    const BrokerImage* broker = image.broker(id);
    if (broker == nullptr) {  // it leaves the ELR, too
      world_.reach(Situation::SmallIsrMemberUnregistered);
    } else if (contains(partition.replicas, id) && broker->epoch == epoch &&
        !contains(partition.isr, id) && !contains(partition.eligible_leader_replicas, id)) {
      throw Violation("who leaves a small ISR stays eligible",
                      fmt::format("{}-{}: ISR {}, it was {}, and the ELR is {}",
                                  image.topic(key.topic_id)->name, key.partition, partition.isr,
                                  before.isr, partition.eligible_leader_replicas));
    }
  }
}

// The process that holds the registration, if it runs; it may not know of it yet.
SimMachine* Checker::process_of(const MetadataImage& image, int32_t id) {
  SimMachine& machine = cluster_->machine(id);
  const BrokerImage* broker = image.broker(id);
  const bool is_it =
      machine.node && broker != nullptr && machine.node->broker_epoch() == broker->epoch;
  return is_it ? &machine : nullptr;
}

void Checker::check_brokers(const MetadataImage& image) {
  for (const auto& [id, broker] : image.brokers()) {
    const SimMachine* process = process_of(image, id);
    if (broker.in_controlled_shutdown && process != nullptr && !process->is_stopping) {
      throw Violation("who leaves has asked for it",
                      fmt::format("broker {} (epoch {}) is shutting down, and was not stopped", id,
                                  broker.epoch));
    }
  }
}

// KIP-497: the controller has nobody in the ISR for whom the leader's high watermark does not wait.
// It removes by itself, and adds what the leader has proposed and counts since.
void Checker::check_counted(const SimMachine& machine, const Partition& leader) {
  const auto found = in_sync_.find(leader.key());
  if (found == in_sync_.end() || found->second.leader_epoch != leader.leader_epoch() ||
      found->second.partition_epoch < leader.partition_epoch()) {
    return;
  }
  for (const int32_t id : found->second.isr) {
    if (!leader.isr().may_hold(id)) {
      broken("a leader counts with the whole ISR", machine, leader,
             fmt::format("the controller's is {}", found->second.isr));
    }
  }
}

// Of each member of the controller's ISR, the process that holds the registration counts.
void Checker::check_replicated(const SimMachine& machine, const Partition& leader) const {
  const auto found = in_sync_.find(leader.key());
  if (found == in_sync_.end()) {
    return;
  }
  for (const auto& [id, epoch] : found->second.broker_epochs) {
    const auto& node = cluster_->machine(id).node;
    const Partition* replica = node && node->broker_epoch() == epoch
                                   ? node->replicas().find(leader.key().topic_id, leader.index())
                                   : nullptr;
    if (replica != nullptr && replica->log().log_end_offset() < leader.high_watermark()) {
      broken("what is committed is on the whole ISR", machine, leader,
             fmt::format("the log of node {} ends at {}", id, replica->log().log_end_offset()));
    }
  }
}

void Checker::check_partition_image(const MetadataImage& of, const std::string& topic,
                                    int32_t index) {
  const PartitionImage& image = *of.partition(topic, index);
  for (const int32_t id : image.isr) {
    if (!contains(image.replicas, id)) {
      throw Violation("the ISR is of the replicas", fmt::format("{}-{}: ISR {}, replicas {}", topic,
                                                                index, image.isr, image.replicas));
    }
    if (contains(image.eligible_leader_replicas, id)) {
      throw Violation("ISR or ELR, not both",
                      fmt::format("{}-{}: ISR {}, ELR {}", topic, index, image.isr,
                                  image.eligible_leader_replicas));
    }
    // Without ELR, the last member stays in the ISR, and the partition has no leader.
    const bool is_last = ran_without_elr_ && image.isr.size() == 1 && image.leader < 0;
    const BrokerImage* broker = of.broker(id);
    if (!is_last && (broker == nullptr || !broker->usable())) {
      throw Violation("who is in the ISR may lead",
                      fmt::format("{}-{}: ISR {}, and broker {} is fenced or shutting down", topic,
                                  index, image.isr, id));
    }
  }
  if (image.leader >= 0 && !contains(image.isr, image.leader)) {
    throw Violation("a leader is in the ISR",
                    fmt::format("{}-{}: leader {}, ISR {}", topic, index, image.leader, image.isr));
  }
}

}  // namespace kafka::sim
