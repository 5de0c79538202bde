// Durations that several labs share. A change is a new version of each lab whose data has one.
#pragma once

#include <cstdint>
#include <string>

namespace kraftlab {

// A pause in which a client's timer of five seconds fires, such as auto.commit.interval.ms.
inline constexpr int32_t timer_pause_ms = 5200;
inline constexpr int64_t timer_pause_us = int64_t{timer_pause_ms} * 1000;

// How long the broker holds a response. It outlasts that timer in every phase, and flush(5). The labs'
// texts state this bound, because a longer timer or timeout can still pass.
inline constexpr int32_t hold_ms = 6000;

// A rejected write fails so often in a row, in every lab that promises not to lose a record. Spring's
// error handler skips a record after ten attempts. notes/rejected_writes.md tells the learner.
inline constexpr int rejected_tries = 12;

// The end of a lab's fault `reject`. The first error is held for `held_ms`; one such hold is enough
// for each program of a lab.
inline std::string rejection_options(int32_t held_ms = hold_ms) {
  return " times " + std::to_string(rejected_tries) +
         (held_ms > 0 ? " after " + std::to_string(held_ms) + " ms" : "");
}

}  // namespace kraftlab
