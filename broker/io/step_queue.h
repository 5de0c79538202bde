// StepQueue: runs only one costly step in each event, so that other work can run between them.
// Client addresses take turns, and the steps of one address run in order.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "broker/io/event_loop.h"

namespace kafka {

class StepQueue : public std::enable_shared_from_this<StepQueue> {
 public:
  // A step returns false if it had nothing to do. The next one then runs in the same event.
  using Step = std::function<bool()>;

  explicit StepQueue(EventLoop& loop) : loop_(loop) {}

  void add(const std::string& address, Step step) {
    const auto [steps, is_new] = by_address_.try_emplace(address);
    steps->second.push_back(std::move(step));
    if (is_new) {
      turns_.push_back(steps);
    }
    ++size_;
    run_soon();
  }

  size_t size() const { return size_; }

 private:
  using ByAddress = std::map<std::string, std::deque<Step>>;

  void run_soon() {
    if (size_ > 0 && !std::exchange(is_posted_, true)) {
      loop_.post([self = shared_from_this()] { self->run(); });
    }
  }

  void run() {
    for (bool has_worked = false; !has_worked && size_ > 0;) {
      has_worked = take_next()();  // A step may add more steps.
    }
    is_posted_ = false;
    run_soon();
  }

  Step take_next() {
    const ByAddress::iterator steps = turns_.front();
    turns_.pop_front();
    Step step = std::move(steps->second.front());
    steps->second.pop_front();
    --size_;
    if (steps->second.empty()) {
      by_address_.erase(steps);
    } else {
      turns_.push_back(steps);
    }
    return step;
  }

  EventLoop& loop_;
  ByAddress by_address_;
  std::deque<ByAddress::iterator> turns_;
  size_t size_ = 0;
  bool is_posted_ = false;
};

}  // namespace kafka
