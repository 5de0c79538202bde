#include "labs/cli/supervise_command.h"

#include <fmt/format.h>
#include <sys/prctl.h>

#include <atomic>
#include <chrono>
#include <csignal>

#include "labs/cli/command_kit.h"
#include "labs/cli/run_command.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/process.h"
#include "labs/local/services/service_command.h"

namespace kraftlab {
namespace {

constexpr int supervised_starts_max = 10;
constexpr int unstartable_status = 126;  // of env(1), as is the next one

std::atomic<int> supervisors_ending = 0;

Result<int> run_supervised_once(const std::string& run, std::vector<std::string> command) {
  command.insert(command.begin(), "/usr/bin/env");
  auto process = TRY(Process::start({.arguments = command, .names_its_group = true}));
  TRY(ask_nodes_of_run(run, fmt::format("supervised {}", process.pid())));
  for (bool is_told = false;
       !process.wait_until(std::chrono::steady_clock::now() + std::chrono::milliseconds(20));) {
    if (supervisors_ending != 0 && !std::exchange(is_told, true)) {
      process.signal_group(supervisors_ending);
    }
  }
  return process.exit_code();
}

}  // namespace

int supervise(const std::vector<std::string>& command) {
  const std::string run = from_environment("KRAFTLAB_RUN");
  if (run.empty() || command.empty()) {
    return refuse(
        adapted("supervise needs a command after --, and works only inside ./lab run, like:\n"
                "     ./lab run -- sh -c 'kraftlab supervise -- ./service && ./check'"));
  }
  for (const int signal : ending_signals) {
    std::signal(signal, [](int number) { supervisors_ending = number; });
  }
  prctl(PR_SET_PDEATHSIG, SIGTERM);  // a test that is killed leaves no service behind
  for (int starts = 1;; ++starts) {
    const auto status = run_supervised_once(run, command);
    if (!status) {
      return refuse(status.error().message);
    }
    if (*status == 0 || *status == unstartable_status || *status == unstartable_status + 1 ||
        supervisors_ending != 0) {
      return *status;
    }
    if (starts == supervised_starts_max) {
      refuse(fmt::format("{} has failed {} times, and is not started again", command[0], starts));
      return *status;
    }
    fmt::print(stderr, "kraftlab: {} ended with status {}, and starts again\n", command[0],
               *status);
  }
}

}  // namespace kraftlab
