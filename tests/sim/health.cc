#include "tests/sim/health.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "broker/core/controller/broker_ids.h"
#include "broker/core/controller/image.h"
#include "broker/core/replica/replica_table.h"

namespace kafka::sim {

bool topics_have_healed(Cluster& cluster, std::string& why) {
  Node* node = cluster.active_controller();
  if (node == nullptr) {
    why = "no controller is active";
    return false;
  }
  const MetadataImage& image = node->image();
  const auto is_lost = [&](int32_t id) { return cluster.is_lost(id); };
  for (const int32_t id : cluster.brokers()) {
    if (is_lost(id)) {
      continue;
    }
    const BrokerImage* broker = image.broker(id);
    if (broker == nullptr || !broker->usable()) {
      why = fmt::format("broker {} is fenced", id);
      return false;
    }
    // The registration may still be that of an earlier process.
    const Node* process = cluster.machine(id).node.get();
    if (process == nullptr || process->broker_epoch() != broker->epoch) {
      why = fmt::format("broker {} has not registered again", id);
      return false;
    }
    if (image.metadata_version() >= metadata_version::directories && broker->log_dirs.empty()) {
      why = fmt::format("broker {} has not registered its log directories", id);
      return false;
    }
  }
  for (const auto& [name, topic] : image.topics()) {
    for (size_t i = 0; i < topic.partitions.size(); ++i) {
      const PartitionImage& partition = topic.partitions[i];
      const bool has_whole_isr = std::ranges::all_of(partition.replicas, [&](int32_t id) {
        return contains(partition.isr, id) != is_lost(id);
      });
      const bool is_reassigned =
          !(partition.adding_replicas.empty() && partition.removing_replicas.empty()) &&
          std::ranges::none_of(partition.replicas, is_lost);
      if (partition.leader < 0 || !has_whole_isr || is_reassigned) {
        why = fmt::format("{}-{}: leader {}, replicas {}, ISR {}, adding {}, removing {}", name, i,
                          partition.leader, partition.replicas, partition.isr,
                          partition.adding_replicas, partition.removing_replicas);
        return false;
      }
    }
  }
  return true;
}

bool nodes_have_caught_up(Cluster& cluster, int64_t offset, std::string& why) {
  for (const auto& [id, machine] : cluster.machines()) {
    if (cluster.is_lost(id)) {
      continue;
    }
    if (!machine.node) {
      why = fmt::format("node {} is down", id);
      return false;
    }
    if (machine.node->image().offset() + 1 < offset) {
      why = fmt::format("the metadata of node {} is at offset {}, not at {}", id,
                        machine.node->image().offset(), offset - 1);
      return false;
    }
  }
  return true;
}

void show_nodes(Cluster& cluster, std::vector<std::string>& story) {
  for (auto& [id, machine] : cluster.machines()) {
    if (!machine.node) {
      story.push_back(fmt::format("node {} is down", id));
      continue;
    }
    machine.node->replicas().for_each([&](Partition& partition) {
      std::string line = fmt::format(
          "node {} {:<22} leader {} epoch {:<3} ISR {} high watermark {:<5} log end {:<5}", id,
          to_string(partition.name()), partition.leader(), partition.leader_epoch(),
          partition.isr().committed(), partition.high_watermark(),
          partition.log().log_end_offset());
      const auto producers = partition.log().producers().value_or(std::vector<ProducerInfo>{});
      for (const ProducerInfo& producer : producers) {
        line += fmt::format(" [producer {}: to {} ]", producer.producer_id, producer.last_sequence);
      }
      story.push_back(std::move(line));
    });
  }
}

}  // namespace kafka::sim
