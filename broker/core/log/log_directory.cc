#include "broker/core/log/log_directory.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "broker/base/text.h"
#include "broker/config/properties.h"
#include "broker/core/log/checkpoint_text.h"
#include "broker/core/log/clean_shutdown.h"
#include "broker/core/log/segment_sizes.h"

namespace kafka {

namespace {

constexpr std::string_view meta_properties_name = "meta.properties";
constexpr std::string_view clean_shutdown_name = ".kafka_cleanshutdown";
constexpr std::string_view lock_name = ".lock";
constexpr size_t file_name_bytes_max = 255;
constexpr size_t unique_digits = 32;
constexpr std::string_view future_suffix = "-future";

std::string_view name_of(CheckpointFile which) {
  switch (which) {
    case CheckpointFile::RecoveryPoint:
      return "recovery-point-offset-checkpoint";
    case CheckpointFile::HighWatermark:
      return "replication-offset-checkpoint";
    case CheckpointFile::LogStartOffset:
      return "log-start-offset-checkpoint";
    case CheckpointFile::Cleaner:
      break;
  }
  return "cleaner-offset-checkpoint";
}

std::unexpected<Error> wrong(std::string_view key, std::string_view problem) {
  return fail(ErrorCode::InvalidConfig, fmt::format("meta.properties: {} {}", key, problem));
}

// "orders-3" without its suffix "-delete", …: at the last dash.
std::optional<TopicPartition> split_at_last_dash(std::string_view name) {
  const size_t dash = name.rfind('-');
  if (dash == std::string_view::npos || dash == 0) {
    return std::nullopt;
  }
  const auto partition = parse_number<int32_t>(name.substr(dash + 1));
  if (!partition || *partition < 0) {
    return std::nullopt;
  }
  return TopicPartition{std::string(name.substr(0, dash)), *partition};
}

// "orders-3.0123…-delete": a dot, 32 hexadecimal digits and the suffix behind a partition's name.
bool has_unique_suffix(std::string_view name, std::string_view suffix) {
  if (!name.ends_with(suffix) || name.size() < suffix.size() + unique_digits + 1) {
    return false;
  }
  name.remove_suffix(suffix.size());
  const std::string_view hex = name.substr(name.size() - unique_digits);
  return name[name.size() - unique_digits - 1] == '.' &&
         hex.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

}  // namespace

// ---- Names ----

std::optional<TopicPartition> parse_partition_directory(std::string_view name) {
  if (has_unique_suffix(name, "-delete") || has_unique_suffix(name, future_suffix) ||
      has_unique_suffix(name, "-stray")) {
    return std::nullopt;
  }
  return split_at_last_dash(name);
}

namespace {

std::string renamed_directory(std::string_view name, const Uuid& unique, std::string_view why) {
  name = without_future_suffix(name);
  const size_t dash = std::min(name.rfind('-'), name.size());
  const std::string suffix =
      fmt::format("{}.{:016x}{:016x}-{}", name.substr(dash), unique.high, unique.low, why);
  return std::string(name.substr(0, std::min(dash, file_name_bytes_max - suffix.size()))) + suffix;
}

}  // namespace

std::string deleted_directory_name(std::string_view name, const Uuid& unique) {
  return renamed_directory(name, unique, "delete");
}

std::string stray_directory_name(std::string_view name, const Uuid& unique) {
  return renamed_directory(name, unique, "stray");
}

std::optional<std::string> future_directory_name(std::string_view name, const Uuid& unique) {
  constexpr size_t suffix_bytes = 1 + unique_digits + future_suffix.size();
  return name.size() + suffix_bytes > file_name_bytes_max
             ? std::nullopt
             : std::optional(renamed_directory(name, unique, "future"));
}

std::string_view without_future_suffix(std::string_view name) {
  return has_unique_suffix(name, future_suffix)
             ? name.substr(0, name.size() - future_suffix.size() - unique_digits - 1)
             : name;
}

// ---- meta.properties ----

Result<MetaProperties> parse_meta_properties(std::string_view text) {
  const auto lines = TRY(parse_properties(text));
  ConfigMap values;
  for (const Property& line : lines) {
    values[line.key] = trim(line.value);
  }
  // Version 0 was written with ZooKeeper, and a cluster that has migrated may still have it.
  const std::string version = values.try_emplace("version", "0").first->second;
  if (version != "0" && version != "1") {
    return wrong("version", "must be 0 or 1");
  }
  MetaProperties properties;
  properties.cluster_id = values["cluster.id"];
  if (properties.cluster_id.empty()) {
    return wrong("cluster.id", "is missing");
  }
  const char* id_key = version == "0" ? "broker.id" : "node.id";
  const auto node_id = parse_number<int32_t>(values[id_key]);
  if (!node_id || *node_id < 0) {
    return wrong(id_key, fmt::format("must be a non-negative number in version {}", version));
  }
  properties.node_id = *node_id;
  if (const auto id = values.find("directory.id"); id != values.end()) {
    const auto parsed = Uuid::parse(id->second);
    if (!parsed) {
      return wrong("directory.id", "is not an id of 22 characters");
    }
    properties.directory_id = *parsed;
  }
  return properties;
}

std::string format_meta_properties(const MetaProperties& properties) {
  return fmt::format("#\n#\ncluster.id={}\ndirectory.id={}\nnode.id={}\nversion=1\n",
                     properties.cluster_id, properties.directory_id.to_string(),
                     properties.node_id);
}

// ---- partition.metadata ----

static constexpr size_t partition_metadata_bytes = 43;

Result<std::optional<Uuid>> read_partition_metadata(Files& files, const std::string& directory) {
  const std::string path = directory + "/" + std::string(partition_metadata_name);
  const auto text = TRY(read_file(files, path));
  // Too short, or zeros in it: a power loss kept the file's name and not all of its contents, which
  // are not synced for every new partition. What it said is known from the metadata log.
  if (!text.has_value() || text->size() < partition_metadata_bytes ||
      text->find('\0') != std::string::npos) {
    return std::nullopt;
  }
  // Later versions begin with the same two lines.
  const auto lines = parse_properties(*text);
  const bool is_known = lines && lines->size() >= 2 && lines->at(0).key == "version" &&
                        parse_number<uint32_t>(trim(lines->at(0).value)) &&
                        lines->at(1).key == "topic_id";
  const auto id = is_known ? Uuid::parse(trim(lines->at(1).value)) : std::nullopt;
  if (!id) {
    return fail(ErrorCode::KafkaStorageError, fmt::format("{} has no topic id in it", path));
  }
  return id;
}

Result<> write_partition_metadata(Files& files, const std::string& directory,
                                  const Uuid& topic_id) {
  return write_file(files, directory + "/" + std::string(partition_metadata_name),
                    fmt::format("version: 0\ntopic_id: {}", topic_id.to_string()));
}

// ---- The directory ----

LogDirectory::LogDirectory(Files& files, std::string path, std::unique_ptr<FileLock> lock)
    : files_(files), path_(std::move(path)), lock_(std::move(lock)) {}

Result<std::unique_ptr<LogDirectory>> LogDirectory::open(Files& files, std::string path) {
  while (path.size() > 1 && path.ends_with('/')) {
    path.pop_back();
  }
  const auto status = TRY(files.status(path));
  if (!status.has_value()) {
    TRY(files.make_directory(path));
  } else if (!status->is_directory) {
    return fail(ErrorCode::KafkaStorageError, fmt::format("{} is not a directory", path));
  }
  auto lock = TRY(files.lock(path + "/" + std::string(lock_name)));
  if (lock == nullptr) {
    return fail(ErrorCode::KafkaStorageError,
                fmt::format("Failed to acquire lock on file .lock in {}. Another broker is using "
                            "this directory: stop it, or give this one log.dirs of its own",
                            path));
  }
  std::unique_ptr<LogDirectory> directory(
      new LogDirectory(files, std::move(path), std::move(lock)));
  const auto opened = TRY(files.status(directory->path_));
  directory->identity_ = opened.has_value() ? opened->identity : 0;
  return directory;
}

std::unique_ptr<LogDirectory> LogDirectory::unopened(Files& files, std::string path) {
  return std::unique_ptr<LogDirectory>(new LogDirectory(files, std::move(path), nullptr));
}

Result<bool> LogDirectory::check_in_place() {
  const auto status = TRY(files_.status(path_));
  if (!status.has_value()) {
    return fail(
        ErrorCode::KafkaStorageError,
        fmt::format("{} was removed, renamed or unmounted under the running broker", path_));
  }
  if (status->identity != identity_) {
    return fail(ErrorCode::KafkaStorageError,
                fmt::format("{} is not the directory that the broker opened", path_));
  }
  const auto properties = TRY(files_.status(file(meta_properties_name)));
  if (!properties.has_value()) {
    return fail(ErrorCode::KafkaStorageError,
                fmt::format("{} was removed under the running broker", file(meta_properties_name)));
  }
  return std::exchange(modified_ms_, status->modified_ms) != status->modified_ms;
}

std::string LogDirectory::file(std::string_view name) const {
  return path_ + "/" + std::string(name);
}

std::string LogDirectory::partition_path(const TopicPartition& partition) const {
  return file(to_string(partition));
}

Result<std::vector<LogDirectoryEntry>> LogDirectory::scan() {
  const auto listing = TRY(files_.list(path_));
  constexpr std::array<std::pair<std::string_view, LogDirectoryEntryKind>, 3> suffixes = {{
      {"-delete", LogDirectoryEntryKind::Deleted},
      {future_suffix, LogDirectoryEntryKind::Future},
      {"-stray", LogDirectoryEntryKind::Stray},
  }};
  std::vector<LogDirectoryEntry> entries;
  for (const DirectoryEntry& entry : listing) {
    if (!entry.is_directory) {
      continue;
    }
    const auto leftover = std::ranges::find_if(
        suffixes, [&](const auto& suffix) { return has_unique_suffix(entry.name, suffix.first); });
    if (leftover != suffixes.end()) {
      // Only a future replica's name says for sure whose it is: the others may be cut.
      auto partition = split_at_last_dash(without_future_suffix(entry.name));
      entries.push_back({.name = entry.name,
                         .partition = std::move(partition).value_or(TopicPartition{}),
                         .kind = leftover->second});
    } else if (auto partition = split_at_last_dash(entry.name)) {
      entries.push_back({.name = entry.name, .partition = std::move(*partition)});
    }
  }
  return entries;
}

Result<std::optional<MetaProperties>> LogDirectory::read_meta_properties() {
  const auto text = TRY(read_file(files_, file(meta_properties_name)));
  if (!text.has_value()) {
    return std::nullopt;
  }
  return TRY(parse_meta_properties(*text));
}

Result<> LogDirectory::write_meta_properties(const MetaProperties& properties) {
  return write_file_atomically(files_, file(meta_properties_name),
                               format_meta_properties(properties));
}

Result<OffsetCheckpoint> LogDirectory::read_checkpoint(CheckpointFile which) {
  const auto text = TRY(read_file(files_, file(name_of(which))));
  const std::string contents = text.value_or("");  // the rows point into it
  if (trim(contents) == "0") {
    return OffsetCheckpoint{};  // as in Apache Kafka, the version alone is a file without rows
  }
  const auto rows = TRY(parse_checkpoint_text(contents, 3, name_of(which)));
  OffsetCheckpoint offsets;
  offsets.reserve(rows.size());
  for (const CheckpointRow& row : rows) {
    const auto partition = parse_number<int32_t>(row[1]);
    const auto offset = parse_number<int64_t>(row[2]);
    if (!partition || !offset) {
      return fail(ErrorCode::KafkaStorageError,
                  fmt::format("{}: row '{} {} {}' is not topic, partition, offset", name_of(which),
                              row[0], row[1], row[2]));
    }
    offsets[{std::string(row[0]), *partition}] = *offset;
  }
  return offsets;
}

Result<> LogDirectory::write_checkpoint(CheckpointFile which, const OffsetCheckpoint& offsets) {
  std::string text = fmt::format("0\n{}\n", offsets.size());
  for (const auto& [partition, offset] : offsets) {
    text += fmt::format("{} {} {}\n", partition.topic, partition.partition, offset);
  }
  return write_file_atomically(files_, file(name_of(which)), text);
}

// ---- The marker of a clean stop ----

Result<std::optional<int64_t>> LogDirectory::read_clean_shutdown() {
  const auto text = TRY(read_file(files_, file(clean_shutdown_name)));
  if (!text.has_value()) {
    return std::nullopt;
  }
  return broker_epoch_in(*text);
}

Result<> LogDirectory::write_clean_shutdown(int64_t broker_epoch) {
  return write_file_atomically(files_, file(clean_shutdown_name),
                               clean_shutdown_text(broker_epoch));
}

Result<> LogDirectory::remove_clean_shutdown() {
  TRY(remove_segment_sizes(files_, path_));
  const auto status = TRY(files_.status(file(clean_shutdown_name)));
  if (!status.has_value()) {
    return {};
  }
  TRY(files_.remove(file(clean_shutdown_name)));
  return files_.sync_directory(path_);
}

}  // namespace kafka
