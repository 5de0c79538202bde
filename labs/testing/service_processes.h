// The processes of one start of a supervised service: its process group, and the descendants that
// `timeout` or `setsid` has moved to another group (Command::names_its_group).
#pragma once

#include <unistd.h>

#include <chrono>
#include <csignal>
#include <string>
#include <vector>

#include "labs/local/os/process.h"

namespace kraftlab {

// Tells a supervisor to stop its service with SIGTERM, and to start it again.
inline constexpr int restart_signal = SIGUSR1;
// Tells a supervisor to start a second copy of its service, which it does not restart.
inline constexpr int second_copy_signal = SIGUSR2;

// The time from SIGTERM to SIGKILL, as in `docker stop`.
inline constexpr std::chrono::seconds grace_period(10);

inline std::vector<pid_t> service_processes(pid_t group) {
  return processes_with("LAB_PROCESS_GROUP=" + std::to_string(group));
}

// Signals each process only once, because many programs skip their cleanup at a second SIGTERM.
inline void signal_service(pid_t group, int signal) {
  const std::vector<pid_t> processes = service_processes(group);
  kill(-group, signal);
  for (const pid_t process : processes) {
    if (getpgid(process) != group) {
      kill(process, signal);
    }
  }
}

}  // namespace kraftlab
