#include "labs/grader/model/event_time_view.h"

#include <algorithm>
#include <climits>

#include "labs/local/os/words.h"

namespace kraftlab {

Windowing windowing_of(const RunData& run) {
  const auto variable = [&](const char* name) {
    return run.acts.empty() || !run.acts[0].contains(name)
               ? 0
               : number_in(run.acts[0].at(name), 0, INT_MAX).value_or(0);
  };
  return {.size_ms = variable("WINDOW_MS"), .grace_ms = variable("GRACE_MS")};
}

std::vector<WindowedRecord> windowed_records(const Model& model, std::string_view topic) {
  // An evidence file may contain any timestamp, and this limit prevents an overflow.
  constexpr int64_t timestamp_ms_max = INT64_MAX / 2;
  const Windowing windows = windowing_of(model.run);
  std::vector<WindowedRecord> records;
  int64_t stream_time_ms = 0;
  for (const Record& record : model.log(topic)) {
    if (record.by_program() || windows.size_ms == 0 || record.timestamp_ms > timestamp_ms_max) {
      continue;
    }
    stream_time_ms = std::max(stream_time_ms, record.timestamp_ms);
    const int64_t start_ms = record.timestamp_ms - (record.timestamp_ms % windows.size_ms);
    records.push_back(
        {record, start_ms, stream_time_ms, windows.is_closed(start_ms, stream_time_ms)});
  }
  return records;
}

}  // namespace kraftlab
