// Storage: decides which log directories the broker uses.
//
//   at start         a directory that cannot be read or is not formatted is offline
//   while running    a directory goes offline after any disk failure in it, and when it is removed,
//                    renamed or unmounted
//   duplicates       if two directories hold the same partition, the broker does not start
//
// note_failure() hears of every failed operation of Files, so no other code has to report one.
// node/storage/failed_directories.cc says what happens next.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/base/loggers.h"
#include "broker/core/controller/format.h"
#include "broker/core/controller/image.h"
#include "broker/core/controller/partition_change.h"
#include "broker/core/log/file_names.h"
#include "broker/io/log_format.h"
#include "broker/node/storage/storage.h"

namespace kafka {

namespace {

constexpr std::string_view metadata_log_name = "/__cluster_metadata-0";
constexpr int64_t look_interval_ms = 100;

bool is_in_directory(const std::string& path, const std::string& directory) {
  return path.starts_with(directory) &&
         (path.size() == directory.size() || path[directory.size()] == '/');
}

}  // namespace

// --- the configured directories

std::vector<Uuid> Storage::directory_ids() const {
  std::vector<Uuid> ids;
  for (const Directory& directory : directories_) {
    if (!directory.offline) {
      ids.push_back(directory.properties.directory_id);
    }
  }
  return ids;
}

std::vector<Uuid> Storage::offline_directory_ids() const {
  std::vector<Uuid> ids;
  for (const Directory& directory : directories_) {
    if (directory.offline && directory.properties.directory_id != Uuid{}) {
      ids.push_back(directory.properties.directory_id);
    }
  }
  return ids;
}

std::vector<Uuid> Storage::cordoned_directory_ids() const {
  std::vector<Uuid> ids;
  for (const Directory& directory : directories_) {
    if (directory.cordoned && !directory.offline) {
      ids.push_back(directory.properties.directory_id);
    }
  }
  return ids;
}

void Storage::set_cordoned(const BrokerConfig& config) {
  for (size_t i = 0; i < directories_.size(); ++i) {
    directories_[i].cordoned = config.is_cordoned(config.log_dirs[i]);
  }
}

bool Storage::all_offline() const {
  return std::ranges::all_of(directories_, &Directory::offline);
}

int64_t Storage::previous_broker_epoch() const {
  const int64_t epoch = directories_.front().clean_shutdown_epoch;
  // A directory that was offline meanwhile has the epoch of an earlier stop.
  const bool clean = std::ranges::all_of(directories_, [&](const Directory& directory) {
    return directory.clean_shutdown && directory.clean_shutdown_epoch == epoch;
  });
  return clean ? epoch : -1;
}

// --- at the start

// Apache Kafka before 3.7 gave directories no id. They get one at their first start.
Result<> Storage::add_directory_id(const std::string& path, MetaProperties& properties) {
  if (!properties.directory_id.is_zero()) {
    return {};
  }
  properties.directory_id = random_uuid(random_);
  log_info(log_manager_logger, "Rewriting {}/meta.properties with directory.id={}", path,
           properties.directory_id.to_string());
  return LogDirectory::unopened(files_, path)->write_meta_properties(properties);
}

// The metadata log is in one directory, which this node cannot do without.
Result<> Storage::open_metadata_directory(const BrokerConfig& config) {
  const auto holds_metadata = [&](const Directory& directory) {
    return directory.properties.directory_id == metadata_directory_id_;
  };
  if (std::ranges::none_of(directories_, holds_metadata)) {
    auto locked = TRY(LogDirectory::open(files_, config.metadata_log_dir));
    metadata_alone_ = Directory{};
    metadata_alone_->files = std::move(locked);
    metadata_alone_->properties.directory_id = metadata_directory_id_;
  }
  for (const Directory& directory : directories_) {
    if (holds_metadata(directory)) {
      if (directory.news.failure) {
        return fail(ErrorCode::KafkaStorageError,
                    fmt::format("The directory of the metadata log, {}, cannot be used: {}",
                                config.metadata_log_dir, directory.news.failure->message));
      }
      continue;
    }
    const std::string misplaced = directory.files->path() + std::string(metadata_log_name);
    if (const auto there = files_.status(misplaced); there && there->has_value()) {
      return fail(ErrorCode::InvalidConfig,
                  fmt::format("Found unexpected metadata location in data directory {} (the "
                              "configured metadata directory is {}). Without metadata.log.dir the "
                              "first entry of log.dirs is that directory: set it, or restore the "
                              "order of log.dirs",
                              misplaced, config.metadata_log_dir));
    }
  }
  return {};
}

// Directories that have failed so far go offline, unless that leaves a broker with none.
Result<> Storage::leave_out_unusable(const BrokerConfig& config) {
  const auto failed = [](const Directory& directory) { return directory.news.failure.has_value(); };
  if (config.is_broker && std::ranges::all_of(directories_, failed)) {
    return fail(ErrorCode::KafkaStorageError,
                fmt::format("None of the log directories can be used. {}",
                            directories_.front().news.failure->message));
  }
  for (Directory& directory : directories_) {
    if (failed(directory)) {
      directory.offline = true;
      log_error(log_manager_logger,
                "Log directory {} is offline, the broker serves the others. Start it again when "
                "the directory is back. {}",
                directory.files->path(), directory.news.failure->message);
    }
  }
  return {};
}

const Storage::Directory* Storage::directory_with(const Uuid& directory_id) const {
  const auto found = std::ranges::find(directories_, directory_id, [](const Directory& directory) {
    return directory.properties.directory_id;
  });
  return found == directories_.end() ? nullptr : &*found;
}

// A partition's log may be in an offline directory. A replica without a directory in the metadata
// is new, unless the broker has just started. If the replica was in sync and log.dirs no longer
// names its directory, the log was there: a new, empty log would be mistaken for the complete one.
// But if a new directory is there, a disk was replaced. The broker has then registered as after a
// crash, and has no claim to be in sync (KIP-966).
bool Storage::may_be_elsewhere(const Uuid& directory_id, bool in_sync) const {
  if (is_reserved_directory(directory_id)) {
    return !all_open_ && std::ranges::any_of(directories_, &Directory::offline);
  }
  if (const Directory* named = directory_with(directory_id)) {
    return named->offline;
  }
  const bool is_replaced = std::ranges::any_of(directories_, &Directory::is_new);
  return (in_sync && !is_replaced) ||
         std::ranges::any_of(directories_, [](const Directory& directory) {
           return directory.offline && directory.properties.directory_id == Uuid{};
         });
}

// --- one partition in two directories

Result<int64_t> Storage::record_bytes(const Copy& copy) {
  const std::string path = path_of(copy);
  const auto listing = TRY(files_.list(path));
  int64_t bytes = 0;
  for (const DirectoryEntry& entry : listing) {
    if (entry.name.ends_with(log_suffix)) {
      const auto status = files_.status(path + "/" + entry.name);
      bytes += status && status->has_value() ? (*status)->size : 0;
    }
  }
  return bytes;
}

// A log without a topic id may belong to any topic; it counts only if it is not empty.
Result<bool> Storage::holds_records_of(const Copy& copy, const Uuid& topic_id) {
  const auto id = TRY(read_partition_metadata(files_, path_of(copy)));
  if (id.has_value()) {
    return *id == topic_id;
  }
  const Result<int64_t> bytes = record_bytes(copy);
  return bytes ? Result<bool>(*bytes > 0) : std::unexpected(bytes.error());
}

std::string Storage::describe(const Copy& copy) {
  return fmt::format("{} ({} bytes of records)", path_of(copy), record_bytes(copy).value_or(0));
}

Result<> Storage::settle_copies(const MetadataImage& image) {
  std::vector<std::string> twice;
  for (Copy& copy : copies_) {
    size_t& first = existing_.at(copy.partition);
    const TopicImage* topic = image.topic(copy.partition.topic);
    const PartitionImage* partition =
        topic == nullptr ? nullptr : topic->partition(copy.partition.partition);
    if (partition == nullptr ||
        std::ranges::count(partition->replicas, replicas_.context().local_id) == 0) {
      continue;  // finish_opening() sets the first aside
    }
    const Result<bool> first_counts = holds_records_of({copy.partition, first}, topic->id);
    const Result<bool> copy_counts = holds_records_of(copy, topic->id);
    if (directories_[first].news.failure || directories_[copy.directory].news.failure) {
      // The two logs cannot be compared: the partition is offline, like the directory that failed.
      copy.directory = first = directories_[first].news.failure ? first : copy.directory;
      continue;
    }
    if (!first_counts || !copy_counts) {
      return std::unexpected(first_counts ? copy_counts.error() : first_counts.error());
    }
    if (*first_counts && *copy_counts) {
      twice.push_back(fmt::format("Duplicate log directories for {} are found in both {} and {}.",
                                  to_string(copy.partition), describe({copy.partition, first}),
                                  describe(copy)));
    } else if (*copy_counts) {
      std::swap(first, copy.directory);
    }
  }
  for (size_t i = 1; i < twice.size(); ++i) {
    log_error(log_manager_logger, "{}", twice[i]);
  }
  if (!twice.empty()) {
    return fail(
        ErrorCode::InvalidConfig,
        fmt::format("{} One of the two is a copy, or was created while the other was missing. Move "
                    "it out of the log directories and start the broker again",
                    twice.front()));
  }
  for (const Copy& copy : std::exchange(copies_, {})) {
    if (directories_[copy.directory].news.failure) {
      continue;
    }
    TRY(set_aside(directories_[copy.directory], copy.partition));
    --partitions_in_[copy.directory];
  }
  return {};
}

// --- while running

void Storage::note_failure(const std::string& path, const Error& error, Files::Cause cause) {
  for_each_directory([&](Directory& directory) {
    if (is_in_directory(path, directory.files->path()) && !directory.news.failure) {
      (cause == Files::Cause::Full ? directory.refusal : directory.news.failure) = error;
    }
  });
}

std::pair<Storage::Directory*, Error> Storage::take_full() {
  for (Directory& directory : directories_) {
    if (directory.refusal) {
      return {&directory, *std::exchange(directory.refusal, std::nullopt)};
    }
  }
  return {};
}

// As LogDirectory::check_in_place(), and with the metadata log if that is in it.
Result<bool> Storage::check(const Directory& directory) {
  const Result<bool> changed = directory.files->check_in_place();
  if (!changed || directory.properties.directory_id != metadata_directory_id_) {
    return changed;
  }
  const std::string path = directory.files->path() + std::string(metadata_log_name);
  const auto status = TRY(files_.status(path));
  if (!status.has_value()) {
    return fail(ErrorCode::KafkaStorageError,
                fmt::format("{} was removed under the running broker", path));
  }
  return changed;
}

bool Storage::notice_lost_directories(TimeMs now_ms) {
  if (now_ms - looked_ms_ < look_interval_ms) {
    return false;
  }
  looked_ms_ = now_ms;
  bool any_changed = false;
  for_each_directory([&](Directory& directory) {
    if (directory.news.failure) {
      return;
    }
    const Result<bool> changed = check(directory);
    if (changed) {
      any_changed = any_changed || *changed;
    } else {
      directory.news.failure = changed.error();
    }
  });
  if (any_changed) {  // checkpoints make this true every few seconds
    replicas_.for_each([](Partition& partition) {
      (void)partition.log().check_tail();  // it reports a failure to its directory
    });
  }
  bool any_lost = false;
  for_each_directory([&](const Directory& directory) {
    any_lost = any_lost || (directory.news.failure && !directory.offline);
  });
  return any_lost;
}

std::vector<const Storage::Directory*> Storage::take_failed_offline() {
  std::vector<const Directory*> failed;
  for_each_directory([&](Directory& directory) {
    if (!directory.news.failure || directory.offline) {
      return;
    }
    directory.offline = true;
    failed.push_back(&directory);
    replicas_.for_each([&](Partition& partition) {
      if (directory_of(partition) == &directory) {
        partition.log().break_down(*directory.news.failure);
        partition.note_moved();
      }
      if (FutureReplica* future = partition.future();
          future != nullptr && directory_of(future->log()) == &directory) {
        future->log().break_down(*directory.news.failure);
      }
    });
  });
  return failed;
}

}  // namespace kafka
