// Durations that several labs share. Changing one requires a new version of each lab whose data
// contains it.
#pragma once

#include <cstdint>
#include <string>

namespace kraftlab {

// A pause in which a client's timer of five seconds fires, such as auto.commit.interval.ms.
inline constexpr int32_t timer_pause_ms = 5200;
inline constexpr int64_t timer_pause_us = int64_t{timer_pause_ms} * 1000;

// How long the broker delays a response. It outlasts a timer of five seconds whenever that timer
// began, and also flush(5). The labs' texts state this bound, because a program with a longer timer
// or timeout can still pass.
inline constexpr int32_t hold_ms = 6000;

// How many times in a row the broker rejects a write, in every lab that forbids losing a record. It
// exceeds the ten attempts after which Spring's error handler skips a record.
// notes/rejected_writes.md tells the learner.
inline constexpr int rejected_tries = 12;

// Returns the last words of a lab's `reject` fault, such as " times 12 after 6000 ms". The first
// error is delayed by `held_ms`; one such delay is enough for each program of a lab.
inline std::string rejection_options(int32_t held_ms = hold_ms) {
  return " times " + std::to_string(rejected_tries) +
         (held_ms > 0 ? " after " + std::to_string(held_ms) + " ms" : "");
}

}  // namespace kraftlab
