#include "broker/core/log/transaction_index.h"

namespace kafka {

Result<> TransactionIndex::add(const AbortedTransaction& aborted) {
  TRY(load_once());
  append(aborted);
  return write_pending();
}

Result<bool> TransactionIndex::collect(int64_t first, int64_t end,
                                       std::vector<AbortedTransaction>& found) {
  TRY(load_once());
  if (empty()) {
    return false;
  }
  auto slot = TRY(partition_point(
      [&](const AbortedTransaction& aborted) { return aborted.last_offset < first; }));
  while (slot < count()) {
    const auto block = TRY(some_from(slot));
    for (const AbortedTransaction& aborted : block) {
      if (aborted.first_offset < end) {
        found.push_back(aborted);
      }
      if (aborted.last_stable_offset >= end) {
        return true;
      }
    }
    slot += static_cast<int64_t>(block.size());
  }
  return false;
}

Result<std::unique_ptr<PendingSync>> TransactionIndex::prepare_sync() {
  TRY(load_once());
  return IndexFile::prepare_sync();
}

Result<> TransactionIndex::move_from(int64_t offset, TransactionIndex& next) {
  TRY(load_once());
  auto slot = TRY(partition_point(
      [&](const AbortedTransaction& aborted) { return aborted.last_offset < offset; }));
  for (; slot < count(); ++slot) {
    const auto aborted = TRY(at(slot));
    TRY(next.add(aborted));
  }
  return truncate_to_offset(offset);
}

Result<> TransactionIndex::recover_below(int64_t offset) {
  TRY(load_once());
  int64_t kept = 0;
  int64_t last_offset = 0;  // an entry of zeros is not above it
  for (bool in_order = true; in_order && kept < count();) {
    const auto block = TRY(some_from(kept));
    for (const AbortedTransaction& aborted : block) {
      in_order = last_offset < aborted.last_offset && aborted.last_offset < offset;
      if (!in_order) {
        break;
      }
      last_offset = aborted.last_offset;
      ++kept;
    }
  }
  return truncate(kept);
}

Result<> TransactionIndex::truncate_to_offset(int64_t offset) {
  TRY(load_once());
  const auto kept = TRY(partition_point(
      [&](const AbortedTransaction& aborted) { return aborted.last_offset < offset; }));
  return truncate(kept);
}

}  // namespace kafka
