#include "broker/client/worker.h"

#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <utility>

#include "broker/base/check.h"
#include "broker/client/common/console.h"
#include "protocol/saturating.h"

namespace kafka {

namespace {

constexpr int64_t worker_wait_ms_max = 1000;

void reset_event(int descriptor) {
  eventfd_t count = 0;
  ::eventfd_read(descriptor, &count);
}

}  // namespace

void poll_until(std::span<pollfd> descriptors, int64_t deadline_ms) {
  for (;;) {
    const int64_t left = std::clamp<int64_t>(sub_sat(deadline_ms, steady_clock_ms()), 0, INT32_MAX);
    if (::poll(descriptors.data(), descriptors.size(), static_cast<int>(left)) > 0 || left == 0) {
      return;
    }
  }
}

Worker::Worker()
    : cancel_descriptor_(::eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)),
      wake_descriptor_(::eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)) {
  CHECK(cancel_descriptor_ >= 0 && wake_descriptor_ >= 0, "no file descriptors are left");
}

Worker::~Worker() {
  stop();
  ::close(cancel_descriptor_);
  ::close(wake_descriptor_);
}

void Worker::start(std::function<void()> step) {
  thread_ = std::thread([this, step = std::move(step)] {
    while (!stopping_) {
      reset_event(wake_descriptor_);
      step();
    }
  });
}

void Worker::stop() {
  if (!thread_.joinable()) {
    return;
  }
  stopping_ = true;
  ::eventfd_write(cancel_descriptor_, 1);
  thread_.join();
  reset_event(cancel_descriptor_);
  stopping_ = false;
}

void Worker::wake() const {
  ::eventfd_write(wake_descriptor_, 1);
}

void Worker::wait_until(int64_t deadline_ms) const {
  std::array<pollfd, 2> waited = {pollfd{cancel_descriptor_, POLLIN, 0},
                                  pollfd{wake_descriptor_, POLLIN, 0}};
  poll_until(waited, std::min(deadline_ms, steady_clock_ms() + worker_wait_ms_max));
}

void Worker::pause(int64_t ms) const {
  pollfd cancel{cancel_descriptor_, POLLIN, 0};
  poll_until({&cancel, 1}, add_sat(steady_clock_ms(), ms));
}

}  // namespace kafka
