// ./lab run: a broker or a cluster (test_cluster.h) around any command.
#include "labs/cli/run_command.h"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/socket.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>

#include "broker/evidence/format.h"
#include "labs/cli/command_kit.h"
#include "labs/cli/run_socket.h"
#include "labs/local/os/abstract_socket.h"
#include "labs/local/os/descriptor.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/local_time.h"
#include "labs/local/os/replace.h"
#include "labs/local/os/text_file.h"
#include "labs/local/os/words.h"
#include "labs/local/services/service_command.h"
#include "labs/testing/every_fault.h"
#include "labs/testing/fault_runner.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

constexpr int nodes_failed_status = 125;
constexpr int not_executable_status = 126;
constexpr int not_found_status = 127;
// Fired faults are also polled at this interval, for file systems where inotify reports nothing.
constexpr int marks_look_ms = 100;

// --- the command ---------------------------------------------------------------------------------

std::atomic<pid_t> wrapped_command = 0;

// Passes a signal on to the command. The nodes stay until the command has ended: it may need them
// to shut down.
void forward_signal(int signal, siginfo_t* info, void* /*context*/) {
  // The terminal sends Ctrl-C to the whole process group.
  const bool has_it_already = signal == SIGINT && info->si_code == SI_KERNEL;
  if (const pid_t command = wrapped_command; command > 0 && !has_it_already) {
    kill(command, signal);
  }
}

void forward_signals() {
  for (const int signal : ending_signals) {
    struct sigaction action{};
    sigaction(signal, nullptr, &action);
    if (action.sa_handler != SIG_IGN) {
      action.sa_sigaction = forward_signal;
      action.sa_flags = SA_SIGINFO | SA_RESTART;
      sigaction(signal, &action, nullptr);
    }
  }
}

// Unlike Process::start, it leaves the command our process group and descriptors: so it can read the
// terminal, as a debugger does.
Result<Process> start_in_foreground(std::vector<std::string> words) {
  std::vector<char*> arguments;
  arguments.reserve(words.size() + 1);
  for (std::string& word : words) {
    arguments.push_back(word.data());
  }
  arguments.push_back(nullptr);
  const pid_t parent = getpid();
  // Hold signals until the pid is stored: the command may be running long before fork() returns
  // here.
  const HeldEndings held;
  const pid_t child = fork();
  if (child == 0) {
    release_endings_in_child();
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() == parent) {
      execvp(arguments[0], arguments.data());
    }
    const int why = errno;
    refuse(fmt::format("cannot start {}: {}", words[0], std::strerror(why)));
    std::fflush(stderr);
    _exit(why == ENOENT ? not_found_status : not_executable_status);
  }
  auto process = child > 0 ? Process::find(child) : std::nullopt;
  if (!process) {
    return refusal(fmt::format("cannot start {}: {}", words[0], std::strerror(errno)));
  }
  wrapped_command = child;
  forward_signals();
  return std::move(*process);
}

void serve_until_end(Process& command, const Descriptor& listener, TestCluster& cluster) {
  while (!command.wait_until(std::chrono::steady_clock::now())) {
    std::array<pollfd, 3> ready = {{{.fd = listener.get(), .events = POLLIN, .revents = 0},
                                    {.fd = command.pidfd(), .events = POLLIN, .revents = 0},
                                    {.fd = cluster.marks_fd(), .events = POLLIN, .revents = 0}}};
    poll(ready.data(), ready.size(), marks_look_ms);
    if (const auto done = cluster.follow_marks(); !done) {
      refuse(done.error().message);
    }
    if (ready[0].revents != 0) {
      take_run_order(listener, [&](const std::string& order) { return cluster.answer(order); });
    }
  }
  wrapped_command = 0;
  if (const auto done = cluster.follow_marks(); !done) {
    refuse(done.error().message);
  }
}

// --- the end -------------------------------------------------------------------------------------

Result<> keep_recording(const Places& places, TestCluster& cluster, fs::path file) {
  if (file.empty()) {
    file = recordings_folder(places) /
           fmt::format("run-{:%Y%m%d-%H%M%S}-{}", local_time(std::time(nullptr)), getpid());
  }
  std::error_code error;  // If the folder cannot be created, the write below reports the error.
  fs::create_directories(file.parent_path(), error);
  const std::string recording = TRY(cluster.answer("recording"));
  TRY(write_private_file(file, recording));
  fmt::print(stderr, "To see what the broker saw: {} console \"{}\"\n",
             installation() ? installation()->command : shell_line({places.root / "lab"}),
             in_double_quotes(fs::absolute(file).string()));
  return {};
}

