// StepQueue: runs costly steps in order, one in each event, so that other work comes between them.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <utility>

#include "broker/io/event_loop.h"

namespace kafka {

class StepQueue : public std::enable_shared_from_this<StepQueue> {
 public:
  explicit StepQueue(EventLoop& loop) : loop_(loop) {}

  void add(std::function<void()> step) {
    waiting_.push_back(std::move(step));
    if (waiting_.size() == 1) {
      run_next_soon();
    }
  }

 private:
  void run_next_soon() {
    loop_.post([self = shared_from_this()] {
      self->waiting_.front()();  // it may add more
      self->waiting_.pop_front();
      if (!self->waiting_.empty()) {
        self->run_next_soon();
      }
    });
  }

  EventLoop& loop_;
  std::deque<std::function<void()>> waiting_;
};

}  // namespace kafka
