// CleaningWork: one piece of a cleaning (cleaning.h) that runs on another thread, and its result.
// Only one is under way at a time, so nothing in its Scan needs a lock.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "broker/base/env.h"
#include "broker/core/log/key_map.h"
#include "broker/core/log/segment.h"
#include "broker/core/log/survivors.h"
#include "protocol/result.h"
#include "protocol/wire.h"

namespace kafka {

struct CleaningWork {
  struct Scan {  // shared by all pieces of a cleaning
    Scan(KeyMap map, int64_t first_dirty, const std::vector<AbortedTransaction>& aborted)
        : keys(std::move(map)), key_scan(keys, first_dirty, aborted) {}
    Scan(const Scan&) = delete;
    Scan& operator=(const Scan&) = delete;

    KeyMap keys;
    KeyScan key_scan;
    std::optional<Survivors> survivors;  // once all keys are known
    Bytes buffer;                        // for the records of each portion in turn
    Bytes unwritten;                     // survivors
  };

  // The core thread indexes the written batches in one event.
  static constexpr size_t written_batches_max = 8192;

  bool is_sync() const { return !syncs.empty(); }
  bool copies() const { return writer != nullptr; }  // survivors; else it notes keys
  int64_t written_bytes() const { return written.empty() ? 0 : written.back().end(); }
  void run(Files& files);  // blocks

  std::shared_ptr<Scan> scan;
  FileSlice records;          // the rest of a segment
  int32_t piece_bytes = 0;    // of `records` to read; the last batch may end later
  int32_t portion_bytes = 0;  // of `records` in memory at a time, unless one batch is larger
  std::unique_ptr<FileWriter> writer;  // of the new segment
  int64_t write_position = 0;
  std::vector<std::unique_ptr<PendingSync>> syncs;

  // The result.
  Result<> outcome;
  int64_t read_bytes = 0;  // whole batches
  bool map_is_full = false;
  std::vector<BatchSummary> written;  // their positions count from write_position

 private:
  Result<> sync_all();
  Result<> read(Files& files);
  bool is_complete() const;
  Result<BytesView> read_next(Files& files, size_t bytes_max);
  bool may_skip(const BatchView& header) const;
  Result<> read_portion(Files& files, size_t bytes_max);
  Result<bool> add(const BatchView& batch);
  Result<> write();
};

}  // namespace kafka
