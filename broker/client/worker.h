// Worker: a thread of a client, which others can wake and stop.
//
// The producer and the consumer give each connection a thread that blocks on it. So a dead broker
// delays only its own partitions, and heartbeats go on while the tool waits for stdin or stdout.
#pragma once

#include <poll.h>

#include <atomic>
#include <cstdint>
#include <functional>
#include <span>
#include <thread>

namespace kafka {

// Waits until a descriptor is ready or steady_clock_ms() has reached the deadline.
void poll_until(std::span<pollfd> descriptors, int64_t deadline_ms);

class Worker {
 public:
  Worker();
  Worker(const Worker&) = delete;
  Worker& operator=(const Worker&) = delete;
  ~Worker();

  // Calls `step` again and again, until stop().
  void start(std::function<void()> step);
  // Cancels the thread's waits and joins it. The caller may then use its connections.
  void stop();
  // Ends the current or the next wait_until().
  void wake() const;

  // The worker's own thread calls these functions.
  [[nodiscard]] bool is_stopping() const { return stopping_; }
  void wait_until(int64_t deadline_ms) const;  // Waits for one second at most.
  void pause(int64_t ms) const;                // Unlike wait_until(), this ignores wake().
  [[nodiscard]] int cancel_descriptor() const { return cancel_descriptor_; }
  [[nodiscard]] int wake_descriptor() const { return wake_descriptor_; }

 private:
  int cancel_descriptor_;
  int wake_descriptor_;  // An eventfd that is readable if wake() was called since the step began.
  std::atomic<bool> stopping_ = false;
  std::thread thread_;
};

}  // namespace kafka
