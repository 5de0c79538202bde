#include "labs/local/os/text_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <fstream>
#include <memory>
#include <optional>
#include <system_error>

#include "broker/io/whole_file.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

constexpr mode_t owner_only = S_IRUSR | S_IWUSR;

struct StreamCloser {
  void operator()(std::FILE* stream) const { std::fclose(stream); }
};
using Stream = std::unique_ptr<std::FILE, StreamCloser>;

struct DraftRemover {
  void operator()(const fs::path* draft) const { unlink(draft->c_str()); }
};

std::unexpected<kafka::Error> write_failure(const fs::path& path) {
  const int cause = errno;
  return kafka::fail(kafka::ErrorCode::KafkaStorageError,
                     fmt::format("cannot write {}: {}. Is the disk full or the folder read-only?",
                                 path.string(), std::generic_category().message(cause)));
}

// Where the links lead, even if no file is there yet. Nothing for what a rename must not replace: a
// device, a pipe, or an open descriptor such as /dev/stdout.
std::optional<fs::path> file_behind(fs::path path) {
  constexpr int links_max = 40;  // as Linux
  std::error_code error;         // the write tells
  for (int links = 0; fs::is_symlink(path, error); ++links) {
    const fs::path folder = fs::canonical(fs::absolute(path).parent_path(), error);
    if (links == links_max || folder.string().starts_with("/proc/")) {
      return std::nullopt;
    }
    path = folder / fs::read_symlink(path, error);
  }
  return fs::is_other(path, error) ? std::nullopt : std::optional(path);
}

// These two set errno if they fail.
Stream create_draft(const fs::path& draft, const fs::path& file, bool is_private) {
  struct stat old{};
  const bool keeps_mode = !is_private && lstat(file.c_str(), &old) == 0 && S_ISREG(old.st_mode);
  const mode_t mode = keeps_mode ? old.st_mode & ACCESSPERMS : is_private ? owner_only : DEFFILEMODE;
  const int fd = open(draft.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
  Stream stream(fd < 0 ? nullptr : fdopen(fd, "w"));
  // Some file systems have no modes, so the mode is set only if the umask has changed it.
  struct stat made{};
  if (stream && keeps_mode &&
      (fstat(fd, &made) != 0 || ((made.st_mode & ACCESSPERMS) != mode && fchmod(fd, mode) != 0))) {
    return nullptr;
  }
  return stream;
}

bool write_and_close(Stream stream, const std::function<void(std::FILE*)>& write, bool is_durable) {
  if (!stream) {
    return false;
  }
  write(stream.get());
  return std::fflush(stream.get()) == 0 && std::ferror(stream.get()) == 0 &&
         (!is_durable || fsync(fileno(stream.get())) == 0) && std::fclose(stream.release()) == 0;
}

}  // namespace

std::string read_file(const std::filesystem::path& path) {
  return kafka::read_whole_file(path).value_or("");
}

std::string read_file_from(const fs::path& path, size_t offset, size_t length_max) {
  std::ifstream in(path, std::ios::binary | std::ios::ate);
  const auto from = static_cast<std::streamoff>(offset);
  const auto rest = static_cast<size_t>(std::max<std::streamoff>(in.tellg() - from, 0));
  std::string bytes(std::min(rest, length_max), '\0');
  bytes.resize(static_cast<size_t>(in.seekg(from).read(bytes.data(), std::ssize(bytes)).gcount()));
  return bytes;
}

Result<> replace_file(const fs::path& path, std::string_view content, const FileOptions& options) {
  const auto write = [&](std::FILE* out) {
    if (!content.empty()) {
      std::fwrite(content.data(), 1, content.size(), out);
    }
  };
  return replace_file(path, write, options);
}

Result<> replace_file(const fs::path& path, const std::function<void(std::FILE*)>& write,
                      const FileOptions& options) {
  const auto file = options.follows_link ? file_behind(path) : path;
  if (!file) {
    return write_and_close(Stream(std::fopen(path.c_str(), "we")), write, false)
               ? Result<>{}
               : write_failure(path);
  }
  const auto now = std::chrono::steady_clock::now().time_since_epoch();
  const fs::path draft = file->parent_path() / fmt::format(".saving-{}-{}", gettid(), now.count());
  const std::unique_ptr<const fs::path, DraftRemover> remover(&draft);
  if (!write_and_close(create_draft(draft, *file, options.is_private), write, options.is_durable)) {
    return write_failure(path);
  }
  if (options.before_rename) {
    options.before_rename();
  }
  return std::rename(draft.c_str(), file->c_str()) == 0 ? Result<>{} : write_failure(path);
}

Result<> write_run_file(const std::filesystem::path& path, std::string_view content, bool append) {
  std::ofstream out(path, std::ios::binary | (append ? std::ios::app : std::ios::trunc));
  out << content << std::flush;
  if (!out) {
    return kafka::fail(
        kafka::ErrorCode::KafkaStorageError,
        fmt::format("cannot write {}: is the disk full or the folder read-only?", path.string()));
  }
  return {};
}

Result<> write_private_file(const std::filesystem::path& path, std::string_view content,
                            bool append) {
  if (!append) {
    return replace_file(path, content, {.is_private = true, .follows_link = true});
  }
  // The write reports a file that is missing. Some file systems have no modes.
  if (mknod(path.c_str(), S_IFREG | owner_only, 0) != 0 && chmod(path.c_str(), owner_only) != 0 &&
      errno != ENOENT && errno != ENOTSUP && errno != ENOSYS) {
    const std::string reason = std::generic_category().message(errno);
    return kafka::fail(
        kafka::ErrorCode::KafkaStorageError,
        fmt::format("cannot make {} private: {}. Use a folder that belongs to you", path.string(),
                    reason));
  }
  return write_run_file(path, content, append);
}

}  // namespace kraftlab
