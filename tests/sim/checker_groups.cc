// The Checker's rules about group coordinators.
#include <fmt/format.h>

#include <utility>

#include "broker/core/coordinator/loader.h"
#include "broker/core/group/coordinator.h"
#include "broker/core/replica/replica_table.h"
#include "broker/core/share/state_shard.h"
#include "broker/core/txn/coordinator.h"
#include "protocol/record_batch.h"
#include "tests/sim/checker.h"
#include "tests/sim/group_admin.h"

namespace kafka::sim {

namespace {

constexpr int32_t offsets_read_bytes_max = 1 << 20;

// The first committed offset that the two do not agree on; empty when there is none.
std::string difference(const OffsetStore& log, const OffsetStore& memory) {
  for (const auto& [group, topics] : log.all()) {
    for (const auto& [topic, partitions] : topics) {
      for (const auto& [partition, value] : partitions) {
        const CommittedOffset* other = memory.find(group, topic, partition);
        if (other == nullptr || other->offset != value.offset) {
          return fmt::format("{} of {}-{} is {} in the log and {} in memory", group, topic,
                             partition, value.offset, other == nullptr ? -1 : other->offset);
        }
      }
    }
  }
  return log.size() == memory.size() ? ""
                                     : "there are offsets in memory that the log does not have";
}

// The same for consumer groups (KIP-848): epochs, members, and what each of them owns.
std::string difference_of_groups(const GroupShard& log, const GroupShard& memory) {
  std::vector<ListGroupsResponse::ListedGroup> listed;
  memory.list({}, {"consumer"}, listed);
  for (const auto& group : listed) {
    const ConsumerGroup& mine = *memory.find(group.group_id)->consumer();
    const AnyGroup* other = log.find(group.group_id);
    const ConsumerGroup* theirs = other == nullptr ? nullptr : other->consumer();
    if (theirs == nullptr || theirs->epoch() != mine.epoch() ||
        theirs->assignment_epoch() != mine.assignment_epoch() ||
        theirs->members() != mine.members()) {
      return fmt::format("{} is in epoch {} in the log and in {} in memory, or has other members",
                         group.group_id, theirs == nullptr ? -1 : theirs->epoch(), mine.epoch());
    }
  }
  return "";
}

// The first offset whose topic was deleted; empty when there is none.
std::string find_orphan(const OffsetStore& offsets, const MetadataImage& image) {
  for (const auto& [group, topics] : offsets.all()) {
    for (const auto& [name, partitions] : topics) {
      const TopicImage* topic = image.topic(name);
      for (const auto& [partition, value] : partitions) {
        if (topic == nullptr || (!value.topic_id.is_zero() && value.topic_id != topic->id)) {
          return fmt::format("{:.40} has an offset of {}-{}", group, name, partition);
        }
      }
    }
  }
  return "";
}

std::vector<GroupRecord> group_records_of(const BatchView& batch) {
  std::vector<GroupRecord> records;
  if (!batch.is_control()) {
    (void)for_each_record(batch.bytes(), [&](const RecordView& record) {
      records.push_back(decode_group_record(record.key.value(), record.value).value().value());
    });
  }
  return records;
}

// What one batch does to the members of groups.
struct MemberChanges {
  std::set<std::string> removed;
  std::set<std::string> ended_classic_groups;
  bool upgrades = false;
  bool downgrades = false;

