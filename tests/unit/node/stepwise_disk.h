// A DiskThread whose jobs run when the test says so.
#pragma once

#include <deque>
#include <functional>
#include <utility>

#include "broker/io/disk_thread.h"

namespace kafka {

class StepwiseDisk final : public DiskThread {
 public:
  void run(std::function<void()> job, std::function<void()> done) override {
    jobs_.emplace_back(std::move(job), std::move(done));
  }
  void drain() override { jobs_.clear(); }
  bool run_next() {
    if (jobs_.empty()) {
      return false;
    }
    const auto [job, done] = std::move(jobs_.front());
    jobs_.pop_front();
    job();
    done();
    return true;
  }

 private:
  std::deque<std::pair<std::function<void()>, std::function<void()>>> jobs_;
};

}  // namespace kafka
