#include "tests/sim/admin.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "broker/base/cleanup_client.h"
#include "broker/base/types.h"
#include "protocol/api/02_list_offsets.h"
#include "protocol/api/08_offset_commit.h"
#include "protocol/api/10_find_coordinator.h"
#include "protocol/api/19_create_topics.h"
#include "protocol/api/20_delete_topics.h"
#include "protocol/api/34_alter_replica_log_dirs.h"
#include "protocol/api/43_elect_leaders.h"
#include "protocol/api/45_alter_partition_reassignments.h"
#include "tests/sim/admin_settings.h"
#include "tests/sim/keyed_history.h"

namespace kafka::sim {

namespace {

constexpr int8_t topic_resource = 2;
constexpr int8_t broker_resource = 4;
constexpr int8_t set_operation = 0;
constexpr int8_t delete_operation = 1;

}  // namespace

SimAdmin::SimAdmin(World& world, Wire& wire, Machine machine, std::vector<int32_t> brokers,
                   std::vector<TopicPlan> plans)
    : SimClient(world, wire, machine, "admin", brokers),
      brokers_(std::move(brokers)),
      plans_(std::move(plans)) {}

void SimAdmin::start() {
  for (const TopicPlan& plan : plans_) {
    create(plan);
  }
}

void SimAdmin::create(const TopicPlan& plan) {
  CreateTopicsRequest request;
  CreateTopicsRequest::CreatableTopic topic;
  topic.name = plan.name;
  topic.num_partitions = plan.partitions;
  topic.replication_factor = plan.replication_factor;
  topic.configs.push_back({"min.insync.replicas", std::to_string(plan.min_insync)});
  for (const auto& [name, value] : plan.configs) {
    topic.configs.push_back({name, value});
  }
  request.topics.push_back(std::move(topic));
  ask<CreateTopicsRequest, CreateTopicsResponse>(
      some_broker(), request, [this, plan](const Result<CreateTopicsResponse>& answer) {
        const auto error =
            answer ? static_cast<ErrorCode>(answer->topics.at(0).error_code) : answer.error().code;
        if (error == ErrorCode::None || error == ErrorCode::TopicAlreadyExists) {
          there_.insert(plan.name);
          return;
        }
        // Too few brokers have registered yet.
        if (error != ErrorCode::InvalidReplicationFactor && !is_retriable(error)) {
          unexpected_error("CreateTopics", error);
        }
        after(200, [this, plan] { create(plan); });
      });
}

// FindCoordinator creates __consumer_offsets.
void SimAdmin::preserve_group(const std::string& group, const std::function<void()>& then) {
  const auto on_commit = [=, this](const Result<OffsetCommitResponse>& answer) {
    if (answer && holds_error(*answer, ErrorCode::None)) {
      return then();
    }
    after(retry_ms, [=, this] { preserve_group(group, then); });
  };
  FindCoordinatorRequest find;
  find.coordinator_keys = {group};
  ask<FindCoordinatorRequest, FindCoordinatorResponse>(
      some_broker(), find,
      [=, this](const Result<FindCoordinatorResponse>& answer) {
        if (!answer || answer->coordinators.at(0).error_code != 0) {
          return on_commit(fail(ErrorCode::CoordinatorNotAvailable));
        }
        OffsetCommitRequest request;
        request.group_id = group;
        request.generation_id_or_member_epoch = -1;
        request.topics.push_back({std::string(compacted_topic), {}, {{0, 0, -1, ""}}});
        ask<OffsetCommitRequest, OffsetCommitResponse>(answer->coordinators[0].node_id, request,
                                                       on_commit, "groups", request_timeout_ms,
                                                       last_commit_version_with_names);
      },
      "groups");
}

void SimAdmin::meddle(int64_t pause_ms_max) {
  refresh([this] {
    if (!stopped_) {
      change_something();
    }
  });
  after(world_.between(pause_ms_max / 10, pause_ms_max), [this, pause_ms_max] {
    if (!stopped_) {
      meddle(pause_ms_max);
    }
  });
}

void SimAdmin::keep_configuring() {
  if (!stopped_) {
    configure();
    if (world_.one_in(4)) {
      ask_for_cleanup();
    }
    after(world_.between(50, 1'500), [this] { keep_configuring(); });
  }
}

void SimAdmin::keep_moving() {
  keeps_moving_ = true;
  if (!stopped_) {
    move_directory();
    after(world_.between(20, 200), [this] { keep_moving(); });
  }
}

void SimAdmin::change_something() {
  switch (world_.random().below(11)) {
    case 0:
      create_short_lived();
      break;
    case 1:
      delete_short_lived();
      break;
    case 2:
    case 3:
      reassign();
      break;
    case 4:
      elect();
      break;
    case 5:
    case 6:
    case 7:
      move_leader();
      break;
    default:
      move_directory();
  }
}

void SimAdmin::create_short_lived() {
  CreateTopicsRequest request;
  CreateTopicsRequest::CreatableTopic topic;
  topic.name = fmt::format("short-lived-{}", ++last_topic_);
  topic.num_partitions = 2;
  topic.replication_factor = static_cast<int16_t>(std::min<size_t>(2, brokers_.size()));
  short_lived_.push_back(topic.name);
  request.topics.push_back(std::move(topic));
  ask<CreateTopicsRequest, CreateTopicsResponse>(some_broker(), request,
                                                 [](const Result<CreateTopicsResponse>&) {});
}

void SimAdmin::delete_short_lived() {
  if (short_lived_.empty()) {
    return;
  }
  DeleteTopicsRequest request;
  request.timeout_ms = 2'000;
  request.topics.push_back({short_lived_.back(), {}});
  short_lived_.pop_back();
  ask<DeleteTopicsRequest, DeleteTopicsResponse>(some_broker(), request,
                                                 [](const Result<DeleteTopicsResponse>&) {});
}

// Deals the replicas of some partition out anew, as many as there were.
void SimAdmin::reassign() {
  const TopicPlan& plan = plans_[world_.random().below(plans_.size())];
  const auto index =
      static_cast<int32_t>(world_.random().below(static_cast<uint64_t>(plan.partitions)));
  std::vector<int32_t> replicas = brokers_;
  for (size_t i = replicas.size(); i > 1; --i) {
    std::swap(replicas[i - 1], replicas[world_.random().below(i)]);
  }
  replicas.resize(static_cast<size_t>(plan.replication_factor));
  reassign_to(plan.name, index, replicas, [](bool) {});
}

void SimAdmin::reassign_to(const std::string& name, int32_t index,
                           const std::vector<int32_t>& replicas,
                           std::function<void(bool answered)> done) {
  AlterPartitionReassignmentsRequest request;
  AlterPartitionReassignmentsRequest::ReassignableTopic topic;
  topic.name = name;
  topic.partitions.push_back({index, replicas});
  request.topics.push_back(std::move(topic));
  request.timeout_ms = 2'000;
  ask<AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse>(
      some_broker(), request,
      [done = std::move(done)](const Result<AlterPartitionReassignmentsResponse>& answer) {
        done(answer.has_value());
      });
}

// The replicas stay who they are, and another one of them is preferred.
void SimAdmin::move_leader() {
  const TopicPlan& plan = plans_[world_.random().below(plans_.size())];
  const auto index =
      static_cast<int32_t>(world_.random().below(static_cast<uint64_t>(plan.partitions)));
  const PartitionView* view = partition(plan.name, index);
  if (view == nullptr || view->replicas.empty()) {
    return;
  }
  std::vector<int32_t> replicas = view->replicas;
  std::ranges::rotate(replicas, replicas.begin() + 1);
  reassign_to(plan.name, index, replicas, [this](bool answered) {
    if (answered && !stopped_) {
      elect();
    }
  });
}

// To the other log directory of its broker, or to the one where it is. A broker with one directory
// knows no other.
void SimAdmin::move_directory() {
  constexpr std::array others = {compacted_topic, offsets_topic, transactions_topic,
                                 share_state_topic};
  const std::string name(world_.one_in(3) ? others[world_.random().below(others.size())]
                                          : plans_[world_.random().below(plans_.size())].name);
  if (topic(name) == nullptr) {
    return;
  }
  const auto index = static_cast<int32_t>(world_.random().below(topic(name)->partitions.size()));
  const PartitionView* view = partition(name, index);
  if (view == nullptr || view->replicas.empty()) {
    return;
  }
  AlterReplicaLogDirsRequest request;
  request.dirs.push_back({world_.one_in(2) ? "/data" : "/more", {{name, {index}}}});
  ask<AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse>(
      view->replicas[world_.random().below(view->replicas.size())], request,
      [](const Result<AlterReplicaLogDirsResponse>&) {});
}

void SimAdmin::elect() {
  ElectLeadersRequest request;
  request.topic_partitions = std::nullopt;  // the preferred leaders of all
  request.timeout_ms = 2'000;
  ask<ElectLeadersRequest, ElectLeadersResponse>(some_broker(), request,
                                                 [](const Result<ElectLeadersResponse>&) {});
}

// For this client id, the leader checks the partition's retention and compaction at once.
void SimAdmin::ask_for_cleanup() {
  const std::string name(world_.one_in(4) ? offsets_topic : compacted_topic);
  const PartitionView* view = partition(name, 0);
  if (view == nullptr) {
    return;
  }
  constexpr int64_t earliest = -2;
  const ListOffsetsRequest request{.replica_id = -1, .topics = {{name, {{0, -1, earliest}}}}};
  const RequestHeader header{static_cast<int16_t>(ApiKey::ListOffsets),
                             ListOffsetsRequest::max_version, 0, std::string(cleanup_client_id)};
  Writer frame;
  encode_request_frame(header, request, frame).value();
  send_frame(view->leader, frame.take());
  if (!has_cleaner_ && name == compacted_topic) {
    world_.reach(Situation::CleanupWithoutCleaner);
  }
}

void SimAdmin::configure() {
  const AdminSetting& setting =
      admin_settings()[world_.random().below(admin_settings().size())];
  if ((keeps_moving_ && setting.name.starts_with("replica.alter.log.dirs")) ||
      (!has_cleaner_ && setting.name == "cleanup.policy")) {
    return;
  }
  const int32_t broker = some_broker();
  IncrementalAlterConfigsRequest::AlterConfigsResource resource{.resource_type = broker_resource};
  if (setting.scope == SettingScope::Topic) {
    resource = {topic_resource, plans_[world_.random().below(plans_.size())].name, {}};
  } else if (setting.scope == SettingScope::CompactedTopic) {
    resource = {topic_resource, std::string(compacted_topic), {}};
  } else if (setting.scope == SettingScope::Broker && world_.one_in(3)) {
    resource.resource_name = std::to_string(broker);
  }
  resource.configs.push_back({std::string(setting.name), set_operation, setting.draw_value(world_)});
  if (world_.one_in(8)) {
    resource.configs.back() = {std::string(setting.name), delete_operation, std::nullopt};
  }
  world_.trace(fmt::format("{}={} for '{}'", setting.name,
                           resource.configs.back().value.value_or("(default)"),
                           resource.resource_name));
  alter(broker, std::move(resource), [] {});
}

void SimAdmin::stop() {
  stopped_ = true;
  IncrementalAlterConfigsRequest::AlterConfigsResource resource{.resource_type = broker_resource};
  for (const AdminSetting& setting : admin_settings()) {
    if (setting.scope == SettingScope::Throttle) {
      resource.configs.push_back({std::string(setting.name), set_operation, "1000000000"});
    }
  }
  // A change that is still under way could set a throttle again, so the last change waits for it.
  after(retry_ms, [this, resource] {
    changes_under_way_ > 0 ? stop() : alter(some_broker(), resource, [this] { stop(); });
  });
}

// A value that is refused would test nothing.
void SimAdmin::alter(int32_t broker, IncrementalAlterConfigsRequest::AlterConfigsResource resource,
                     std::function<void()> on_failure) {
  const std::string what = "the change of " + resource.configs.front().name;
  IncrementalAlterConfigsRequest request;
  request.resources.push_back(std::move(resource));
  changes_under_way_ += 1;
  ask<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>(
      broker, request,
      [this, what,
       on_failure = std::move(on_failure)](const Result<IncrementalAlterConfigsResponse>& answer) {
        changes_under_way_ -= 1;
        const auto error = answer ? static_cast<ErrorCode>(answer->responses.at(0).error_code)
                                  : answer.error().code;
        if (error == ErrorCode::InvalidConfig || error == ErrorCode::InvalidRequest) {
          unexpected_error(what, error);
        }
        if (error != ErrorCode::None) {
          on_failure();
        }
      },
      "settings");
}

}  // namespace kafka::sim
