#include "labs/local/os/temporary_folder.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>

#include "labs/local/os/places.h"

namespace kraftlab {
namespace {

// The second try is for a file that a dying child of the killed program still made.
constexpr const char* remover_script =
    R"(trap '' HUP INT TERM; read -r _; PATH=/usr/bin:/bin:$PATH
rm -rf "$0" 2>/dev/null || { sleep 1; rm -rf "$0"; })";

constexpr std::chrono::seconds removal_max{60};

// Prefers /dev/shm if it has room. On a disk, the fsyncs of a broker's start and the removal take
// as long as all the rest. A container's /dev/shm has only 64 MB.
std::string usual_temporary_parent() {
  constexpr uintmax_t memory_bytes_min = uintmax_t{1} << 30;
  std::error_code error;
  const auto memory = std::filesystem::space("/dev/shm", error);
  const bool fits = !error && memory.available >= memory_bytes_min && access("/dev/shm", W_OK) == 0;
  return fits ? "/dev/shm" : "/tmp";
}

}  // namespace

Result<std::unique_ptr<TemporaryFolder>> TemporaryFolder::make() {
  const auto parent =
      std::filesystem::absolute(from_environment("TMPDIR", usual_temporary_parent()));
  std::string path = parent / "kraftlab-XXXXXX";
  std::array ends = {-1, -1};
  const bool is_made = pipe2(ends.data(), O_CLOEXEC) == 0 && mkdtemp(path.data()) != nullptr;
  const Descriptor reading(ends[0]);
  Descriptor writing(ends[1]);
  if (!is_made) {
    return kafka::fail(kafka::ErrorCode::KafkaStorageError,
                       fmt::format("cannot make a folder in {}: {}. Set TMPDIR to another one",
                                   parent.string(), std::strerror(errno)));
  }
  auto remover = Process::start({.arguments = {"/bin/sh", "-c", remover_script, path},
                                 .lasting = true,
                                 .input = reading.get()});
  if (!remover) {
    rmdir(path.c_str());
    return std::unexpected(remover.error());
  }
  return std::unique_ptr<TemporaryFolder>(
      new TemporaryFolder(path, std::move(*remover), std::move(writing)));
}

TemporaryFolder::~TemporaryFolder() {
  pipe_ = Descriptor();
  remover_.wait_until(std::chrono::steady_clock::now() + removal_max);
}

}  // namespace kraftlab
