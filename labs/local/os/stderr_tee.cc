#include "labs/local/os/stderr_tee.h"

#include <fcntl.h>
#include <poll.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "labs/local/os/process.h"

namespace kraftlab {

StderrTee::StderrTee(Filter filter)
    : filter_(std::move(filter)), original_(fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO)) {
  std::array ends = {-1, -1};
  if (original_.get() < 0 || pipe2(ends.data(), O_CLOEXEC) != 0) {
    return;
  }
  pipe_ = Descriptor(ends[0]);
  dup2(Descriptor(ends[1]).get(), STDERR_FILENO);
  // The new thread inherits the blocked signals, so only the main thread receives them.
  const HeldEndings held;
  copier_ = std::jthread([this](const std::stop_token& stop) { copy(stop); });
}

const std::string& StderrTee::finish() {
  if (copier_.joinable()) {
    dup2(original_.get(), STDERR_FILENO);
    copier_.request_stop();
    copier_.join();
  }
  return kept_;
}

// Copies until it is stopped, not until the end of the pipe: a process that a child left behind may
// keep the pipe open.
void StderrTee::copy(const std::stop_token& stop) {
  constexpr size_t head_bytes = 256 << 10;
  constexpr size_t tail_bytes = 4 << 20;
  constexpr int look_ms = 50;
  // The buffer is as large as a pipe, so one read empties it.
  std::string bytes(size_t{64} << 10, '\0');
  for (bool is_last = false; !is_last;) {
    is_last = stop.stop_requested();
    pollfd ready{.fd = pipe_.get(), .events = POLLIN, .revents = 0};
    if (poll(&ready, 1, is_last ? 0 : look_ms) <= 0) {
      pass_on({});
      continue;
    }
    const ssize_t size = read(pipe_.get(), bytes.data(), bytes.size());
    const std::string_view got(bytes.data(), static_cast<size_t>(std::max<ssize_t>(size, 0)));
    kept_ += got;
    if (kept_.size() > head_bytes + 2 * tail_bytes) {
      kept_.replace(head_bytes, kept_.size() - head_bytes - tail_bytes, "\n...\n");
    }
    pass_on(got);
  }
  pass_on({});
}

void StderrTee::pass_on(std::string_view bytes) {
  const std::string shown = filter_ ? filter_(bytes) : std::string(bytes);
  for (std::string_view rest = shown; !rest.empty();) {
    const ssize_t written = write(original_.get(), rest.data(), rest.size());
    // After a failed write, nobody is reading, so the rest is dropped.
    rest.remove_prefix(written > 0 ? static_cast<size_t>(written) : rest.size());
  }
}

}  // namespace kraftlab
