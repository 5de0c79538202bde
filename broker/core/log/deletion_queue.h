// DeletionQueue: files and directories that already have a `.deleted` or `-delete`
// name. They are removed after a delay, so that a slow reader that knows the path can finish. As in
// Apache Kafka, a segment waits for its topic's file.delete.delay.ms, and a whole log for the
// broker's log.segment.delete.delay.ms.
//
// If the broker stops earlier, the next start finds them by their names and queues them again.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>

#include "broker/base/env.h"

namespace kafka {

class DeletionQueue {
 public:
  void add(std::string path, bool is_directory, int64_t due_ms);
  void add_removed_log(std::string directory, int64_t now_ms);
  // Also for the logs that are already waiting.
  void set_log_delay(int64_t delay_ms);
  // Removes what is due, but only a few hundred files: the others stay due. After a failure it tries
  // the rest, then returns the first failure.
  Result<> run(Files& files, int64_t now_ms);
  std::optional<int64_t> next_due_ms() const;
  size_t size() const { return entries_.size(); }

 private:
  struct Entry {
    std::string path;
    int64_t due_ms = 0;
    bool is_directory = false;
    std::optional<int64_t> log_removed_ms = {};
  };
  void insert(Entry entry);

  std::deque<Entry> entries_;  // by due_ms
  int64_t log_delay_ms_ = 60'000;
};

}  // namespace kafka
