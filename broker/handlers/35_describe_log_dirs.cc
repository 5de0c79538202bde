// DescribeLogDirs: the log directories, how large each partition in them is, and what room is left.
//
// Without topics everything is described. offset_lag is how far a replica is behind the high
// watermark; a leader never is. A replica that moves to another directory is in both: there it is a
// future one, and its lag is what has to be copied. A directory that is offline has
// KAFKA_STORAGE_ERROR and nothing else.
//
//   v2  flexible    v3  a top-level error    v4  total_bytes and usable_bytes (KIP-827)
//   v5  is_cordoned (KIP-1066), from metadata.version 4.3 on
#include "protocol/api/35_describe_log_dirs.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "broker/core/controller/features.h"
#include "broker/core/controller/image.h"
#include "broker/core/replica/replica_table.h"
#include "broker/node/node.h"
#include "broker/node/scheduling/turns.h"
#include "broker/node/storage/storage.h"

namespace kafka {

namespace {

using DirectoryResult = DescribeLogDirsResponse::DescribeLogDirsResult;
using DescribeLogDirsTopic = DescribeLogDirsResponse::DescribeLogDirsTopic;

void add_room(const std::string& path, DirectoryResult& result) {
  std::error_code error;
  const std::filesystem::space_info space = std::filesystem::space(path, error);
  if (error) {
    result.error_code = static_cast<int16_t>(ErrorCode::KafkaStorageError);
    return;
  }
  result.total_bytes = static_cast<int64_t>(space.capacity);
  result.usable_bytes = static_cast<int64_t>(space.available);
}

using WantedPartitions = std::set<std::pair<std::string_view, int32_t>>;

DescribeLogDirsResponse describe_directories(Node& node, const WantedPartitions* wanted) {
  const auto& directories = node.storage().directories();
  std::vector<std::map<std::string, DescribeLogDirsTopic>> topics(directories.size());
  const auto add = [&](const Partition& partition, const Log& log, int64_t lag, bool is_future) {
    const Storage::Directory* directory = node.storage().directory_of(log);
    if (directory == nullptr) {
      return;
    }
    const auto position = static_cast<size_t>(directory - directories.data());
    DescribeLogDirsTopic& topic = topics[position][partition.topic().name];
    topic.name = partition.topic().name;
    topic.partitions.push_back({partition.index(), log.size_bytes(), lag, is_future});
  };
  node.replicas().for_each([&](const Partition& partition) {
    if (wanted != nullptr && !wanted->contains({partition.topic().name, partition.index()})) {
      return;
    }
    const Log& log = partition.log();
    add(partition, log, std::max<int64_t>(0, partition.high_watermark() - log.log_end_offset()),
        false);
    if (const FutureReplica* future = partition.future()) {
      add(partition, future->log(), future->lag(log), true);
    }
  });
  DescribeLogDirsResponse response;
  for (size_t i = 0; i < directories.size(); ++i) {
    DirectoryResult& result = response.results.emplace_back();
    result.log_dir = std::filesystem::absolute(directories[i].files->path()).string();
    if (directories[i].offline) {
      result.error_code = static_cast<int16_t>(ErrorCode::KafkaStorageError);
      continue;
    }
    add_room(result.log_dir, result);
    result.is_cordoned = directories[i].cordoned &&
                         node.image().metadata_version() >= metadata_version::cordoned_dirs;
    for (auto& [name, topic] : topics[i]) {
      result.topics.push_back(std::move(topic));
    }
  }
  return response;
}

Task describe_log_dirs(Node& node, ReplyTo to, DescribeLogDirsRequest message) {
  WantedPartitions wanted;
  if (message.topics) {
    for (const auto& topic : *message.topics) {
      for (const int32_t partition : topic.partitions) {
        co_await node.turns().pause();
        wanted.emplace(topic.topic, partition);
      }
    }
  }
  node.reply(to, describe_directories(node, message.topics ? &wanted : nullptr));
}

}  // namespace

void handle_describe_log_dirs(Node& node, Request& request) {
  if (auto message = node.decode_or_close<DescribeLogDirsRequest>(request)) {
    node.in_turns(request.reply_to, describe_log_dirs(node, request.reply_to, std::move(*message)));
  }
}

}  // namespace kafka
