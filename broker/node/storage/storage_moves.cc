// Storage: the names on disk while a replica moves from one log directory to another.
//
//                        /a                          /b
//   copying              orders-0                    orders-0.<x>-future
//   the copy is complete orders-0.<y>-delete         orders-0.<x>-future
//                        orders-0.<y>-delete         orders-0
//   later                                            orders-0
//
// There is never a second orders-0. So after a crash at any moment, the next start knows which log
// is valid. If there is an orders-0, it is valid, and copying continues. If there is none, the
// future log is complete and gets the name. (Apache Kafka renames in the other order. After a crash
// between the two steps there are two of them, and the broker does not start until an operator
// removes one.)
#include <algorithm>
#include <filesystem>
#include <utility>

#include "broker/base/check.h"
#include "broker/base/loggers.h"
#include "broker/core/controller/partition_change.h"
#include "broker/core/log/segment_sizes.h"
#include "broker/io/log_format.h"
#include "broker/node/storage/storage.h"

namespace kafka {

namespace {

constexpr size_t preferred_directories_max = 1'000;  // for partitions that do not exist yet

// The file of a segment may have been cut, deleted or replaced while the broker was down. That
// shows in its first or its last batch.
bool has_the_originals_segments(Log& copy, Log& original) {
  const int64_t end = copy.log_end_offset();
  const auto agree_at = [&](int64_t offset) {
    if (offset < copy.log_start_offset() || offset >= end) {
      return true;
    }
    const auto copied = copy.read_bytes(offset, 1, end);
    const auto batch = original.read_bytes(offset, 1, end);
    return copied && batch && *copied == *batch;
  };
  return agree_at(end - 1) &&
         std::ranges::all_of(copy.segment_sizes(), [&](const SegmentSize& segment) {
           return agree_at(segment.base_offset - 1) && agree_at(segment.base_offset);
         });
}

// The cleaner works on the original while the copy's directory is offline, or not in log.dirs.
bool has_the_originals_size(Log& copy, Log& original) {
  const auto copied = copy.bytes_between(copy.log_start_offset(), copy.log_end_offset());
  const auto left = original.bytes_between(copy.log_start_offset(), copy.log_end_offset());
  return copied && left && *copied == *left;
}

Result<> resume_copy(FutureReplica& copy, Log& original, TimeMs now_ms) {
  TRY(copy.follow(original, now_ms));
  if (has_the_originals_segments(copy.log(), original) &&
      has_the_originals_size(copy.log(), original)) {
    return {};
  }
  log_warn(log_manager_logger, "{} has other records than {}, so the copy begins again",
           copy.log().directory(), original.directory());
  return copy.log().truncate_fully_and_start_at(original.log_start_offset());
}

}  // namespace

Storage::Directory* Storage::find_directory(std::string_view absolute_path) {
  const auto found = std::ranges::find_if(directories_, [&](const Directory& directory) {
    return std::filesystem::absolute(directory.files->path()) == absolute_path;
  });
  return found == directories_.end() ? nullptr : &*found;
}

void Storage::prefer_directory(const TopicPartition& partition, const Directory& directory) {
  std::erase_if(preferred_, [&](const auto& entry) { return entry.first == partition; });
  if (preferred_.size() == preferred_directories_max) {
    preferred_.pop_front();
  }
  preferred_.emplace_back(partition, static_cast<size_t>(&directory - directories_.data()));
}

Storage::Directory* Storage::take_preferred_directory(const TopicPartition& partition) {
  const auto found =
      std::ranges::find(preferred_, partition, &std::pair<TopicPartition, size_t>::first);
  if (found == preferred_.end()) {
    return nullptr;
  }
  Directory& directory = directories_[found->second];
  preferred_.erase(found);
  return directory.offline ? nullptr : &directory;
}

// --- a move

Result<> Storage::begin_move(Partition& partition, Directory& to, TimeMs now_ms) {
  const auto name =
      future_directory_name(to_string(partition.name()), {random_.next(), random_.next()});
  if (!name) {
    return fail(ErrorCode::InvalidTopicException, "The topic name is too long.");
  }
  const std::string path = to.files->path() + "/" + *name;
  LogOptions options = log_options(partition.topic(), partition.index(), to, path, now_ms);
  options.create = true;
  options.log_start_offset = partition.log().log_start_offset();
  options.recovery_point = options.high_watermark = options.cleaned_to = 0;
  Result<std::unique_ptr<Log>> log = Log::open(files_, std::move(options));
  if (!log) {
    (void)remove_tree(files_, path);  // else the next start would resume the move
    return std::unexpected(log.error());
  }
  ++partitions_in(to);
  to.news.recovery_point_fell = true;  // its checkpoints may describe an earlier log there
  partition.begin_move(std::make_unique<FutureReplica>(std::move(*log)));
  return {};
}

void Storage::cancel_move(Partition& partition, TimeMs now_ms) {
  const std::unique_ptr<FutureReplica> future = partition.end_move();
  if (future) {
    remove_log(future->log(), now_ms);
  }
}

Result<> Storage::finish_move(Partition& partition, TimeMs now_ms) {
  Log& original = partition.log();
  Log& copy = partition.future()->log();
  Directory* from = directory_of(original);
  Directory* to = directory_of(copy);
  CHECK(from != nullptr && to != nullptr, "{} moves from nowhere to {}", original.directory(),
        copy.directory());
  const std::string name = to_string(partition.name());
  TRY(copy.take_over(original));
  const Uuid unique{random_.next(), random_.next()};
  if (Result<> renamed = original.rename_directory(deleted_directory_name(name, unique));
      !renamed) {
    original.break_down(renamed.error());
    return renamed;
  }
  // The directories may be on two disks: the old name must be removed before the new one exists.
  if (const Result<> synced = files_.sync_directory(from->files->path()); !synced) {
    original.break_down(synced.error());
  }
  if (Result<> renamed = copy.rename_directory(name); !renamed) {
    copy.break_down(renamed.error());
    if (const Result<> back = original.rename_directory(name); !back) {
      original.break_down(back.error());
    }
    return renamed;
  }
  copy.set_config(partition.topic().log_config);
  deletions_.add_removed_log(original.directory(), now_ms);
  --partitions_in(*from);
  from->news.recovery_point_fell = to->news.recovery_point_fell = true;  // writes the checkpoints
  partition.finish_move();
  return {};
}

// --- at the start

// The process ended between the two renames. The metadata places the replica here, which happens
// only after the copy is complete.
Result<> Storage::finish_interrupted_move(const TopicReplicas& topic, const TopicPartition& name,
                                          const Uuid& directory_id) {
  const auto has_everything = [&](const FutureLog& future) {
    const Uuid& here = directories_[future.directory].properties.directory_id;
    return future.partition == name &&
           (here == directory_id || directory_id == migrating_directory);
  };
  const auto found = std::ranges::find_if(futures_, has_everything);
  if (found == futures_.end() || existing_.contains(name)) {
    return {};
  }
  const Directory& directory = directories_[found->directory];
  const std::string path = directory.files->path() + "/" + found->name;
  const auto id = TRY(read_partition_metadata(files_, path));
  if (id.has_value() && *id != topic.id) {
    return {};
  }
  TRY(files_.rename(path, directory.files->partition_path(name)));
  log_info(log_manager_logger, "{} had moved to {} when the broker stopped", to_string(name),
           directory.files->path());
  existing_.emplace(name, found->directory);
  futures_.erase(found);
  return {};
}

// Copying resumes where it stopped. The two are compared before anything is appended: a power
// loss may have left more in the copy than in the original.
void Storage::resume_move(Partition& partition, TimeMs now_ms) {
  const Directory* current = directory_of(partition);
  std::erase_if(futures_, [&](const FutureLog& future) {
    if (future.partition != partition.name()) {
      return false;
    }
    Directory& to = directories_[future.directory];
    if (partition.future() == nullptr && &to != current) {
      LogOptions options = log_options(partition.topic(), partition.index(), to,
                                       to.files->path() + "/" + future.name, now_ms);
      options.high_watermark = 0;  // what it lacks comes from the original
      Result<std::unique_ptr<Log>> log = Log::open(files_, std::move(options));
      auto copy = log ? std::make_unique<FutureReplica>(std::move(*log)) : nullptr;
      if (copy && resume_copy(*copy, partition.log(), now_ms)) {
        partition.begin_move(std::move(copy));
        return true;
      }
    }
    return false;
  });
}

// Copies of replicas that are not here, and those that could not be opened.
void Storage::remove_other_futures() {
  for (const FutureLog& future : std::exchange(futures_, {})) {
    const std::string parent = directories_[future.directory].files->path() + "/";
    const std::string to =
        parent + deleted_directory_name(future.name, {random_.next(), random_.next()});
    log_info(log_manager_logger, "Removing {}{}: no replica of this broker moves there", parent,
             future.name);
    --partitions_in_[future.directory];
    if (const Result<> renamed = files_.rename(parent + future.name, to); renamed) {
      deletions_.add(to, true, 0);
    } else {
      log_error(log_manager_logger, "{}", renamed.error().message);
    }
  }
}

}  // namespace kafka
