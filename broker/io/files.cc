#include "broker/io/files.h"

#include <dirent.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <pwd.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <optional>
#include <system_error>

#include "broker/base/check.h"
#include "broker/io/busy_paths.h"
#include "broker/io/disk_thread.h"

namespace kafka {

namespace {

std::string user_name(uid_t id) {
  std::array<char, 4096> buffer{};
  passwd entry{};
  passwd* found = nullptr;
  return ::getpwuid_r(id, &entry, buffer.data(), buffer.size(), &found) == 0 && found != nullptr
             ? std::string(found->pw_name)
             : fmt::format("the user with id {}", id);
}

// Whose file it is that we may not touch: what is usually behind a permission that is denied. ""
// when it is our own. A file that is not there was to be made in its folder.
std::string owner_note(std::string path) {
  struct stat status{};
  while (::stat(path.c_str(), &status) != 0) {
    const size_t slash = path.rfind('/');
    if (slash == std::string::npos || slash == 0) {
      return "";
    }
    path.resize(slash);
  }
  if (status.st_uid == ::geteuid()) {
    return "";
  }
  return fmt::format(" ({} belongs to {}, and this process runs as {})", path,
                     user_name(status.st_uid), user_name(::geteuid()));
}

std::unexpected<Error> storage_error(std::string_view operation, const std::string& path,
                                     int error) {
  const bool denied = error == EACCES || error == EPERM;
  return fail(ErrorCode::KafkaStorageError,
              fmt::format("{} {}: {}{}", operation, path, std::generic_category().message(error),
                          denied ? owner_note(path) : ""));
}

// The disk has no room, or the process may not make a file as large (ulimit).
bool is_lack_of_space(int error) {
  return error == ENOSPC || error == EDQUOT || error == EFBIG;
}

// Whether the same may work the next time, as when the process has too much open. A name that exists
// already says nothing about the disk either.
bool is_passing(int error) {
  switch (error) {
    case EMFILE:
    case ENFILE:
    case ENOMEM:
    case EAGAIN:
    case EINTR:
    case EEXIST:
    case ENOTEMPTY:
    case ENAMETOOLONG:
      return true;
    default:
      return false;
  }
}

// Two files that exist at the same time on one disk differ in it, if it has fewer than 4 billion.
uint32_t identity_of(const struct stat& status) {
  constexpr uint64_t spread = 0x9e3779b97f4a7c15ULL;
  return static_cast<uint32_t>(status.st_ino ^ (status.st_dev * spread >> 32));
}

struct Descriptor {
  Descriptor(std::shared_ptr<DescriptorBudget> counted_in, int opened, int no_writing = 0)
      : budget(std::move(counted_in)), fd(opened), write_error(no_writing) {
    budget->on_file_opened();
  }
  ~Descriptor() {
    const auto lock = lock_descriptors();
    ::close(fd);
    budget->on_file_closed();
  }
  Descriptor(const Descriptor&) = delete;
  Descriptor& operator=(const Descriptor&) = delete;
  // What a write or truncate ends with.
  int error() const { return errno == EBADF && write_error != 0 ? write_error : errno; }

  const std::shared_ptr<DescriptorBudget> budget;
  const int fd;
  const int write_error;  // why it is open for reading only; 0: it is not
};

class PosixSync final : public PendingSync {
 public:
  PosixSync(std::shared_ptr<Descriptor> descriptor, std::string path, bool directory)
      : budget_(descriptor->budget),
        descriptor_(budget_->make_room_for_files() ? std::move(descriptor) : nullptr),
        path_(std::move(path)),
        directory_(directory) {}

  Result<> run() override {
    std::shared_ptr<Descriptor> descriptor = std::move(descriptor_);  // closed after the lock ends
    const auto lock = lock_descriptors();
    if (!descriptor) {
      descriptor = reopen();
    }
    if (!descriptor) {  // what was deleted meanwhile need not be durable
      return errno == ENOENT ? Result<>{} : storage_error("open", path_, errno);
    }
    const int outcome = directory_ ? ::fsync(descriptor->fd) : ::fdatasync(descriptor->fd);
    return outcome == 0 ? Result<>{} : storage_error("fsync", path_, errno);
  }

 private:
  std::shared_ptr<Descriptor> reopen() const {
    const int fd = ::open(path_.c_str(), O_RDONLY | O_CLOEXEC);
    return fd < 0 ? nullptr : std::make_shared<Descriptor>(budget_, fd);
  }

  std::shared_ptr<DescriptorBudget> budget_;
  std::shared_ptr<Descriptor> descriptor_;  // null if there was none to spare
  std::string path_;
  bool directory_;
};

class PosixLock final : public FileLock {
 public:
  PosixLock(std::shared_ptr<DescriptorBudget> budget, int fd)
      : descriptor_(std::move(budget), fd) {}