  void add(const auto& /*record*/) {}
  void add(const ShareMemberRecord& record) {
    if (!record.value) {
      removed.insert(record.key.member_id);
    }
  }
  void add(const MemberRecord& record) {
    if (!record.value) {
      removed.insert(record.key.member_id);
    } else if (record.value->classic_member_metadata) {
      upgrades = upgrades || ended_classic_groups.contains(record.key.group_id);
    }
  }
  // A downgrade removes all members, and the classic group's record has those that stay.
  void add(const MetadataOfGroup& record) {
    if (!record.value) {
      ended_classic_groups.insert(record.key.group);
      return;
    }
    for (const auto& member : record.value->members) {
      downgrades = removed.erase(member.member_id) > 0 || downgrades;
    }
  }
};

}  // namespace

// The leader has appended these batches in its last event. They may never be committed.
void Checker::check_group_records(SimMachine& machine, Partition& leader, const Bytes& appended) {
  size_t tombstone_bytes = 0;
  (void)for_each_batch(appended, [&](const BatchView& batch) {
    MemberChanges changes;
    for (const GroupRecord& record : group_records_of(batch)) {
      std::visit([&](const auto& keyed) { changes.add(keyed); }, record);
      if (const auto* offset = std::get_if<OffsetRecord>(&record)) {
        check_offset_record(machine, leader, batch, *offset);
        tombstone_bytes += offset->value ? 0 : offset->key.group.size();
      }
    }
    if (changes.upgrades || changes.downgrades) {
      world_.reach(changes.upgrades ? Situation::GroupUpgraded : Situation::GroupDowngraded);
    }
    for (const std::string& member : changes.removed) {
      if (!machine.is_replaced) {  // the heartbeats go to its successor
        sessions_.removed(member, machine.id);
      }
    }
  });
  if (std::cmp_greater(tombstone_bytes, leader.topic().config->max_message_bytes)) {
    world_.reach(Situation::TombstonesExceedOneBatch);
  }
}

// Apache Kafka stores no topic id for the offsets of a transaction.
void Checker::check_offset_record(SimMachine& machine, Partition& leader, const BatchView& batch,
                                  const OffsetRecord& record) const {
  const OffsetCommitKey& key = record.key;
  if (record.value && record.value->topic_id.is_zero() && !batch.is_transactional()) {
    broken("an offset names its topic's id", machine, leader,
           fmt::format("that of {:.40} for {}-{} does not", key.group, key.topic, key.partition));
  }
  if (!record.value && key.topic != temporary_topic && !deleted_groups_.contains(key.group)) {
    broken("committed offsets stay", machine, leader,
           fmt::format("it deletes that of {:.40} for {}-{}", key.group, key.topic, key.partition));
  }
}

void Checker::note_refusals(Node& broker) {
  const auto note = [this](const StateLimit& limit, Situation situation) {
    if (limit.refusals() > 0) {
      world_.reach(situation);
    }
  };
  note(broker.groups().limit(), Situation::GroupLimitRefuses);
  note(broker.transactions().limit(), Situation::TransactionLimitRefuses);
  note(broker.share_coordinator().limit(), Situation::ShareLimitRefuses);
}

void Checker::note_loaded_groups(SimMachine& machine, const Partition& leader) {
  GroupCoordinator& groups = machine.node->groups();
  if (groups.limit().is_exceeded_by(0) && groups.shard(1 - leader.index()) != nullptr) {
    world_.reach(Situation::GroupsLoadAboveLimit);
  }
  if (!find_orphan(groups.shard(leader.index())->offsets(), machine.node->image()).empty()) {
    world_.reach(Situation::CoordinatorLoadsOffsetsOfDeletedTopic);
  }
}

bool Checker::do_offsets_have_topics(std::string& why) const {
  for (auto& [id, machine] : cluster_->machines()) {
    if (!machine.node || !machine.is_broker || !machine.node->is_serving()) {
      continue;
    }
    const GroupCoordinator& groups = machine.node->groups();
    for (int32_t index = 0; index < groups.partition_count() && why.empty(); ++index) {
      if (const GroupShard* shard = groups.shard(index)) {
        why = find_orphan(shard->offsets(), machine.node->image());
      }
    }
  }
  return why.empty();
}

// What a coordinator has acknowledged is in its log, whoever leads that afterwards.
void Checker::note_offsets(const BatchView& batch) {
  (void)for_each_record(batch.bytes(), [&](const RecordView& record) {
    const auto decoded = record.key ? decode_group_record(*record.key, record.value)
                                    : Result<std::optional<GroupRecord>>();
    const auto* offset = decoded && *decoded ? std::get_if<OffsetRecord>(&**decoded) : nullptr;
    if (offset != nullptr && offset->value) {
      const OffsetCommitKey& key = offset->key;
      offsets_[{key.group, key.topic, key.partition}].insert(offset->value->offset);
    }
  });
}

void Checker::on_offset_committed(const std::string& group, const std::string& topic,
                                  int32_t partition, int64_t offset) const {
  const auto committed = offsets_.find({group, topic, partition});
  if (committed == offsets_.end() || !committed->second.contains(offset)) {
    throw Violation("an acknowledged offset is committed",
                    fmt::format("{} of {}-{} for {}, and the log of the offsets never had it",
                                offset, topic, partition, group));
  }
}

void Checker::check_coordinators(Cluster& cluster) const {
  for (auto& [id, machine] : cluster.machines()) {
    if (!machine.node || !machine.is_broker) {
      continue;
    }
    machine.node->replicas().for_each([&, &owner = machine](Partition& partition) {
      if (partition.topic().name != "__consumer_offsets" || !partition.is_leader()) {
        return;
      }
      GroupCoordinator& live = owner.node->groups();
      const GroupShard* shard = live.shard(partition.index());
      if (shard == nullptr || live.leader_epoch(partition.index()) != partition.leader_epoch()) {
        return;
      }
      SeededRandom random(1);
      GroupCoordinator fresh(GroupSettings{}, random);
      fresh.set_partition_count(live.partition_count());
      GroupOutput out;
      GroupShard& replayed = fresh.begin_loading(partition.index(), 0, out);
      CoordinatorLoader loader(replayed, owner.node->now_ms());
      const int64_t end = partition.high_watermark();
      for (int64_t at = 0; at < end;) {
        const auto bytes = partition.log().read_bytes(at, offsets_read_bytes_max, end);
        if (!bytes || bytes->empty() || !loader.load(*bytes)) {
          broken("a coordinator's log can be read", owner, partition, fmt::format("at {}", at));
        }
        (void)for_each_batch(*bytes, [&](const BatchView& batch) { at = batch.next_offset(); });
      }
      const std::string offsets = difference(replayed.offsets(), shard->offsets());
      const std::string groups = difference_of_groups(replayed, *shard);
      if (!offsets.empty() || !groups.empty()) {
        broken("a coordinator is the replay of its log", owner, partition, offsets + groups);
      }
    });
  }
}

}  // namespace kafka::sim
