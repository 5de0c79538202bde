// WorkerQueue: queues long computations for requests, and passes them to another thread.
//
// The worker thread gets only `handed_over_max` jobs at a time. If a job's client has disconnected
// when its turn comes, the background thread runs it instead. So the job still takes effect, but
// delays no waiting client.
//
// Thread: the core thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <utility>

#include "broker/io/disk_thread.h"

namespace kafka {

class WorkerQueue {
 public:
  static constexpr size_t handed_over_max = 2;  // One job runs, and the next can begin at once.

  using HasLeft = std::function<bool(uint64_t connection_id)>;

  WorkerQueue(DiskThread& worker, DiskThread& background, HasLeft has_left)
      : worker_(worker), background_(background), has_left_(std::move(has_left)) {}

  // Runs `job` on another thread, then `done` on the core thread.
  void add(uint64_t connection_id, std::function<void()> job, std::function<void()> done) {
    waiting_.push_back({connection_id, std::move(job), std::move(done)});
    hand_over();
  }

 private:
  struct Job {
    uint64_t connection_id;
    std::function<void()> work;
    std::function<void()> done;
  };

  void hand_over() {
    for (; !waiting_.empty() && handed_over_ < handed_over_max; waiting_.pop_front()) {
      Job& job = waiting_.front();
      if (has_left_(job.connection_id)) {
        background_.run(std::move(job.work), std::move(job.done));
        continue;
      }
      ++handed_over_;
      worker_.run(std::move(job.work), [this, done = std::move(job.done)] {
        --handed_over_;
        hand_over();
        done();
      });
    }
  }

  DiskThread& worker_;
  DiskThread& background_;
  HasLeft has_left_;
  std::deque<Job> waiting_;  // Each connection has at most one job here.
  size_t handed_over_ = 0;
};

}  // namespace kafka
