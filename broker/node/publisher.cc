// Applies committed metadata: turns the difference between two images into logs, leaderships and
// configurations. The order is Apache Kafka's: first configurations, because new logs need them;
// then live brokers; then deleted topics; then partitions that are new, changed or moved away.
//
//   this broker leads a partition      its log accepts appends; a coordinator loads its partitions
//                                      of an internal topic
//   it follows                         it fetches from the leader; the coordinator unloads
//   it has no replica (any more)       it stops fetching, and removes the log
//
// Opening or removing a log takes a tenth of a millisecond, and a request may cause thousands. So
// only some partitions are applied in one event, and the rest in the next events. A client that
// waits for the change (it created the topic) is answered after the last one. Each partition is
// applied from the newest image, so changes in between do no harm.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "broker/base/loggers.h"
#include "broker/config/broker_config_checks.h"
#include "broker/config/check_configs.h"
#include "broker/config/topic_config.h"
#include "broker/core/group/coordinator.h"
#include "broker/io/log_format.h"
#include "broker/node/parts.h"

namespace kafka {

namespace {

void set_topic_config(TopicReplicas& replicas, const MetadataImage& image,
                      const BrokerConfig& broker, int64_t now_ms) {
  const ConfigMap& set = image.topic_configs(replicas.name);
  const auto throttled = [&](const char* name) {
    const auto found = set.find(name);
    return ThrottledReplicas::parse(found == set.end() ? "" : found->second, broker.node_id);
  };
  replicas.leader_throttled = throttled("leader.replication.throttled.replicas");
  replicas.follower_throttled = throttled("follower.replication.throttled.replicas");
  replicas.config = std::make_shared<const TopicConfig>(resolve_topic_config(set, broker));
  replicas.log_config = std::make_shared<const LogConfig>(to_log_config(*replicas.config, broker));
  for (const std::unique_ptr<Partition>& partition : replicas.partitions) {
    if (partition) {
      partition->reconfigure(now_ms);
    }
  }
}

// Whether the cluster relies on this replica's records.
bool counts_as_in_sync(const PartitionImage& partition, int32_t id) {
  return std::ranges::any_of(
      std::array{&partition.isr, &partition.eligible_leader_replicas, &partition.last_known_elr},
      [id](const std::vector<int32_t>* ids) { return std::ranges::count(*ids, id) > 0; });
}

ConfigMap within_bounds(const ConfigMap& stored, const BrokerConfig& config) {
  ConfigMap clamped = clamp_dynamic_configs(stored, config);
  for (const auto& [name, value] : clamped) {
    if (value != stored.at(name)) {
      log_warn(publisher_logger, "{}={} is outside this node's bounds, so it uses {}", name,
               stored.at(name), value);
    }
  }
  return clamped;
}

int64_t quota_rate(const BrokerConfig& config, std::string_view name) {
  const auto text = config.text(name);
  return text ? to_int(*text) : ReplicationQuota::unlimited;
}

}  // namespace

TopicReplicas& NodeParts::topic_replicas(const TopicImage& topic) {
  TopicReplicas& replicas_of_topic = replicas.topic(topic.id, topic.name);
  if (!replicas_of_topic.config) {
    set_topic_config(replicas_of_topic, metadata.kraft().image(), config, now_ms);
  }
  return replicas_of_topic;
}

// Opens the log where this broker has a replica, and takes over the role that the image says.
Result<> NodeParts::apply_partition(const TopicImage& topic, int32_t index) {
  const PartitionImage* image = topic.partition(index);
  if (image == nullptr) {
    return {};
  }
  const auto ours = std::ranges::find(image->replicas, config.node_id);
  if (ours == image->replicas.end()) {
    remove_replica(topic, index);
    return {};
  }
  Partition* partition = replicas.find(topic.id, index);
  const auto position = static_cast<size_t>(ours - image->replicas.begin());
  const Uuid directory =
      position < image->directories.size() ? image->directories[position] : Uuid{};
  if (partition == nullptr) {
    const auto opened =
        TRY(storage.open_partition(topic_replicas(topic), index, directory,
                                   counts_as_in_sync(*image, config.node_id), now_ms));
    if (opened == nullptr) {
      log_error(publisher_logger,
                "{}-{} is offline: its log is in the directory with directory.id={}, which cannot "
                "be used or is not in log.dirs. Bring that directory back. If it is lost, add a "
                "newly formatted one to log.dirs: the log then begins anew",
                topic.name, index, directory.to_string());
      return {};
    }
    partition = opened;
  }
  directories->on_assigned(*partition, directory);
  directory_moves->on_assigned(*partition);
  // The records that a replaced process accepted as the leader would be in no replica's log.
  const bool leads_elsewhere = image->leader == config.node_id && lifecycle->is_replaced();
  partition->set_role({leads_elsewhere ? no_leader : image->leader, image->leader_epoch,
                       image->partition_epoch, image->replicas, image->isr},
                      now_ms);
  if (events && !(stopping && image->leader == no_leader)) {  // a recording ends with the last roles
    events->on_role(*partition, image->eligible_leader_replicas);
    if (!config.kraftlab_live_path.empty()) {
      events->on_moved(*partition);  // the console shows what was in the log before this start, too
    }
  }
  fetchers->on_role(*partition);
  for (PartitionListener* listener : partition_listeners) {
    listener->on_role(*partition);
  }
  return {};
}

// A reassignment took the replica away.
void NodeParts::remove_replica(const TopicImage& topic, int32_t index) {
  std::unique_ptr<Partition> gone = replicas.remove(topic.id, index);
  if (!gone) {
    return;
  }
  log_info(publisher_logger, "Removing the log of {}: it has no replica here any more",
           to_string(gone->name()));
  close_replica(topic.name, gone->key());
  storage.remove_partition(*gone, now_ms);
}

// Tells every part that uses a replica that it was removed.
void NodeParts::close_replica(const std::string& topic, const TopicIdPartition& partition) {
  fetchers->forget(partition);
  directories->forget(partition);
  directory_moves->forget(partition);
  if (events) {
    events->forget(partition);
  }
  for (PartitionListener* listener : partition_listeners) {
    listener->on_removed(topic, partition.partition);
  }
  purgatory.moved(partition);
  purgatory.moved({partition.topic_id, ~partition.partition});
}

// The brokers that may be in an ISR, with their broker epochs.
void NodeParts::note_brokers() {
  ReplicaContext& context = replicas.context();
  context.local_epoch = lifecycle->epoch();  // the image may have that of a replacement
  context.live.clear();
  for (const auto& [id, broker] : metadata.kraft().image().brokers()) {
    if (!broker.fenced) {
      context.live[id] = {broker.epoch, broker.in_controlled_shutdown};
    }
  }
  context.lag_time_max_ms = config.replica_lag_time_max_ms;
}

Result<> NodeParts::open_logs() {
  TRY(storage.settle_copies(metadata.kraft().image()));
  note_brokers();
  note_internal_topics();
  set_replication_quotas();
  for (const auto& [name, topic] : metadata.kraft().image().topics()) {
    for (int32_t index = 0; index < static_cast<int32_t>(topic.partitions.size()); ++index) {
      TRY(apply_partition(topic, index));
    }
  }
  return {};
}

void NodeParts::publish(const MetadataDelta& delta) {
  if (!config.is_broker || delta.empty()) {
    return;
  }
  reload_configs(delta);
  if (!delta.changed_brokers.empty()) {
    note_brokers();
  }
  const bool was_published = is_published();
  remove_topics(delta);
  note_internal_topics();
  if (groups && !(delta.changed_partitions.empty() && delta.deleted_topics.empty())) {
    groups->topics_changed(!(delta.created_topics.empty() && delta.deleted_topics.empty()));
  }
  if (groups && authorizer && delta.access_changed) {
    groups->topics_changed();  // a pattern matches only topics that its member may describe
  }
  for (const auto& [topic_id, partitions] : delta.changed_partitions) {
    for (const int32_t index : partitions) {
      unpublished_.push_back({{topic_id, index}, nullptr});
    }
  }
  if (was_published) {
    publish_some();
  }
}

void NodeParts::publish_some() {
  if (is_published()) {
    return;
  }
  slow_events.note("changes of partitions");
  const int64_t end_us = host->work_clock_us() + Turns::event_us_max;
  do {
    const Unpublished change = std::move(unpublished_.front());
    unpublished_.pop_front();
    change.of_deleted_topic ? remove_log(change) : apply_change(change.partition);
  } while (!is_published() && host->work_clock_us() < end_us);
  if (is_published()) {
    metadata.touch();  // waiting requests can be answered
  } else {
    go_on_soon();
  }
}

void NodeParts::apply_change(const TopicIdPartition& partition) {
  const TopicImage* topic = metadata.kraft().image().topic(partition.topic_id);
  if (topic == nullptr) {
    return;  // deleted meanwhile
  }
  if (const Result<> applied = apply_partition(*topic, partition.partition); !applied) {
    // Clients get KAFKA_STORAGE_ERROR or no leader; the other partitions continue.
    log_error(publisher_logger, "{}-{} cannot be opened: {}", topic->name, partition.partition,
              applied.error().message);
    open_later(partition);
  }
}

// A disk that was full may have room by then.
void NodeParts::open_later(const TopicIdPartition& partition) {
  constexpr int64_t retry_ms = 5'000;
  if (unopened_.empty()) {
    timers.run_at(now_ms + retry_ms, now_ms, [this] {
      for (const TopicIdPartition& unopened : std::exchange(unopened_, {})) {
        unpublished_.push_back({unopened, nullptr});
      }
    });
  }
  unopened_.insert(partition);
}

// A deposed leader must become a follower before the topic's new configuration applies. Otherwise, a
// lower min.insync.replicas would let it commit records that its successor lacks.
void NodeParts::give_up_lost_leaderships(const TopicImage& topic) {
  for (int32_t index = 0; index < static_cast<int32_t>(topic.partitions.size()); ++index) {
    const Partition* partition = replicas.find(topic.id, index);
    if (partition != nullptr && partition->is_leader() &&
        topic.partition(index)->leader != config.node_id) {
      apply_change({topic.id, index});
    }
  }
}

void NodeParts::reload_configs(const MetadataDelta& delta) {
  const MetadataImage& image = metadata.kraft().image();
  const std::string own_id = std::to_string(config.node_id);
  bool broker_changed = false;
  for (const ConfigResource& resource : delta.changed_configs) {
    broker_changed = broker_changed || (resource.type == ConfigResourceType::Broker &&
                                        (resource.name.empty() || resource.name == own_id));
  }
  if (broker_changed) {
    const auto layer = [&](const std::string& name) {
      return within_bounds(image.configs({ConfigResourceType::Broker, name}), config);
    };
    Result<BrokerConfig> changed = config.with_dynamic(layer(""), layer(own_id));
    if (changed) {
      reconfigure(std::move(*changed));
    } else {
      log_error(publisher_logger, "The dynamic configuration is not applied: {}",
                changed.error().message);
    }
  }
  const auto is_group = [](const ConfigResource& resource) {
    return resource.type == ConfigResourceType::Group;
  };
  if (std::ranges::any_of(delta.changed_configs, is_group)) {  // a waiting ShareFetch may get records
    replicas.for_each([](Partition& partition) { partition.note_moved(); });
  }
  const auto reload = [&](const TopicImage& topic) {
    give_up_lost_leaderships(topic);
    if (TopicReplicas* known = replicas.find_topic(topic.id)) {
      set_topic_config(*known, image, config, now_ms);
    }
  };
  if (broker_changed) {
    for (const auto& [name, topic] : image.topics()) {
      reload(topic);
    }
    return;
  }
  for (const ConfigResource& resource : delta.changed_configs) {
    const TopicImage* topic =
        resource.type == ConfigResourceType::Topic ? image.topic(resource.name) : nullptr;
    if (topic != nullptr) {
      reload(*topic);
    }
  }
}

void NodeParts::reconfigure(BrokerConfig changed) {
  const BrokerConfig before = std::exchange(config, std::move(changed));
  if (const Result<> supported = check_supported(config); !supported) {  // another node took it
    log_error(publisher_logger, "{} It has no effect. Delete it with kafka-configs.sh",
              supported.error().message);
  }
  apply_limits();
  set_replication_quotas();
  storage.set_deletion_delay(config);
  log_cleaner->reconfigure();
  // A store may have been replaced under its old name, so an unchanged value counts, too.
  const auto sets_security = [](const BrokerConfig& one) {
    return std::ranges::any_of(one.layers().broker_dynamic,
                               [](const auto& entry) { return is_security_property(entry.first); });
  };
  if (sets_security(before) || sets_security(config)) {
    if (const Result<> loaded = load_security(); !loaded) {
      log_error(publisher_logger, "TLS and SASL stay as they were: {}", loaded.error().message);
    } else {
      update_listeners(before);
    }
  }
  if (groups) {
    groups->set_assignment_intervals(config.group_consumer_assignment_interval_ms,
                                     config.group_streams_assignment_interval_ms,
                                     config.group_share_assignment_interval_ms);
  }
  if (config.num_replica_fetchers != before.num_replica_fetchers) {
    replicas.for_each([this](Partition& partition) { fetchers->on_role(partition); });
  }
  if (config.cordoned_log_dirs != before.cordoned_log_dirs) {
    storage.set_cordoned(config);
    lifecycle->report_now();
  }
}

void NodeParts::set_replication_quotas() {
  const auto window = QuotaWindow::of(config.replication_quota_window_num,
                                      config.replication_quota_window_size_seconds);
  replicas.leader_quota().set_rate(quota_rate(config, "leader.replication.throttled.rate"), window);
  replicas.follower_quota().set_rate(quota_rate(config, "follower.replication.throttled.rate"),
                                     window);
  replicas.directory_quota().set_rate(
      quota_rate(config, "replica.alter.log.dirs.io.max.bytes.per.second"),
      QuotaWindow::of(config.alter_log_dirs_replication_quota_window_num,
                      config.alter_log_dirs_replication_quota_window_size_seconds));
}

void NodeParts::remove_topics(const MetadataDelta& delta) {
  if (delta.deleted_topics.empty()) {
    return;
  }
  std::vector<DeletedTopicId> removed;
  for (const MetadataDelta::DeletedTopic& topic : delta.deleted_topics) {
    removed.push_back({topic.name, topic.id});
    producer_ids->note_lost_batches(topic.name);
    std::unique_ptr<TopicReplicas> gone = replicas.remove(topic.id);
    if (!gone) {
      continue;
    }
    for (const int32_t index : topic.partitions) {
      close_replica(topic.name, {topic.id, index});
    }
    log_info(publisher_logger, "Removing the logs of topic {} ({})", topic.name,
             topic.id.to_string());
    const std::shared_ptr<TopicReplicas> with_logs = std::move(gone);
    for (const int32_t index : topic.partitions) {
      unpublished_.push_back({{topic.id, index}, with_logs});
    }
  }
  for (PartitionListener* listener : partition_listeners) {
    listener->on_topics_deleted(removed);
  }
}

void NodeParts::remove_log(const Unpublished& removed) {
  const auto index = static_cast<size_t>(removed.partition.partition);
  std::vector<std::unique_ptr<Partition>>& partitions = removed.of_deleted_topic->partitions;
  if (index < partitions.size() && partitions[index]) {
    storage.remove_partition(*partitions[index], now_ms);
  }
}

// Otherwise the next start would mistake logs of deleted topics for stray logs.
void NodeParts::remove_unpublished_logs() {
  for (const Unpublished& change : std::exchange(unpublished_, {})) {
    if (change.of_deleted_topic) {
      remove_log(change);
    }
  }
}

}  // namespace kafka
