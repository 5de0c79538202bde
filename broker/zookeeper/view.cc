#include "broker/zookeeper/view.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace kafka::zookeeper {
namespace {

constexpr auto folders = std::to_array<std::string_view>(
    {"/admin/delete_topics", "/brokers/ids", sequence_path, "/brokers/topics", "/config/brokers",
     "/config/changes", "/config/clients", "/config/ips", "/config/topics", "/config/users",
     "/consumers", "/isr_change_notification", "/latest_producer_id_block",
     "/log_dir_event_notification"});

// A broker's session with ZooKeeper is its registration in the metadata log.
int64_t session_of(const BrokerImage& broker) {
  return int64_t{1} << 56 | broker.epoch;
}

// An ephemeral znode never changes. It is removed with its session, and a new session recreates it.
void show_ephemeral(Tree& tree, const std::string& path, const BrokerImage* owner,
                    const auto& data_of) {
  const Znode* shown = tree.find(path);
  if (owner != nullptr && shown != nullptr && shown->stat.ephemeral_owner == session_of(*owner)) {
    return;
  }
  tree.remove(path);
  if (owner != nullptr) {
    tree.put(path, data_of(*owner), session_of(*owner));
  }
}

}  // namespace

void View::show_settings(const BrokerSettings& settings) {
  const std::string chroot = settings.chroot.value_or("");
  if (tree_.find(kraft_path) == nullptr || chroot != chroot_) {
    chroot_ = chroot;
    show_all();
  }
  tree_.put(std::string(broker_settings_path), broker_settings_json(settings));
  tree_.set_version(chroot_ + std::string(sequence_path), settings.generated_ids);
}

void View::show_all() {
  const auto shown = tree_.find("/")->children;
  for (const std::string& name : shown) {
    if (name != "zookeeper") {
      tree_.remove("/" + name);
    }
  }
  quota_paths_.clear();
  tree_.put("/zookeeper/config");
  tree_.put("/zookeeper/quota");
  tree_.put(std::string(kraft_path), kraft_json(image_.cluster_id()));
  for (const std::string_view folder : folders) {
    tree_.put(chroot_ + std::string(folder));
  }
  tree_.put(chroot_ + "/cluster/id", cluster_id_json(image_.cluster_id()));
  tree_.put(chroot_ + "/controller_epoch", std::to_string(image_.epoch()));
  tree_.put(chroot_ + "/feature", R"({"features":{},"version":1,"status":1})");
  for (const auto& [id, broker] : image_.brokers()) {
    show_broker(id);
  }
  show_controller();
  for (const auto& [name, topic] : image_.topics()) {
    show_topic(topic);
    for (int32_t index = 0; std::cmp_less(index, topic.partitions.size()); ++index) {
      show_partition(topic, index);
    }
  }
  for (const auto& [resource, config] : image_.all_configs()) {
    show_config(resource);
  }
  show_quotas();
  show_producer_ids();
}

void View::show_changes(const MetadataDelta& delta) {
  for (const int32_t id : delta.changed_brokers) {
    show_broker(id);
  }
  show_controller();
  for (const MetadataDelta::DeletedTopic& topic : delta.deleted_topics) {
    tree_.remove(fmt::format("{}/brokers/topics/{}", chroot_, topic.name));
    tree_.remove(fmt::format("{}/config/topics/{}", chroot_, topic.name));
  }
  for (const auto& [id, partitions] : delta.changed_partitions) {
    if (const TopicImage* topic = image_.topic(id)) {
      show_topic(*topic);
      for (const int32_t index : partitions) {
        show_partition(*topic, index);
      }
    }
  }
  for (const ConfigResource& resource : delta.changed_configs) {
    show_config(resource);
  }
  if (delta.quotas_changed) {
    show_quotas();
  }
  if (delta.producer_ids_changed) {
    show_producer_ids();
  }
}

void View::show_broker(int32_t id) {
  const BrokerImage* broker = image_.broker(id);
  show_ephemeral(tree_, fmt::format("{}/brokers/ids/{}", chroot_, id),
                 broker != nullptr && !broker->fenced ? broker : nullptr,
                 [&](const BrokerImage& owner) { return broker_json(owner, tree_.wall_ms()); });
}

void View::show_controller() {
  const auto lowest =
      std::ranges::find_if(image_.brokers(), [](const auto& one) { return !one.second.fenced; });
  show_ephemeral(
      tree_, chroot_ + "/controller", lowest == image_.brokers().end() ? nullptr : &lowest->second,
      [&](const BrokerImage& owner) { return controller_json(owner.id, tree_.wall_ms()); });
}

void View::show_topic(const TopicImage& topic) {
  show_config({ConfigResourceType::Topic, topic.name});
  tree_.put(fmt::format("{}/brokers/topics/{}", chroot_, topic.name), topic_json(topic));
}

void View::show_partition(const TopicImage& topic, int32_t index) {
  if (const PartitionImage* partition = topic.partition(index)) {
    tree_.put(fmt::format("{}/brokers/topics/{}/partitions/{}/state", chroot_, topic.name, index),
              partition_state_json(*partition, image_.epoch()));
  }
}

void View::show_config(const ConfigResource& resource) {
  ConfigMap config = image_.configs(resource);
  if (resource.type == ConfigResourceType::Topic && image_.topic(resource.name) != nullptr) {
    tree_.put(fmt::format("{}/config/topics/{}", chroot_, resource.name), config_json(config));
  } else if (resource.type == ConfigResourceType::Broker) {
    std::erase_if(config, [](const auto& entry) { return is_secret(entry.first); });
    tree_.put(fmt::format("{}/config/brokers/{}", chroot_,
                          resource.name.empty() ? default_name : resource.name),
              config_json(config));
  }
}

// Updates the quotas' znodes. An entity whose name is not a valid path, such as "", is not shown.
void View::show_quotas() {
  std::set<std::string> removed = std::exchange(quota_paths_, {});
  for (const auto& [entity, quotas] : image_.client_quotas()) {
    const std::string path = fmt::format("{}/config/{}", chroot_, quota_path(entity));
    ConfigMap config;
    for (const auto& [key, value] : quotas) {
      config[key] = fmt::format("{}", value);
    }
    if (is_valid_path(path)) {
      tree_.put(path, config_json(config));
      quota_paths_.insert(path);
      removed.erase(path);
    }
  }
  for (const std::string& path : removed) {
    tree_.put(path);
    remove_if_unused(path);
  }
}

// ZooKeeper kept the znode of a removed quota forever. Here it is removed, so that the tree is
// never larger than the metadata. A user's znode stays while one of its clients has a quota.
void View::remove_if_unused(std::string path) {
  const size_t type_end = path.find('/', (chroot_ + "/config/").size());
  for (; path.size() > type_end; path.erase(path.rfind('/'))) {
    const Znode* znode = tree_.find(path);
    if (znode != nullptr && znode->data.empty() && znode->children.empty()) {
      tree_.remove(path);
    }
  }
}

void View::show_producer_ids() {
  if (image_.next_producer_id() > 0) {
    tree_.put(chroot_ + "/latest_producer_id_block",
              producer_id_block_json(image_.next_producer_id()));
  }
}

}  // namespace kafka::zookeeper
