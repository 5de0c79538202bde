// StepQueue: runs only a few costly steps in each event, so that other work can run between them.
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
  // A step returns false if it had nothing to do. It then does not count toward steps_per_event.
  using Step = std::function<bool()>;

  StepQueue(EventLoop& loop, int steps_per_event)
      : loop_(loop), steps_per_event_(steps_per_event) {}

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
    for (int done = 0; done < steps_per_event_ && size_ > 0;) {
      done += take_next()() ? 1 : 0;  // A step may add more steps.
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
  int steps_per_event_;
  ByAddress by_address_;
  std::deque<ByAddress::iterator> turns_;
  size_t size_ = 0;
  bool is_posted_ = false;
};

}  // namespace kafka
