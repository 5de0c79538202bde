// kraftlab supervise -- COMMAND (labs/cli/run_command.h).
#include <fmt/format.h>
#include <sys/prctl.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstring>
#include <optional>
#include <thread>

#include "labs/cli/command_kit.h"
#include "labs/cli/run_command.h"
#include "labs/cli/run_socket.h"
#include "labs/grader/model/json_text.h"
#include "labs/local/os/installation.h"
#include "labs/local/services/service_command.h"
#include "labs/testing/service_processes.h"

namespace kraftlab {
namespace {

constexpr int supervised_starts_max = 10;
// env(1) exits with 126, or with 127, if it cannot start the command.
constexpr int unstartable_status = 126;
constexpr std::chrono::milliseconds supervisor_interval(20);

std::atomic<int> supervisors_ending = 0;
std::atomic<bool> is_restart_wanted = false;
std::atomic<bool> is_second_copy_wanted = false;

// Returns when the service has exited, or must stop. Meanwhile it runs the second copy of a handover
// (handover.h), and reports that copy's exit.
Result<> watch_service(Process& process, const std::string& run, const Command& command) {
  const auto now = std::chrono::steady_clock::now;
  std::optional<Process> second;
  while (supervisors_ending == 0 && !is_restart_wanted &&
         !process.wait_until(now() + supervisor_interval)) {
    if (is_second_copy_wanted.exchange(false)) {
      fmt::print(stderr, "kraftlab: a second copy of the service starts, for a handover\n");
      auto started = TRY(Process::start(command));
      second.emplace(std::move(started));
    }
    if (second && second->wait_until(now()) && service_processes(second->pid()).empty()) {
      fmt::print(stderr, "kraftlab: the second copy ended with status {}\n", second->exit_code());
      TRY(ask_nodes_of_run(run, fmt::format("exited {}", second->pid())));
      second.reset();
    }
  }
  if (second) {
    signal_service(second->pid(), SIGKILL);
  }
  return {};
}

// Returns once nothing of this start runs. A wrapper script may exit before its service does.
void stop_service(Process& process) {
  const auto now = std::chrono::steady_clock::now;
  Deadline deadline = now();
  if (const int ending = supervisors_ending; ending != 0 || is_restart_wanted) {
    signal_service(process.pid(), ending != 0 ? ending : SIGTERM);
    signal_service(process.pid(), SIGCONT);  // A handover may have paused the service.
    deadline += grace_period;
    // When the supervisor itself is stopped, whoever stopped it decides how long to wait.
    while (ending != 0 && !process.wait_until(now() + grace_period)) {
    }
  }
  while (!process.wait_until(now()) || !service_processes(process.pid()).empty()) {
    if (now() >= deadline) {
      signal_service(process.pid(), SIGKILL);
    }
    std::this_thread::sleep_for(supervisor_interval);
  }
}

// A service that exits whenever it cannot connect would use up its starts during an outage.
Result<> await_end_of_outage(const std::string& run) {
  while (supervisors_ending == 0) {
    const std::string state = TRY(ask_nodes_of_run(run, "supervision"));
    if (!parse_json(state).value("outage", false)) {
      break;
    }
    std::this_thread::sleep_for(5 * supervisor_interval);
  }
  return {};
}

// The first step of each start, in the new process. The nodes must know its group before the service
// can send a request, or a fault might not be allowed to kill it. Returns only after a failure.
int register_and_exec(const std::string& run, std::vector<std::string> command) {
  command.insert(command.begin(), "/usr/bin/env");
  std::vector<char*> arguments(command.size() + 1);
  std::ranges::transform(command, arguments.begin(), [](std::string& word) { return word.data(); });
  const auto known = ask_nodes_of_run(run, fmt::format("supervised {} {}", getpid(), getppid()));
  if (known) {
    execv(arguments[0], arguments.data());
  }
  refuse(known ? fmt::format("cannot start {}: {}", command[0], std::strerror(errno))
               : known.error().message);
  return unstartable_status;
}

Result<int> keep_running(const std::string& run, const std::vector<std::string>& command) {
  Command start{.arguments = command, .names_its_group = true};
  start.arguments.insert(start.arguments.begin(), {program_beside("kraftlab"), "supervise", "--"});
  for (int starts = 1;; ++starts) {
    is_restart_wanted = false;
    auto process = TRY(Process::start(start));
    const Result<> watched = watch_service(process, run, start);
    stop_service(process);
    TRY(watched);
    const int status = process.exit_code();
    if (supervisors_ending != 0) {
      return status;
    }
    if (status == 0 && !is_restart_wanted) {
      TRY(ask_nodes_of_run(run, fmt::format("finished {}", getpid())));
      return status;
    }
    const bool is_unstartable = status == unstartable_status || status == unstartable_status + 1;
    if (is_unstartable || starts == supervised_starts_max) {
      if (!is_unstartable) {
        refuse(fmt::format("{} has failed {} times, and is not started again", command[0], starts));
      }
      TRY(ask_nodes_of_run(run, fmt::format("gave-up {}", getpid())));
      return status;
    }
    fmt::print(stderr, "kraftlab: {} ended with status {}, and starts again\n", command[0], status);
    if (const auto expired = ask_nodes_of_run(run, fmt::format("exited {}", process.pid()));
        !expired) {
      // If the old sessions were not expired, the next start waits for their timeouts.
      refuse(expired.error().message);
    }
    TRY(await_end_of_outage(run));
    if (supervisors_ending != 0) {
      return status;
    }
  }
}

}  // namespace

int supervise(const std::vector<std::string>& command) {
  const std::string run = from_environment("KRAFTLAB_RUN");
  if (run.empty() || command.empty()) {
    return refuse(
        adapted("supervise needs a command after --, and works only inside ./lab run, like:\n"
                "     ./lab run -- sh -c 'kraftlab supervise -- ./service && ./check'"));
  }
  if (from_environment("LAB_PROCESS_GROUP") == std::to_string(getpid())) {
    return register_and_exec(run, command);
  }
  for (const int signal : ending_signals) {
    std::signal(signal, [](int number) { supervisors_ending = number; });
  }
  std::signal(restart_signal, [](int /*number*/) { is_restart_wanted = true; });
  std::signal(second_copy_signal, [](int /*number*/) { is_second_copy_wanted = true; });
  prctl(PR_SET_PDEATHSIG, SIGTERM);  // a test that is killed leaves no service behind
  const auto status = keep_running(run, command);
  return status ? *status : refuse(status.error().message);
}

}  // namespace kraftlab
