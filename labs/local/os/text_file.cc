#include "labs/local/os/text_file.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <cerrno>
#include <fstream>
#include <sstream>
#include <system_error>

namespace kraftlab {

std::string read_file(const std::filesystem::path& path) {
  std::ifstream in(path, std::ios::binary);
  std::ostringstream text;
  text << in.rdbuf();
  return std::move(text).str();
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
  constexpr mode_t owner_only = S_IRUSR | S_IWUSR;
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