 private:
  Descriptor descriptor_;  // closing it gives the lock up
};

// Errors are in errno.
std::optional<size_t> read_fully(int fd, int64_t position, std::span<uint8_t> out) {
  size_t done = 0;
  while (done < out.size()) {
    const ssize_t n =
        ::pread(fd, out.data() + done, out.size() - done, position + static_cast<int64_t>(done));
    if (n == 0) {
      break;
    }
    if (n > 0) {
      done += static_cast<size_t>(n);
    } else if (errno != EINTR) {
      return std::nullopt;
    }
  }
  return done;
}

// Errors are in errno.
bool write_fully(int fd, int64_t position, std::span<const std::span<const uint8_t>> parts) {
  constexpr size_t vectors_max = 16;
  std::array<iovec, vectors_max> vectors;
  size_t part = 0;
  size_t skip = 0;  // bytes of parts[part] that are written
  while (part < parts.size()) {
    int count = 0;
    for (size_t i = part; i < parts.size() && count < static_cast<int>(vectors_max); ++i) {
      const auto rest = parts[i].subspan(i == part ? skip : 0);
      vectors[count++] = {const_cast<uint8_t*>(rest.data()), rest.size()};
    }
    const ssize_t n = ::pwritev(fd, vectors.data(), count, position);
    if (n < 0) {
      if (errno == EINTR) {
        continue;
      }
      return false;
    }
    position += n;
    size_t left = static_cast<size_t>(n);
    while (part < parts.size() && left >= parts[part].size() - skip) {
      left -= parts[part].size() - skip;
      skip = 0;
      ++part;
    }
    skip += part < parts.size() ? left : 0;
  }
  return true;
}

class PosixWriter final : public FileWriter {
 public:
  PosixWriter(std::shared_ptr<Descriptor> descriptor, std::string path)
      : descriptor_(std::move(descriptor)), path_(std::move(path)) {}

  Result<> write_at(int64_t position, std::span<const uint8_t> bytes) override {
    const auto lock = lock_descriptors();
    return write_fully(descriptor_->fd, position, {&bytes, 1})
               ? Result<>{}
               : storage_error("write", path_, descriptor_->error());
  }

 private:
  std::shared_ptr<Descriptor> descriptor_;
  std::string path_;
};

}  // namespace

class PosixFile final : public File {
 public:
  PosixFile(PosixFiles& files, std::string path) : files_(files), path_(std::move(path)) {}
  ~PosixFile() override { close(); }

  const std::string& path() const override { return path_; }

  Result<int64_t> size() override {
    const auto opened = descriptor();
    struct stat status{};
    if (!opened) {
      return std::unexpected(opened.error());
    }
    if (::fstat((*opened)->fd, &status) != 0) {
      return files_.failed("stat", path_, errno);
    }
    return status.st_size;
  }

  Result<size_t> read_at(int64_t position, std::span<uint8_t> out) override {
    const auto opened = TRY(descriptor());
    const auto read = read_fully(opened->fd, position, out);
    return read ? Result<size_t>(*read) : files_.failed("read", path_, errno);
  }

  Result<> write_at(int64_t position, std::span<const std::span<const uint8_t>> parts) override {
    const auto opened = TRY(descriptor());
    return write_fully(opened->fd, position, parts)
               ? Result<>{}
               : files_.failed("write", path_, opened->error());
  }

  Result<std::unique_ptr<FileWriter>> prepare_writes() override {
    auto opened = TRY(descriptor());
    return std::make_unique<PosixWriter>(std::move(opened), path_);
  }

  Result<> truncate(int64_t size) override {
    const auto opened = TRY(descriptor());
    if (::ftruncate(opened->fd, size) != 0) {
      return files_.failed("truncate", path_, opened->error());
    }
    return {};
  }

  Result<std::unique_ptr<PendingSync>> prepare_sync() override {
    auto opened = TRY(descriptor());
    return std::make_unique<PosixSync>(std::move(opened), path_, false);
  }

  Result<FileSlice> slice(int64_t position, int32_t length) override {
    auto opened = TRY(descriptor());
    const int fd = opened->fd;
    return FileSlice{.owner = std::move(opened), .fd = fd, .position = position, .length = length};
  }

  // Takes over a new descriptor, as the most recently used one.
  void opened_as(int fd, int write_error = 0) {
    descriptor_ = std::make_shared<Descriptor>(files_.descriptors_, fd, write_error);
    files_.used_.push_front(this);
    place_ = files_.used_.begin();
    files_.descriptors_->make_room_for_files();
  }

