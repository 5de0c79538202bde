// AlterReplicaLogDirs: moves replicas of this broker to other log directories of it (KIP-113).
//
// The answer says that a move has begun; DescribeLogDirs shows how far it is. The replica is used
// meanwhile. A request with another directory changes the destination. One with the directory where
// the replica is ends the move. A replica that this broker does not have yet is
// REPLICA_NOT_AVAILABLE, or UNKNOWN_TOPIC_OR_PARTITION when the partition does not exist. If it is
// created later, it is created in that directory.
//
// (While any of its log directories is offline, an Apache Kafka broker begins no move. Here
// replicas can still be moved between the others.)
//
//   v2  flexible
#include "protocol/api/34_alter_replica_log_dirs.h"

#include <algorithm>
#include <map>
#include <utility>

#include "broker/base/loggers.h"
#include "broker/core/controller/image.h"
#include "broker/core/log/log_directory.h"
#include "broker/io/log_format.h"
#include "broker/node/node.h"
#include "broker/node/scheduling/turns.h"
#include "broker/node/storage/directory_moves.h"

namespace kafka {

namespace {

Result<Storage::Directory*> usable_directory(Node& node, const std::string& path) {
  Storage::Directory* directory = node.storage().find_directory(path);
  if (directory == nullptr) {
    return fail(ErrorCode::LogDirNotFound,
                fmt::format("Log dir {} is not found in the config.", path));
  }
  if (directory->offline) {
    return fail(ErrorCode::KafkaStorageError, fmt::format("Log directory {} is offline", path));
  }
  if (directory->cordoned) {
    return fail(ErrorCode::InvalidReplicaAssignment,
                fmt::format("Log directory {} is cordoned", path));
  }
  return directory;
}

Result<> alter_directory(Node& node, const TopicPartition& name, const std::string& path) {
  if (!future_directory_name(to_string(name), {})) {
    return fail(ErrorCode::InvalidTopicException, "The topic name is too long.");
  }
  const auto directory = TRY(usable_directory(node, path));
  if (Partition* partition = node.replicas().find(name.topic, name.partition)) {
    return node.directory_moves().move(*partition, *directory);
  }
  const TopicImage* topic = node.image().topic(name.topic);
  const PartitionImage* known = topic == nullptr ? nullptr : topic->partition(name.partition);
  const bool is_ours =
      known != nullptr && std::ranges::count(known->replicas, node.broker_id()) > 0;
  if (is_ours &&
      std::ranges::count(node.storage().directories(), true, &Storage::Directory::offline) > 0) {
    return fail(ErrorCode::KafkaStorageError,
                fmt::format("Partition {} is offline", to_string(name)));
  }
  node.storage().prefer_directory(name, *directory);
  return fail(
      known == nullptr ? ErrorCode::UnknownTopicOrPartition : ErrorCode::ReplicaNotAvailable,
      "this broker has no replica of it. If it gets one, it will create it in that directory");
}

Task alter_replica_log_dirs(Node& node, ReplyTo to, AlterReplicaLogDirsRequest message) {
  std::map<TopicPartition, std::string> wanted;  // a partition that is named twice: the last one
  for (const auto& directory : message.dirs) {
    for (const auto& topic : directory.topics) {
      for (const int32_t partition : topic.partitions) {
        co_await node.turns().pause();
        wanted[{topic.name, partition}] = directory.path;
      }
    }
  }
  AlterReplicaLogDirsResponse response;
  for (const auto& [name, path] : wanted) {
    co_await node.turns().pause();
    const Result<> altered = alter_directory(node, name, path);
    if (!altered) {
      log_warn(log_manager_logger, "{} does not move to {}: {}", to_string(name), path,
               altered.error().message);
    }
    if (response.results.empty() || response.results.back().topic_name != name.topic) {
      response.results.push_back({name.topic, {}});
    }
    response.results.back().partitions.push_back(
        {name.partition, static_cast<int16_t>(altered ? ErrorCode::None : altered.error().code)});
  }
  node.reply(to, response);
}

}  // namespace

void handle_alter_replica_log_dirs(Node& node, Request& request) {
  if (auto message = node.decode_or_close<AlterReplicaLogDirsRequest>(request)) {
    node.in_turns(request.reply_to,
                  alter_replica_log_dirs(node, request.reply_to, std::move(*message)));
  }
}

}  // namespace kafka
