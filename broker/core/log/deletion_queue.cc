#include "broker/core/log/deletion_queue.h"

#include <algorithm>

namespace kafka {

namespace {

// All partitions of a deleted topic are due at once, and clients wait while a run lasts.
constexpr int files_per_run_max = 256;
constexpr int files_per_directory = 16;  // an estimate

}  // namespace

void DeletionQueue::add(std::string path, bool is_directory, int64_t due_ms) {
  entries_.push_back({std::move(path), due_ms, is_directory});
}

Result<> DeletionQueue::run(Files& files, int64_t now_ms) {
  Result<> outcome;
  int files_left = files_per_run_max;
  std::erase_if(entries_, [&](const Entry& entry) {
    if (entry.due_ms > now_ms || files_left <= 0) {
      return false;
    }
    files_left -= entry.is_directory ? files_per_directory : 1;
    // Missing is as good as removed: its directory may have been deleted meanwhile.
    if (auto removed = remove_tree(files, entry.path); !removed && outcome) {
      outcome = removed;
    }
    return true;
  });
  return outcome;
}

std::optional<int64_t> DeletionQueue::next_due_ms() const {
  const auto first = std::ranges::min_element(entries_, {}, &Entry::due_ms);
  return first == entries_.end() ? std::nullopt : std::optional(first->due_ms);
}

}  // namespace kafka
