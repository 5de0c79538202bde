#include "broker/base/env.h"

#include "broker/base/check.h"

namespace kafka {

namespace {

std::span<const uint8_t> as_bytes(std::string_view text) {
  return {reinterpret_cast<const uint8_t*>(text.data()), text.size()};
}

Result<> write_whole(Files& files, const std::string& path, std::string_view contents, bool sync) {
  auto file = TRY(files.open(path, OpenMode::CreateEmpty));
  if (!contents.empty()) {
    TRY(file->write_at(0, as_bytes(contents)));
  }
  return sync ? file->sync() : Result<>{};
}

}  // namespace

Result<> File::sync() {
  auto pending = prepare_sync();
  return pending ? (*pending)->run() : Result<>(std::unexpected(pending.error()));
}

Result<> Files::sync_directory(const std::string& path) {
  auto pending = prepare_directory_sync(path);
  return pending ? (*pending)->run() : Result<>(std::unexpected(pending.error()));
}

Result<std::optional<std::string>> read_file(Files& files, const std::string& path,
                                             size_t limit_bytes) {
  const auto status = TRY(files.status(path));
  if (!status.has_value()) {
    return std::nullopt;
  }
  const auto size = static_cast<size_t>(status->size);
  if (size > limit_bytes) {
    return fail(ErrorCode::KafkaStorageError,
                fmt::format("{} has {} bytes, more than the {} allowed", path, size, limit_bytes));
  }
  auto file = TRY(files.open(path, OpenMode::Existing));
  std::string contents(size, '\0');
  const auto read =
      TRY(file->read_at(0, {reinterpret_cast<uint8_t*>(contents.data()), contents.size()}));
  contents.resize(read);
  return contents;
}

Result<> write_file(Files& files, const std::string& path, std::string_view contents) {
  return write_whole(files, path, contents, false);
}

Result<> write_file_atomically(Files& files, const std::string& path, std::string_view contents,
                               bool sync) {
  const std::string temporary = path + ".tmp";
  TRY(write_whole(files, temporary, contents, sync));
  TRY(files.rename(temporary, path));
  if (!sync) {
    return {};
  }
  const size_t slash = path.rfind('/');
  return files.sync_directory(slash == std::string::npos ? "." : path.substr(0, slash));
}

Result<> remove_tree(Files& files, const std::string& path) {
  const auto status = TRY(files.status(path));
  if (!status.has_value()) {
    return {};
  }
  if (status->is_directory) {
    const auto entries = TRY(files.list(path));
    for (const DirectoryEntry& entry : entries) {
      TRY(remove_tree(files, path + "/" + entry.name));
    }
  }
  return files.remove(path);
}

}  // namespace kafka
