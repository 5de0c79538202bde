// A process that a later command finds again by its pid file: the broker of ./lab up, the console,
// a cluster's nodes and their relay. It is ready when its log says so (wait_for_text).
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "labs/local/os/process.h"

namespace kraftlab {

// Starts the process, and writes its pid file. Its log, `command.output`, is emptied first.
Result<Process> start_daemon(const Command& command, const std::filesystem::path& pid_file);

// Pids are reused, so the process must also have `argument` in its command line, and run in the
// folder `started_in` if that is given.
std::optional<Process> find_daemon(const std::filesystem::path& pid_file,
                                   const std::string& argument,
                                   const std::filesystem::path& started_in = {});

// Sends SIGTERM, in a way that also reaches a paused process.
void ask_to_stop(const Process& daemon);

// Waits for the daemon's exit. Returns true, and removes the pid file, if it ends by the deadline.
bool await_end(Process& daemon, const std::filesystem::path& pid_file, Deadline deadline);
// Like await_end(), but kills the daemon at the deadline, and returns false then.
bool await_end_or_kill(Process& daemon, const std::filesystem::path& pid_file, Deadline deadline);

bool is_paused(pid_t pid);
double memory_mb(pid_t pid);

// Replaces this program with `tail`. Returns only if that fails.
kafka::Error show_log(const std::filesystem::path& log, bool follow);

}  // namespace kraftlab
