#include "labs/local/services/daemon.h"

#include <signal.h>
#include <unistd.h>

#include <cstdlib>
#include <sstream>

#include "broker/base/text.h"
#include "labs/local/os/text_file.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

// The value in a line like "VmRSS:     1234 kB" of /proc/PID/status.
std::string process_fact(pid_t pid, const std::string& name) {
  std::istringstream facts(read_file(fs::path("/proc") / std::to_string(pid) / "status"));
  for (std::string line; std::getline(facts, line);) {
    if (line.starts_with(name + ":")) {
      return std::string(kafka::trim(line.substr(name.size() + 1)));
    }
  }
  return {};
}

}  // namespace

Result<Process> start_daemon(const Command& command, const fs::path& pid_file) {
  TRY(write_run_file(command.output, ""));
  // Defer Ctrl-C until the pid file is written, so that a later command can find the process.
  const HeldEndings held;
  auto process = TRY(Process::start(command));
  if (const auto kept = write_run_file(pid_file, std::to_string(process.pid()) + "\n"); !kept) {
    kill(process.pid(), SIGKILL);  // Without a pid file, no later command could stop the process.
    return std::unexpected(kept.error());
  }
  return process;
}

std::optional<Process> find_daemon(const fs::path& pid_file, const std::string& argument,
                                   const fs::path& started_in) {
  const pid_t pid = std::atoi(read_file(pid_file).c_str());
  const fs::path about = fs::path("/proc") / std::to_string(pid);
  std::error_code error;  // a process may end while we look
  if (pid <= 0 || read_file(about / "cmdline").find(argument) == std::string::npos ||
      (!started_in.empty() && !fs::equivalent(about / "cwd", started_in, error))) {
    return std::nullopt;
  }
  return Process::find(pid);
}

void ask_to_stop(const Process& daemon) {
  daemon.signal_group(SIGCONT);
  daemon.signal_group(SIGTERM);
}

bool await_end(Process& daemon, const fs::path& pid_file, Deadline deadline) {
  if (!daemon.wait_until(deadline)) {
    return false;
  }
  fs::remove(pid_file);
  return true;
}

bool await_end_or_kill(Process& daemon, const fs::path& pid_file, Deadline deadline) {
  constexpr std::chrono::seconds death_max{10};
  if (await_end(daemon, pid_file, deadline)) {
    return true;
  }
  daemon.signal_group(SIGKILL);
  await_end(daemon, pid_file, std::chrono::steady_clock::now() + death_max);
  return false;
}

bool is_paused(pid_t pid) {
  return process_fact(pid, "State").starts_with('T');
}

double memory_mb(pid_t pid) {
  return std::atof(process_fact(pid, "VmRSS").c_str()) / 1024;
}

kafka::Error show_log(const fs::path& log, bool follow) {
  if (follow) {
    execlp("tail", "tail", "-n", "50", "-f", log.c_str(), nullptr);
  } else {
    execlp("tail", "tail", "-n", "200", log.c_str(), nullptr);
  }
  return {.message = "`tail` is not installed; the log is in " + log.string()};
}

}  // namespace kraftlab
