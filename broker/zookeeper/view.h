// View: shows the committed metadata in a Tree, where Kafka 2.8 kept the same facts. Pure.
//
//   metadata log                       znodes, below the chroot
//   an unfenced broker                 /brokers/ids/N, ephemeral
//   the lowest of them                 /controller, ephemeral; Metadata names the same broker
//   a topic and its partitions         /brokers/topics/T, and .../partitions/P/state
//   configurations and quotas          /config/{topics,brokers,users,clients,ips}/NAME
//   the quorum's epoch                 /controller_epoch
//   the log's offset                   the zxid
//
// Passwords and SCRAM credentials are not shown: anybody can read this tree.
//
// Note: notes/kraft_and_zookeeper.md
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "broker/core/controller/image.h"
#include "broker/zookeeper/tree.h"
#include "broker/zookeeper/znodes.h"

namespace kafka::zookeeper {

class View {
 public:
  // `image` and `tree` must outlive the view.
  View(const MetadataImage& image, Tree& tree) : image_(image), tree_(tree) {}

  // Call this before show_changes(). If the chroot has changed, the whole tree moves.
  void show_settings(const BrokerSettings& settings);
  void show_changes(const MetadataDelta& delta);

  const std::string& chroot() const { return chroot_; }

 private:
  void show_all();
  void show_broker(int32_t id);
  void show_controller();
  void show_topic(const TopicImage& topic);
  void show_partition(const TopicImage& topic, int32_t index);
  void show_config(const ConfigResource& resource);
  void show_quotas();
  void remove_if_unused(std::string path);
  void show_producer_ids();

  const MetadataImage& image_;
  Tree& tree_;
  std::string chroot_;
  std::set<std::string> quota_paths_;  // The paths of the znodes that show a quota.
};

}  // namespace kafka::zookeeper
