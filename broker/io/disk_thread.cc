#include "broker/io/disk_thread.h"

#include <sched.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <csignal>
#include <cstdint>
#include <utility>

namespace kafka {

namespace {

// SCHED_BATCH: this thread interrupts no other one when it wakes up. The long time slice lets every
// other thread interrupt this one (Linux 6.12). SCHED_IDLE would go too far: on a busy machine, the
// thread could stand still for a second while it holds a lock that the core thread needs.
void lower_priority_of_this_thread() {
  const struct {  // the kernel's sched_attr
    uint32_t size = 48;
    uint32_t policy = SCHED_BATCH;
    uint64_t flags = 0;
    int32_t nice = ::getpriority(PRIO_PROCESS, 0) + 10;  // the kernel caps it at 19
    uint32_t priority = 0;
    uint64_t slice_ns = 100'000'000;
    uint64_t deadline_ns = 0;
    uint64_t period_ns = 0;
  } attributes;
  // A sandbox may forbid the call. The thread then works at normal priority.
  (void)::syscall(SYS_sched_setattr, 0, &attributes, 0);
}

}  // namespace

PosixDiskThread::~PosixDiskThread() {
  drain();
}

void PosixDiskThread::drain() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  arrived_.notify_one();
  if (thread_.joinable()) {
    thread_.join();
  }
}

void PosixDiskThread::run(std::function<void()> job, std::function<void()> done) {
  {
    const std::lock_guard lock(mutex_);
    jobs_.push_back({std::move(job), std::move(done)});
  }
  if (!thread_.joinable()) {
    thread_ = std::thread([this] { work(); });
  }
  arrived_.notify_one();
}

void PosixDiskThread::work() {
  sigset_t all;  // signals are the loop's
  sigfillset(&all);
  ::pthread_sigmask(SIG_BLOCK, &all, nullptr);
  if (priority_ == Priority::Low) {
    lower_priority_of_this_thread();
  }
  for (;;) {
    std::unique_lock lock(mutex_);
    arrived_.wait(lock, [&] { return stopping_ || !jobs_.empty(); });
    if (stopping_) {
      return;
    }
    Job job = std::move(jobs_.front());
    jobs_.pop_front();
    lock.unlock();
    job.work();
    loop_.post(std::move(job.done));
  }
}

}  // namespace kafka
