#include "broker/core/raft/metadata_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/base/check.h"

namespace kafka {
namespace {

constexpr std::string_view quorum_state_file = "quorum-state";
// Up to release 0.7, a node that waited an hour for a leader wrote this snapshot of nothing.
constexpr std::string_view snapshot_without_epoch = "00000000000000000000--000000001.checkpoint";
constexpr size_t snapshot_bytes_max = size_t{1} << 31;
constexpr int64_t snapshot_part_bytes_max = 8 << 20;

}  // namespace

MetadataLog::MetadataLog(Files& files, std::string directory)
    : files_(files), directory_(std::move(directory)) {}

std::string MetadataLog::path(std::string_view name) const {
  return fmt::format("{}/{}", directory_, name);
}

Result<std::unique_ptr<MetadataLog>> MetadataLog::open(Files& files, std::string directory,
                                                       const LogConfig& config, int64_t now_ms) {
  std::unique_ptr<MetadataLog> log(new MetadataLog(files, std::move(directory)));
  TRY(log->open_log(config, now_ms));
  TRY(log->remove_unusable_snapshots());
  TRY(log->find_snapshots());
  TRY(log->join_log_and_snapshot());
  return log;
}

// The whole log is scanned: it is small next to its snapshots, and a batch of it that the disk has
// damaged must not be served as metadata.
Result<> MetadataLog::open_log(const LogConfig& config, int64_t now_ms) {
  const auto status = TRY(files_.status(directory_));
  LogOptions options;
  options.directory = directory_;
  options.config = std::make_shared<const LogConfig>(config);
  options.topic_id = one_uuid;
  options.create = !status.has_value();
  options.now_ms = now_ms;
  options.deletions = &deletions_;
  options.reuses_lost_offsets = true;
  auto log = TRY(Log::open(files_, std::move(options)));
  log_ = std::move(log);
  return {};
}

Result<> MetadataLog::find_snapshots() {
  const auto entries = TRY(files_.list(directory_));
  for (const DirectoryEntry& entry : entries) {
    if (const auto id = parse_snapshot_file_name(entry.name)) {
      snapshots_.push_back(*id);
    }
  }
  std::ranges::sort(snapshots_);
  return {};
}

Result<> MetadataLog::remove_unusable_snapshots() {
  const auto entries = TRY(files_.list(directory_));
  for (const DirectoryEntry& entry : entries) {
    // Such a name ends in .part, .tmp or .deleted.
    if (entry.name.contains(".checkpoint.") || entry.name == snapshot_without_epoch) {
      TRY(files_.remove(path(entry.name)));
    }
  }
  return {};
}

// Two logs with a record of the same epoch at the same offset agree up to that record.
Result<bool> MetadataLog::log_leads_to(const SnapshotId& snapshot) {
  if (snapshot.offset <= start_offset() || snapshot.offset > end_offset()) {
    return snapshot.offset <= start_offset();
  }
  const auto bytes = TRY(read(snapshot.offset - 1, end_offset(), 1));
  const auto last = TRY(BatchView::at_front_of(bytes));
  return last.partition_leader_epoch() == snapshot.epoch;
}

Result<> MetadataLog::join_log_and_snapshot() {
  const SnapshotId newest = snapshots_.empty() ? SnapshotId{0, 0} : snapshots_.back();
  const int64_t snapshot_end = newest.offset;
  const bool fits = TRY(log_leads_to(newest));
  if (!fits) {
    TRY(log_->truncate_fully_and_start_at(snapshot_end));
  }
  if (snapshot_end < start_offset()) {
    return fail(ErrorCode::KafkaStorageError,
                fmt::format("{}: the log starts at offset {}, but the newest snapshot ends at {}: "
                            "the records between them are missing",
                            directory_, start_offset(), snapshot_end));
  }
  // A crash may come between the removal of old segments and that of their snapshots.
  while (!snapshots_.empty() && snapshots_.front().offset < start_offset()) {
    TRY(files_.remove(path(snapshot_file_name(snapshots_.front()))));
    snapshots_.erase(snapshots_.begin());
  }
  // The log start itself is not on disk: it is where the oldest snapshot ends.
  if (start_offset() > 0 && snapshots_.front().offset > start_offset()) {
    return log_->delete_records_before(snapshots_.front().offset, end_offset());
  }
  return {};
}

SnapshotId MetadataLog::start() const {
  for (const SnapshotId& id : snapshots_) {
    if (id.offset == start_offset()) {
      return id;
    }
  }
  CHECK(start_offset() == 0, "no snapshot ends at offset {}, where the log starts", start_offset());
  return {0, 0};
}

Result<LogHistory> MetadataLog::load_history(const VoterSet& configured) {
  LogHistory history(start());
  LogHistory::Voters base{-1, 0, configured};
  if (std::ranges::count(snapshots_, start()) > 0) {
    const auto bytes = TRY(read_snapshot(start()));
    auto voters = TRY(voters_of_snapshot(bytes));
    if (voters.first >= 1) {
      base = {-1, voters.first, std::move(voters.second)};
    }
  }
  history.set_base_voters(std::move(base));
  while (history.end_offset() < end_offset()) {
    const auto bytes = TRY(read(history.end_offset(), end_offset()));
    TRY(history.load(bytes));
  }
  return history;
}

Result<std::optional<QuorumState>> MetadataLog::load_quorum_state() {
  const auto text = TRY(read_file(files_, path(quorum_state_file), 1 << 20));
  if (!text.has_value()) {
    return std::nullopt;
  }
  return TRY(parse_quorum_state(*text));
}

Result<> MetadataLog::save_quorum_state(const QuorumState& state) {
  return write_file_atomically(files_, path(quorum_state_file), to_json(state));
}

Result<Bytes> MetadataLog::read_snapshot(const SnapshotId& id) {
  const std::string file = path(snapshot_file_name(id));
  auto text = TRY(read_file(files_, file, snapshot_bytes_max));
  if (!text.has_value()) {
    return fail(ErrorCode::SnapshotNotFound, fmt::format("{} is gone", file));
  }
  return Bytes(text->begin(), text->end());
}

Result<> MetadataLog::write_snapshot(const SnapshotId& id, const Bytes& content) {
  const std::string_view text(reinterpret_cast<const char*>(content.data()), content.size());
  const std::string file = path(snapshot_file_name(id));
  if (auto written = write_file_atomically(files_, file, text); !written) {
    TRY(remove_unusable_snapshots());  // the part that was written fills the disk
    // If only the sync of its name failed, the file is there, and retention would never remove it.
    const auto left = TRY(files_.status(file));
    TRY(left.has_value() ? files_.remove(file) : Result<>{});
    return written;
  }
  if (auto done = files_.make_read_only(file); !done) {  // a snapshot is never changed
    return done;
  }
  CHECK(snapshots_.empty() || snapshots_.back() < id, "snapshot {} is not the newest",
        snapshot_file_name(id));
  snapshots_.push_back(id);
  return {};
}

Result<int64_t> MetadataLog::snapshot_bytes() {
  int64_t bytes = 0;
  for (const SnapshotId& id : snapshots_) {
    const auto status = TRY(files_.status(path(snapshot_file_name(id))));
    bytes += status.has_value() ? status->size : 0;
  }
  return bytes;
}

Result<> MetadataLog::apply_retention(int64_t bytes_max, int64_t ms_max, TimeMs now_ms) {
  while (snapshots_.size() > 1) {
    const std::string oldest = path(snapshot_file_name(snapshots_.front()));
    const auto status = TRY(files_.status(oldest));
    const int64_t in_snapshots = TRY(snapshot_bytes());
    const bool too_large = bytes_max >= 0 && log_->size_bytes() + in_snapshots > bytes_max;
    const bool too_old =
        ms_max >= 0 && status.has_value() && now_ms.wall - status->modified_ms > ms_max;
    if (!too_large && !too_old && status.has_value()) {
      break;
    }
    // The log before the second oldest snapshot is only needed by who would start from the oldest.
    TRY(log_->delete_records_before(snapshots_[1].offset, end_offset()));
    TRY(log_->apply_retention(now_ms, end_offset()));
    TRY(status.has_value() ? files_.remove(oldest) : Result<>{});
    snapshots_.erase(snapshots_.begin());
  }
  return {};
}

Result<> MetadataLog::write_snapshot_chunk(const SnapshotId& id, int64_t position,
                                           const Bytes& bytes) {
  TRY(position == 0 ? remove_unusable_snapshots() : Result<>{});  // those of earlier attempts
  const std::string part = path(snapshot_file_name(id) + ".part");
  const auto file =
      TRY(files_.open(part, position == 0 ? OpenMode::CreateEmpty : OpenMode::Existing));
  return bytes.empty() ? Result<>{} : file->write_at(position, bytes);
}

// The name first, then the log: after a crash in between, join_log_and_snapshot() drops the log.
Result<> MetadataLog::install_snapshot(const SnapshotId& id) {
  const std::string name = path(snapshot_file_name(id));
  auto file = TRY(files_.open(name + ".part", OpenMode::Existing));
  TRY(file->sync());
  file.reset();
  TRY(files_.rename(name + ".part", name));
  TRY(files_.sync_directory(directory_));
  TRY(files_.make_read_only(name));
  std::erase(snapshots_, id);
  for (const SnapshotId& old : std::exchange(snapshots_, {id})) {
    TRY(files_.remove(path(snapshot_file_name(old))));
  }
  return log_->truncate_fully_and_start_at(id.offset);
}

Result<MetadataLog::SnapshotPart> MetadataLog::read_snapshot_part(const SnapshotId& id,
                                                                  int64_t position,
                                                                  int32_t bytes_max) {
  const std::string name = snapshot_file_name(id);
  if (id.offset == 0 || std::ranges::count(snapshots_, id) == 0) {
    return fail(ErrorCode::SnapshotNotFound, fmt::format("there is no snapshot {}", name));
  }
  const auto file = TRY(files_.open(path(name), OpenMode::Existing));
  const auto size = TRY(file->size());
  if (position < 0 || position >= size) {
    return fail(ErrorCode::PositionOutOfRange,
                fmt::format("snapshot {} has {} bytes, {} is not in it", name, size, position));
  }
  SnapshotPart part;
  part.file_bytes = size;
  part.bytes.resize(static_cast<size_t>(
      std::clamp<int64_t>(bytes_max, 1, std::min(size - position, snapshot_part_bytes_max))));
  const auto read = TRY(file->read_at(position, part.bytes));
  part.bytes.resize(read);
  return part;
}

Result<Bytes> MetadataLog::read(int64_t offset, int64_t end_offset, int32_t bytes_max) {
  return log_->read_bytes(offset, bytes_max, end_offset);
}

Result<> MetadataLog::append(Bytes& batch, int32_t epoch, TimeMs now_ms) {
  const auto appended = log_->append_as_leader(batch, epoch, now_ms);
  if (!appended && appended.error().code == ErrorCode::RecordListTooLarge) {
    return fail(ErrorCode::RecordListTooLarge,
                fmt::format("A batch of metadata does not fit: {}. Raise or remove "
                            "internal.metadata.log.segment.bytes",
                            appended.error().message));
  }
  return appended ? Result<>{} : std::unexpected(appended.error());
}

Result<> MetadataLog::append_fetched(const Bytes& batches, int64_t now_ms) {
  const auto appended = log_->append_as_follower(batches, now_ms);
  return appended ? Result<>{} : std::unexpected(appended.error());
}

Result<> MetadataLog::flush_with_names() {
  TRY(log_->flush());
  TRY(files_.sync_directory(directory_));
  return files_.sync_directory(directory_.substr(0, directory_.rfind('/')));
}

// The newest snapshot goes last: after a crash in between, it is still what the node starts from.
Result<> MetadataLog::discard() {
  TRY(log_->truncate_fully_and_start_at(0));
  for (const SnapshotId& id : std::exchange(snapshots_, {})) {
    TRY(files_.remove(path(snapshot_file_name(id))));
  }
  return {};
}

Result<> MetadataLog::truncate_to(int64_t offset) {
  const auto cut = log_->truncate_to(offset);
  return cut ? Result<>{} : std::unexpected(cut.error());
}

}  // namespace kafka
