// The signals that ask a console tool to end: Ctrl-C, SIGTERM, and SIGHUP, which comes when the
// terminal is closed or the ssh session is lost.
//
// The first one is noted, so that the tool can finish: a consumer leaves its group, a producer
// sends what it has read. Who does not want to wait for that sends another one. `timeout` and
// shells send two at once, so a second one counts after impatience_ms.
#pragma once

#include <cstdint>

namespace kafka {

inline constexpr int64_t impatience_ms = 1000;

// SIGHUP stays ignored where it was at the start (nohup).
void heed_stop_signals();

// The signal that came, or 0.
[[nodiscard]] int stop_signal();

// A descriptor that becomes readable with the signal, for whoever waits in poll().
[[nodiscard]] int stop_descriptor();

}  // namespace kafka
