// Task: a request's work as a coroutine, so that it can stop between two pieces and go on in a
// later event. turns.h runs it; notes/request_path.md says when.
//
// Destroying a Task ends the work where it stopped: its locals go, as at the end of a function.
#pragma once

#include <coroutine>
#include <utility>

namespace kafka {

class Task {
 public:
  struct promise_type {
    Task get_return_object() {
      return Task(std::coroutine_handle<promise_type>::from_promise(*this));
    }
    std::suspend_always initial_suspend() noexcept { return {}; }
    std::suspend_always final_suspend() noexcept { return {}; }
    void return_void() {}
    void unhandled_exception() { throw; }  // out of resume(): a simulated process that halts
  };

  Task() = default;
  Task(Task&& other) noexcept : work_(std::exchange(other.work_, nullptr)) {}
  Task& operator=(Task&& other) noexcept {
    std::swap(work_, other.work_);
    return *this;
  }
  ~Task() {
    if (work_) {
      work_.destroy();
    }
  }

  bool done() const { return work_.done(); }
  void resume() { work_.resume(); }

 private:
  explicit Task(std::coroutine_handle<promise_type> work) : work_(work) {}

  std::coroutine_handle<promise_type> work_;
};

}  // namespace kafka
