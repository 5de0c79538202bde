#include "broker/core/log/deletion_queue.h"

#include <algorithm>
#include <utility>

#include "protocol/saturating.h"

namespace kafka {

namespace {

// All partitions of a deleted topic are due at once, and clients wait while a run lasts.
constexpr int files_per_run_max = 256;
constexpr int files_per_directory = 16;  // an estimate

}  // namespace

void DeletionQueue::add(std::string path, bool is_directory, int64_t due_ms) {
  insert({std::move(path), due_ms, is_directory});
}

void DeletionQueue::add_removed_log(std::string directory, int64_t now_ms) {
  insert({std::move(directory), add_sat(now_ms, log_delay_ms_), true, now_ms});
}

void DeletionQueue::insert(Entry entry) {
  const auto later = std::ranges::upper_bound(entries_, entry.due_ms, {}, &Entry::due_ms);
  entries_.insert(later, std::move(entry));
}

void DeletionQueue::set_log_delay(int64_t delay_ms) {
  log_delay_ms_ = delay_ms;
  for (Entry& entry : std::exchange(entries_, {})) {
    if (entry.log_removed_ms) {
      entry.due_ms = add_sat(*entry.log_removed_ms, delay_ms);
    }
    insert(std::move(entry));
  }
}

Result<> DeletionQueue::run(Files& files, int64_t now_ms) {
  Result<> outcome;
  int files_left = files_per_run_max;
  auto entry = entries_.begin();
  for (; entry != entries_.end() && entry->due_ms <= now_ms && files_left > 0; ++entry) {
    files_left -= entry->is_directory ? files_per_directory : 1;
    // Missing is as good as removed: its directory may have been deleted meanwhile.
    if (auto removed = remove_tree(files, entry->path); !removed && outcome) {
      outcome = removed;
    }
  }
  entries_.erase(entries_.begin(), entry);
  return outcome;
}

std::optional<int64_t> DeletionQueue::next_due_ms() const {
  return entries_.empty() ? std::nullopt : std::optional(entries_.front().due_ms);
}

}  // namespace kafka
