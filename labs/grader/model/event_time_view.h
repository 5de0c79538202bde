// A topic's records by event time, in the tumbling windows that the run's variables WINDOW_MS and
// GRACE_MS describe. The topic has one partition.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "labs/grader/model/model.h"

namespace kraftlab {

struct Windowing {
  int64_t size_ms = 0;  // The length of a window, or 0 if the run has no windows.
  int64_t grace_ms = 0;

  [[nodiscard]] bool is_closed(int64_t start_ms, int64_t stream_time_ms) const {
    return start_ms + size_ms + grace_ms <= stream_time_ms;
  }
};
Windowing windowing_of(const RunData& run);

struct WindowedRecord : Record {
  int64_t window_ms = 0;       // The start time of the record's window.
  int64_t stream_time_ms = 0;  // the highest timestamp up to this record
  bool is_late = false;        // Whether the record's window had already closed.
};

// Returns the topic's records that the grader wrote, in the order of their offsets.
std::vector<WindowedRecord> windowed_records(const Model& model, std::string_view topic);

}  // namespace kraftlab