// A graded run's evidence has the format of a recording, but its first entry describes the run.
Result<> check_record_file(const fs::path& file) {
  std::ifstream bytes(file, std::ios::binary);
  std::string head(kafka::evidence::magic.size() + sizeof(uint32_t), '\0');
  if (bytes.read(head.data(), std::ssize(head)) && head.starts_with(kafka::evidence::magic) &&
      bytes.get() == static_cast<int>(kafka::evidence::Type::Run)) {
    return refusal(fmt::format(
        "{} is the evidence of a graded run. Choose another name for --record", file.string()));
  }
  return check_overwritable(file, kafka::evidence::magic, ".recording");
}

// A test that passes without its fault has shown nothing.
Result<> warn_of_unfired_faults(TestCluster& cluster) {
  const std::string faults = TRY(cluster.answer("unfired"));
  for (const std::string& fault : split_at('\n', faults)) {
    if (!fault.empty()) {
      const auto& handover = cluster.handover();
      const bool is_handover = handover && handover->plan().text() == fault;
      refuse(fmt::format("the planned fault \"{}\" did not fire{}", fault,
                         is_handover ? ", because " + handover->obstacle() : ""));
    }
  }
  return {};
}

Result<int> run_wrapped(const Places& places, const RunOptions& options) {
  const fs::path dist = fs::absolute(places.dist);
  TestClusterPlan plan = options.cluster;
  const std::string added_fault = from_environment("KRAFTLAB_FAULT");
  if (!added_fault.empty()) {
    plan.faults.push_back(added_fault);
  }
  const auto cluster = TRY(TestCluster::start(dist, plan));
  if (!added_fault.empty()) {
    TRY(cluster->set_search_fault(added_fault));
  }
  const std::string search = from_environment("KRAFTLAB_SEARCH");
  if (!search.empty()) {
    TRY(cluster->record_whole_requests());
  }
  const std::string name = fmt::format("{}-{}", cluster->name(), getpid());
  const Descriptor listener(listen_abstract(name, SOCK_STREAM));
  if (listener.get() < 0) {
    return refusal(fmt::format("cannot listen on a Unix socket: {}", std::strerror(errno)));
  }
  const std::string path = fmt::format("{}:{}:{}", from_environment("PATH", "/usr/bin:/bin"),
                                       (dist / "bin").string(), program_beside(""));
  setenv("BOOTSTRAP", cluster->bootstrap().c_str(), 1);
  setenv("KRAFTLAB_RUN", name.c_str(), 1);
  if (plan.is_secure) {
    setenv("LOGINS", cluster->logins_folder().c_str(), 1);
  }
  if (plan.has_registry) {
    setenv("SCHEMA_REGISTRY_URL", cluster->registry_url().c_str(), 1);
  }
  setenv("PATH", path.c_str(), 1);
  auto command = TRY(start_in_foreground(options.command));
  serve_until_end(command, listener, *cluster);
  const int status = command.exit_code();
  if (status == not_found_status || status == not_executable_status) {
    return status;
  }
  if (!search.empty()) {
    TRY(report_to_search(search, *cluster, added_fault));
    return status;
  }
  auto told = warn_of_unfired_faults(*cluster);
  if (told && (status != 0 || !options.record.empty())) {
    told = keep_recording(places, *cluster, options.record);
  }
  if (!told) {
    refuse(told.error().message);
  }
  return told || status != 0 ? status : nodes_failed_status;
}

}  // namespace

int run_with_nodes(const Places& places, const RunOptions& options) {
  if (options.command.empty()) {
    return refuse(
        adapted("run needs a command after --, like: ./lab run --topic orders -- go test ./..."));
  }
  if (std::error_code error;
      fs::exists(options.record, error) && !fs::is_regular_file(options.record, error)) {
    return refuse(fmt::format("--record takes a file's name, and {} is no file", options.record));
  }
  if (const auto free = check_record_file(options.record); !free) {
    return refuse(free.error().message);
  }
  const auto status =
      options.tries_every_fault ? try_every_fault(places, options) : run_wrapped(places, options);
  if (!status) {
    refuse(status.error().message);
  }
  return status.value_or(nodes_failed_status);
}

}  // namespace kraftlab