  void close() {
    if (descriptor_) {
      files_.used_.erase(place_);
      descriptor_.reset();
    }
  }

 private:
  Result<std::shared_ptr<Descriptor>> descriptor();

  PosixFiles& files_;
  std::string path_;
  std::shared_ptr<Descriptor> descriptor_;  // empty: not open
  std::list<PosixFile*>::iterator place_;
};

Result<std::shared_ptr<Descriptor>> PosixFile::descriptor() {
  if (descriptor_) {
    files_.used_.splice(files_.used_.begin(), files_.used_, place_);
    return descriptor_;
  }
  int fd = files_.open_descriptor(path_, O_RDWR);
  int write_error = 0;
  if (fd < 0 && (errno == EACCES || errno == EROFS)) {
    write_error = errno;
    fd = files_.open_descriptor(path_, O_RDONLY);  // snapshots of Apache Kafka have mode 0400
  }
  if (fd < 0) {
    return files_.failed("open", path_, errno);
  }
  opened_as(fd, write_error);
  return descriptor_;
}

size_t PosixFiles::raise_descriptor_limit() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) {
    return 1024;
  }
  if (limit.rlim_cur < limit.rlim_max) {
    const rlim_t before = limit.rlim_cur;
    limit.rlim_cur = limit.rlim_max;
    if (::setrlimit(RLIMIT_NOFILE, &limit) != 0) {
      limit.rlim_cur = before;
    }
  }
  return static_cast<size_t>(limit.rlim_cur);
}

PosixFiles::PosixFiles(size_t descriptor_limit)
    : descriptors_(std::make_shared<DescriptorBudget>(descriptor_limit)) {
  descriptors_->set_cache([this] {
    const bool has_more = used_.size() > cached_min;
    if (has_more) {
      used_.back()->close();
    }
    return has_more;
  });
}

PosixFiles::~PosixFiles() {
  CHECK(used_.empty(), "{} files outlive their Files", used_.size());
}

std::unexpected<Error> PosixFiles::failed(std::string_view operation, const std::string& path,
                                          int error) const {
  auto failure = storage_error(operation, path, error);
  if (!is_passing(error)) {
    note_failure(path, failure.error(), is_lack_of_space(error) ? Cause::Full : Cause::Broken);
  }
  return failure;
}

int PosixFiles::open_descriptor(const std::string& path, int flags) {
  constexpr mode_t mode = 0644;
  int fd = ::open(path.c_str(), flags | O_CLOEXEC, mode);
  if (fd < 0 && (errno == EMFILE || errno == ENFILE) && !used_.empty()) {
    close_least_recently_used(used_.size() / 2);
    fd = ::open(path.c_str(), flags | O_CLOEXEC, mode);
  }
  return fd;
}

void PosixFiles::close_least_recently_used(size_t keep) {
  while (used_.size() > keep) {
    used_.back()->close();
  }
}

Result<std::shared_ptr<File>> PosixFiles::open(const std::string& path, OpenMode mode) {
  auto file = std::make_shared<PosixFile>(*this, path);
  if (mode == OpenMode::Existing) {
    return file;
  }
  const int fd =
      open_descriptor(path, O_RDWR | O_CREAT | (mode == OpenMode::CreateEmpty ? O_TRUNC : 0));
  if (fd < 0) {
    return failed("create", path, errno);
  }
  file->opened_as(fd);
  return file;
}

Result<std::vector<DirectoryEntry>> PosixFiles::list(const std::string& directory) {
  DIR* stream = ::opendir(directory.c_str());
  if (stream == nullptr) {
    return failed("list", directory, errno);
  }
  std::vector<DirectoryEntry> entries;
  errno = 0;
  while (const dirent* entry = ::readdir(stream)) {
    const std::string_view name = entry->d_name;
    if (name == "." || name == "..") {
      continue;
    }
    bool is_directory = entry->d_type == DT_DIR;
    struct stat status{};
    if ((entry->d_type == DT_UNKNOWN || entry->d_type == DT_LNK) &&
        ::fstatat(::dirfd(stream), entry->d_name, &status, 0) == 0) {
      is_directory = S_ISDIR(status.st_mode);
    }
    entries.push_back({std::string(name), is_directory});
    errno = 0;
  }
  const int error = errno;
  ::closedir(stream);
  if (error != 0) {
    return failed("list", directory, error);
  }
  return entries;
}

