// GraderOutput: reads what `kraftlab _grade` prints (labs/cli/grade_event_mark.h), and keeps the latest
// run's. Of a long output it keeps the beginning, where a compiler's first error is, and the end.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "labs/console/server/http.h"

namespace kraftlab::console {

class GraderOutput {
 public:
  static constexpr size_t part_bytes_max = 16 << 10;

  // Adds the next piece of output, which may end anywhere, also inside an event.
  void add(std::string_view bytes);

  // These act like the begin and end events, for a grader that has not printed its first event yet,
  // or that exited without its last.
  void begin();
  void end();

  bool is_running() const { return is_running_; }
  // Returns `running`, `began_ms`, `elapsed_ms`, the events' `progress`, `verdict` and `trial` or
  // null, and `output`: `head`, `omitted` bytes and `tail`.
  json describe() const;

 private:
  void keep(std::string_view text);
  bool obey(std::string_view event);

  bool is_running_ = false;
  std::chrono::system_clock::time_point began_;
  // Bytes that are held back, because they may be the beginning of an event.
  std::string undecided_;
  std::string head_;
  std::string tail_;
  size_t omitted_ = 0;
  json verdict_;
  json trial_;
  json progress_;
};

}  // namespace kraftlab::console
