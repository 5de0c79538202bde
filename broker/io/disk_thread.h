// DiskThread: a thread for work that would block the core thread. A host has three: one for fsync,
// one for long computations that a client waits for (compressing and decompressing large batches),
// and one for what no client waits for: compaction, freeing the space of removed files, and the
// batches of clients that have left. Results come back to the loop as events.
//
// Jobs run in order. A job touches only what it was given.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <thread>

#include "broker/io/event_loop.h"

namespace kafka {

class DiskThread {
 public:
  DiskThread() = default;
  virtual ~DiskThread() = default;
  DiskThread(const DiskThread&) = delete;
  DiskThread& operator=(const DiskThread&) = delete;

  // Runs `job` on this thread, then `done` on the loop's thread.
  virtual void run(std::function<void()> job, std::function<void()> done) = 0;

  // Waits for the running job, drops the others and ends the thread.
  // After that `done` is called only if the loop still runs.
  virtual void drain() = 0;
};

// A real thread; it starts with the first job.
class PosixDiskThread final : public DiskThread {
 public:
  // Low: other threads get the processor first, but this one never starves.
  enum class Priority { Normal, Low };

  explicit PosixDiskThread(EventLoop& loop, Priority priority = Priority::Normal)
      : loop_(loop), priority_(priority) {}
  ~PosixDiskThread() override;  // as drain()

  void run(std::function<void()> job, std::function<void()> done) override;
  void drain() override;

 private:
  struct Job {
    std::function<void()> work;
    std::function<void()> done;
  };
  void work();

  EventLoop& loop_;
  Priority priority_;
  std::mutex mutex_;
  std::condition_variable arrived_;
  std::deque<Job> jobs_;
  bool stopping_ = false;
  std::thread thread_;
};

}  // namespace kafka
