// TimeMs: when an event happened, by both clocks of the machine, in milliseconds.
//
//   now_ms        the steady clock. It only moves forward, at an even pace, and tells no date.
//                 Every deadline, timeout, age and backoff uses it
//   now_ms.wall   the wall clock: time since 1970. It jumps when an operator or NTP sets it. Only
//                 dates use it: timestamps of records, retention, and what files and answers say
//
// `int64_t now_ms` in a signature means the steady clock, and a TimeMs may be passed there. A
// function that writes or compares dates takes a TimeMs: the compiler refuses a plain number.
#pragma once

#include <cstdint>

namespace kafka {

struct TimeMs {
  int64_t steady = 0;
  int64_t wall = 0;

  // Returns a reference, so that a `const int64_t&` to the node's time stays up to date.
  constexpr operator const int64_t&() const { return steady; }  // NOLINT: implicit on purpose
};

}  // namespace kafka