Result<std::optional<FileStatus>> PosixFiles::status(const std::string& path) {
  struct stat status{};
  if (::stat(path.c_str(), &status) != 0) {
    if (errno == ENOENT || errno == ENOTDIR) {
      return std::nullopt;
    }
    return failed("stat", path, errno);
  }
  return FileStatus{
      .size = status.st_size,
      .modified_ms = status.st_mtim.tv_sec * 1000LL + status.st_mtim.tv_nsec / 1'000'000,
      .is_directory = S_ISDIR(status.st_mode),
      .identity = identity_of(status)};
}

Result<> PosixFiles::make_directory(const std::string& path) {
  return ::mkdir(path.c_str(), 0755) == 0 ? Result<>{} : failed("create directory", path, errno);
}

Result<> PosixFiles::rename(const std::string& from, const std::string& to) {
  const int error = change_busy_path(from, to, [&] { return ::rename(from.c_str(), to.c_str()); });
  return error == 0 ? Result<>{} : failed("rename", from + " to " + to, error);
}

Result<> PosixFiles::make_read_only(const std::string& path) {
  return ::chmod(path.c_str(), S_IRUSR) == 0 ? Result<>{} : failed("chmod", path, errno);
}

Result<> PosixFiles::set_modified(const std::string& path, int64_t wall_ms) {
  const timespec times[] = {{.tv_sec = 0, .tv_nsec = UTIME_OMIT},  // of the last access
                            {.tv_sec = wall_ms / 1000, .tv_nsec = wall_ms % 1000 * 1'000'000}};
  return ::utimensat(AT_FDCWD, path.c_str(), times, 0) == 0 ? Result<>{}
                                                            : failed("utimensat", path, errno);
}

// Not on NFS: it keeps a removed file under a hidden name, so its directory could not be removed.
int PosixFiles::hold_space_of(const std::string& path) const {
  struct stat status{};
  struct statfs file_system{};
  const bool helps = freeing_thread_ != nullptr && unfreed_files_ < descriptors_->limit() / 8 &&
                     descriptors_->make_room_for_files() && ::lstat(path.c_str(), &status) == 0 &&
                     status.st_blocks > 0 && ::statfs(path.c_str(), &file_system) == 0 &&
                     file_system.f_type != NFS_SUPER_MAGIC;
  return helps ? ::open(path.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC) : -1;
}

Result<> PosixFiles::remove(const std::string& path) {
  const int fd = hold_space_of(path);
  auto held = fd < 0 ? nullptr : std::make_shared<Descriptor>(descriptors_, fd);
  if (const int error = change_busy_path(path, "", [&] { return std::remove(path.c_str()); })) {
    return failed("remove", path, error);
  }
  if (held) {
    ++unfreed_files_;
    freeing_thread_->run([last = std::move(held)]() mutable { last.reset(); },
                         [this] { --unfreed_files_; });
  }
  return {};
}

Result<std::unique_ptr<PendingSync>> PosixFiles::prepare_directory_sync(const std::string& path) {
  const int fd = open_descriptor(path, O_RDONLY | O_DIRECTORY);
  if (fd < 0) {
    return failed("open directory", path, errno);
  }
  return std::make_unique<PosixSync>(std::make_shared<Descriptor>(descriptors_, fd), path, true);
}

Result<> PosixFiles::sync_file_system(const std::string& path) {
  const int fd = open_descriptor(path, O_RDONLY);
  if (fd < 0) {
    return failed("open", path, errno);
  }
  const Descriptor opened(descriptors_, fd);
  return ::syncfs(fd) == 0 ? Result<>{} : failed("sync the file system of", path, errno);
}

Result<std::unique_ptr<FileLock>> PosixFiles::lock(const std::string& path) {
  const int fd = open_descriptor(path, O_RDWR | O_CREAT);
  if (fd < 0) {
    return failed("create", path, errno);
  }
  auto lock = std::make_unique<PosixLock>(descriptors_, fd);
  // Open file description locks exclude other locks of this process too, and the classic POSIX
  // locks that a JVM takes.
  struct flock whole{};
  whole.l_type = F_WRLCK;
  whole.l_whence = SEEK_SET;
  if (::fcntl(fd, F_OFD_SETLK, &whole) != 0) {
    const bool held = errno == EAGAIN || errno == EACCES;
    return held ? nullptr : Result<std::unique_ptr<FileLock>>(storage_error("lock", path, errno));
  }
  return lock;
}

Result<size_t> PosixFiles::read_slice(const FileSlice& slice, std::span<uint8_t> out) {
  const size_t length = std::min(out.size(), static_cast<size_t>(slice.length));
  const auto lock = lock_descriptors();
  const auto read = read_fully(slice.fd, slice.position, out.first(length));
  return read ? Result<size_t>(*read) : storage_error("read", "a file slice", errno);
}

}  // namespace kafka
