#include "labs/local/os/folder_watch.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <chrono>
#include <thread>

#include "labs/local/os/source_files.h"

namespace kraftlab {

namespace fs = std::filesystem;
using std::chrono::milliseconds;
using std::chrono::steady_clock;

namespace {

constexpr milliseconds folder_look_interval{100};

// Vim, Kate and Emacs write these while one types.
bool is_swap_file(const std::string& name) {
  return name.ends_with("swp") || name.ends_with(".swo") || name.starts_with(".#") ||
         name.starts_with('#');
}

int64_t nanoseconds_of(const timespec& time) {
  return (std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec)).count();
}

}  // namespace

Result<std::unique_ptr<FolderWatch>> FolderWatch::start(const fs::path& folder) {
  std::unique_ptr<FolderWatch> watch(new FolderWatch(fs::absolute(folder).lexically_normal()));
  watch->seen_ = watch->look();
  if (!watch->seen_) {
    return kafka::fail(kafka::ErrorCode::InvalidRequest,
                       fmt::format("{} cannot be watched", watch->folder_.string()));
  }
  return watch;
}

std::optional<FolderWatch::Stamps> FolderWatch::look() const {
  Stamps stamps;
  for (const std::string& name : source_files_in(folder_)) {
    const fs::path path = folder_ / name;
    struct stat file{};
    if (!is_swap_file(path.filename()) && stat(path.c_str(), &file) == 0 && S_ISREG(file.st_mode)) {
      stamps[name] = {static_cast<int64_t>(file.st_ino), file.st_size, nanoseconds_of(file.st_mtim),
                      nanoseconds_of(file.st_ctim)};
    }
  }
  std::error_code error;
  const fs::directory_iterator readable(folder_, error);
  return error ? std::nullopt : std::optional(std::move(stamps));
}

bool FolderWatch::wait_ms(int timeout_ms) {
  const auto deadline = timeout_ms < 0 ? steady_clock::time_point::max()
                                       : steady_clock::now() + milliseconds(timeout_ms);
  while (true) {
    if (auto stamps = look(); stamps && stamps != seen_) {
      seen_ = std::move(stamps);
      return true;
    }
    if (steady_clock::now() >= deadline) {
      return false;
    }
    std::this_thread::sleep_until(std::min(deadline, steady_clock::now() + folder_look_interval));
  }
}

}  // namespace kraftlab
