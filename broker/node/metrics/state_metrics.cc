#include "broker/node/metrics/state_metrics.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <string>

#include "broker/base/text.h"
#include "broker/core/controller/kraft.h"
#include "broker/core/group/coordinator.h"
#include "broker/core/replica/replica_table.h"

namespace kafka {

namespace {

// The state of a partition's ISR. Only the leader knows it for certain, so a follower reports
// zeros.
struct IsrHealth {
  size_t replicas = 0;
  size_t in_sync = 0;
  bool is_under_replicated = false;
  bool is_under_min_isr = false;
  bool is_at_min_isr = false;
};

IsrHealth health_of(const Partition& partition) {
  if (!partition.is_leader()) {
    return {};
  }
  const size_t replicas = partition.replicas().size();
  const size_t in_sync = partition.isr().committed().size();
  const size_t min_isr =
      std::min(static_cast<size_t>(partition.topic().config->min_insync_replicas), replicas);
  return {.replicas = replicas,
          .in_sync = in_sync,
          .is_under_replicated = in_sync < replicas,
          .is_under_min_isr = in_sync < min_isr,
          .is_at_min_isr = in_sync == min_isr};
}

// Adds one sample to `family` for each replica on this broker.
void expose_each(ReplicaTable& replicas, MetricFamily& family, auto value_of) {
  replicas.for_each([&](const Partition& partition) {
    family.add(value_of(partition), {{"topic", partition.topic().name},
                                     {"partition", std::to_string(partition.index())}});
  });
}

void expose_logs(ReplicaTable& replicas, Exposition& page) {
  const auto each = [&](std::string_view name, auto member, std::string_view help) {
    expose_each(replicas, page.gauge(fmt::format("kafka_log_log_{}", name), help),
                [&](const Partition& partition) { return (partition.log().*member)(); });
  };
  each("size", &Log::size_bytes, "Bytes of the log's segments.");
  each("numlogsegments", &Log::segment_count, "Segments of the log.");
  each("logstartoffset", &Log::log_start_offset, "The log's first offset.");
  each("logendoffset", &Log::log_end_offset, "The offset of the log's next record.");
}

void expose_partitions(ReplicaTable& replicas, Exposition& page) {
  const auto each = [&](std::string_view name, auto IsrHealth::* member, std::string_view help) {
    expose_each(replicas, page.gauge(fmt::format("kafka_cluster_partition_{}", name), help),
                [&](const Partition& partition) { return health_of(partition).*member; });
  };
  each("replicascount", &IsrHealth::replicas, "On the leader: the replicas.");
  each("insyncreplicascount", &IsrHealth::in_sync, "On the leader: the in-sync replicas.");
  each("underreplicated", &IsrHealth::is_under_replicated, "1 if a replica is not in sync.");
  each("underminisr", &IsrHealth::is_under_min_isr, "1 if fewer than min.insync.replicas are.");
  each("atminisr", &IsrHealth::is_at_min_isr, "1 if exactly min.insync.replicas are.");
}

// A replica whose producer state cannot be read has no sample, because its lag is unknown.
void expose_last_stable_offsets(ReplicaTable& replicas, Exposition& page) {
  MetricFamily& lags =
      page.gauge("kafka_cluster_partition_laststableoffsetlag",
                 "The high watermark less the last stable offset: what transactions hold back.");
  replicas.for_each([&](Partition& partition) {
    if (const Result<int64_t> stable = partition.last_stable_offset()) {
      lags.add(
          partition.high_watermark() - *stable,
          {{"topic", partition.topic().name}, {"partition", std::to_string(partition.index())}});
    }
  });
}

size_t members_in(const AnyGroup& group) {
  size_t members = 0;
  group.if_kind([&](const auto& kind) { members = kind.members().size(); });
  return members;
}

void expose_group_counts(const ListGroupsResponse& listed, Exposition& page) {
  const auto count = [&](std::string_view type, std::string_view state = "") {
    return std::ranges::count_if(listed.groups, [&](const auto& group) {
      return group.group_type == type && (state.empty() || group.group_state == state);
    });
  };
  MetricFamily& by_protocol = page.untyped("kafka_server_group_coordinator_metrics_group_count",
                                           "Groups that this broker coordinates.");
  for (const char* protocol : {"classic", "consumer", "share", "streams"}) {
    by_protocol.add(count(protocol), {{"protocol", protocol}});
  }
  for (const char* state : {"", "PreparingRebalance", "CompletingRebalance", "Stable", "Empty"}) {
    page.gauge("kafka_coordinator_group_groupmetadatamanager_numgroups" + lower_case(state),
               "Classic groups, all or those in one state.")
        .add(count("classic", state));
  }
}

}  // namespace

void expose_replicas(ReplicaTable& replicas, Exposition& page) {
  const auto count = [&](std::string_view name, auto holds, std::string_view help) {
    size_t partitions = 0;
    replicas.for_each([&](const Partition& each) { partitions += health_of(each).*holds ? 1 : 0; });
    page.gauge(fmt::format("kafka_server_replicamanager_{}", name), help).add(partitions);
  };
  page.gauge("kafka_server_replicamanager_partitioncount", "Replicas on this broker.")
      .add(replicas.size());
  count("leadercount", &IsrHealth::replicas, "Partitions that this broker leads.");
  count("underreplicatedpartitions", &IsrHealth::is_under_replicated,
        "Of these, those with a replica that is not in sync.");
  count("underminisrpartitioncount", &IsrHealth::is_under_min_isr,
        "Of these, those with fewer in sync than min.insync.replicas.");
  count("atminisrpartitioncount", &IsrHealth::is_at_min_isr,
        "Of these, those with exactly min.insync.replicas in sync.");
  expose_partitions(replicas, page);
  expose_last_stable_offsets(replicas, page);
  expose_logs(replicas, page);
}

void expose_controller(const Kraft& kraft, Exposition& page) {
  const MetadataImage& image = kraft.image();
  size_t offline = 0;
  size_t not_preferred = 0;
  for (const auto& [topic_name, topic] : image.topics()) {
    for (const PartitionImage& partition : topic.partitions) {
      offline += partition.exists() && partition.leader == no_leader ? 1 : 0;
      not_preferred += partition.exists() && partition.leader != partition.replicas.front() ? 1 : 0;
    }
  }
  const auto fenced = static_cast<size_t>(
      std::ranges::count_if(image.brokers(), [](const auto& each) { return each.second.fenced; }));
  const auto gauge = [&](std::string_view name, auto value, std::string_view help) {
    page.gauge(fmt::format("kafka_controller_kafkacontroller_{}", name), help).add(value);
  };
  gauge("activecontrollercount", kraft.is_active_controller(), "1 on the active controller.");
  gauge("activebrokercount", image.brokers().size() - fenced, "Brokers that are not fenced.");
  gauge("fencedbrokercount", fenced, "Brokers that are fenced.");
  gauge("globaltopiccount", image.topics().size(), "Topics of the cluster.");
  gauge("globalpartitioncount", image.partition_count(), "Partitions of the cluster.");
  gauge("offlinepartitionscount", offline, "Partitions without a leader.");
  gauge("preferredreplicaimbalancecount", not_preferred,
        "Partitions that their first replica does not lead.");
  gauge("lastappliedrecordoffset", image.offset(), "The last metadata record that is applied.");
}

void expose_quorum(const Kraft& kraft, Exposition& page) {
  const Raft& raft = kraft.raft();
  const auto family = [&](std::string_view name, std::string_view help) -> MetricFamily& {
    return page.gauge(fmt::format("kafka_server_raftmetrics_{}", name), help);
  };
  const bool observes = raft.role() == QuorumRole::Follower && !raft.is_voter();
  family("current_state", "This node's role in the quorum.")
      .add(1, {{"current_state", observes ? "observer" : lower_case(name(raft.role()))}});
  family("current_leader", "The quorum's leader; -1: unknown.").add(raft.leader_id());
  family("current_epoch", "The quorum's epoch.").add(raft.epoch());
  family("high_watermark", "Of the metadata log; -1: unknown.").add(raft.high_watermark());
  family("log_end_offset", "Of this node's metadata log.").add(raft.end_offset());
}

std::set<TopicPartition> partitions_with_offsets(const GroupCoordinator& groups) {
  std::set<TopicPartition> found;
  for (const auto& group : groups.list({}).groups) {
    const auto* shard = groups.shard(partition_of_key(group.group_id, groups.partition_count()));
    if (shard == nullptr) {
      continue;
    }
    for (const auto& [topic, partitions] : shard->offsets().of(group.group_id)) {
      for (const auto& [index, committed] : partitions) {
        found.insert({std::string(topic), index});
      }
    }
  }
  return found;
}

void expose_groups(const GroupCoordinator& groups, ReplicaTable& replicas,
                   const HighWatermarks& high_watermarks, Exposition& page) {
  MetricFamily& ends = page.gauge("kafka_topic_partition_current_offset",
                                  "The high watermark of a partition that this broker leads.");
  replicas.for_each([&](const Partition& partition) {
    if (partition.is_leader()) {
      ends.add(partition.high_watermark(), {{"topic", partition.topic().name},
                                            {"partition", std::to_string(partition.index())}});
    }
  });
  const ListGroupsResponse listed = groups.list({});
  if (listed.error_code != 0) {
    return;  // The groups are still loading. No sample is better than a wrong zero.
  }
  expose_group_counts(listed, page);
  MetricFamily& members = page.gauge("kafka_consumergroup_members", "Members of a group.");
  MetricFamily& offsets = page.gauge("kafka_consumergroup_current_offset", "A committed offset.");
  MetricFamily& lags = page.gauge("kafka_consumergroup_lag",
                                  "The leader's high watermark less the committed offset.");
  for (const auto& group : listed.groups) {
    const std::string& id = group.group_id;
    const GroupShard* shard = groups.shard(partition_of_key(id, groups.partition_count()));
    const AnyGroup* found = shard != nullptr ? shard->find(id) : nullptr;
    if (found == nullptr) {
      continue;  // The group's records are not in the partition that its id hashes to.
    }
    members.add(members_in(*found), {{"consumergroup", id}});
    for (const auto& [topic, partitions] : shard->offsets().of(id)) {
      for (const auto& [index, committed] : partitions) {
        const std::string number = std::to_string(index);
        const MetricLabels labels = {
            {"consumergroup", id}, {"topic", topic}, {"partition", number}};
        offsets.add(committed.offset, labels);
        const auto end = high_watermarks.find({std::string(topic), index});
        if (end != high_watermarks.end() && committed.offset >= 0) {
          lags.add(std::max<int64_t>(end->second - committed.offset, 0), labels);
        }
      }
    }
  }
}

}  // namespace kafka
